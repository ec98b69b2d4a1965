package io.holdfast.driver.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import io.holdfast.harness.RealStore;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications on Weld with connections injected, and a real store. */
@Tag("process")
class RealContainerTest {
  private static RealStore store;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @AfterEach
  void forgetConfig() {
    ConfigProviderResolver resolver = ConfigProviderResolver.instance();
    resolver.releaseConfig(resolver.getConfig());
  }

  /** Starts an application of these beans alone. */
  private static SeContainer start(Map<String, String> properties, Class<?>... beans) {
    ConfigProviderResolver.instance()
        .registerConfig(
            new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withSources(new PropertiesConfigSource(properties, "test", 100))
                .build(),
            Thread.currentThread().getContextClassLoader());
    return SeContainerInitializer.newInstance().addBeanClasses(beans).initialize();
  }

  /** Has the one connection. */
  @Singleton
  static class Greeter {
    @Inject Connection connection;

    String greet() {
      connection.put("greeting", "hello");
      return connection.get("greeting").orElseThrow().value().asUtf8();
    }
  }

  /** Has the same one, and one with a name. */
  @Singleton
  static class Orders {
    final Connection orders;

    @Inject Connection plain;

    @Inject
    Orders(@HoldfastConnection("orders") Connection orders) {
      this.orders = orders;
    }
  }

  /** Looks for a connection when it needs one. */
  @Singleton
  static class Seldom {
    @Inject Instance<Connection> connection;

    @Inject
    @HoldfastConnection("seldom")
    Provider<Connection> named;
  }

  /** An observer with a connection beside its event. */
  @Singleton
  static class Starter {
    static String seen;

    void started(@Observes Startup started, @HoldfastConnection("first") Connection first) {
      first.put("started", "yes");
      seen = first.get("started").orElseThrow().value().asUtf8();
    }
  }

  /** Makes its own connections. */
  @ApplicationScoped
  static class Own {
    static Connection made;

    @Produces
    @ApplicationScoped
    Connection own() {
      made = Drivers.connect(store.url() + "/own");
      return made;
    }

    void close(@Disposes Connection own) {
      own.close();
    }
  }

  @Test
  void aPasswordNeedNotBeAValidExpression() {
    for (String password : List.of("pa${ss", "pa${s::s}", "${secret}")) {
      Map<String, String> settings =
          Map.of(
              "holdfast.url",
              store.url(),
              "holdfast.user",
              "ann",
              "holdfast.password",
              password,
              "secret",
              "pa${ss}");
      try (SeContainer application = start(settings, Greeter.class)) {
        assertEquals("hello", application.select(Greeter.class).get().greet());
      }
      forgetConfig();
    }
  }

  /** Takes locks. */
  @Singleton
  static class Reporter {
    @Inject Locks locks;
  }

  /** Makes its own locks. */
  @Singleton
  static class OwnLocks {
    @Produces
    Locks locks(Connection connection) {
      return Locks.of(connection);
    }
  }

  @Test
  void locksNeedOnlyAUrl() {
    Map<String, Map<String, String>> byOwner =
        Map.of(
            "application,default",
            Map.of("holdfast.url", store.url()),
            "shop,prod",
            Map.of(
                "holdfast.url",
                store.url(),
                "quarkus.application.name",
                "shop",
                "mp.config.profile",
                "prod"));
    byOwner.forEach(
        (owner, settings) -> {
          try (SeContainer application = start(settings, Reporter.class);
              Connection direct = Drivers.connect(store.url())) {
            assertTrue(
                application.select(Reporter.class).get().locks.lock("a").tryAcquire().isPresent());
            KeyRange keys = KeyRange.prefix("holdfast/coordination/config/" + owner + "/locks/a/");
            assertEquals(1, direct.range(keys).count());
          }
          forgetConfig();
        });
  }

  /** Campaigns. */
  @Singleton
  static class Candidate {
    @Inject Elections elections;
  }

  @Test
  void aTestWithoutAStoreHasLocksInMemory() {
    // The ConfigSource has a URL and is disabled, so the test must not use the other URL either.
    Map<String, String> settings =
        Map.of("holdfast.config.url", store.url(), "holdfast.url", store.url());
    try (SeContainer application = start(settings, Reporter.class);
        Connection direct = Drivers.connect(store.url())) {
      Locks locks = application.select(Reporter.class).get().locks;
      assertTrue(locks.lock("a").tryAcquire().isPresent());
      assertFalse(locks.lock("a").tryAcquire().isPresent());
      assertEquals(0, direct.range(KeyRange.prefix("holdfast/coordination/")).count());
    }
    forgetConfig();
    String message = failedStart(Map.of(), Reporter.class, Candidate.class);
    assertTrue(message.contains("holdfast.config.url"), message);
  }

  @Test
  void theApplicationMayProduceItsOwnLocks() {
    try (SeContainer application =
        start(Map.of("holdfast.url", store.url()), Reporter.class, OwnLocks.class)) {
      assertTrue(
          application.select(Reporter.class).get().locks.lock("own").tryAcquire().isPresent());
    }
  }

  @Test
  void theStartSaysThatReadinessDependsOnTheStore() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("io.holdfast.driver.cdi.internal.ConnectionCheck");
    logger.setFilter(line -> lines.add(new SimpleFormatter().formatMessage(line)));
    try {
      start(Map.of("holdfast.url", store.url()), Greeter.class).close();
    } finally {
      logger.setFilter(null);
    }
    assertTrue(lines.toString().contains("holdfast.health.enabled=false"), lines::toString);
  }

  @Test
  void aConnectionIsInjected() {
    try (SeContainer application = start(Map.of("holdfast.url", store.url()), Greeter.class)) {
      assertEquals("hello", application.select(Greeter.class).get().greet());
    }
  }

  @Test
  void itIsClosedWithTheApplicationAndNotBefore() {
    Connection raw;
    try (SeContainer application = start(Map.of("holdfast.url", store.url()), Greeter.class)) {
      Greeter greeter = application.select(Greeter.class).get();
      greeter.connection.close();
      assertEquals("hello", greeter.greet());
      raw = greeter.connection.unwrap(Connection.class);
    }
    HoldfastException closed = assertThrows(HoldfastException.class, () -> raw.get("greeting"));
    assertEquals(ErrorState.CONNECTION_CLOSED, closed.errorState());
  }

  @Test
  void namedOnesHaveTheirOwnSettings() {
    Map<String, String> properties =
        Map.of(
            "holdfast.url", store.url(),
            "holdfast.orders.url", store.url(),
            "holdfast.orders.namespace", "orders");
    try (SeContainer application = start(properties, Greeter.class, Orders.class)) {
      Orders orders = application.select(Orders.class).get();
      orders.orders.put("7", "paid");
      assertEquals("paid", orders.plain.get("orders/7").orElseThrow().value().asUtf8());
      Connection looked =
          application.select(Connection.class, HoldfastConnection.Literal.of("orders")).get();
      assertEquals("paid", looked.get("7").orElseThrow().value().asUtf8());
    }
  }

  @Test
  void observersHaveThemFromTheStart() {
    Starter.seen = null;
    try (SeContainer application =
        start(Map.of("holdfast.first.url", store.url()), Starter.class)) {
      assertTrue(application.isRunning());
      assertEquals("yes", Starter.seen);
    }
  }

  @Test
  void missingUrlsEndTheStart() {
    String message = failedStart(Map.of(), Greeter.class, Orders.class);
    assertTrue(message.contains("holdfast.url=etcd://127.0.0.1:2379"), message);
    assertTrue(message.contains("holdfast.orders.url=etcd://127.0.0.1:2379"), message);
    assertTrue(message.contains(Orders.class.getName()), message);
  }

  @Test
  void unusableSettingsEndTheStart() {
    Map<String, String> properties =
        Map.of("holdfast.url", store.url(), "holdfast.requestTimeout", "soon");
    String message = failedStart(properties, Greeter.class);
    assertTrue(message.contains("requestTimeout"), message);
  }

  @Test
  void misspelledPropertiesAreTold() {
    Map<String, String> properties =
        Map.of(
            "holdfast.url", store.url(),
            "holdfast.requestTimout", "1s",
            "holdfast.requesttimeout", "1s",
            "holdfast.config.url", "somewhere else");
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("io.holdfast.driver.cdi.internal.ApplicationConnections");
    logger.setFilter(warning -> warnings.add(warning.getMessage()));
    try (SeContainer application = start(properties, Greeter.class)) {
      assertEquals("hello", application.select(Greeter.class).get().greet());
    } finally {
      logger.setFilter(null);
    }
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("holdfast.requestTimout "), warnings.get(0));
  }

  @Test
  void whoeverOnlyLooksThemUpNeedsNoUrlAtTheStart() {
    try (SeContainer application =
        start(Map.of("holdfast.seldom.url", store.url()), Seldom.class)) {
      Seldom seldom = application.select(Seldom.class).get();
      assertTrue(seldom.named.get().get("nothing").isEmpty());
      Connection without = seldom.connection.get();
      Exception failed = assertThrows(Exception.class, () -> without.get("nothing"));
      assertTrue(wholeMessage(failed).contains("holdfast.url"), wholeMessage(failed));
    }
  }

  @Test
  void anApplicationsOwnConnectionIsTheOneInjected() {
    try (SeContainer application = start(Map.of(), Own.class, Greeter.class)) {
      assertEquals("hello", application.select(Greeter.class).get().greet());
      assertEquals("hello", Own.made.get("greeting").orElseThrow().value().asUtf8());
    }
  }

  @Test
  void readinessFollowsTheOpenConnections() {
    RealStore other = RealStore.borrow();
    Map<String, String> properties =
        Map.of(
            "holdfast.url", store.url(),
            "holdfast.orders.url", other.url(),
            "holdfast.orders.backoffMax", "100ms");
    try (SeContainer application = start(properties, Greeter.class, Orders.class)) {
      SmallRyeHealthReporter health = application.select(SmallRyeHealthReporter.class).get();
      assertFalse(readiness(health).contains("127.0.0.1"), "nothing is open yet");

      application.select(Greeter.class).get().greet();
      application.select(Orders.class).get().orders.put("7", "paid");
      String both = readiness(health);
      assertTrue(both.contains("\"status\":\"UP\""), both);
      assertTrue(both.contains("\"default\":\"up, " + store.endpoint() + "\""), both);
      assertTrue(both.contains("\"orders\":\"up, " + other.endpoint() + "\""), both);

      other.kill();
      String one = readiness(health);
      assertTrue(one.contains("\"status\":\"DOWN\""), one);
      assertTrue(one.contains("\"default\":\"up"), one);
      assertTrue(one.contains("\"orders\":\"down, " + other.endpoint() + ": "), one);
    } finally {
      other.close();
    }
  }

  @Test
  void readinessCanLeaveAConnectionOut() {
    Map<String, String> properties =
        Map.of("holdfast.url", store.url(), "holdfast.health.enabled", "false");
    try (SeContainer application = start(properties, Greeter.class)) {
      application.select(Greeter.class).get().greet();
      SmallRyeHealthReporter health = application.select(SmallRyeHealthReporter.class).get();
      assertFalse(readiness(health).contains("default"), readiness(health));
    }
  }

  private static String readiness(SmallRyeHealthReporter health) {
    return health.getReadiness().getPayload().toString();
  }

  /** Starts an application that cannot start, and answers what is said about it. */
  private static String failedStart(Map<String, String> properties, Class<?>... beans) {
    Exception failed = assertThrows(Exception.class, () -> start(properties, beans).close());
    return wholeMessage(failed);
  }

  private static String wholeMessage(Throwable failed) {
    StringBuilder message = new StringBuilder();
    for (Throwable each = failed; each != null; each = each.getCause()) {
      message.append(each).append('\n');
    }
    return message.toString();
  }
}
