package io.holdfast.driver.lock;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Operation;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.driver.shared.internal.Retries;
import io.holdfast.driver.shared.internal.Threads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * One request to acquire a lock or permit. If its lease ends while it waits, or the outcome of a
 * write is unknown, it loses its position and rejoins the queue.
 */
final class Acquisition {
  /** The maximum number of consecutive failed attempts to join the queue. */
  private static final int ENTRIES_MAX = 3;

  private final LeasedLocks locks;
  private final LockQueue line;
  private final boolean patient;
  private final CompletableFuture<Hold> result = new CompletableFuture<>();
  private final CountDownLatch attempted = new CountDownLatch(1);
  private final Retries retries;
  private volatile LockQueueEntry place;
  private volatile boolean hasWaited;

  /**
   * Creates a request that has not joined the queue yet.
   *
   * @param patient whether to wait; if false, the result is null when the lock is not available
   */
  Acquisition(LeasedLocks locks, LockQueue line, boolean patient) {
    this.locks = locks;
    this.line = line;
    this.patient = patient;
    this.retries = new Retries(line.keys());
    result.whenComplete((hold, failure) -> leaveUnless(failure == null));
  }

  /** Returns the future for the hold. Cancelling or completing it abandons the acquisition. */
  CompletableFuture<Hold> result() {
    return result;
  }

  /**
   * Returns a latch that opens when the acquisition first has to wait, first fails, or completes.
   */
  CountDownLatch attempted() {
    return attempted;
  }

  private void waits() {
    hasWaited = true;
    attempted.countDown();
  }

  void start() {
    if (patient) {
      enter(1);
    } else {
      glance();
    }
  }

  private void leaveUnless(boolean fulfilled) {
    attempted.countDown();
    LockQueueEntry taken = place;
    if (!fulfilled && taken != null) {
      taken.free();
    }
  }

  /** Reads the queue before joining it, so that a failed {@code tryAcquire} writes nothing. */
  private void glance() {
    locks
        .connection()
        .async()
        .txn(TxnRequest.of(line.looks(0).toArray(Operation[]::new)))
        .whenComplete(
            (seen, failure) -> {
              if (failure != null) {
                result.completeExceptionally(Failures.naming(line.keys(), failure));
              } else if (line.sight(seen.revision(), seen.results()).obstacle().isPresent()) {
                result.complete(null);
              } else {
                enter(1);
              }
            });
  }

  private void enter(int entry) {
    if (result.isDone()) {
      return;
    }
    LockQueueEntry taken = locks.newPlace(line);
    place = taken;
    if (result.isDone()) {
      // The acquisition was cancelled meanwhile, and the cancellation may have seen only the
      // previous queue entry, so release the new one here.
      taken.free();
      return;
    }
    taken
        .take(locks.ttl(), patient, this::waits)
        .whenComplete(
            (since, failure) -> {
              if (failure == null) {
                finish(taken, since);
              } else {
                failed(taken, entry, Failures.known(failure));
              }
            });
  }

  private void finish(LockQueueEntry taken, Optional<Long> since) {
    if (since.isEmpty()) {
      taken.free().thenRun(() -> result.complete(null));
    } else if (!result.complete(new LeasedHold(locks.connection(), taken, since.get()))) {
      taken.free();
    }
  }

  private void failed(LockQueueEntry taken, int entry, HoldfastException cause) {
    boolean mayEnterAgain =
        cause.errorState() == ErrorState.LEASE_LOST
            || cause.outcomeUnknown() && cause.isTransient();
    boolean wasInLine = taken.revision() > 0;
    CompletableFuture<Void> freed = taken.free();
    if (mayEnterAgain && (wasInLine || entry < ENTRIES_MAX)) {
      freed.thenRun(() -> enter(wasInLine ? 1 : entry + 1));
    } else if (hasWaited && (mayEnterAgain || Retries.canPass(cause))) {
      Threads.later(retries.pauseMillis(cause), () -> enter(1));
    } else {
      result.completeExceptionally(Failures.naming(line.keys(), cause));
    }
    attempted.countDown();
  }
}
