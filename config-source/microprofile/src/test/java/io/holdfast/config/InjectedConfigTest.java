package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.validation.constraints.Max;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the beans of a CDI container are injected with, while a real store changes. */
@Tag("process")
class InjectedConfigTest extends ContainerWithStore {
  /** Inherited members follow too. */
  static class Named {
    @Inject
    @ConfigProperty(name = "name", defaultValue = "nobody")
    private String name;

    String name() {
      return name;
    }
  }

  /** Every kind of member. */
  @ApplicationScoped
  static class Greeter extends Named {
    @Inject
    @ConfigProperty(name = "greeting", defaultValue = "hello")
    String greeting;

    @Inject
    @ConfigProperty(name = "limit", defaultValue = "10")
    int limit;

    @Inject
    @ConfigProperty(name = "nickname")
    Optional<String> nickname;

    @Inject
    @ConfigProperty(name = "doors", defaultValue = "front")
    List<String> doors;

    @Inject ServerSettings server;

    @Inject VaultSettings vault;

    @Inject @ConfigProperties MailSettings mail;

    private final List<String> colours = new CopyOnWriteArrayList<>();

    @Inject
    void setColour(@ConfigProperty(name = "colour", defaultValue = "white") String colour) {
      colours.add(colour);
    }

    String greeting() {
      return greeting;
    }

    int limit() {
      return limit;
    }

    Optional<String> nickname() {
      return nickname;
    }

    List<String> doors() {
      return doors;
    }

    List<String> colours() {
      return colours;
    }

    ServerSettings server() {
      return server;
    }

    MailSettings mail() {
      return mail;
    }
  }

  /** A mapping of SmallRye's. */
  @ConfigMapping(prefix = "server")
  interface ServerSettings {
    @WithDefault("localhost")
    String host();

    @WithDefault("80")
    @Max(65535)
    int port();

    Map<String, String> labels();
  }

  /** A mapping with a secret in it. */
  @ConfigMapping(prefix = "vault")
  interface VaultSettings {
    @WithDefault("1")
    int secretCode();

    @WithDefault("here")
    String place();
  }

  /** A class as MicroProfile specifies it. */
  @ConfigProperties(prefix = "mail")
  public static class MailSettings {
    @ConfigProperty(defaultValue = "post")
    String host;
  }

  /** A holder in a constructor, and what cannot follow. */
  @Singleton
  static class Holder {
    private final Live<Integer> size;
    private final Live<ServerSettings> server;
    private final String fixed;

    @Inject
    Holder(
        @LiveConfig(name = "pool.size", defaultValue = "10") Live<Integer> size,
        @LiveConfig Live<ServerSettings> server,
        @ConfigProperty(name = "motto", defaultValue = "hello") String fixed) {
      this.size = size;
      this.server = server;
      this.fixed = fixed;
    }
  }

  /** Made anew for each change of what it was made from. */
  @RefreshScoped
  static class Pool {
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    @Inject
    @ConfigProperty(name = "pool.url", defaultValue = "first")
    String url;

    @PostConstruct
    void open() {
      if (url.equals("bad")) {
        throw new IllegalStateException("nobody answers there");
      }
      EVENTS.add("open " + url);
    }

    @PreDestroy
    void close() {
      EVENTS.add("close " + url);
    }

    String url() {
      return url;
    }
  }

  /** Is made by another thread while {@link Patient} takes a new value. */
  @ApplicationScoped
  static class Late {
    @Inject
    @ConfigProperty(name = "greeting", defaultValue = "hello")
    String greeting;

    String greeting() {
      return greeting;
    }
  }

  /** Waits in its setter for what another thread does. */
  @Singleton
  static class Patient {
    private final Late late;
    private final List<String> seen = new CopyOnWriteArrayList<>();

    @Inject
    Patient(Late late) {
      this.late = late;
    }

    @Inject
    void setGreeting(@ConfigProperty(name = "greeting", defaultValue = "hello") String greeting) {
      if (!greeting.equals("hello")) {
        seen.add(CompletableFuture.supplyAsync(late::greeting).join());
      }
    }
  }

  /** Runs while the application starts. */
  @ApplicationScoped
  static class Early {
    private static Runnable meanwhile = () -> {};

    void initialized(@Observes @Initialized(ApplicationScoped.class) Object event) {
      meanwhile.run();
    }
  }

  /** What the application is told. */
  @ApplicationScoped
  static class Observer {
    private final List<ConfigChanged> changes = new CopyOnWriteArrayList<>();
    private final List<ConfigRejected> rejected = new CopyOnWriteArrayList<>();
    private final List<String> seenByObserver = new CopyOnWriteArrayList<>();

    @Inject Greeter greeter;

    void changed(@Observes ConfigChanged changed) {
      seenByObserver.add(greeter.greeting());
      changes.add(changed);
    }

    void rejected(@Observes ConfigRejected rejection) {
      rejected.add(rejection);
    }

    List<ConfigChanged> changes() {
      return changes;
    }

    List<ConfigRejected> rejected() {
      return rejected;
    }

    List<String> seenByObserver() {
      return seenByObserver;
    }
  }

  private void startApplication() {
    startContainer(
        Greeter.class,
        ServerSettings.class,
        VaultSettings.class,
        MailSettings.class,
        Holder.class,
        Pool.class,
        Late.class,
        Patient.class,
        Early.class,
        Observer.class);
  }

  @AfterEach
  void forgetApplication() {
    Pool.EVENTS.clear();
    Early.meanwhile = () -> {};
  }

  @Test
  void fieldsAndSettersFollow() throws Exception {
    startApplication();
    Greeter greeter = bean(Greeter.class);
    assertEquals("hello", greeter.greeting());
    assertEquals(List.of("white"), greeter.colours());
    connection.put("config/demo/greeting", "welcome, ${name:nobody}");
    connection.put("config/demo/limit", "42");
    connection.put("config/demo/nickname", "skipper");
    connection.put("config/demo/doors[0]", "red");
    connection.put("config/demo/doors[1]", "green");
    connection.put("config/demo/colour", "blue");
    Observer observer = bean(Observer.class);
    await(() -> observer.changes().stream().anyMatch(one -> one.names().contains("colour")));
    assertEquals(List.of("white", "blue"), greeter.colours());
    assertEquals("welcome, nobody", greeter.greeting());
    assertEquals(42, greeter.limit());
    assertEquals(Optional.of("skipper"), greeter.nickname());
    assertEquals(List.of("red", "green"), greeter.doors());
    // Nothing of the greeting itself has changed.
    connection.put("config/demo/name", "Ada");
    await(() -> greeter.greeting().equals("welcome, Ada") && greeter.name().equals("Ada"));
    connection.delete("config/demo/limit");
    connection.delete("config/demo/nickname");
    await(() -> greeter.nickname().isEmpty() && greeter.limit() == 10);
    assertEquals(List.of("white", "blue"), greeter.colours());
  }

  /** Also where a bean has read the former value before. */
  @Test
  void aChangeDuringTheStartIsMissedByNobody() throws Exception {
    Early.meanwhile =
        () -> {
          assertEquals("hello", CDI.current().select(Greeter.class).get().greeting());
          connection.put("config/demo/greeting", "welcome");
          Config config = ConfigProvider.getConfig();
          while (config.getOptionalValue("greeting", String.class).isEmpty()) {
            Thread.onSpinWait();
          }
        };
    startApplication();
    await(() -> !bean(Observer.class).changes().isEmpty());
    assertEquals("welcome", bean(Greeter.class).greeting());
  }

  /** Also not when another property of the same mapping is what changes. */
  @Test
  void noRefusalQuotesASecret() throws Exception {
    startApplication();
    Greeter greeter = bean(Greeter.class);
    assertEquals("hello", greeter.greeting());
    for (String key : List.of("vault/secret-code", "vault/place", "greeting")) {
      ContainerWithStore.awaitTold(
          connection.put("config/demo/" + key, "canary-" + key).revision());
    }
    String told = logged(Level.WARNING) + " " + bean(Observer.class).rejected();
    assertTrue(told.contains("VaultSettings"), told);
    assertTrue(!told.contains("canary"), told);
  }

  @Test
  void aSetterMayWaitForABeanThatIsMadeMeanwhile() throws Exception {
    startApplication();
    Patient patient = bean(Patient.class);
    connection.put("config/demo/greeting", "welcome");
    await(() -> patient.seen.equals(List.of("welcome")));
  }

  @Test
  void beansCanBeLeftAsTheyAre() throws Exception {
    set("holdfast.config.follow", "false");
    startApplication();
    Greeter greeter = bean(Greeter.class);
    assertEquals("hello", greeter.greeting());
    assertEquals(10, bean(Holder.class).size.get());
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/demo/greeting", "welcome"),
            PutRequest.of("config/demo/pool/size", "20")));
    Observer observer = bean(Observer.class);
    await(() -> !observer.changes().isEmpty());
    assertEquals("hello", greeter.greeting());
    assertEquals(20, bean(Holder.class).size.get());
    assertEquals(Set.of("greeting"), observer.changes().get(0).restartRequired());
    assertEquals(
        List.of(
            "restart required: greeting has changed, but is read only once by Greeter.greeting."
                + " It keeps its previous value until the restart."
                + " The application can override this finding with"
                + " holdfast.config.live-properties and holdfast.config.restart-properties"),
        logged(Level.WARNING));
  }

  @Test
  void mappingsFollowAsAWhole() throws Exception {
    startApplication();
    Greeter greeter = bean(Greeter.class);
    assertEquals("localhost", greeter.server().host());
    assertEquals("post", greeter.mail().host);
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/demo/server/host", "harbour"),
            PutRequest.of("config/demo/server/port", "8080"),
            PutRequest.of("config/demo/server/labels/pier", "north"),
            PutRequest.of("config/demo/mail/host", "dove")));
    await(() -> greeter.server().port() == 8080);
    assertEquals("harbour", greeter.server().host());
    assertEquals(Map.of("pier", "north"), greeter.server().labels());
    await(() -> greeter.mail().host.equals("dove"));
    connection.put("config/demo/server/port", "eighty");
    await(() -> !bean(Observer.class).rejected().isEmpty());
    connection.put("config/demo/server/host", "sea");
    connection.put("config/demo/greeting", "others go on");
    await(() -> greeter.greeting().equals("others go on"));
    assertEquals("harbour", greeter.server().host());
    assertEquals(8080, greeter.server().port());
    ConfigRejected rejected = bean(Observer.class).rejected().get(0);
    assertEquals("ServerSettings", rejected.target());
    assertTrue(rejected.reason().contains("server.port"), rejected.reason());
    connection.put("config/demo/server/port", "81");
    await(() -> greeter.server().port() == 81);
    assertEquals("sea", greeter.server().host());
  }

  @Test
  void aMappingThatBreaksARuleKeepsWhatItHad() throws Exception {
    startApplication();
    Greeter greeter = bean(Greeter.class);
    assertEquals(80, greeter.server().port());
    connection.put("config/demo/server/port", "70000");
    await(() -> !bean(Observer.class).rejected().isEmpty());
    assertEquals(80, greeter.server().port());
    String reason = bean(Observer.class).rejected().get(0).reason();
    assertTrue(reason.contains("65535"), reason);
    // A bean that is made now.
    assertEquals(80, bean(Holder.class).server.get().port());
    connection.put("config/demo/server/port", "81");
    await(() -> greeter.server().port() == 81);
  }

  @Test
  void aValueThatDoesNotFitIsToldOfOnceAndChangesNothing() throws Exception {
    startApplication();
    Greeter greeter = bean(Greeter.class);
    assertEquals(10, greeter.limit());
    connection.put("config/demo/limit", "many");
    connection.put("config/demo/greeting", "hi");
    await(() -> greeter.greeting().equals("hi") && ConfigWatch.isQuiet(ConfigProvider.getConfig()));
    assertEquals(10, greeter.limit());
    List<ConfigRejected> rejected = bean(Observer.class).rejected();
    assertEquals(1, rejected.size(), rejected::toString);
    assertTrue(logged(Level.WARNING).toString().contains("limit as int keeps its previous value"));
  }

  @Test
  void holdersFollowAndTellInOrder() throws Exception {
    startApplication();
    Holder holder = bean(Holder.class);
    assertEquals(10, holder.size.get());
    assertEquals(0, holder.size.revision());
    List<Integer> seen = new CopyOnWriteArrayList<>();
    holder.size.onChange(seen::add);
    connection.put("config/demo/pool/size", "20");
    await(() -> seen.equals(List.of(20)));
    long revision = connection.put("config/demo/pool/size", "30").revision();
    await(() -> seen.equals(List.of(20, 30)));
    assertEquals(30, holder.size.get());
    assertEquals(revision, holder.size.revision());
    connection.put("config/demo/server/port", "81");
    await(() -> holder.server.get().port() == 81);
  }

  @Test
  void whatCannotFollowIsNamedAtTheStart() {
    startApplication();
    assertEquals("hello", bean(Holder.class).fixed);
    List<String> warnings = logged(Level.WARNING);
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("the constructor of Holder"), warnings::toString);
  }

  @Test
  void refreshedBeansAreReplacedOnceTheNewOneWorks() throws Exception {
    startApplication();
    Pool pool = bean(Pool.class);
    assertEquals("first", pool.url());
    connection.put("config/demo/greeting", "concerns others");
    connection.put("config/demo/pool/url", "second");
    await(() -> pool.url().equals("second"));
    connection.put("config/demo/pool/url", "bad");
    await(() -> !bean(Observer.class).rejected().isEmpty());
    assertEquals("Pool", bean(Observer.class).rejected().get(0).target());
    assertEquals("second", pool.url());
    assertEquals(List.of("open first", "open second"), Pool.EVENTS);
    endContainer();
    assertEquals(List.of("open first", "open second", "close first", "close second"), Pool.EVENTS);
  }

  @Test
  void observersSeeWhatTheyAreToldOf() throws Exception {
    connection.put("config/demo/greeting", "old");
    startApplication();
    assertEquals("old", bean(Greeter.class).greeting());
    long revision =
        connection
            .txn(
                TxnRequest.of(
                    PutRequest.of("config/demo/greeting", "new"),
                    PutRequest.of("config/demo/db/password", "canary")))
            .revision();
    Observer observer = bean(Observer.class);
    await(() -> !observer.changes().isEmpty());
    ConfigChanged changed = observer.changes().get(0);
    assertEquals(revision, changed.revision());
    assertEquals(
        new PropertyChange(
            Optional.of("old"), Optional.of("new"), "config/demo/greeting@" + revision, false),
        changed.changes().get("greeting"));
    assertEquals(Optional.empty(), changed.changes().get("db.password").after());
    assertTrue(!changed.toString().contains("canary"), changed::toString);
    assertEquals(List.of("new"), observer.seenByObserver());
  }
}
