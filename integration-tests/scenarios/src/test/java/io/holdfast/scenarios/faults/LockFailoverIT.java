package io.holdfast.scenarios.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.testing.TalkingProcess;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The leader of three is killed while locks of the driver are held and waited for, again and again:
 * whoever held goes on holding, and whoever waited keeps its place.
 */
@Tag("process")
class LockFailoverIT {
  private static final int KILLS = 3;
  private static final int IN_LINE = 6;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void locksOutliveTheLeader() throws Exception {
    try (Cluster cluster = Cluster.start(Flavor.underTest(), 3, directory)) {
      try (Connection one = connect(cluster);
          Connection two = connect(cluster);
          Locks mine = Locks.of(one, PATIENCE);
          Locks others = Locks.of(two, PATIENCE)) {
        List<LeaseListener.Reason> lost = new CopyOnWriteArrayList<>();
        Queue<CompletableFuture<Hold>> line = new ArrayDeque<>();
        for (int index = 0; index < IN_LINE; index++) {
          Locks asking = index % 2 == 0 ? mine : others;
          line.add(asking.lock("jobs").acquireAsync().toCompletableFuture());
          awaitInLine(one, index + 1);
        }
        long token = 0;
        for (int kill = 0; kill < KILLS; kill++) {
          Hold hold = soon(line.remove());
          hold.onLost((reason, deadline) -> lost.add(reason));
          MemberProcess leader = cluster.awaitLeader(PATIENCE);
          leader.kill();
          // While there is no leader, and after: a release and a new claim find their way.
          line.add(others.lock("jobs").acquireAsync().toCompletableFuture());
          assertTrue(hold.isHeld());
          String written = Long.toString(hold.fencingToken());
          TxnRequest write = TxnRequest.when(hold.guard()).then(PutRequest.of("written", written));
          assertTrue(writes(two, write));
          assertFalse(line.element().isDone());
          hold.close();
          Hold next = soon(line.remove());
          assertTrue(hold.fencingToken() > token && next.fencingToken() > hold.fencingToken());
          token = next.fencingToken();
          assertFalse(writes(two, write));
          next.close();
          leader.start().awaitReady(PATIENCE);
        }
        for (CompletableFuture<Hold> waiting : new ArrayList<>(line)) {
          soon(waiting).close();
        }
        assertEquals(List.of(), lost);
        awaitInLine(one, 0);
      } catch (Exception | AssertionError failed) {
        throw new AssertionError(failed.getMessage() + "\n" + cluster.logTails(), failed);
      }
    }
  }

  @Test
  void etcdctlStandsInTheSameLine() throws Exception {
    assumeTrue(Programs.available("etcdctl"));
    try (Cluster cluster = Cluster.start(Flavor.underTest(), 1, directory);
        Connection connection = connect(cluster);
        Locks locks = Locks.of(connection, PATIENCE)) {
      Etcdctl etcdctl = new Etcdctl(cluster.endpoints());
      Hold hold = locks.lock("jobs").acquire();
      List<String> command = etcdctl.command(List.of("lock", "jobs"));
      try (TalkingProcess theirs = TalkingProcess.start(command, etcdctl.environment())) {
        awaitInLine(connection, 2);
        CompletableFuture<Hold> ours = locks.lock("jobs").acquireAsync().toCompletableFuture();
        awaitInLine(connection, 3);
        hold.close();
        // It says its key as soon as it holds, and then does so until it is ended.
        String key = theirs.line();
        assertTrue(key.startsWith("jobs/"), key);
        assertFalse(ours.isDone());
        theirs.terminate();
        soon(ours).close();
      }
    }
  }

  private static Connection connect(Cluster cluster) {
    String endpoints = String.join(",", cluster.endpointList());
    return Drivers.connect("etcd://" + endpoints + "?requestTimeout=30s");
  }

  /** Whether a guarded write succeeds; one whose answer died with the leader is repeated. */
  private static boolean writes(Connection connection, TxnRequest write) {
    while (true) {
      try {
        return connection.txn(write).succeeded();
      } catch (HoldfastException failed) {
        assertTrue(failed.outcomeUnknown(), failed.getMessage());
      }
    }
  }

  private static Hold soon(CompletableFuture<Hold> waiting) throws Exception {
    return waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static void awaitInLine(Connection connection, int wanted) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (connection.range(KeyRange.prefix("jobs/")).count() != wanted) {
      assertTrue(System.nanoTime() < end, () -> "not " + wanted + " in line");
      Thread.sleep(10);
    }
  }
}
