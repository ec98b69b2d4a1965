package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Many fights for locks by chance, of which the store's own history is the judge.
 *
 * <p>As many as fit a few seconds, or as many as {@code -Dholdfast.runs} says.
 */
@Tag("process")
class RealLockHistoryTest {
  private static final int RUNS = Integer.getInteger("holdfast.runs", Integer.MAX_VALUE);
  private static final long BUILD_SECONDS = 8;

  /** On a busy machine, the start of the store alone can take those seconds. */
  private static final int RUNS_MIN = 12;

  private static final int AT_A_TIME = 6;
  private static final int CLIENTS = 3;

  private final long firstSeed = Long.getLong("holdfast.seed", new Random().nextInt(1_000_000));
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger holds = new AtomicInteger();
  private final AtomicInteger revocations = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private final long beginNanos = System.nanoTime();

  @Test
  void noTwoHoldWhatOnlyOneMayHold() throws Exception {
    System.out.println("the first seed is " + firstSeed);
    ExecutorService threads = Executors.newCachedThreadPool();
    try (RealStore store = RealStore.borrow();
        RealLine line = new RealLine(store)) {
      List<Future<Integer>> workers = new ArrayList<>();
      for (int worker = 0; worker < AT_A_TIME; worker++) {
        workers.add(threads.submit(() -> work(store, line, threads)));
      }
      int runs = 0;
      for (Future<Integer> worker : workers) {
        runs += worker.get();
      }
      System.out.printf(
          "%d runs in %d s: %d holds, %d leases revoked, %d late writes refused%n",
          runs,
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos),
          holds.get(),
          revocations.get(),
          refused.get());
      assertTrue(runs > 0 && holds.get() > runs, "hardly anything was held");
    } finally {
      threads.shutdownNow();
    }
  }

  private int work(RealStore store, RealLine line, ExecutorService threads) throws Exception {
    List<Connection> connections = new ArrayList<>();
    int runs = 0;
    try {
      for (int client = 0; client < CLIENTS; client++) {
        connections.add(Drivers.connect(store.url() + "?requestTimeout=20s"));
      }
      for (int number = begun.getAndIncrement(); isWanted(number); runs++) {
        long seed = firstSeed + number;
        RealLockRun run = new RealLockRun(store, line, connections, threads, seed);
        try {
          run.run();
        } catch (Exception | AssertionError failed) {
          throw new AssertionError(failed + " with -Dholdfast.seed=" + seed, failed);
        }
        holds.addAndGet(run.history().holdCount());
        revocations.addAndGet(run.revocations());
        refused.addAndGet(run.history().refusedCount());
        number = begun.getAndIncrement();
      }
    } finally {
      connections.forEach(Connection::close);
    }
    return runs;
  }

  private boolean isWanted(int number) {
    return RUNS < Integer.MAX_VALUE
        ? number < RUNS
        : number < RUNS_MIN
            || System.nanoTime() - beginNanos < TimeUnit.SECONDS.toNanos(BUILD_SECONDS);
  }
}
