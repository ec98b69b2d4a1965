package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.inject.Following;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.Secret;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.WithDefault;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.ConfigValue;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** What an application could not apply: in events, the log, the health check and the report. */
@Tag("process")
class OutcomeTest extends ContainerWithStore {
  @ConfigMapping(prefix = "server")
  interface Server {
    @WithDefault("80")
    int port();

    /** A group in an interface that is not public, which SmallRye's validator cannot read. */
    Limits limits();

    interface Limits {
      @WithDefault("10")
      int connections();
    }
  }

  @ConfigMapping(prefix = "server.tls")
  interface Tls {
    @WithDefault("none")
    String alias();

    Optional<Secret<String>> pin();
  }

  @Singleton
  static class Fields {
    @Inject Server server;
    @Inject Tls tls;

    @Inject
    @ConfigProperty(name = "db.url", defaultValue = "postgres://db/shop")
    URI url;

    @Inject
    @ConfigProperty(name = "size", defaultValue = "1")
    int size;

    @Inject
    @ConfigProperty(name = "motto", defaultValue = "none")
    ConfigValue motto;

    @Inject
    void setMode(@ConfigProperty(name = "mode", defaultValue = "fast") String mode) {
      if (!mode.equals("fast")) {
        throw new IllegalArgumentException("unsupported mode " + mode);
      }
    }
  }

  @ApplicationScoped
  static class Constructed {
    private final String region;

    Constructed() {
      this("proxy");
    }

    @Inject
    Constructed(@ConfigProperty(name = "region", defaultValue = "eu") String region) {
      this.region = region;
    }

    String region() {
      return region;
    }
  }

  @ApplicationScoped
  static class Producers {
    @Inject
    @ConfigProperty(name = "prefix", defaultValue = "a")
    String prefix;

    @Produces
    @Singleton
    StringBuilder once(@ConfigProperty(name = "banner", defaultValue = "hi") String banner) {
      return new StringBuilder(banner);
    }

    @Produces
    @Named("seats")
    int seats(@ConfigProperty(name = "seats", defaultValue = "4") int seats) {
      return seats;
    }

    @Produces
    @RefreshScoped
    Supplier<List<String>> refreshed() {
      List<String> copy = List.of(prefix);
      return () -> copy;
    }
  }

  @Singleton
  static class Observer {
    final List<ConfigChanged> changes = new CopyOnWriteArrayList<>();
    final List<ConfigRejected> rejected = new CopyOnWriteArrayList<>();

    @Inject Supplier<List<String>> refreshed;

    void changed(@Observes ConfigChanged changed) {
      changes.add(changed);
    }

    void rejected(@Observes ConfigRejected rejection) {
      rejected.add(rejection);
    }
  }

  @Singleton
  static class Normalizing {
    @Inject
    @ConfigProperty(name = "base", defaultValue = "http://a")
    String base;

    @Inject
    @ConfigProperty(name = "db.password", defaultValue = "none")
    String password;

    @Inject
    @ConfigProperty(name = "api.token")
    String token;

    @PostConstruct
    void normalize() {
      base += "/";
    }
  }

  @Singleton
  static class Factory {
    @Inject
    @ConfigProperty(name = "zone", defaultValue = "UTC")
    String zone;

    @Produces
    @Singleton
    ZoneId zone() {
      return ZoneId.of(zone);
    }
  }

  abstract static class Parsing {
    @Inject
    @ConfigProperty(name = "retries", defaultValue = "1")
    String retries;

    int parsed;

    @PostConstruct
    void open() {
      parsed = parse();
    }

    abstract int parse();
  }

  /** Reads some of its values only when it is created, and others at each use. */
  @ApplicationScoped
  static class Client extends Parsing {
    @Inject Server server;
    @Inject Config config;

    @Inject
    @ConfigProperty(name = "tone", defaultValue = "low")
    String tone;

    @Inject
    @ConfigProperty(name = "width", defaultValue = "1")
    Provider<Integer> width;

    private String depth;
    private Supplier<String> later;

    @Inject
    void setDepth(@ConfigProperty(name = "depth", defaultValue = "1") String depth) {
      this.depth = depth;
    }

    @Override
    int parse() {
      later = () -> tone;
      return Optional.of(1).map(one -> Integer.parseInt(retries)).orElseThrow()
          + server.limits().connections()
          + Integer.parseInt(depth)
          + number("client.timeout");
    }

    String use() {
      return later.get() + server.port() + width.get();
    }

    int limit() {
      return config.getOptionalValue("limit", Integer.class).orElse(0);
    }
  }

  /** No bean; initialized at its first use. */
  static final class Constants {
    static final int BUFFER = number("buffer");

    private Constants() {}
  }

  @Singleton
  static class Starter {
    private static final System.Logger LOG = System.getLogger(Starter.class.getName());

    final Map<String, String> broker = new HashMap<>();

    @Inject Config config;

    @Inject
    @ConfigProperty(name = "schedule", defaultValue = "PT1S")
    String schedule;

    Duration period;
    int workers;
    volatile int window;

    void started(@Observes Startup startup) {
      period = Duration.parse(schedule);
      workers = number("workers");
      window = number("window");
      collect("broker.");
      logAll();
    }

    void changed(@Observes ConfigChanged changed) {
      window = number("window");
    }

    private void collect(String prefix) {
      for (String name : config.getPropertyNames()) {
        if (name.startsWith(prefix)) {
          broker.put(name, config.getValue(name, String.class));
        }
      }
    }

    void logAll() {
      for (String name : config.getPropertyNames()) {
        LOG.log(System.Logger.Level.TRACE, config.getConfigValue(name).getSourceName());
      }
    }
  }

  private static int number(String name) {
    return Integer.parseInt(
        ConfigProvider.getConfig().getOptionalValue(name, String.class).orElse("0"));
  }

  private Fields fields;
  private Observer observer;

  private void startApplication() throws InterruptedException {
    set("holdfast.config.report", "true");
    connection.put("config/application/api/token", "first");
    startContainer(
        Server.class,
        Tls.class,
        Fields.class,
        Constructed.class,
        Producers.class,
        Observer.class,
        Normalizing.class,
        Factory.class);
    fields = bean(Fields.class);
    observer = bean(Observer.class);
    awaitTold(0);
  }

  private Map<?, ?> health() {
    return (Map<?, ?>)
        BundledCore.call(BundledCore.type("status.HealthData"), "of", null, bean(Following.class));
  }

  /** The state of the store in the health check, without the revision. */
  private String state() {
    return health().get(store.endpoint()).toString().replaceAll("revision \\d+", "revision");
  }

  private Map<String, Object> awaitReport(String part) throws InterruptedException {
    Supplier<Optional<String>> matching =
        () ->
            connection.range(KeyRange.prefix("holdfast/instances/")).keyValues().stream()
                .map(report -> report.value().asUtf8())
                .filter(report -> report.contains(part))
                .findAny();
    await(() -> matching.get().isPresent());
    return new Yaml().load(matching.get().orElseThrow());
  }

  private ConfigChanged lastChange() {
    return observer.changes.get(observer.changes.size() - 1);
  }

  private List<String> rejectedTargets() {
    return observer.rejected.stream().map(ConfigRejected::target).toList();
  }

  @Test
  void whatIsReadOnceNeedsARestartUntilItsValueIsBack() throws Exception {
    startApplication();
    change(Map.of("region", "us", "banner", "hello"));
    assertEquals("current, revision", state(), "neither bean exists yet");
    assertEquals("us", bean(Constructed.class).region());
    assertEquals("hello", bean(StringBuilder.class).toString());

    change(Map.of("region", "asia", "banner", "ahoy", "size", "2"));
    assertEquals(Set.of("region", "banner"), lastChange().restartRequired());
    assertEquals("revision, restart required", state());
    assertEquals("banner,region", health().get("restart-required"));
    assertEquals(
        List.of("banner", "region"), awaitReport("restartRequired").get("restartRequired"));
    assertTrue(
        logged(Level.WARNING)
            .contains(
                "restart required: banner has changed, but is read only once by Producers.once()."
                    + " It keeps its previous value until the restart."
                    + " The application can override this finding with"
                    + " holdfast.config.live-properties and holdfast.config.restart-properties"),
        logged(Level.WARNING)::toString);

    change(Map.of("region", "us", "banner", "hello"));

    assertEquals("current, revision", state());
  }

  private void startReaders() throws InterruptedException {
    set("holdfast.config.report", "true");
    for (String name : List.of("broker/host", "tone", "limit", "unused")) {
      connection.put("config/demo/" + name, "1");
    }
    startContainer(Server.class, Client.class, Starter.class);
    bean(Client.class).use();
    awaitTold(0);
  }

  /** Changes the properties, and returns those that need a restart. */
  private Set<String> restartRequiredAfter(String... names) throws InterruptedException {
    change(Stream.of(names).collect(Collectors.toMap(name -> name, name -> "2")));
    return Set.of(Objects.toString(health().get("restart-required"), "").split(",", -1));
  }

  @Test
  void whatOnlyPostConstructParsesNeedsARestart() throws Exception {
    startReaders();

    assertEquals(
        Set.of("retries", "depth", "client.timeout", "server.limits.connections"),
        restartRequiredAfter(
            "retries",
            "depth",
            "client.timeout",
            "server.limits.connections",
            "server.port",
            "tone",
            "width"));
    assertEquals("222", bean(Client.class).use());
  }

  @Test
  void whatAStartupObserverReadsNeedsARestartUnlessItIsReadAgain() throws Exception {
    startReaders();

    assertEquals(
        Set.of("schedule", "workers", "broker.host", "broker.acks"),
        restartRequiredAfter(
            "schedule", "workers", "window", "broker/host", "broker.acks", "limit", "unused"));
    assertEquals(2, bean(Starter.class).window);
  }

  @Test
  void whatAStaticInitializerReadsNeedsARestartAlsoThroughAnExpression() throws Exception {
    connection.put("config/demo/buffer", "${pages:1}");
    startReaders();
    assertEquals(1, Constants.BUFFER);

    assertEquals(Set.of("pages"), restartRequiredAfter("pages"));
    awaitReport(
        "{\"property\":\"pages\",\"state\":\"startup\",\"detail\":\"OutcomeTest.number()\"}");
  }

  @Test
  void aChangeIsUnreadUntilTheApplicationHasLookedItUp() throws Exception {
    set("tone", "high");
    startReaders();
    Client client = bean(Client.class);
    assertEquals(1, client.limit());

    change(Map.of("limit", "2", "width", "2", "tone", "2", "server.port", "2"));
    bean(Starter.class).logAll();
    assertEquals("current, revision", state());
    assertEquals("limit,width", health().get("unread"));
    assertEquals("tone (SysPropConfigSource)", health().get("overridden"));

    assertEquals("high22", client.use());
    assertEquals(2, client.limit());
    assertFalse(health().containsKey("unread"), health()::toString);

    change(Map.of("limit", "many", "width", "wide"));
    assertEquals(2, client.limit());
    awaitReport("\"rejected\",\"detail\":\"limit as Integer in Client.limit()\"");
    awaitReport("\"rejected\",\"detail\":\"width as Integer\"");
  }

  @Test
  void aReportCountsTheEvidenceThatDoesNotFit() throws Exception {
    startReaders();

    change(
        IntStream.range(100, 200)
            .boxed()
            .collect(Collectors.toMap(number -> "n".repeat(200) + number, number -> "1")));

    Map<String, Object> report = awaitReport("omitted");
    assertEquals(34, ((List<?>) report.get("evidence")).size());
    assertEquals(Map.of("unread", 66), report.get("omitted"));
  }

  /** Quarkus builds one Config for its static initialization, and another to run with. */
  @Test
  void whatAnEarlierConfigOfTheStartHasReadNeedsARestart() throws Exception {
    assertEquals(Optional.empty(), config().getOptionalValue("early", String.class));
    startReaders();

    assertEquals(Set.of("early"), restartRequiredAfter("early"));
  }

  /** Quarkus publishes the port that it has bound, in a stronger source. */
  @Test
  void aValueThatIsPublishedAfterTheStartOverridesNothing() throws Exception {
    startReaders();
    set("workers", "0");

    assertEquals(Set.of("workers"), restartRequiredAfter("workers"));
    awaitReport("{\"property\":\"workers\",\"state\":\"startup\"");
  }

  @Test
  void withoutAContainerTheStartEndsWithTheWatch() throws Exception {
    set("holdfast.config.report", "true");
    Config config = ConfigProvider.getConfig();
    assertEquals(0, number("port") + number("size"));
    try (ConfigWatch watch = ConfigWatch.open(config, changed -> number("size"))) {
      change(Map.of("port", "1", "size", "1"));

      assertEquals(
          List.of(Map.of("property", "port", "state", "startup", "detail", "OutcomeTest.number()")),
          awaitReport("evidence").get("evidence"));
    }
  }

  @Test
  void aDependentProductMayExistAtAnyTime() throws Exception {
    startApplication();
    change(Map.of("seats", "5"));
    assertEquals(Set.of("seats"), lastChange().restartRequired());
    change(Map.of("seats", "4"));
    assertEquals("current, revision", state(), "that is the annotation's default");
  }

  @Test
  void fieldsThatTheBeanRewritesOrGivesToAProducerNeedARestart() throws Exception {
    startApplication();
    Normalizing normalizing = bean(Normalizing.class);
    assertEquals(ZoneId.of("UTC"), bean(ZoneId.class));
    change(Map.of("base", "http://b", "zone", "CET", "db/password", "new"));
    assertEquals(List.of("http://a/", "new"), List.of(normalizing.base, normalizing.password));
    assertEquals(Set.of("base", "zone"), lastChange().restartRequired());
  }

  @Test
  void eventsHideWhatIsDeclaredSecretOrPartOfASecret() throws Exception {
    set("db.password", "${vault.raw:none}");
    SmallRyeConfig config =
        new SmallRyeConfigBuilder()
            .addDefaultSources()
            .addDiscoveredSources()
            .addDefaultInterceptors()
            .withMapping(Tls.class)
            .build();
    ConfigProviderResolver.instance().registerConfig(config, getClass().getClassLoader());
    startApplication();
    Map<String, String> keys = new HashMap<>(Map.of("motto", "visible", "passenger", "visible"));
    Stream.of(
            "server/tls/pin", "vault/raw", "mail/pass", "jwt/signing-key", "headers/Authorization")
        .forEach(key -> keys.put(key, "canary"));
    change(keys);
    assertEquals(
        List.of("visible", "visible"),
        lastChange().changes().values().stream().flatMap(one -> one.after().stream()).toList());
  }

  @Test
  void noPartOfAPasswordIsTakenForAName() throws Exception {
    startApplication();
    change(Map.of("api/token", "a${canary}b"));
    String everywhere = List.of(health(), observer.rejected, logged(Level.WARNING)).toString();
    assertEquals(List.of("api.token as String"), rejectedTargets());
    assertFalse(everywhere.contains("canary"), everywhere);
  }

  @Test
  void settingsOfTheSourceAndTheProfileHaveNoEffectInTheStore() throws Exception {
    startApplication();
    change(
        Map.of(
            "mp/config/profile",
            "dev",
            "holdfast/config/prefix",
            "other/",
            "holdfast/config/application",
            "demo"));
    assertEquals(List.of("holdfast.config.prefix", "mp.config.profile"), rejectedTargets());
    assertEquals("revision, 2 rejected", state());
  }

  @Test
  void theRuntimesSettingsNeedARestartAlsoThroughExpressions() throws Exception {
    set("stock/mp-rest/url", "http://${stock.host:localhost}");
    startApplication();
    change(Map.of("stock/host", "elsewhere", "mp/jwt/verify/issuer", "us", "other", "1"));
    assertEquals(Set.of("stock.host", "mp.jwt.verify.issuer"), lastChange().restartRequired());
  }

  @Test
  void aRefreshedProducerFollowsTheFieldOfItsOwner() throws Exception {
    startApplication();
    assertEquals(List.of("a"), observer.refreshed.get());
    change(Map.of("prefix", "b"));
    assertEquals(List.of("b"), observer.refreshed.get());
    assertEquals("current, revision", state());
  }

  @Test
  void nestedPrefixesAndConfigValuesFollow() throws Exception {
    startApplication();
    change(Map.of("server/port", "81", "server/tls/alias", "shop", "motto", "ahoy"));
    assertEquals(
        List.of(81, "shop", "ahoy"),
        List.of(fields.server.port(), fields.tls.alias(), fields.motto.getValue()));
    awaitTold(connection.delete("config/demo/motto").revision());
    assertEquals("none", fields.motto.getValue());
    assertEquals("current, revision", state());
  }

  @Test
  void aTypoIsReportedAndTheRestApplies() throws Exception {
    connection.put("config/demo/server/prot", "81");
    startApplication();
    assertEquals(List.of("server.prot"), rejectedTargets());
    change(Map.of("server/port", "82", "server/tls/alais", "x"));
    assertEquals(82, fields.server.port());
    assertEquals("revision, 2 rejected", state());
    assertTrue(health().get("server.tls.alais").toString().startsWith("Tls has no such property"));
    connection.delete("config/demo/server/prot");
    awaitTold(connection.delete("config/demo/server/tls/alais").revision());
    assertEquals("current, revision", state());
  }

  @Test
  void aRejectionKeepsTheReportedRevision() throws Exception {
    startApplication();
    long good = connection.put("config/demo/size", "2").revision();
    awaitTold(good);
    change(Map.of("size", "many", "mode", "reckless"));
    Map<String, Object> report = awaitReport("rejected");
    assertEquals(good, ((Number) report.get("revision")).longValue());
    assertEquals(List.of("Fields.setMode()", "size as int"), rejectedTargets());
    String everywhere =
        List.of(report, health(), observer.rejected, logged(Level.WARNING)).toString();
    assertFalse(everywhere.contains("many") || everywhere.contains("reckless"), everywhere);
    change(Map.of("size", "3", "mode", "fast"));
    assertFalse(awaitReport("\"revision\":" + lastChange().revision()).containsKey("rejected"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"size: [", "size: !!binary '%'", "size: 3 # \u00e9"})
  void anUnreadableDocumentKeepsItsEntriesAndIsReported(String latin1) throws Exception {
    String key = "config/demo/application.yaml";
    connection.put(key, "size: 2");
    startApplication();
    awaitTold(
        connection
            .put(Bytes.utf8(key), Bytes.of(latin1.getBytes(StandardCharsets.ISO_8859_1)))
            .revision());
    assertEquals(2, fields.size);
    assertEquals(2, ConfigProvider.getConfig().getValue("size", Integer.class));
    assertEquals(List.of(key), rejectedTargets());
    assertEquals("revision, 1 rejected", state());
    awaitReport(key);
    change(Map.of("application.yaml", "size: 4"));
    assertEquals(4, fields.size);
    assertEquals("current, revision", state());
  }

  @ParameterizedTest
  @ValueSource(strings = {"size: [hunter2", "size: 3 # \u00e9"})
  void aStartFailsWithAnUnreadableDocument(String latin1) {
    String key = "config/demo/application.yaml";
    Bytes unreadable = Bytes.of(latin1.getBytes(StandardCharsets.ISO_8859_1));
    connection.put(Bytes.utf8(key), unreadable);
    String message =
        assertThrows(IllegalStateException.class, ConfigProvider::getConfig).getMessage();
    assertTrue(message.contains("cannot read the key " + key), message);
    assertFalse(message.contains("hunter2"), message);

    connection.put(key, "size: 2");
    connection.put(Bytes.utf8("config/demo/application-other.yaml"), unreadable);
    connection.put(Bytes.utf8("config/demo/keystore.p12"), unreadable);
    assertEquals(2, ConfigProvider.getConfig().getValue("size", Integer.class));
  }

  /** Other users can read reports and health checks, but not the values. */
  @Test
  void publishedReasonsDoNotDependOnTheValue() throws Exception {
    Administration.of(connection).schemas().setMode("config/demo/", Schemas.Mode.OFF);
    startApplication();
    assertAll(
        () -> assertSameReason("mode", "4711", "reckless"),
        () -> assertSameReason("size", "${hunter2}", "many"),
        () -> assertSameReason("server/port", "${hunter2}", "many"),
        () -> assertSameReason("application.yaml", "size: [", "a: *hunter2"));
  }

  private void assertSameReason(String key, String one, String other) throws Exception {
    List<Object> published = new ArrayList<>();
    for (String value : List.of(one, other)) {
      change(Map.of(key, value));
      Object reported = awaitReport("rejected").get("rejected");
      published.add(
          List.of(reported, health().get(rejectedTargets().get(observer.rejected.size() - 1))));
      awaitReport("\"revision\":" + connection.delete("config/demo/" + key).revision() + ",");
    }
    assertEquals(published.get(0), published.get(1));
  }

  @Test
  void tooManyKeysAreNotCurrent() throws Exception {
    set("holdfast.config.keys-max", "2");
    startApplication();
    change(Map.of("size", "2"));
    connection.put("config/demo/other", "1");
    await(() -> !observer.rejected.isEmpty());
    awaitTold(0);
    assertEquals("revision, 1 rejected", state());
    awaitTold(connection.delete("config/demo/other").revision());
    assertEquals("current, revision", state());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://shop:canary@db/shop",
        "postgres://shop:can ary/canary@db/shop",
        "https://canary@git.example/ shop",
        "jdbc:oracle:thin:shop/canary@db:1521: shop",
        "shop:canary@tcp(db)/ shop"
      })
  void credentialsInAUrlAreHiddenEverywhere(String url) throws Exception {
    startApplication();
    change(Map.of("db/url", url));
    assertTrue(
        url.contains(" ")
            ? observer.changes.isEmpty()
            : lastChange().changes().get("db.url").hidden());
    assertEquals(url.contains(" ") ? List.of("db.url as URI") : List.of(), rejectedTargets());
    String everywhere = List.of(health(), observer.rejected, logged(Level.WARNING)).toString();
    assertFalse(everywhere.contains("canary"), everywhere);
  }

  @Test
  void logLevelsFollowAndAreRestored() throws Exception {
    Logger logger = Logger.getLogger("com.acme.shop");
    logger.setLevel(Level.WARNING);
    String key = "holdfast/log/category/\"com.acme.shop\"/level";
    connection.put("config/demo/" + key, "${verbosity:debug}");
    startApplication();
    assertEquals(Level.FINE, logger.getLevel());
    change(Map.of("verbosity", "FINEST"));
    assertEquals(Level.FINEST, logger.getLevel());
    change(Map.of(key, "loud"));
    assertEquals(Level.FINEST, logger.getLevel());
    assertEquals("revision, 1 rejected", state());
    awaitTold(connection.delete("config/demo/" + key).revision());
    assertEquals(Level.WARNING, logger.getLevel());
    String unquoted = "holdfast/log/category/com.acme.shop/level";
    change(Map.of(key, "FINE", unquoted, "SEVERE"));
    awaitTold(connection.delete("config/demo/" + unquoted).revision());
    assertEquals(Level.FINE, logger.getLevel());
    assertEquals("current, revision", state());
  }
}
