package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every instance is a new process with a new name, and is killed at its end. */
@Tag("process")
@Tag("long-rollouts")
class LastGoodStartIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path folder;
  private final Map<String, String> variables =
      new HashMap<>(
          Map.of(
              "HOLDFAST_CONFIG_ON_FAILED_START", "last-good",
              "HOLDFAST_CONFIG_PROFILE", "prod",
              "HOLDFAST_CONFIG_DRIVER_REQUESTTIMEOUT", "1m"));
  private String endpoints;
  private int instances;

  @Test
  void withTheInstanceRoleAndNoSharedDisk() throws IOException {
    try (Cluster store =
        Cluster.start(Flavor.HOLDFAST, 1, Files.createDirectory(folder.resolve("store")))) {
      endpoints = store.endpoints();
      secure();
      Properties password = new Properties();
      password.setProperty("password", "root");
      try (Connection root =
          Drivers.connect("etcd://root@" + endpoints + "?requestTimeout=1m", password)) {
        fallsBack(root, PlainShop.class);
        aNeighborHasFailedOnlyOnceItIsKilled(root);
        createsBeansDespiteTheRejectedValue(root);
        fallsBack(root, Shop.class);
        Administration.of(root).history().purge("config/", "shop");
        fails(PlainShop.class);
        fails(PlainShop.class);
      }
    }
  }

  @Test
  void fromTheCacheAloneOnEtcd() throws IOException {
    variables.put("HOLDFAST_CONFIG_SAVED_VALUES", folder.resolve("saved").toString());
    variables.put("HOLDFAST_CONFIG_REPORT", "true");
    try (Cluster store =
            Cluster.start(Flavor.ETCD, 1, Files.createDirectory(folder.resolve("store")));
        Connection root = Drivers.connect("etcd://" + store.endpoints() + "?requestTimeout=1m")) {
      endpoints = store.endpoints();
      fallsBack(root, PlainShop.class);
      variables.put("HOLDFAST_CONFIG_SAVED_VALUES_KEY", "a passphrase");
      fallsBack(root, Shop.class);
      assertFalse(ShopProcess.text(folder.resolve("saved.starts")).contains("normal"));
    }
    // The cache has the bad value by now, and the store is down.
    variables.put("HOLDFAST_CONFIG_STARTUP_TIMEOUT", "100ms");
    fails(Shop.class);
    try (ShopProcess shop = start(Shop.class)) {
      await(shop, () -> shop.hasStartedWith(4) && shop.has("changed"));
    }
  }

  private void fallsBack(Connection root, Class<?> main) throws IOException {
    variables.put("HOLDFAST_CONFIG_VERSION", main.getSimpleName());
    variables.put("HOLDFAST_CONFIG_STARTED_AFTER", main == Shop.class ? "100ms" : "5m");
    root.put("config/shop/mode", "normal");
    root.put("config/shop,prod/workers", "4");
    try (ShopProcess shop = start(main)) {
      await(shop, () -> shop.log().contains("reported a good start"));
    }
    root.put("config/shop/mode", "changed");
    root.compact(root.put("config/shop,prod/workers", "canary").revision());
    fails(main);
    try (ShopProcess shop = start(main)) {
      await(shop, () -> shop.hasStartedWith(4) && shop.has("changed"));
      await(shop, () -> report(root, shop).contains("\"startFallback\":[\"mode\",\"workers\"]"));
      if (main == Shop.class && variables.containsKey("HOLDFAST_CONFIG_DRIVER_USER")) {
        String shown = holdfast("config show shop --profile prod --user root:root");
        assertTrue(shown.contains("last good values; changed since then: mode, workers"), shown);
      }
      shop.terminate();
      assertTrue(shop.log().contains("have changed since: mode, workers"), shop.log());
      assertFalse(shop.log().contains("canary"), shop.log());
      assertFalse(ShopProcess.text(shop.savedValues()).contains("normal"));
    }
  }

  private void createsBeansDespiteTheRejectedValue(Connection root) throws IOException {
    variables.put("HOLDFAST_CONFIG_VERSION", "lazy");
    variables.put("HOLDFAST_CONFIG_STARTED_AFTER", "100ms");
    root.put("config/shop,prod/workers", "4");
    try (ShopProcess shop = start(LazyShop.class)) {
      await(shop, () -> shop.log().contains("reported a good start"));
    }
    root.put("config/shop,prod/workers", "many");
    fails(LazyShop.class);
    try (ShopProcess shop = start(LazyShop.class)) {
      await(shop, () -> shop.log().contains("a new bean has workers: 4"));
      root.put("config/shop,prod/workers", "6");
      await(shop, () -> shop.log().contains("a new bean has workers: 6"));
    }
  }

  private void aNeighborHasFailedOnlyOnceItIsKilled(Connection root) throws IOException {
    root.put("config/shop,prod/workers", "0");
    try (ShopProcess first = start(PlainShop.class)) {
      await(first, () -> first.hasStartedWith(0));
      try (ShopProcess second = start(PlainShop.class)) {
        await(second, () -> second.hasStartedWith(0));
      }
    }
    try (ShopProcess first = start(PlainShop.class);
        ShopProcess second = start(PlainShop.class)) {
      await(first, () -> first.hasStartedWith(4));
      await(second, () -> second.hasStartedWith(4));
    }
  }

  private void secure() {
    holdfast("role grant-application shop shop --as instance --profile prod");
    try (Connection open = Drivers.connect("etcd://" + endpoints + "?requestTimeout=1m")) {
      Administration all = Administration.of(open);
      all.roles().add("root");
      for (String user : List.of("root", "shop")) {
        all.users().add(user, user.toCharArray());
        all.users().grantRole(user, user);
      }
      all.users().enableAuthentication();
    }
    variables.put("HOLDFAST_CONFIG_DRIVER_USER", "shop");
    variables.put("HOLDFAST_CONFIG_DRIVER_PASSWORD", "shop");
  }

  /** Returns the warnings. */
  private String holdfast(String arguments) {
    List<String> command = new ArrayList<>(List.of(Flavor.launcher().toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    Programs.Outcome outcome =
        Programs.run(
            command,
            Map.of(
                "HOLDFAST_ENDPOINTS",
                endpoints,
                "HOLDFAST_DIAL_TIMEOUT",
                "60s",
                "HOLDFAST_COMMAND_TIMEOUT",
                "60s"),
            PATIENCE);
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.err();
  }

  private static String report(Connection root, ShopProcess shop) {
    return root.range(KeyRange.prefix("holdfast/instances/shop/")).keyValues().stream()
        .map(pair -> pair.value().asUtf8())
        .filter(json -> json.contains('"' + shop.name() + '"'))
        .collect(Collectors.joining());
  }

  private void fails(Class<?> main) throws IOException {
    try (ShopProcess shop = start(main)) {
      await(shop, () -> shop.log().contains("NumberFormatException"));
    }
  }

  private ShopProcess start(Class<?> main) throws IOException {
    instances++;
    return new ShopProcess(folder.resolve("shop-" + instances), endpoints, variables, main);
  }

  private static void await(ShopProcess shop, BooleanSupplier condition) {
    Await.until(condition, PATIENCE, shop::log);
  }
}
