package io.holdfast.driver.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.testing.TalkingProcess;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lost answers, watches that come late, and a process that sleeps. */
@Tag("process")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RealLockFaultTest {
  private static final long PATIENCE = RealLine.PATIENCE_SECONDS;

  private static RealStore store;
  private static RealLine line;
  private Connection connection;
  private RealFaultyConnection faults;
  private Locks locks;
  private Locks others;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
    line = new RealLine(store);
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      line.close();
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url() + "");
    faults = new RealFaultyConnection(connection);
    locks = Locks.of(faults.connection(), Duration.ofMinutes(10));
    others = Locks.of(connection, Duration.ofMinutes(10));
  }

  @AfterEach
  void disconnect() {
    locks.close();
    others.close();
    connection.close();
  }

  private static Hold soon(CompletionStage<Hold> waiting) throws Exception {
    return waiting.toCompletableFuture().get(PATIENCE, TimeUnit.SECONDS);
  }

  @Test
  void aKeyWrittenWithoutAnAnswerBlocksNobody() throws Exception {
    AtomicInteger writes = new AtomicInteger();
    faults.onWrite =
        (async, txn) ->
            async
                .txn(txn)
                .thenApply(
                    answer -> {
                      if (writes.incrementAndGet() == 1) {
                        throw RealFaultyConnection.outcomeUnknown();
                      }
                      return answer;
                    });
    Hold hold = soon(locks.lock("jobs").acquireAsync());
    assertEquals(2, writes.get());
    assertEquals(hold.fencingToken(), line.await("jobs/", 1).get(0).createRevision());
    hold.close();
    assertTrue(others.lock("jobs").tryAcquire().isPresent());
  }

  @Test
  void aKeyThatWouldBeWrittenLateIsRefused() throws Exception {
    BlockingQueue<TxnRequest> delayed = new LinkedBlockingQueue<>();
    faults.onWrite =
        (async, txn) -> {
          delayed.add(txn);
          return CompletableFuture.failedFuture(RealFaultyConnection.outcomeUnknown());
        };
    HoldfastException unknown =
        assertThrows(HoldfastException.class, () -> locks.lock("jobs").acquire());
    assertTrue(unknown.outcomeUnknown());
    assertEquals(3, delayed.size());
    for (TxnRequest late : delayed) {
      // The last revocation may still be under way.
      RealLine.await(() -> isRefused(late));
    }
    assertEquals(List.of(), line.keys("jobs"));
    assertTrue(others.lock("jobs").tryAcquire().isPresent());
  }

  private boolean isRefused(TxnRequest late) {
    try {
      connection.txn(late);
      return false;
    } catch (HoldfastException refused) {
      assertEquals(ErrorState.LEASE_LOST, refused.errorState());
      return true;
    }
  }

  @Test
  void aPredecessorThatVanishesBeforeTheWatchBeginsIsNotWaitedFor() throws Exception {
    for (boolean compacted : List.of(false, true)) {
      Hold before = others.lock("jobs").acquire();
      faults.beforeWatch =
          () -> {
            before.releaseAsync();
            line.await("jobs/", 1);
            if (compacted) {
              line.compact();
            }
          };
      soon(locks.lock("jobs").acquireAsync()).close();
    }
  }

  @Test
  void aReleaseWakesOnlyTheNextInLine() throws Exception {
    Hold hold = others.lock("jobs").acquire();
    List<CompletionStage<Hold>> waiting = new ArrayList<>();
    for (int index = 0; index < 5; index++) {
      waiting.add(locks.lock("jobs").acquireAsync());
      line.await("jobs/", index + 2);
    }
    assertEquals(0, faults.looks.get());
    hold.close();
    for (int index = 0; index < 5; index++) {
      Hold next = soon(waiting.get(index));
      assertEquals(index + 1, faults.looks.get());
      next.close();
    }
  }

  @Test
  void aProcessThatSleepsPastItsLeaseHoldsNothingWhenItWakes() throws Exception {
    try (TalkingProcess sleeper =
        TalkingProcess.startClass(
            RealSleeper.class.getName(), store.url() + "?requestTimeout=60s")) {
      assertEquals("held true, wrote true", sleeper.line());
      sleeper.pause();
      Hold next = soon(others.lock("jobs").acquireAsync());
      assertTrue(next.isHeld());
      sleeper.tell("");
      sleeper.resume();
      assertEquals("held false, wrote false", sleeper.line());
      assertTrue(next.isHeld());
    }
  }
}
