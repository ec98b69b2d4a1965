package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigStatus;
import io.holdfast.config.ConfigWatch;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Await;
import io.holdfast.harness.RealStore;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.ConfigProviderResolver;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a rollout does to the application in this JVM. Its stage bakes until the test ends it. */
@Tag("process")
@Tag("application-rollouts")
class OneInstanceIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Plan PLAN = new Plan("100%", Duration.ofHours(1), PATIENCE);
  private static final String REPORTS = "holdfast/instances/";

  private static RealStore store;

  @TempDir private Path folder;

  private final List<String> settings = new ArrayList<>();
  private Connection connection;
  private Rollouts rollouts;
  private SeContainer container;
  private Pool pool;
  private final List<ShopProcess> shops = new ArrayList<>();

  @Readiness
  @Singleton
  static class Pool implements HealthCheck {
    final AtomicInteger checks = new AtomicInteger();
    final List<Set<String>> events = new CopyOnWriteArrayList<>();

    @Inject
    @ConfigProperty(name = "size")
    volatile int size;

    @Inject
    Pool(@ConfigProperty(name = "region", defaultValue = "eu") String region) {
      assertEquals("eu", region);
    }

    void changed(@Observes ConfigChanged changed) {
      events.add(Set.copyOf(changed.names()));
    }

    @Override
    public HealthCheckResponse call() {
      checks.incrementAndGet();
      return Shop.response("pool", size > 0);
    }
  }

  /** Created at its first use. */
  @Singleton
  static class Mailer {
    @Inject
    Mailer(@ConfigProperty(name = "mail.port", defaultValue = "25") String port) {
      assertTrue(Integer.parseInt(port) > 0);
    }
  }

  @Liveness
  @Singleton
  static class Heartbeat implements HealthCheck {
    @Inject
    @ConfigProperty(name = "alive", defaultValue = "true")
    volatile boolean alive;

    @Override
    public HealthCheckResponse call() {
      return Shop.response("heartbeat", alive);
    }
  }

  @Singleton
  static class StartupCode {
    static Runnable work;

    void run(@Observes Startup event) {
      work.run();
    }
  }

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    store.close();
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url() + "?requestTimeout=1m");
    rollouts = Administration.of(connection).rollouts();
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/")));
    connection.delete(DeleteRequest.of(KeyRange.prefix(REPORTS)));
    connection.put("config/shop/size", "1");
    set("url", store.url() + "?watchReturn=50ms&backoffMin=50ms&backoffMax=1s");
    set("application", "shop");
    set("report", "true");
    set("startup-timeout", "2m");
    set("saved-values", folder.resolve("saved").toString());
  }

  @AfterEach
  void stop() throws Exception {
    shops.forEach(ShopProcess::close);
    for (Rollout rollout : rollouts.list("")) {
      if (rollout.state().isActive()) {
        rollouts.abort(rollout.name(), "the test has ended");
      }
      rollouts.delete(rollout.name());
    }
    if (container != null) {
      container.close();
    }
    Config config = ConfigProvider.getConfig();
    closeSources(config);
    ConfigProviderResolver.instance().releaseConfig(config);
    settings.forEach(System::clearProperty);
    connection.close();
  }

  private static void closeSources(Config config) throws Exception {
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof AutoCloseable open) {
        open.close();
      }
    }
  }

  private void set(String setting, String value) {
    settings.add("holdfast.config." + setting);
    System.setProperty("holdfast.config." + setting, value);
  }

  private void startContainer() {
    container =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Pool.class, Heartbeat.class, Mailer.class)
            .initialize();
    pool = container.select(Pool.class, Readiness.Literal.INSTANCE).get();
  }

  private void startCandidate() {
    startContainer();
    awaitReport("\"id\":");
    await(() -> !report().contains("starting"));
  }

  private String report() {
    return connection.range(KeyRange.prefix(REPORTS)).keyValues().stream()
        .map(report -> report.value().asUtf8())
        .collect(Collectors.joining("\n"));
  }

  private void await(BooleanSupplier condition) {
    Await.until(
        condition,
        PATIENCE,
        () -> report() + "\n" + rollouts.list("") + shops.stream().map(ShopProcess::log).toList());
  }

  private void awaitReport(String part) {
    await(() -> report().contains(part));
  }

  /** Writes a key, and waits until the application has reported its revision. */
  private void put(String key, String value) {
    awaitReport("\"revision\":" + connection.put(key, value).revision() + ",");
    await(() -> ConfigWatch.isQuiet(ConfigProvider.getConfig()));
  }

  private static Optional<String> value(String name) {
    return ConfigProvider.getConfig().getOptionalValue(name, String.class);
  }

  private String saved() {
    return ShopProcess.text(folder.resolve("saved"));
  }

  private void start(String name, String target, KeyChange... changes) {
    rollouts.create(Draft.of(name, target, "", changes));
    rollouts.start(name, PLAN);
  }

  private void bake(String name, String target, KeyChange... changes) {
    start(name, target, changes);
    await(() -> run(name).phase() == Rollout.Phase.BAKING);
  }

  private Rollout.Run run(String name) {
    return rollouts.get(name).orElseThrow().run().orElseThrow();
  }

  private void assertRolledBack(String reason, KeyChange... changes) {
    start("bad", "config/shop/", changes);
    await(() -> run("bad").reason().isPresent());
    String given = run("bad").reason().orElseThrow();
    assertTrue(given.contains(reason), given);
    rollouts.delete("bad");
    await(() -> !report().matches(".*\"(rollouts|rejected|restartRequired)\".*"));
    await(() -> pool == null || pool.size == 1);
  }

  @Test
  void anInstanceThatOverridesTheChangeHasNotTriedIt() {
    startCandidate();
    start("hidden", "config/application/", KeyChange.put("config/application/size", "0"));
    await(
        () -> run("hidden").reason().isPresent() || run("hidden").phase() == Rollout.Phase.BAKING);
    String reason = run("hidden").reason().orElseThrow();
    assertTrue(reason.contains("size is overridden (config/shop/size)"), reason);
  }

  @Test
  void anInstanceThatOverridesAPropertyOutsideTheStoreDoesNotCount() {
    settings.add("size");
    System.setProperty("size", "1");
    startCandidate();

    assertRolledBack("SysPropConfigSource", KeyChange.put("config/shop/size", "many"));
  }

  @Test
  void theEvidenceFollowsExpressionsAndLookups() {
    connection.put("config/shop/size", "${base:1}");
    startCandidate();
    bake(
        "bigger",
        "config/shop/",
        KeyChange.put("config/shop/base", "2"),
        KeyChange.put("config/shop/mail.yaml", "host: staged-host"));
    assertEquals(List.of("base applied", "host unread", "size applied"), evidence("bigger"));

    assertEquals(Optional.of("staged-host"), value("host"));
    await(() -> evidence("bigger").contains("host applied"));
  }

  private List<String> evidence(String name) {
    return rollouts.get(name).orElseThrow().findings().evidence().stream()
        .map(one -> one.property() + " " + one.state())
        .sorted()
        .toList();
  }

  @Test
  void aDraftIsOneChangeAndItsPromotionIsNoneButIsSaved() {
    connection.put("config/shop/old", "x");
    startCandidate();
    assertEquals(0, pool.checks.get());
    bake(
        "bigger",
        "config/shop/",
        KeyChange.put("config/shop/size", "2"),
        KeyChange.put("config/shop/mail.yaml", "host: staged-host"),
        KeyChange.delete("config/shop/old"),
        KeyChange.put("config/shop,other/size", "3"));
    assertEquals(2, pool.size);
    assertEquals(Optional.empty(), value("old"));

    put("config/shop/greeting", "underneath");
    assertEquals(Optional.of("underneath"), value("greeting"));
    assertEquals(Optional.of("staged-host"), value("host"));
    await(() -> saved().contains("underneath"));
    assertFalse(saved().contains("staged-host"));

    rollouts.promote("bigger");
    await(() -> saved().contains("staged-host"));
    put("config/shop/size", "4");
    await(() -> pool.events.contains(Set.of("size")));
    assertEquals(
        List.of(Set.of("size", "mail.yaml", "host", "old"), Set.of("greeting"), Set.of("size")),
        pool.events);
  }

  @Test
  void eachKindOfFailureRollsBackAndLeavesTheInstanceClean() {
    set("keys-max", "3");
    startCandidate();
    assertRolledBack("check pool is down", KeyChange.put("config/shop/size", "0"));
    assertRolledBack(
        "liveness check heartbeat is down", KeyChange.put("config/shop/alive", "false"));
    assertRolledBack("rejected size as int", KeyChange.put("config/shop/size", "many"));
    Administration.of(connection).schemas().setMode("config/shop/", Schemas.Mode.OFF);
    assertRolledBack("rejected config/shop/a.yaml", KeyChange.put("config/shop/a.yaml", "a: ["));
    assertRolledBack("restart is required for region", KeyChange.put("config/shop/region", "us"));
    assertRolledBack(
        "restart is required for mail.port", KeyChange.put("config/shop/mail/port", "smtp"));
    assertRolledBack(
        "more than 3 keys",
        KeyChange.put("config/shop/a", "1"),
        KeyChange.put("config/shop/b", "1"),
        KeyChange.put("config/shop/c", "1"));
    assertEquals(Optional.empty(), value("a"));
    put("config/shop/greeting", "afterwards");
    await(() -> saved().contains("afterwards"));
  }

  @Test
  void anOverlayGoesWhenTheStoredKeysAreTooMany() {
    set("keys-max", "1");
    startCandidate();
    bake("bigger", "config/shop/", KeyChange.put("config/shop/size", "2"));
    connection.put("config/shop/more", "x");
    await(() -> run("bigger").reason().isPresent() && pool.size == 1);
  }

  @Test
  void twoRolloutsEndIndependently() {
    startCandidate();
    bake("own", "config/shop/", KeyChange.put("config/shop/size", "2"));
    bake(
        "shared",
        "config/application/",
        KeyChange.put("config/application/size", "3"),
        KeyChange.put("config/application/greeting", "shared-greeting"));
    assertEquals(2, pool.size);
    rollouts.promote("shared");
    await(() -> saved().contains("shared-greeting"));
    assertEquals(2, pool.size);
    rollouts.abort("own", "changed my mind");
    await(() -> pool.size == 1);
    assertEquals(Optional.of("shared-greeting"), value("greeting"));
  }

  @Test
  void aReplacedStoreEndsTheOverlayAndGetsTheReport() {
    startCandidate();
    bake("bigger", "config/shop/", KeyChange.put("config/shop/size", "2"));
    store.replace();
    connection.close();
    connection = Drivers.connect(store.url() + "?requestTimeout=1m");
    rollouts = Administration.of(connection).rollouts();
    connection.put("config/shop/size", "7");
    await(() -> pool.size == 7);
    awaitReport("\"id\":");
    bake("again", "config/shop/", KeyChange.put("config/shop/size", "8"));
    assertEquals(8, pool.size);
  }

  @Test
  void anInstanceCannotBeChosenBeforeItHasStarted() {
    set("labels", "zone=a,tier=web");
    assertTrue(ConfigStatus.of(ConfigProvider.getConfig()).get(0).revision() > 0);
    put("config/shop/size", "2");
    assertTrue(report().endsWith("\"labels\":{\"tier\":\"web\",\"zone\":\"a\"}}"), this::report);
    assertFalse(report().contains("\"id\""), this::report);
    startCandidate();
  }

  private void startForRestarts(String name, String property, String value) {
    rollouts.create(
        Draft.of(name, "config/shop/", "", KeyChange.put("config/shop/" + property, value)));
    rollouts.start(name, PLAN.withRestart(PATIENCE));
  }

  private ShopProcess startShop(String name) throws IOException {
    ShopProcess shop = new ShopProcess(folder.resolve(name), store.endpoint());
    shops.add(shop);
    return shop;
  }

  private void awaitRollback(String name, String reason) {
    await(() -> run(name).reason().isPresent());
    String given = run(name).reason().orElseThrow();
    assertTrue(given.contains(reason), given);
  }

  private void awaitBaking(String name, String instance) {
    await(
        () ->
            run(name).reason().isPresent()
                || (run(name).phase() == Rollout.Phase.BAKING
                    && chosen(name).equals(List.of(instance))));
    assertEquals(Optional.empty(), run(name).reason());
  }

  private List<String> chosen(String name) {
    return rollouts.get(name).orElseThrow().instances().stream()
        .filter(instance -> instance.health() == Rollout.Health.HEALTHY)
        .map(Rollout.Instance::name)
        .toList();
  }

  @Test
  void processesThatStartAndStopDuringRollouts() throws IOException {
    connection.put("config/shop/mode", "normal");
    connection.put("config/shop/workers", "2");
    startForRestarts("bad", "workers", "unparsable");
    ShopProcess failed = startShop("first");
    awaitRollback("bad", "instance first: it failed to start");
    failed.terminate();
    await(() -> report().isEmpty());
    assertFalse(ShopProcess.text(failed.savedValues()).contains("unparsable"));

    ShopProcess running = startShop("first");
    await(() -> running.hasStartedWith(2));
    awaitReport("\"id\":");
    rollouts.create(Draft.of("live", "config/shop/", "", KeyChange.put("config/shop/mode", "new")));
    rollouts.start("live", new Plan("1", Duration.ofHours(1), PATIENCE));
    awaitBaking("live", "first");
    ShopProcess spare = startShop("spare");
    await(() -> report().lines().anyMatch(one -> one.matches(".*\"spare\".*\"id\":.*")));
    running.terminate();
    awaitBaking("live", "spare");
    assertTrue(spare.has("new"), spare::log);
    rollouts.abort("live", "enough");
    start("fatal", "config/shop/", KeyChange.put("config/shop/mode", "fatal"));
    awaitRollback("fatal", "instance spare: the application ended without a request to stop");

    startForRestarts("good", "workers", "8");
    ShopProcess stopped = startShop("stopped");
    awaitBaking("good", "stopped");
    stopped.terminate();
    ShopProcess killed = startShop("killed");
    awaitBaking("good", "killed");
    assertTrue(killed.hasStartedWith(8), killed::log);
    killed.close();
    awaitRollback("good", "stopped or lost their lease: killed");
  }

  @Test
  void anInstanceThatStartsWithTheChangeHasTriedWhatItHasRead() {
    rollouts.create(
        Draft.of(
            "mail",
            "config/shop/",
            "",
            KeyChange.put("config/shop/size", "2"),
            KeyChange.put("config/shop/region", "eu"),
            KeyChange.put("config/shop/mail/port", "26")));
    rollouts.start("mail", PLAN.withRestart(PATIENCE));
    startContainer();
    await(() -> run("mail").phase() == Rollout.Phase.BAKING);
    assertEquals(List.of("mail.port unread", "region applied", "size applied"), evidence("mail"));

    container.select(Mailer.class).get();
    await(() -> evidence("mail").contains("mail.port applied"));

    rollouts.abort("mail", "changed my mind");
    awaitReport("\"restartRequired\":[\"mail.port\"]");
  }

  @Test
  void anInstanceWithoutARolloutReportsTheEndOfItsStart() {
    StartupCode.work = () -> awaitReport("\"starting\":true");
    container =
        SeContainerInitializer.newInstance()
            .addBeanClasses(Pool.class, StartupCode.class)
            .initialize();
    await(() -> !report().contains("starting"));
  }

  @Test
  void aRollbackDuringTheStartLeavesTheStoredValues() {
    startForRestarts("bigger", "size", "2");
    assertEquals(Optional.of("2"), value("size"));
    awaitReport("\"starting\":true");
    rollouts.abort("bigger", "changed my mind");
    await(() -> value("size").equals(Optional.of("1")));
    startCandidate();
    await(() -> pool.size == 1);
    assertFalse(report().contains("starting"), this::report);
  }

  /** As Quarkus builds one Config for its static initialization, and another to run with. */
  @ParameterizedTest
  @ValueSource(strings = {"", "zone=a"})
  void aLaterConfigOfTheStartKeepsThePlace(String laterLabels) throws Exception {
    startForRestarts("bigger", "size", "2");
    Config first =
        ConfigProviderResolver.instance()
            .getBuilder()
            .addDefaultSources()
            .addDiscoveredSources()
            .build();
    assertEquals("2", first.getValue("size", String.class));
    closeSources(first);
    set("labels", laterLabels);
    startContainer();
    assertEquals(2, pool.size);
    await(() -> run("bigger").phase() == Rollout.Phase.BAKING);
    assertEquals(1, run("bigger").chosen());
  }

  @Test
  void anInstanceInANamespaceTakesNoPlace() {
    startForRestarts("bigger", "size", "2");
    set("driver.namespace", "team");
    assertEquals(Optional.empty(), value("size"));
    assertEquals(0, run("bigger").chosen());
  }

  @Test
  void anInstanceCanOptOut() {
    set("rollouts", "false");
    startContainer();
    put("config/shop/size", "2");
    put("config/shop/size", "3");
    assertFalse(report().contains("\"id\""), this::report);
  }

  @Test
  void aFollowerWithoutAContainerJudgesAndGetsThePromotionSaved() {
    try (ConfigWatch watch = ConfigWatch.forLater(ConfigProvider.getConfig())) {
      watch.follow(changed -> !value("size").equals(Optional.of("0")), changed -> {});
      awaitReport("\"id\":");
      assertRolledBack("ConfigWatch", KeyChange.put("config/shop/size", "0"));
      bake("good", "config/shop/", KeyChange.put("config/shop/greeting", "staged-greeting"));
      rollouts.promote("good");
      await(() -> saved().contains("staged-greeting"));
    }
  }
}
