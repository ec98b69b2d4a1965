package io.holdfast.driver.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Elections among several candidates, each on a connection of its own, while a saboteur revokes the
 * leader's lease at random, and leaders sleep past the end of theirs and then write all the same.
 * Every term has a number of its own, and no write of an older term is accepted after one of a
 * newer term.
 */
@Tag("process")
class RealElectionHistoryTest {
  private static final int RUNS = Integer.getInteger("holdfast.runs", 0);
  private static final long SEED = Long.getLong("holdfast.seed", System.nanoTime());
  private static final long BUILD_NANOS = TimeUnit.SECONDS.toNanos(8);
  private static final int LANES = Integer.getInteger("holdfast.lanes", 6);

  /** Many connections begin at once here, on machines that may have better things to do. */
  private static final String PATIENTLY = "?connectTimeout=30s&requestTimeout=60s";

  private static final int PATIENCE_MINUTES = 5;
  private static final int CANDIDATES = 3;
  private static final int TERMS_PER_CANDIDATE = 2;

  /** A write under the condition of a term, at the revision it made. */
  private record Write(long revision, long token) {}

  private final AtomicInteger terms = new AtomicInteger();
  private final AtomicInteger accepted = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger revoked = new AtomicInteger();
  private final AtomicInteger expired = new AtomicInteger();

  @Test
  void noTermWritesAfterANewerOne() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    long begun;
    try (RealStore store = RealStore.borrow();
        Connection writer = Drivers.connect(store.url() + PATIENTLY)) {
      begun = System.nanoTime();
      long endNanos = begun + BUILD_NANOS;
      ExecutorService lanes = Executors.newFixedThreadPool(LANES);
      try {
        List<Future<?>> all = new ArrayList<>();
        for (int lane = 0; lane < LANES; lane++) {
          all.add(
              lanes.submit(
                  () -> {
                    int run = runs.getAndIncrement();
                    while (RUNS > 0
                        ? run < RUNS
                        : run < LANES || System.nanoTime() - endNanos < 0) {
                      new Run(store, writer, run).play();
                      run = runs.getAndIncrement();
                    }
                    runs.decrementAndGet();
                    return null;
                  }));
        }
        for (Future<?> lane : all) {
          lane.get();
        }
      } finally {
        lanes.shutdownNow();
      }
    }
    System.out.printf(
        "%d elections in %d s, seed %d: %d terms, %d guarded writes accepted, %d refused, %d"
            + " leases revoked, %d expired%n",
        runs.get(),
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun),
        SEED,
        terms.get(),
        accepted.get(),
        refused.get(),
        revoked.get(),
        expired.get());
    assertEquals(runs.get() * CANDIDATES * TERMS_PER_CANDIDATE, terms.get());
    assertTrue(refused.get() > 0 && revoked.get() > 0, "nothing went wrong");
  }

  private final class Run {
    private final RealStore store;

    /** Writes do not depend on the connection whose lease has run out. */
    private final Connection writer;

    private final String name;
    private final long seed;
    private final List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
    private final List<Write> writes = Collections.synchronizedList(new ArrayList<>());

    Run(RealStore store, Connection writer, int number) {
      this.store = store;
      this.writer = writer;
      this.name = "run-" + number;
      this.seed = SEED + number;
    }

    void play() throws Exception {
      ExecutorService threads = Executors.newFixedThreadPool(CANDIDATES + 1);
      try {
        AtomicBoolean over = new AtomicBoolean();
        Future<?> saboteur = threads.submit(() -> sabotage(over));
        List<Future<?>> candidates = new ArrayList<>();
        for (int candidate = 0; candidate < CANDIDATES; candidate++) {
          Random random = new Random(seed * CANDIDATES + candidate);
          candidates.add(threads.submit(() -> stand(random)));
        }
        for (Future<?> candidate : candidates) {
          candidate.get(PATIENCE_MINUTES, TimeUnit.MINUTES);
        }
        over.set(true);
        saboteur.get(1, TimeUnit.MINUTES);
      } catch (TimeoutException stuck) {
        throw new AssertionError(
            name
                + " does not end; "
                + tokens.size()
                + " terms, candidates "
                + writer.range(KeyRange.prefix(name + "/")).keyValues()
                + "; seed "
                + SEED,
            stuck);
      } finally {
        threads.shutdownNow();
      }
      judge();
    }

    private Object sabotage(AtomicBoolean over) throws Exception {
      Random random = new Random(~seed);
      while (!over.get()) {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(400));
        Optional<Leader> leader = Election.of(writer, name).leader();
        if (leader.isPresent() && random.nextBoolean()) {
          RealFaults.revokeLease(store.endpoint(), leader.get().keyValue().leaseId());
          revoked.incrementAndGet();
        }
      }
      return null;
    }

    private Object stand(Random random) throws Exception {
      Connection own = Drivers.connect(store.url() + PATIENTLY);
      try {
        for (int number = 0; number < TERMS_PER_CANDIDATE; number++) {
          Term term = Election.of(own, name).withTtl(Duration.ofSeconds(1)).campaign("c");
          terms.incrementAndGet();
          tokens.add(term.fencingToken());
          write(term);
          if (random.nextInt(6) == 0) {
            // Nobody renews the lease any more, and this leader takes no notice.
            own.close();
            own = Drivers.connect(store.url() + PATIENTLY);
            expired.incrementAndGet();
            TimeUnit.MILLISECONDS.sleep(900 + random.nextInt(1500));
          } else {
            TimeUnit.MILLISECONDS.sleep(random.nextInt(100));
          }
          write(term);
          term.resign().toCompletableFuture().exceptionally(connectionClosed -> null).join();
          write(term);
        }
      } finally {
        own.close();
      }
      return null;
    }

    private void write(Term term) {
      TxnResult result =
          writer.txn(TxnRequest.when(term.guard()).then(PutRequest.of(name + "-value", "x")));
      if (result.succeeded()) {
        accepted.incrementAndGet();
        writes.add(new Write(result.revision(), term.fencingToken()));
      } else {
        refused.incrementAndGet();
      }
    }

    private void judge() {
      Set<Long> distinct = new HashSet<>(tokens);
      assertEquals(tokens.size(), distinct.size(), () -> "two terms with one token; seed " + SEED);
      writes.sort(Comparator.comparingLong(Write::revision));
      long newest = 0;
      for (Write write : writes) {
        long before = newest;
        assertTrue(
            write.token() >= before,
            () -> name + ": " + write + " after one of term " + before + "; seed " + SEED);
        newest = write.token();
      }
    }
  }
}
