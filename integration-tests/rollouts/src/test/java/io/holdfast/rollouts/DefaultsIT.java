package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Ports;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an application gets from the store's URL and its own name, in a JVM that runs no test. */
@Tag("process")
class DefaultsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String DEPLOYED = "shop";
  private static final String FROM_IDE = "shop/target/classes";
  private static final String TWO_LINES =
      """
      holdfast.config.url=etcd://STORE
      holdfast.config.application=shop
      """;

  /** The output of {@code application create} in the release 88b57932. */
  private static final String RELEASED_LINES =
      """
      %dev.holdfast.config.url=etcd://root@STORE?passwordFile=FOLDER/shop-dev.password
      %prod.holdfast.config.url=etcd://root@STORE?passwordFile=FOLDER/shop-prod.password
      holdfast.config.application=shop
      holdfast.config.report=true
      holdfast.config.publish-schema=true
      holdfast.config.local-cache=true
      holdfast.config.busy-timeout=2m
      holdfast.config.driver.followMembers=true
      holdfast.config.in-tests=disabled
      holdfast.config.in-dev-mode=read-only
      # Where Kubernetes or systemd starts the process again, rollouts can restart it:
      # holdfast.config.restart=exit
      # After a failed start, a service can use its last good values, which may be outdated:
      # holdfast.config.on-failed-start=last-good
      """;

  @TempDir private Path folder;
  private Cluster cluster;
  private Connection store;

  private void startStore(Flavor flavor) throws IOException {
    Path data = Files.createDirectory(folder.resolve("store"));
    cluster = Cluster.start(flavor, 1, data, "--bcrypt-cost=4");
    store = Drivers.connect("etcd://" + cluster.endpoints() + "?requestTimeout=1m");
    store.put("config/shop/mode", "stored");
  }

  @AfterEach
  void stopStore() {
    if (cluster != null) {
      store.close();
      cluster.close();
    }
  }

  @Test
  @Tag("library-features")
  void twoLinesGiveASchemaAReportAndTheMembers() throws IOException {
    startStore(Flavor.HOLDFAST);
    try (ShopProcess shop = start(DEPLOYED, TWO_LINES + "holdfast.config.saved-values=saved")) {
      awaitSchemaAndReport(shop);
      Await.until(
          () -> Files.exists(shop.savedValues().resolveSibling("saved.members")),
          PATIENCE,
          shop::log);
    }
  }

  @Test
  @Tag("library-features")
  void aSourceForAnotherApplicationOnlyReads() throws IOException {
    startStore(Flavor.HOLDFAST);
    String further = "holdfast.config.more=team\nholdfast.config.more.team.application=billing";
    try (ShopProcess shop = start(DEPLOYED, TWO_LINES + further)) {
      KeyRange reports = KeyRange.prefix("holdfast/instances/shop/");
      Await.until(
          () -> shop.has("stored") && store.range(reports).count() == 1, PATIENCE, shop::log);
      assertEquals(0, store.range(KeyRange.prefix("holdfast/instances/billing/")).count());
      assertEquals(0, shop.finish(), shop::log);
    }
    assertTrue(store.range(KeyRange.prefix("holdfast/schemas/config/shop/")).count() > 0);
    assertEquals(0, store.range(KeyRange.prefix("holdfast/schemas/config/billing/")).count());
  }

  @Test
  void theLinesOfTheReleaseWorkUnchanged() throws IOException {
    startStore(Flavor.HOLDFAST);
    enableAuthentication();
    Files.writeString(folder.resolve("shop-prod.password"), "secret\n");
    try (ShopProcess shop = start(DEPLOYED, RELEASED_LINES + "mp.config.profile=prod")) {
      awaitSchemaAndReport(shop);
      store.put("config/shop/mode", "changed");
      Await.until(() -> shop.has("changed"), PATIENCE, shop::log);
      assertEquals(0, shop.finish(), shop::log);
      assertEquals(List.of(), warnings(shop));
    }
    cluster.member(0).kill();
    String impatient = "mp.config.profile=prod\nholdfast.config.startup-timeout=1s";
    try (ShopProcess shop = start(DEPLOYED, RELEASED_LINES + impatient)) {
      Await.until(() -> shop.has("changed"), PATIENCE, shop::log);
    }
  }

  @Test
  @Tag("library-features")
  void nothingIsWrittenToEtcd() throws IOException {
    assumeTrue(Programs.available("etcd"), "needs etcd");
    startStore(Flavor.ETCD);
    assertWritesNothing(DEPLOYED);
  }

  @Test
  void aRunFromTheIdeWritesNothing() throws IOException {
    startStore(Flavor.HOLDFAST);
    assertWritesNothing(FROM_IDE);
  }

  private void assertWritesNothing(String classes) throws IOException {
    long before = store.put("other", "").revision();
    try (ShopProcess shop = start(classes, TWO_LINES)) {
      Await.until(() -> shop.has("stored"), PATIENCE, shop::log);
      // An application that ends first waits for its schema, and reports that it stops.
      assertEquals(0, shop.finish(), shop::log);
      assertEquals(List.of(), warnings(shop));
    }
    assertEquals(before + 1, store.put("other", "").revision());
  }

  @Test
  @Tag("library-features")
  void missingPermissionsCostOneLine() throws IOException, InterruptedException {
    startStore(Flavor.HOLDFAST);
    Administration admin = Administration.of(store);
    admin.roles().add("reader");
    admin.roles().grantPermission("reader", Permission.read(KeyRange.prefix("config/")));
    admin.users().add("reader", "secret".toCharArray());
    admin.users().grantRole("reader", "reader");
    enableAuthentication();
    String lines = TWO_LINES.replace("//", "//reader@") + "holdfast.config.driver.password=secret";
    try (ShopProcess shop = start(DEPLOYED, lines)) {
      Await.until(() -> shop.has("stored") && shop.log().contains("rant"), PATIENCE, shop::log);
      // The report is first written after a second, and then retried.
      Thread.sleep(4000);
      assertEquals(0, shop.finish(), shop::log);
      assertEquals(1, shop.log().lines().filter(line -> line.contains("rant")).count(), shop::log);
      assertEquals(1, warnings(shop).size(), shop::log);
      assertTrue(shop.log().contains("holdfast role grant-application"), shop::log);
    }
  }

  @ParameterizedTest
  @Tag("library-features")
  @ValueSource(strings = {"", "holdfast.config.driver.user=shop"})
  void aGuessAtDevModeNeverStartsWithoutTheValues(String further) throws IOException {
    String lines =
        TWO_LINES.replace("STORE", "127.0.0.1:" + Ports.consecutive(1))
            + "holdfast.config.in-dev-mode=read-only\nholdfast.config.startup-timeout=1s\n"
            + "mode=packaged\n";
    try (ShopProcess shop = start(FROM_IDE, lines + further)) {
      assertEquals(1, shop.finish(), shop::log);
      assertEquals(List.of(), shop.modes());
    }
  }

  @ParameterizedTest
  @Tag("library-features")
  @ValueSource(strings = {"production", ""})
  void aProfileWithoutAUrlFailsTheStart(String profile) throws IOException {
    String lines = RELEASED_LINES + "mode=packaged\nmp.config.profile=" + profile + "\n";
    try (ShopProcess shop = start(DEPLOYED, lines)) {
      assertEquals(1, shop.finish(), shop::log);
      for (String part :
          List.of("[" + profile + "]", "[dev, prod]", "holdfast.config.enabled=false")) {
        assertTrue(shop.log().contains(part), shop::log);
      }
    }
    try (ShopProcess shop = start(DEPLOYED, lines + "holdfast.config.enabled=false")) {
      assertEquals(0, shop.finish(), shop::log);
      assertTrue(shop.has("packaged"), shop::log);
    }
  }

  private void awaitSchemaAndReport(ShopProcess shop) {
    Await.until(
        () -> shop.has("stored") && shop.log().contains("published the schema"),
        PATIENCE,
        shop::log);
    assertThrows(HoldfastException.class, () -> store.delete("config/shop/mode"));
    KeyRange reports = KeyRange.prefix("holdfast/instances/shop/");
    Await.until(() -> store.range(reports).count() == 1, PATIENCE, shop::log);
    assertFalse(shop.log().contains("unknown setting"), shop::log);
  }

  private void enableAuthentication() {
    Administration admin = Administration.of(store);
    admin.users().add("root", "secret".toCharArray());
    admin.users().grantRole("root", "root");
    admin.users().enableAuthentication();
    store.close();
    Properties password = new Properties();
    password.setProperty("password", "secret");
    store = Drivers.connect("etcd://root@" + cluster.endpoints() + "?requestTimeout=1m", password);
  }

  private static List<String> warnings(ShopProcess shop) {
    return shop.log()
        .lines()
        .filter(
            line -> line.startsWith("WARNING") && !line.matches(".*(WELD|configuration once).*"))
        .toList();
  }

  private ShopProcess start(String classes, String lines) throws IOException {
    Path resources = Files.createDirectories(folder.resolve(classes).resolve("META-INF"));
    Files.writeString(
        resources.resolve("microprofile-config.properties"),
        // These only allow for a slow machine.
        "holdfast.config.startup-timeout=1m\nholdfast.config.driver.requestTimeout=1m\n"
            + lines
                .replace("STORE", cluster == null ? "unused" : cluster.endpoints())
                .replace("FOLDER", folder.toString()));
    return ShopProcess.withOwnSettings(
        folder.resolve(classes), Map.of("XDG_CACHE_HOME", folder.resolve("cache").toString()));
  }
}
