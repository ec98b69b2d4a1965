package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.smallrye.config.SmallRyeConfig;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What an application sees through SmallRye Config while a real store changes, dies and returns.
 */
@Tag("process")
@Tag("etcd")
@Tag("library-features")
class LiveConfigTest extends ApplicationWithStore {
  @Test
  void valuesFollowTheStore() throws Exception {
    connection.put("config/demo/greeting/text", "hello");
    SmallRyeConfig config = config();
    Supplier<String> supplier = () -> config.getValue("greeting.text", String.class);
    assertEquals("hello", supplier.get());
    connection.put("config/demo/greeting/text", "welcome");
    connection.put("config/demo/limit", "42");
    awaitValue(config, "limit", "42");
    assertEquals("welcome", supplier.get());
    assertEquals(42, config.getValue("limit", Integer.class));
    connection.delete("config/demo/limit");
    await(() -> config.getOptionalValue("limit", Integer.class).isEmpty());
    assertThrows(NoSuchElementException.class, () -> config.getValue("limit", Integer.class));
  }

  @Test
  void aDeletedKeyFallsBackToTheNextSource() throws Exception {
    SmallRyeConfig config = config();
    assertEquals("file", config.getValue("from.file", String.class));
    connection.put("config/demo/from/file", "store");
    awaitValue(config, "from.file", "store");
    connection.delete("config/demo/from/file");
    awaitValue(config, "from.file", "file");
  }

  @Test
  void systemPropertiesWinOverTheStoreWhichWinsOverFiles() {
    connection.put("config/demo/from/everywhere", "store");
    connection.put("config/demo/from/file", "store");
    set("from.everywhere", "system");
    SmallRyeConfig config = config();
    assertEquals("system", config.getValue("from.everywhere", String.class));
    assertEquals("store", config.getValue("from.file", String.class));
    set("holdfast.config.ordinal", "500");
    assertEquals("store", config().getValue("from.everywhere", String.class));
  }

  @Test
  void strongerLayersWin() throws Exception {
    set("holdfast.config.profile", "eu,prod");
    connection.put("config/application/a", "shared");
    connection.put("config/application/b", "shared");
    connection.put("config/application/c", "shared");
    connection.put("config/application,prod/b", "shared-prod");
    connection.put("config/application,prod/c", "shared-prod");
    connection.put("config/demo/c", "demo");
    connection.put("config/demo/d", "demo");
    connection.put("config/demo,eu/d", "demo-eu");
    connection.put("config/demo,eu/e", "demo-eu");
    connection.put("config/demo,prod/e", "demo-prod");
    connection.put("config/demo,dev/a", "another profile");
    connection.put("config/demolition/a", "another application");
    connection.put("config/cart/a", "another application");
    SmallRyeConfig config = config();
    assertEquals("shared", config.getValue("a", String.class));
    assertEquals("shared-prod", config.getValue("b", String.class));
    assertEquals("demo", config.getValue("c", String.class));
    assertEquals("demo-eu", config.getValue("d", String.class));
    assertEquals("demo-prod", config.getValue("e", String.class));
    connection.delete("config/demo,prod/e");
    awaitValue(config, "e", "demo-eu");
  }

  @Test
  void furtherSourcesHaveTheirOwnPrefixAndRank() throws Exception {
    set("holdfast.config.more", "team, low");
    set("holdfast.config.more.team.prefix", "team/");
    set("holdfast.config.more.low.prefix", "low/");
    set("holdfast.config.more.low.application", "other");
    set("holdfast.config.more.low.ordinal", "50");
    connection.put("config/demo/a", "first");
    connection.put("team/demo/a", "team");
    connection.put("team/demo/b", "team");
    connection.put("low/other/b", "low");
    connection.put("low/other/c", "low");
    connection.put("low/other/from/file", "low");
    SmallRyeConfig config = config();
    assertEquals("first", config.getValue("a", String.class));
    assertEquals("team", config.getValue("b", String.class));
    assertEquals("low", config.getValue("c", String.class));
    assertEquals("file", config.getValue("from.file", String.class));
    connection.delete("team/demo/b");
    awaitValue(config, "b", "low");
    assertEquals(List.of(), logged(Level.WARNING));
    set("holdfast.config.more.team.prefx", "x");
    config();
    assertTrue(
        logged(Level.WARNING)
            .toString()
            .contains("unknown setting holdfast.config.more.team.prefx"));
  }

  @Test
  void aValueTellsWhereItComesFrom() {
    long revision = connection.put("config/demo/greeting", "hello").revision();
    String provenance = config().getConfigValue("greeting").getConfigSourceName();
    assertTrue(provenance.contains("config/demo/greeting@" + revision), provenance);
    assertTrue(provenance.contains(store.endpoint()), provenance);
  }

  @Test
  void oneRevisionIsSeenAsAWhole() throws Exception {
    connection.txn(both("0"));
    SmallRyeConfig config = config();
    HoldfastConfigSource source = source(config).orElseThrow();
    AtomicBoolean writing = new AtomicBoolean(true);
    Thread writer =
        new Thread(
            () -> {
              for (int round = 1; round <= 300; round++) {
                connection.txn(both(Integer.toString(round)));
              }
              writing.set(false);
            });
    writer.start();
    while (writing.get()) {
      Map<String, String> seen = source.getProperties();
      assertEquals(seen.get("left"), seen.get("right"));
    }
    writer.join();
    awaitValue(config, "left", "300");
  }

  private static TxnRequest both(String value) {
    return TxnRequest.of(
        PutRequest.of("config/application/left", value), PutRequest.of("config/demo/right", value));
  }

  @Test
  void anAbsentStoreFailsTheStartInWords() {
    store.kill();
    set("holdfast.config.startup-timeout", "3s");
    IllegalStateException failed = assertThrows(IllegalStateException.class, this::config);
    String message = failed.getMessage();
    assertTrue(message.contains(store.endpoint()), message);
    assertTrue(message.contains("holdfast.config.on-absent=start-empty"), message);
    assertTrue(message.contains("refused"), message);
  }

  @Test
  void anAbsentStoreCanBeCaughtUpWithLater() throws Exception {
    connection.put("config/demo/from/file", "store");
    store.kill();
    set("holdfast.config.startup-timeout", "500ms");
    set("holdfast.config.on-absent", "start-empty");
    SmallRyeConfig config = config();
    assertEquals("file", config.getValue("from.file", String.class));
    store.restart();
    awaitValue(config, "from.file", "store");
  }

  @Test
  void aStoreThatIsKilledAndReturnsLosesNothingAndIsLoggedOnce() throws Exception {
    connection.put("config/demo/greeting", "before");
    SmallRyeConfig config = config();
    await(() -> logged(Level.INFO).size() == 2);
    store.kill();
    await(() -> logged(Level.WARNING).size() == 1);
    assertEquals("before", config.getValue("greeting", String.class));
    store.restart();
    connection.put("config/demo/greeting", "after");
    awaitValue(config, "greeting", "after");
    await(() -> logged(Level.INFO).size() == 3);
    assertEquals(1, logged(Level.WARNING).size(), logged(Level.WARNING)::toString);
    assertTrue(
        logged(Level.INFO)
            .get(2)
            .contains("reconnected to the configuration store at " + store.endpoint()));
  }

  /** SmallRye finds their parts by names that it remembers. */
  @Test
  void listsAndMapsGrowAndShrink() throws Exception {
    SmallRyeConfig config = config();
    ConfigWatch.open(config, changed -> {});
    assertEquals(List.of(), servers(config));
    connection.put("config/demo/servers[0]", "first");
    await(() -> servers(config).equals(List.of("first")));
    connection.put("config/demo/servers[1]", "second");
    connection.put("config/demo/lights/\"/north\"", "green");
    await(() -> config.getOptionalValues("lights", String.class, String.class).isPresent());
    assertEquals(List.of("first", "second"), servers(config));
    assertEquals(Map.of("/north", "green"), config.getValues("lights", String.class, String.class));
    connection.delete("config/demo/servers[1]");
    await(() -> servers(config).equals(List.of("first")));
  }

  private static List<String> servers(SmallRyeConfig config) {
    return config
        .getOptionalValues("servers", String.class, ArrayList::new)
        .orElse(new ArrayList<>());
  }

  /** Its data was deleted, or the address belongs to another one now: nothing of the old stays. */
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void anotherStoreAtTheSameAddressReplacesAllValues(int changesBeforeTheClientIsBack)
      throws Exception {
    set("holdfast.config.on-replaced", "follow");
    connection.put("config/demo/greeting", "old");
    connection.put("config/demo/only/old", "old");
    SmallRyeConfig config = config();
    await(() -> logged(Level.INFO).size() > 1);
    assertEquals("old", config.getValue("greeting", String.class));
    store.kill();
    store.replace();
    for (int change = 0; change < changesBeforeTheClientIsBack; change++) {
      connection.put("config/demo/only/new", "new");
    }
    connection.put("config/demo/greeting", "new");
    awaitValue(config, "greeting", "new");
    await(() -> config.getOptionalValue("only.old", String.class).isEmpty());
    assertEquals(
        changesBeforeTheClientIsBack > 0 ? Optional.of("new") : Optional.empty(),
        config.getOptionalValue("only.new", String.class));
    connection.put("config/demo/greeting", "newer");
    awaitValue(config, "greeting", "newer");
  }

  @Test
  void aFirstConnectionIsNotAReturn() throws Exception {
    connection.put("config/demo/greeting", "hello");
    config();
    await(() -> logged(Level.INFO).size() > 1);
    assertEquals(
        List.of(
            "Holdfast config source: store "
                + store.endpoint()
                + ", profiles [], layers config/demo/ > config/application/",
            "connected to the configuration store at "
                + store.endpoint()
                + ": 1 properties from config/demo/ > config/application/"),
        logged(Level.INFO));
  }

  @Test
  void aStoreThatAppearsAfterTheStartIsNotAReturnEither() throws Exception {
    store.kill();
    set("holdfast.config.startup-timeout", "100ms");
    set("holdfast.config.on-absent", "start-empty");
    config();
    store.restart();
    await(() -> logged(Level.INFO).size() > 1);
    assertTrue(logged(Level.INFO).get(1).startsWith("connected to"), logged(Level.INFO)::toString);
  }

  /** Quarkus keeps the Config of its static initialization, which shares the connection. */
  @Test
  void theEndOfAnApplicationClosesAStoreThatAnotherOfItsConfigsRefersTo() {
    MicroProfileStore shared = source(config()).orElseThrow().store();
    new ContainerWatch(config()).close(true);
    assertNotSame(shared, source(config()).orElseThrow().store());
  }

  @Test
  void severalConfigsOfAnApplicationShareOneWatch() throws Exception {
    HoldfastConfigSource first = source(config()).orElseThrow();
    HoldfastConfigSource second = source(config()).orElseThrow();
    assertSame(first.store(), second.store());
    first.close();
    assertFalse(second.getPropertyNames().contains("fresh"));
    connection.put("config/demo/fresh", "1");
    await(() -> second.getPropertyNames().contains("fresh"));
  }

  @Test
  void aClassLoaderOfTheApplicationSharesItsWatch() throws Exception {
    HoldfastConfigSource first = source(config()).orElseThrow();
    try (URLClassLoader plugin = new URLClassLoader(new URL[0], getClass().getClassLoader());
        HoldfastConfigSource second =
            (HoldfastConfigSource)
                new HoldfastConfigSourceProvider().getConfigSources(plugin).iterator().next()) {
      assertSame(first.store(), second.store());
    }
  }

  @Test
  void tooManyKeysAreRefusedAtTheStart() {
    set("holdfast.config.keys-max", "2");
    for (int index = 0; index < 3; index++) {
      connection.put("config/demo/k" + index, "v");
    }
    IllegalStateException failed = assertThrows(IllegalStateException.class, this::config);
    assertTrue(failed.getMessage().contains("keys-max"), failed.getMessage());
  }

  @Test
  void cachesOfRuntimesAreSwitchedOff() {
    HoldfastConfigSource source = source(config()).orElseThrow();
    assertEquals("0", source.getValue("mp.config.cache.duration"));
    assertEquals(null, source.getValue("unknown"));
    assertFalse(source.getPropertyNames().contains("mp.config.cache.duration"));
  }

  @Test
  void withoutUrlOrWhenSwitchedOffThereIsNoSource() {
    set("holdfast.config.enabled", "false");
    assertTrue(source(config()).isEmpty());
    settings.keySet().forEach(System::clearProperty);
    assertTrue(source(config()).isEmpty());
  }
}
