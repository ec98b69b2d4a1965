package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.harness.Ports;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.test.util.ReflectionTestUtils;

/** The import, its settings, and what Actuator and Spring Cloud see of it. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class StartupIT extends WithStore {
  @Test
  void layersFollowTheProfilesWhateverTheSpelling() {
    settings.put("spring.profiles.active", "prod,eu");
    change(
        "mail.max-size=1",
        "config/" + name + ",prod/mail.max_size=2",
        "config/" + name + ",eu/mail.maxSize=3",
        "spring.profiles.active=dev");
    start(Mail.class);
    assertEquals(3, bean(Mail.class).getMaxSize());
    change("config/" + name + ",eu/mail.maxSize", "config/application,eu/mail.id=shared");
    assertEquals(
        List.of(2, "shared", "prod,eu"),
        List.of(
            bean(Mail.class).getMaxSize(),
            bean(Mail.class).getId(),
            property("spring.profiles.active")));
  }

  @Test
  void aStartFailsWithAnUnreadableDocument() {
    change("application.yaml=title: [");
    String message = assertThrows(IllegalStateException.class, this::start).getMessage();
    assertTrue(
        message.contains("cannot read the key config/" + name + "/application.yaml"), message);
    change("application.yaml=title: found");
    start();
    assertEquals("found", property("title"));
  }

  @Test
  void theUrlMayNameSeveralMembers() {
    settings.put(
        "spring.config.import",
        "holdfast:etcd://127.0.0.1:"
            + Ports.free(1).get(0)
            + ","
            + URL.substring("etcd://".length())
            + "?backoffMin=50ms,optional:classpath:none.yaml");
    change("title=found");
    start();
    assertEquals(
        "found",
        bean(Connection.class).get("config/" + name + "/title").orElseThrow().value().asUtf8());
    assertEquals("found", property("title"));
  }

  @Test
  void aLaterImportWinsDespiteTheFileOfAProfile(@TempDir Path folder) throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("earlier")).resolve("a"), "tree");
    Files.writeString(Files.createDirectory(folder.resolve("later")).resolve("b"), "tree");
    String tree = "configtree:" + folder.toString().replace('\\', '/');
    Files.writeString(
        folder.resolve("application.properties"),
        "spring.config.import="
            + String.join(
                ",",
                tree + "/earlier/",
                settings.remove("spring.config.import").toString(),
                tree + "/later/"));
    Files.writeString(folder.resolve("application-prod.properties"), "c=file");
    arguments.addAll(
        List.of("--spring.config.location=" + folder + "/", "--spring.profiles.active=prod"));
    change("a=store", "b=store", "c=store");
    start(Complete.class);
    List<String> expected = List.of("store", "tree", "store");
    assertEquals(expected, Stream.of("a", "b", "c").map(this::property).toList());
    bean(ContextRefresher.class).refresh();
    assertEquals(expected, Stream.of("a", "b", "c").map(this::property).toList());
  }

  private void importAnAbsentStore(String prefix) {
    settings.put(
        "spring.config.import", prefix + "holdfast:etcd://127.0.0.1:" + Ports.free(1).get(0));
    settings.put("holdfast.config.startup-timeout", "100ms");
  }

  @Test
  void onlyAnOptionalImportStartsWithoutTheStore() {
    importAnAbsentStore("");
    assertTrue(
        assertThrows(IllegalStateException.class, this::start)
            .getMessage()
            .contains("cannot load values"));
    importAnAbsentStore("optional:");
    start();
    assertEquals(0, config().revision());
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void savedValuesAreTheLastGoodOnes(@TempDir Path folder, CapturedOutput log) {
    settings.put("holdfast.config.savedValues", folder.resolve("saved").toString());
    settings.put("logging.level.io.holdfast", "INFO");
    settings.put("holdfast.config.repport", "true");
    start(Mail.class);
    change("mail.max-size=7");
    change("mail.max-size=0");
    context.close();
    importAnAbsentStore("");
    start(Mail.class);
    assertEquals(7, bean(Mail.class).getMaxSize());
    assertTrue(log.getAll().contains("profiles [default], layers config/"));
    assertTrue(log.getAll().contains("starting from the local cache"));
    assertTrue(log.getAll().contains("unknown setting holdfast.config.repport"));
    assertFalse(log.getAll().contains("unknown setting holdfast.config.savedValues"));
  }

  @Test
  void actuatorAndSpringCloudSeeTheStore() {
    change("mail.id=a", "db.password=hunter2", "link=x${db.password}");
    start(Complete.class, Mail.class);
    assertEquals(Set.of(), bean(ContextRefresher.class).refresh());
    change("mail.id=b", "nobody.reads=this");
    assertEquals("b", bean(Mail.class).getId());
    assertEquals(Set.of(), config().restartRequired());

    EnvironmentEndpoint endpoint =
        new EnvironmentEndpoint(
            context.getEnvironment(),
            context.getBeanProvider(SanitizingFunction.class),
            Show.ALWAYS);
    Map<String, EnvironmentEndpoint.PropertyValueDescriptor> shown =
        endpoint.environment(null).getPropertySources().stream()
            .filter(one -> one.getName().equals("holdfast"))
            .findFirst()
            .orElseThrow()
            .getProperties();
    assertEquals(
        List.of("b", "******", "******"),
        Stream.of("mail.id", "db.password", "link").map(one -> shown.get(one).getValue()).toList());
    assertEquals(
        "Holdfast key config/" + name + "/mail.id, revision " + config().revision(),
        shown.get("mail.id").getOrigin());

    Object health =
        ReflectionTestUtils.invokeMethod(context.getBean("holdfastHealthIndicator"), "health");
    assertTrue(health.toString().matches("UP .*unread=nobody.reads.*"), health::toString);
    assertEquals(
        config().revision(),
        (long) bean(MeterRegistry.class).get("holdfast.config.revision").gauge().value());
  }

  /**
   * Micrometer warns if meters exist before Spring Boot adds its registry, and loses their data.
   */
  @Test
  void requestsBeforeTheRegistryExistsAreCountedInIt() {
    settings.put("holdfast.config.report", "false");
    settings.put("holdfast.config.publish-schema", "false");
    start(Complete.class);
    Collection<Timer> timers = bean(MeterRegistry.class).find("holdfast.driver.requests").timers();
    assertTrue(timers.stream().anyMatch(timer -> timer.count() > 0), timers::toString);
  }

  @Test
  void aTestIsNotAnInstanceOfTheApplication() {
    settings.put("holdfast.config.report", "true");
    ConfigurableEnvironment environment = new StandardEnvironment();
    TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
        environment, "holdfast.config.instance=test");
    try (ConfigurableApplicationContext test =
        new SpringApplicationBuilder(Minimal.class)
            .environment(environment)
            .properties(settings)
            .run()) {
      start();
      await(() -> report().contains("\"id\":"));
      assertFalse(report().contains("\"test\""), this::report);
    }
  }

  /** An unused namespace is like a wiped store with the same cluster ID and a later revision. */
  @Test
  void savedValuesAreRetainedUntilAnEmptyStoreIsRefilled(@TempDir Path folder) {
    settings.put("holdfast.config.saved-values", folder.resolve("saved").toString());
    change("title=saved");
    start();
    context.close();
    settings.put("holdfast.config.driver.namespace", name);
    start(Complete.class);
    assertEquals("saved", property("title"));
    Object health =
        ReflectionTestUtils.invokeMethod(context.getBean("holdfastHealthIndicator"), "health");
    assertTrue(
        health.toString().matches("UP .*store replaced, .*retained=.*title.*"), health::toString);
    Gauge retained = bean(MeterRegistry.class).get("holdfast.config.retained").gauge();
    double before = retained.value();
    STORE.put(name + "/config/" + name + "/title", "refilled");
    await(() -> "refilled".equals(property("title")));
    assertEquals(before - 1, retained.value());
    await(() -> Files.exists(folder.resolve("saved.previous")));
    context.close();
  }

  @Test
  void aSlowStoreIsAwaitedDespiteSavedValues(@TempDir Path folder) throws IOException {
    settings.put("holdfast.config.saved-values", folder.resolve("saved").toString());
    change("title=saved");
    start();
    context.close();
    change("title=current");
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      settings.put(
          "holdfast.config.url",
          "etcd://127.0.0.1:" + silent.getLocalPort() + "?requestTimeout=100ms");
      settings.put("holdfast.config.startup-timeout", "3s");
      Instant deadline = Instant.now().plusSeconds(3);
      start();
      assertFalse(Instant.now().isBefore(deadline), "it gave up after the first request");
      assertEquals("saved", property("title"));
    }
  }
}
