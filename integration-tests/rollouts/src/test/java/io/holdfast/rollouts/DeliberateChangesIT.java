package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The last good start undoes no change that a job depends on, or that has already started. */
@Tag("process")
@Tag("long-rollouts")
class DeliberateChangesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final AtomicInteger NUMBER = new AtomicInteger();
  @TempDir private static Path folder;
  private static Cluster cluster;
  private static Connection store;

  private final String name = "app" + NUMBER.incrementAndGet();
  private final String layer = "config/" + name + "/";
  private final Map<String, String> variables =
      new HashMap<>(
          Map.of(
              "HOLDFAST_CONFIG_APPLICATION",
              name,
              "HOLDFAST_CONFIG_ON_FAILED_START",
              "last-good",
              "HOLDFAST_CONFIG_DRIVER_REQUESTTIMEOUT",
              "1m"));

  @BeforeAll
  static void startStore() throws IOException {
    cluster = Cluster.start(Flavor.HOLDFAST, 1, Files.createDirectory(folder.resolve("store")));
    store = Drivers.connect("etcd://" + cluster.endpoints() + "?requestTimeout=1m");
  }

  @AfterAll
  static void stopStore() {
    store.close();
    cluster.close();
  }

  @BeforeEach
  void fill() {
    store.put(layer + "mode", "old");
    store.put(layer + "workers", "4");
  }

  @Test
  void aJobGetsTheCurrentValuesAfterItHasFailed() throws IOException {
    assertEquals("old", job("started"));
    store.put(layer + "mode", "new");
    assertEquals(List.of("new", "new"), List.of(job("failed"), job("started")));
  }

  @Test
  void aJobDoesNotGetTheLastGoodStartOfAService() throws IOException {
    startWell(PlainShop.class);
    store.put(layer + "mode", "new");
    assertEquals(List.of("new", "new"), List.of(job("exited"), job("exited")));
  }

  @Test
  void aJobInAContainerGetsTheCurrentValuesAfterItWasKilled() throws IOException {
    variables.put("HOLDFAST_CONFIG_STARTED_AFTER", "100ms");
    try (ShopProcess job = start(Shop.class)) {
      awaitLog(job, "reported a good start");
      assertEquals(0, job.finish());
    }
    store.put(layer + "workers", "12345");
    assertEquals(List.of(true, true), List.of(isKilledWith(12345), isKilledWith(12345)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRolloutWithARestartIsNotUndone(boolean anotherChange) throws IOException {
    variables.put("HOLDFAST_CONFIG_STARTED_AFTER", "100ms");
    startWell(Shop.class);
    Rollouts rollouts = Administration.of(store).rollouts();
    rollouts.create(Draft.of(name, layer, "", KeyChange.put(layer + "workers", "12345")));
    rollouts.start(name, new Plan("1", Duration.ofHours(1), PATIENCE).withRestart(PATIENCE));
    try (ShopProcess shop = start(Shop.class)) {
      Await.until(
          () ->
              rollouts.get(name).orElseThrow().run().orElseThrow().phase() == Rollout.Phase.BAKING,
          PATIENCE,
          shop::log);
      if (anotherChange) {
        store.put(layer + "other", "1");
      }
      rollouts.promote(name);
      Await.until(
          () -> rollouts.get(name).orElseThrow().state() == Rollout.State.COMPLETED,
          PATIENCE,
          shop::log);
      // The cache never has the values of an unfinished rollout.
      Await.until(() -> hasSavedWorkers(shop), PATIENCE, shop::log);
      shop.terminate();
    }
    assertEquals(List.of(true, true), List.of(isKilledWith(12345), isKilledWith(12345)));
  }

  private boolean hasSavedWorkers(ShopProcess shop) {
    return ShopProcess.text(shop.savedValues()).contains("12345");
  }

  /** The instance is killed before it counts as started. */
  private boolean isKilledWith(int workers) throws IOException {
    variables.put("HOLDFAST_CONFIG_STARTED_AFTER", "5m");
    try (ShopProcess shop = start(Shop.class)) {
      awaitLog(shop, Shop.MODE_LINE + "old\n");
      return shop.hasStartedWith(workers);
    }
  }

  private void startWell(Class<?> main) throws IOException {
    try (ShopProcess shop = start(main)) {
      awaitLog(shop, "reported a good start");
      shop.terminate();
    }
  }

  private String job(String stage) throws IOException {
    variables.put("STAGE", stage);
    try (ShopProcess job = start(PlainJob.class)) {
      assertEquals(stage.equals("failed") ? 1 : 0, job.finish(), job::log);
      return job.modes().get(0);
    }
  }

  private ShopProcess start(Class<?> main) throws IOException {
    return new ShopProcess(
        folder.resolve("shop-" + NUMBER.incrementAndGet()), cluster.endpoints(), variables, main);
  }

  private static void awaitLog(ShopProcess shop, String text) {
    Await.until(() -> shop.log().contains(text), PATIENCE, shop::log);
  }
}
