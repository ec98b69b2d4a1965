package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import io.holdfast.harness.RealStore;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an application does when its store is wiped, restored, emptied or confused with another. */
@Tag("process")
@Tag("etcd")
class AccidentsTest extends ApplicationWithStore {
  private static final String MISSING = "(missing)";
  private static final String NAME_KEY = "config/application/holdfast-store-name";
  private static final Logger DRIVER = Logger.getLogger("io.holdfast.driver.clusters");

  @TempDir private Path directory;
  private int ordinal = 275;

  @BeforeEach
  void fill() {
    set("holdfast.config.saved-values", directory.resolve("saved").toString());
    connection.put("config/application/region", "north");
    connection.put("config/demo/db/password", "canary-1");
    DRIVER.setFilter(log::add);
  }

  @AfterEach
  void noValueWasLogged() {
    DRIVER.setFilter(null);
    assertFalse(logged(Level.WARNING).toString().contains("canary"));
  }

  @Test
  void aWipedStoreTakesNothingAwayUntilEachLayerIsRefilled() throws Exception {
    signInAsReader();
    set("holdfast.config.driver.connectTimeout", "2s");
    set("holdfast.config.driver.attemptTimeout", "2s");
    SmallRyeConfig config = started();
    // The cache is written in the background, after its key has been derived from the password.
    await(() -> Files.exists(directory.resolve("saved")));
    wipe();
    await(() -> status(config).revision() == 1);
    assertEquals("canary-1", password(config));
    awaitWarning("retaining", "db.password, region");
    assertFalse(status(config).current());
    assertEquals("canary-1", passwordOfOneStart());

    connection.put("config/application/region", "south");
    awaitValue(config, "region", "south");
    assertEquals("canary-1", password(config));
    connection.put("config/demo/db/user", "demo");
    awaitValue(config, "db.user", "demo");
    assertEquals("canary-1", password(config));
    assertEquals("canary-1", passwordOfOneStart());
    connection.delete("config/demo/db/user");
    awaitValue(config, "db.password", MISSING);
    await(() -> status(config).current());
    awaitWarning("refilled", "removed: db.password");
    end(config);
    // The two losses share a file if the cache was not written between them.
    String oldest =
        Files.exists(directory.resolve("saved.previous-2")) ? "saved.previous-2" : "saved.previous";
    assertEquals("north", decrypted(oldest, "region"));
    assertEquals("canary-1", decrypted("saved.previous", "db.password"));
  }

  @Test
  void singlePutsReplaceOnlyTheirPropertiesAndAnImportReplacesTheLayer() throws Exception {
    List.of("a", "b", "c", "d").forEach(name -> connection.put("config/demo/pool/" + name, "old"));
    end(started());
    wipe();
    connection.put("config/demo/pool.a", "new");
    SmallRyeConfig config = started();
    assertEquals("new", config.getValue("pool.a", String.class));
    assertEquals("canary-1", password(config));
    connection.put("config/demo/pool/b", "new");
    awaitValue(config, "pool.b", "new");
    end(config);

    connection.delete("config/demo/pool/b");
    config = started();
    awaitValue(config, "pool.b", MISSING);
    assertEquals("canary-1", password(config));
    connection.put("config/demo/application.yaml", "pool: {a: 1, c: 2, d: 3}");
    awaitValue(config, "pool.c", "2");
    assertEquals(MISSING, password(config));
  }

  @Test
  void aStartKeepsTheCacheAlthoughTheNewStoreHasOvertakenTheOldOne() throws Exception {
    end(started());
    byte[] cache = Files.readAllBytes(directory.resolve("saved"));
    store.kill();
    SmallRyeConfig fromCache = started();
    store.replace();
    await(() -> status(fromCache).revision() == 1);
    assertEquals("canary-1", password(fromCache));
    end(fromCache);
    connection.put("config/application/region", "north");
    advance();
    assertEquals("canary-1", passwordOfOneStart());
    connection.compact(advance());
    assertEquals("canary-1", passwordOfOneStart());
    assertArrayEquals(cache, Files.readAllBytes(directory.resolve("saved")));
    set("holdfast.config.on-replaced", "follow");
    assertEquals(MISSING, passwordOfOneStart());
    assertTrue(text("saved.previous").contains("canary-1"));
  }

  @Test
  void aDeletionThatTheInstanceMissedIsFollowed() throws Exception {
    signInAsReader();
    connection.close();
    Properties root = new Properties();
    root.putAll(Map.of("user", "root", "password", "secret"));
    connection = Drivers.connect(store.url(), root);
    set("holdfast.config.profile", "prod");
    connection.put("config/demo,prod/db/password", "canary-2");
    assertEquals("canary-2", passwordOfOneStart());
    connection.delete("config/demo,prod/db/password");
    connection.compact(advance());
    assertEquals("canary-1", passwordOfOneStart());
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/")));
    assertEquals(MISSING, passwordOfOneStart());
  }

  /** As when the deadline of a temporary change passes while the store is being restored. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletionInARestoredStoreIsFollowed(boolean compacted) throws Exception {
    set("holdfast.config.profile", "prod");
    connection.put("config/demo,prod/db/password", "canary-2");
    store.kill();
    store.backUp();
    store.restart();
    advance();
    connection.put("config/demo/newer-than-the-backup", "1");
    assertEquals("canary-2", passwordOfOneStart());
    store.kill();
    store.restore();
    if (compacted) {
      connection.put("config/demo/only-in-the-restored-store", "1");
      advance();
      connection.compact(advance());
    }
    connection.delete("config/demo,prod/db/password");
    assertEquals("canary-1", passwordOfOneStart());
  }

  @Test
  void aRestoreNamesThePropertiesAndKeepsThePreviousCache() throws Exception {
    store.kill();
    store.backUp();
    store.restart();
    connection.put("config/demo/db/password", "canary-2");
    SmallRyeConfig config = started();
    store.kill();
    store.restore();
    awaitValue(config, "db.password", "canary-1");
    end(config);
    assertTrue(text("saved.previous").contains("canary-2"));
    awaitWarning("replaced or restored", "changed: db.password");
  }

  @Test
  void aDeletionOfEverythingIsFollowedAndThePreviousCacheOutlivesRestarts() throws Exception {
    SmallRyeConfig config = started();
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/")));
    awaitValue(config, "db.password", MISSING);
    end(config);
    for (int start = 0; start < 4; start++) {
      connection.put("config/demo/attempt", "number " + start);
      assertEquals(MISSING, passwordOfOneStart());
      connection.delete("config/demo/attempt");
      assertEquals(MISSING, passwordOfOneStart());
    }
    assertTrue(text("saved.previous").contains("canary-1"));
    awaitWarning("deleted", "removed: db.password, region");
    assertTrue(logged(Level.INFO).toString().contains("import --saved-values"));
  }

  /** As after a test, or at the deadline of a temporary change. */
  @Test
  void aLayerThatLosesAFewKeysRaisesNoAlarm() throws Exception {
    SmallRyeConfig config = started();
    for (String name : List.of("a", "b", "c")) {
      connection.put("config/application/" + name, "1");
    }
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/application/")));
    connection.delete("config/demo/db/password");
    connection.put("config/demo/last", "1");
    awaitValue(config, "last", "1");
    end(config);
    assertEquals(List.of(), logged(Level.WARNING));
  }

  @Test
  void aLayerThatLosesManyKeysRaisesAnAlarm() throws Exception {
    SmallRyeConfig config = started();
    for (int key = 0; key < 10; key++) {
      connection.put("config/application/key" + key, "1");
    }
    // If the puts arrived in one batch with the deletion, the application would lose nothing.
    awaitValue(config, "key9", "1");
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/application/")));
    awaitWarning("a whole layer or most keys were deleted", "removed: key0, key1");
  }

  @Test
  void theCacheFollowsAKeyThatIsOverridden() throws Exception {
    connection.put("config/application/db/password", "canary-shared");
    SmallRyeConfig config = started();
    long revision = connection.delete("config/application/db/password").revision();
    await(() -> status(config).revision() == revision);
    end(config);
    assertFalse(text("saved").contains("canary-shared"));
    assertFalse(Files.exists(directory.resolve("saved.previous")));
  }

  @Test
  void anApplicationIgnoresAnotherClusterInItsUrl() throws Exception {
    try (RealStore staging = RealStore.borrow();
        Connection other = Drivers.connect(staging.url())) {
      connection.put(NAME_KEY, "production");
      other.put(NAME_KEY, "staging");
      other.put("config/demo/db/password", "canary-staging");
      // Neither cluster can serve a read at the other's revision.
      long ahead = connection.put("unrelated", "").revision() + 20;
      long revision;
      do {
        revision = other.put("unrelated", "").revision();
      } while (revision < ahead);
      other.compact(revision);
      String productionId = clusterId(connection);
      String stagingId = clusterId(other);
      set("holdfast.config.saved-values", "");
      set(
          "holdfast.config.url",
          store.url() + "," + staging.endpoint() + "?stickyHost=false&loadBalanceHosts=false");
      SmallRyeConfig unpinned = started();

      set("holdfast.config.store-name", "production");
      for (String options : List.of("", "?loadBalanceHosts=false", "?stickyHost=true")) {
        set("holdfast.config.url", staging.url() + "," + store.endpoint() + options);
        assertEquals("canary-1", passwordOfOneStart());
      }
      SmallRyeConfig pinned = started();
      log.clear();
      store.kill();
      awaitWarning("different clusters", productionId, stagingId);
      awaitWarning("is not named production", productionId, stagingId);
      assertEquals("canary-1", password(pinned));
      assertFalse(status(pinned).current());
      String refusal = assertThrows(IllegalStateException.class, this::started).getMessage();
      assertTrue(refusal.contains("is not named production"), refusal);
      assertEquals("canary-1", password(unpinned));
      assertFalse(status(unpinned).current());

      store.restart();
      connection.put("config/demo/db/password", "canary-2");
      awaitValue(pinned, "db.password", "canary-2");
      await(() -> status(pinned).current());
      awaitValue(unpinned, "db.password", "canary-2");
    }
  }

  @Test
  void theDriverNeitherReadsNorWritesAnotherClusterInItsUrl() throws Exception {
    try (RealStore staging = RealStore.borrow();
        Connection other = Drivers.connect(staging.url());
        Connection mixed =
            Drivers.connect(
                store.url()
                    + ","
                    + staging.endpoint()
                    + "?loadBalanceHosts=false&requestTimeout=3s")) {
      assertTrue(mixed.get("config/application/region").isPresent());
      store.kill();
      assertThrows(HoldfastException.class, () -> mixed.get("config/application/region"));
      String refusal =
          assertThrows(HoldfastException.class, () -> mixed.put("a", "b")).getMessage();
      assertTrue(refusal.contains("another cluster"), refusal);
      assertTrue(other.get("a").isEmpty());
      store.restart();
    }
  }

  @Test
  void aStartFromTheCacheIgnoresAnotherClusterInItsUrl() throws Exception {
    try (RealStore staging = RealStore.borrow();
        Connection other = Drivers.connect(staging.url())) {
      other.put("config/demo/db/password", "canary-staging");
      set("holdfast.config.driver.followMembers", "true");
      set(
          "holdfast.config.url",
          store.url() + "," + staging.endpoint() + "?stickyHost=false&loadBalanceHosts=false");
      SmallRyeConfig first = started();
      await(() -> Files.exists(directory.resolve("saved.members")));
      end(first);
      store.kill();
      SmallRyeConfig second = started();
      assertEquals("canary-1", password(second));
      store.restart();
      connection.put("config/demo/db/password", "canary-2");
      awaitValue(second, "db.password", "canary-2");
    }
  }

  @Test
  void aPinnedApplicationWaitsForTheNameToReturn() throws Exception {
    connection.put(NAME_KEY, "production");
    set("holdfast.config.store-name", "production");
    SmallRyeConfig config = started();
    wipe();
    connection.put("config/demo/db/password", "canary-2");
    assertEquals("canary-1", passwordOfOneStart());
    connection.put(NAME_KEY, "production\n");
    awaitValue(config, "db.password", "canary-2");
    assertEquals("north", config.getValue("region", String.class));
    log.clear();
    connection.delete(DeleteRequest.of(KeyRange.prefix("config/")));
    awaitWarning("is not named production");
    assertEquals("canary-2", password(config));
  }

  /** An application that can use every value, so that each is saved. */
  private SmallRyeConfig started() {
    // Applications with equal settings would share one watch.
    set("holdfast.config.ordinal", Integer.toString(++ordinal));
    SmallRyeConfig config = config();
    ConfigWatch.forLater(config).follow(changed -> true, changed -> {});
    return config;
  }

  private static void end(SmallRyeConfig config) throws InterruptedException {
    await(() -> ConfigWatch.isQuiet(config));
    source(config).orElseThrow().close();
  }

  private String passwordOfOneStart() throws InterruptedException {
    SmallRyeConfig config = started();
    String password = password(config);
    end(config);
    return password;
  }

  /** Enables authentication, with a user who may only read the layers. */
  private void signInAsReader() throws Exception {
    for (String name : List.of("root", "demo")) {
      ask("auth/user/add", "{\"name\":\"%s\",\"password\":\"secret\"}".formatted(name));
      ask("auth/role/add", "{\"name\":\"%s\"}".formatted(name));
      ask("auth/user/grant", "{\"user\":\"%s\",\"role\":\"%s\"}".formatted(name, name));
    }
    for (String layer : List.of("demo,prod", "demo", "application,prod", "application")) {
      ask(
          "auth/role/grant",
          "{\"name\":\"demo\",\"perm\":{\"key\":\"%s\",\"range_end\":\"%s\"}}"
              .formatted(base64("config/" + layer + "/"), base64("config/" + layer + "0")));
    }
    ask("auth/enable", "{}");
    set("holdfast.config.driver.user", "demo");
    set("holdfast.config.driver.password", "secret");
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private void wipe() {
    store.kill();
    store.replace();
  }

  private long advance() {
    for (int write = 0; write < 5; write++) {
      connection.put("elsewhere", "");
    }
    return connection.put("elsewhere", "").revision();
  }

  private static String password(SmallRyeConfig config) {
    return config.getOptionalValue("db.password", String.class).orElse(MISSING);
  }

  private static ConfigStatus status(SmallRyeConfig config) {
    return ConfigStatus.of(config).get(0);
  }

  private static String clusterId(Connection member) {
    return Long.toHexString(
        Administration.of(member).maintenance().status(member.endpoints().get(0)).clusterId());
  }

  private String text(String file) throws IOException {
    return Files.readString(directory.resolve(file), StandardCharsets.ISO_8859_1);
  }

  /** The reader's password encrypts the cache. */
  private String decrypted(String file, String property) throws Exception {
    try (InputStream in = Files.newInputStream(directory.resolve(file))) {
      return SavedFile.read(in, new SavedValuesEnvelope(Optional.of("secret")))
          .properties()
          .get(property)
          .value();
    }
  }

  private void awaitWarning(String... parts) throws InterruptedException {
    await(
        () ->
            logged(Level.WARNING).stream()
                .anyMatch(line -> Arrays.stream(parts).allMatch(line::contains)));
  }
}
