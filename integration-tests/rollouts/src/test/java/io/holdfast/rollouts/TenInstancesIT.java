package io.holdfast.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members and ten applications, each a process. A stage is held by its instances until the
 * leader is killed, so that no step depends on the speed of the machine.
 */
@Tag("process")
@Tag("library-features")
class TenInstancesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Plan PLAN = new Plan("1,50%,100%", Duration.ofMillis(500), PATIENCE);
  private static final String KEY = "config/shop/mode";

  @TempDir private Path folder;

  private final List<ShopProcess> shops = new ArrayList<>();
  private Cluster cluster;
  private Connection connection;
  private Rollouts rollouts;

  @AfterEach
  void stop() {
    shops.forEach(ShopProcess::close);
    if (connection != null) {
      connection.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aBadValueReachesOneAndAGoodOneAllAlsoWhenLeadersDie() throws IOException {
    startAll();
    aBadValueIsRolledBack();
    start("good");
    awaitCompleted("good");
    aFollowerFreezes();
    theLeaderDiesInEachStage();
    theLeaderDiesBeforeTheRollback();
  }

  private void startAll() throws IOException {
    cluster = Cluster.start(Flavor.HOLDFAST, 3, folder.resolve("store"));
    connection = Drivers.connect("etcd://" + cluster.endpoints() + "?requestTimeout=2m");
    rollouts = Administration.of(connection).rollouts();
    connection.put(KEY, "first");
    for (int number = 0; number < 10; number++) {
      shops.add(new ShopProcess(folder.resolve("shop" + number), cluster.endpoints()));
    }
    await("ten instances have started", () -> having("first").size() == 10);
    awaitTenCandidates();
  }

  private void awaitTenCandidates() {
    await(
        "ten instances can be chosen",
        () ->
            connection.range(KeyRange.prefix("holdfast/instances/shop/")).keyValues().stream()
                    .filter(report -> report.value().asUtf8().contains("\"id\":"))
                    .count()
                == 10);
  }

  private void aBadValueIsRolledBack() {
    RollbackClock clock = new RollbackClock();
    long from = connection.range(KeyRange.prefix(KEY)).revision() + 1;
    connection.watch(WatchRequest.of(KeyRange.prefix("holdfast/")).fromRevision(from), clock);
    start("bad");
    awaitRolledBack("bad", "first");
    await("the watch has seen the rollback", clock.rolledBack::isDone);
    System.out.printf(
        "rolled back %d ms after the instance's report%n",
        Duration.ofNanos(clock.rolledBack.join() - clock.reported.getNow(0L)).toMillis());
  }

  /** Its instances must move within the default report timeout. */
  private void aFollowerFreezes() {
    MemberProcess leader = cluster.awaitLeader(PATIENCE);
    MemberProcess frozen =
        cluster.members().stream().filter(member -> !member.equals(leader)).findAny().orElseThrow();
    frozen.pause();
    try (Connection direct =
        Drivers.connect("etcd://" + leader.endpoint() + "?requestTimeout=2m")) {
      Rollouts there = Administration.of(direct).rollouts();
      there.create(Draft.of("fine", "config/shop/", "", KeyChange.put(KEY, "fine")));
      there.start("fine", Plan.staged("100%", Duration.ZERO));
      await("it has ended", () -> !there.get("fine").orElseThrow().state().isActive());
    } finally {
      frozen.resume();
    }
    awaitCompleted("fine");
  }

  private void theLeaderDiesInEachStage() throws IOException {
    String mode = "good-held";
    start(mode);
    for (int allowed : List.of(1, 5, 10)) {
      await(allowed + " instances have " + mode, () -> having(mode).size() >= allowed);
      killLeader();
      List<ShopProcess> chosen = having(mode);
      assertEquals(allowed, chosen.size(), this::logs);
      for (ShopProcess shop : chosen) {
        shop.release(mode);
      }
    }
    awaitCompleted(mode);
  }

  private void theLeaderDiesBeforeTheRollback() throws IOException {
    String mode = "bad-held";
    start(mode);
    await("an instance has " + mode, () -> !having(mode).isEmpty());
    ShopProcess failed = having(mode).get(0);
    killLeader();
    failed.release(mode);
    // Its saved values as they are if it dies before it hears of the rollback.
    Path again = Files.createDirectory(folder.resolve("restarted"));
    await("the instance has failed", () -> failed.log().contains(mode + " has failed"));
    Files.copy(failed.savedValues(), again.resolve(failed.savedValues().getFileName()));
    awaitRolledBack(mode, "good-held");
    for (ShopProcess shop : shops) {
      List<String> good = shop.modes().stream().filter(one -> one.startsWith("good")).toList();
      List<String> expected = new ArrayList<>(List.of("good", "good-held"));
      if (shop.equals(failed)) {
        expected.add("good-held");
      }
      assertEquals(expected, good, shop::log);
    }

    shops.forEach(ShopProcess::close);
    cluster.members().forEach(MemberProcess::close);
    ShopProcess restarted = new ShopProcess(again, cluster.endpoints());
    shops.add(restarted);
    await("it has started without the store", () -> !restarted.modes().isEmpty());
    assertEquals(List.of("good-held"), restarted.modes(), restarted::log);
  }

  private void start(String mode) {
    awaitTenCandidates();
    rollouts.create(Draft.of(mode, "config/shop/", "", KeyChange.put(KEY, mode)));
    rollouts.start(mode, PLAN);
  }

  /** The member that was killed before has returned first, so that a quorum is left. */
  private void killLeader() {
    cluster.members().forEach(member -> member.awaitReady(PATIENCE));
    MemberProcess leader = cluster.awaitLeader(PATIENCE);
    leader.kill();
    leader.start();
  }

  private Rollout awaitEnd(String name) {
    await(name + " has ended", () -> !rollouts.get(name).orElseThrow().state().isActive());
    return rollouts.get(name).orElseThrow();
  }

  private void awaitRolledBack(String mode, String former) {
    Rollout ended = awaitEnd(mode);
    assertEquals(Rollout.State.ROLLED_BACK, ended.state(), this::logs);
    String reason = ended.run().orElseThrow().reason().orElseThrow();
    assertTrue(reason.contains("the readiness check mode is down"), reason);
    await("all have " + former, () -> having(former).size() == 10);
    assertEquals(1, shops.stream().filter(shop -> shop.modes().contains(mode)).count(), this::logs);
    assertEquals(former, connection.get(KEY).orElseThrow().value().asUtf8());
  }

  private void awaitCompleted(String mode) {
    Rollout ended = awaitEnd(mode);
    assertEquals(Rollout.State.COMPLETED, ended.state(), () -> ended + "\n" + logs());
    assertEquals(mode, connection.get(KEY).orElseThrow().value().asUtf8());
    assertEquals(10, having(mode).size(), this::logs);
    await(
        "all have saved " + mode,
        () -> shops.stream().allMatch(shop -> ShopProcess.text(shop.savedValues()).contains(mode)));
  }

  private List<ShopProcess> having(String mode) {
    return shops.stream().filter(shop -> shop.has(mode)).toList();
  }

  private void await(String what, BooleanSupplier condition) {
    Await.until(condition, PATIENCE, () -> "never: " + what + "\n" + logs());
  }

  private String logs() {
    return shops.stream()
            .map(shop -> "--- " + shop.name() + "\n" + shop.log())
            .collect(Collectors.joining())
        + cluster.logTails();
  }

  /** When the first failure was reported, and when the first assignment was deleted. */
  private static final class RollbackClock implements WatchListener {
    final CompletableFuture<Long> reported = new CompletableFuture<>();
    final CompletableFuture<Long> rolledBack = new CompletableFuture<>();

    @Override
    public void onEvents(WatchBatch batch) {
      for (WatchEvent event : batch.events()) {
        String key = event.keyValue().key().asUtf8();
        if (key.startsWith("holdfast/instances/")
            && event.keyValue().value().asUtf8().contains("\"failure\"")) {
          reported.complete(System.nanoTime());
        } else if (key.startsWith("holdfast/rollouts/chosen/")
            && event.type() == WatchEvent.Type.DELETE) {
          rolledBack.complete(System.nanoTime());
        }
      }
    }

    @Override
    public void onResync(WatchResync resync) {
      rolledBack.completeExceptionally(new AssertionError("events were lost"));
    }
  }
}
