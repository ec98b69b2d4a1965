package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings of {@code application create} in an outage, in dev mode and in a job. */
@Tag("process")
@Tag("long-rollouts")
class AdoptionIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  @TempDir private Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private Cluster cluster;
  private Connection store;
  private String endpoints;
  private int instances;

  private void startStore(int members) throws IOException {
    cluster =
        Cluster.start(Flavor.HOLDFAST, members, Files.createDirectory(folder.resolve("store")));
    endpoints = cluster.endpoints();
    store = Drivers.connect("etcd://" + endpoints + "?requestTimeout=1m");
    store.put("config/shop/mode", "first");
    store.put("config/shop/workers", "4");
    variables.putAll(
        Map.of(
            "XDG_CACHE_HOME",
            folder.resolve("cache").toString(),
            "HOLDFAST_CONFIG_SAVED_VALUES",
            "",
            "HOLDFAST_CONFIG_LOCAL_CACHE",
            "true",
            "HOLDFAST_CONFIG_PUBLISH_SCHEMA",
            "true"));
  }

  @AfterEach
  void stopStore() {
    store.close();
    cluster.close();
  }

  @Test
  void instancesShareAPrivateCacheForEachProfile() throws IOException {
    startStore(1);
    store.put("config/shop,eu/mode", "european");
    try (ShopProcess one = start(PlainShop.class);
        ShopProcess two = start(PlainShop.class)) {
      Await.until(() -> one.has("first") && two.has("first"), PATIENCE, two::log);
      assertTrue(Files.exists(folder.resolve("cache")), one::log);
      store.put("config/shop/mode", "second");
      Await.until(
          () -> one.has("second") && two.has("second") && cached("values").contains("second"),
          PATIENCE,
          two::log);
      assertFalse((one.log() + two.log()).contains("cannot save"));
      assertFalse((one.log() + two.log()).contains("cannot write the local cache"));
    }
    variables.put("HOLDFAST_CONFIG_PROFILE", "eu");
    runs(Shop.MODE_LINE + "european");
    for (Path file : files()) {
      assertEquals(
          Files.isDirectory(file) ? "rwx------" : "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    cluster.member(0).kill();
    runs(Shop.MODE_LINE + "european");
    variables.remove("HOLDFAST_CONFIG_PROFILE");
    runs(Shop.MODE_LINE + "second");
  }

  @Test
  void aRestartFindsTheMembersThatTheUrlDoesNotName() throws IOException {
    startStore(3);
    endpoints = cluster.endpointList().get(0);
    try (ShopProcess shop = start(PlainShop.class)) {
      Await.until(() -> shop.has("first"), PATIENCE, shop::log);
      assertTrue(Files.exists(folder.resolve("cache")), shop::log);
      Await.until(
          () ->
              cached("values").contains("first")
                  && cached("values.members").contains(cluster.endpointList().get(2)),
          PATIENCE,
          shop::log);
    }
    store.put("config/shop/mode", "second");
    cluster.member(0).kill();
    cluster.awaitLeader(PATIENCE);
    assertFalse(runs(Shop.MODE_LINE + "second").contains("starting from the local cache"));
  }

  @Test
  void aShortJobPublishesItsSchemaAndWarnsOfAnUnwritableCache() throws IOException {
    startStore(1);
    Files.createFile(folder.resolve("cache"));
    String log = runs(Shop.MODE_LINE + "first");
    assertThrows(HoldfastException.class, () -> store.delete("config/shop/mode"), log);
    assertTrue(log.contains("Set XDG_CACHE_HOME to a writable directory"), log);
  }

  /** The class path of these processes has a folder {@code target/classes}. */
  @Test
  void devModeRecordsNoStart() throws IOException {
    startStore(1);
    variables.putAll(
        Map.of(
            "HOLDFAST_CONFIG_IN_DEV_MODE",
            "read-only",
            "HOLDFAST_CONFIG_ON_FAILED_START",
            "last-good",
            "HOLDFAST_CONFIG_LOCAL_CACHE",
            "false"));
    long before = store.put("other", "").revision();
    runs(Shop.MODE_LINE + "first");
    assertEquals(before + 1, store.put("other", "").revision());
  }

  @Test
  void refusedCredentialsAreNotAnOutage() throws IOException {
    startStore(1);
    runs(Shop.MODE_LINE + "first");
    Administration all = Administration.of(store);
    all.users().add("root", "new".toCharArray());
    all.users().grantRole("root", "root");
    all.users().enableAuthentication();
    variables.putAll(
        Map.of(
            "HOLDFAST_CONFIG_DRIVER_USER",
            "root",
            "HOLDFAST_CONFIG_DRIVER_PASSWORD",
            "old",
            "STAGE",
            "started"));
    try (ShopProcess job = start(PlainJob.class)) {
      assertEquals(1, job.finish(), job::log);
      assertTrue(job.log().contains("After a refusal"), job::log);
    }
  }

  /** It ranks between the files and the store. */
  public static final class OwnSource implements ConfigSource {
    private final Map<String, String> values =
        Map.of("mode", "own", "workers", "4", CONFIG_ORDINAL, "150");

    @Override
    public Set<String> getPropertyNames() {
      return values.keySet();
    }

    @Override
    public String getValue(String name) {
      return values.get(name);
    }

    @Override
    public String getName() {
      return "own";
    }
  }

  @Test
  void hidingASourceOfTheApplicationGivesAWarning() throws IOException {
    startStore(1);
    Path services = Files.createDirectories(folder.resolve("1/target/classes/META-INF/services"));
    Files.writeString(services.resolve(ConfigSource.class.getName()), OwnSource.class.getName());
    assertTrue(runs("OwnSource, such as mode. ").contains("holdfast.config.ordinal=149"));
  }

  /** Runs a container that ends as soon as it has started, and returns its log. */
  private String runs(String expected) throws IOException {
    try (ShopProcess job = start(Shop.class)) {
      assertEquals(0, job.finish(), job::log);
      assertTrue(job.log().contains(expected), job::log);
      return job.log();
    }
  }

  private ShopProcess start(Class<?> main) throws IOException {
    instances++;
    return new ShopProcess(
        folder.resolve(instances + "/target/classes"), endpoints, variables, main);
  }

  private String cached(String name) {
    return files().stream()
        .filter(file -> file.endsWith(name))
        .map(ShopProcess::text)
        .collect(Collectors.joining());
  }

  /** Reads no attributes, since temporary files come and go. */
  private List<Path> files() {
    return Stream.of(folder.resolve("cache/holdfast").toFile().listFiles())
        .flatMap(own -> Stream.concat(Stream.of(own), Stream.of(own.listFiles())))
        .map(File::toPath)
        .toList();
  }
}
