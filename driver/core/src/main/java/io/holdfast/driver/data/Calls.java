package io.holdfast.driver.data;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Helpers for blocking on asynchronous calls and for retrying after conflicts. */
final class Calls {
  /**
   * The maximum number of attempts at a conditional write that conflicts with other writers. Each
   * conflict means that another writer has succeeded.
   */
  private static final int ATTEMPTS_MAX = 200;

  private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int PAUSE_DOUBLINGS = 6;

  private Calls() {}

  /** Waits uninterruptibly for a result, preserving the thread's interrupt status. */
  static <A> A answer(CompletionStage<A> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException failed) {
      throw Failures.thrown(failed);
    }
  }

  /**
   * Creates the exception to throw when a caller waits for updates from a watch that has ended.
   *
   * @param owner names the user of the watch in the message, such as "a consumer of the queue
   *     jobs/"
   * @param cause the failure that ended the watch; empty if it was closed
   */
  static HoldfastException ended(String owner, Optional<Throwable> cause) {
    String message = owner + " is no longer updated: ";
    if (cause.isEmpty()) {
      return new HoldfastException(
          ErrorState.CONNECTION_CLOSED, message + "it or its connection was closed");
    }
    return cause.get() instanceof HoldfastException known
        ? Failures.with(known, message + known.getMessage(), false)
        : new HoldfastException(
            ErrorState.SERVER_ERROR,
            message + "the driver failed: " + cause.get(),
            "",
            List.of(),
            0,
            false,
            cause.get());
  }

  /**
   * Sleeps after a write conflict, with a backoff that grows with each attempt.
   *
   * @param attempt the number of earlier attempts, starting at 0
   */
  static void pauseAfterConflict(String key, int attempt) {
    if (attempt + 1 >= ATTEMPTS_MAX) {
      throw new HoldfastException(
          ErrorState.TRANSACTION_CONFLICT,
          key
              + " was modified concurrently in each of "
              + ATTEMPTS_MAX
              + " attempts; nothing was written");
    }
    long longest = PAUSE_MIN_NANOS << Math.min(attempt, PAUSE_DOUBLINGS);
    try {
      TimeUnit.NANOSECONDS.sleep(ThreadLocalRandom.current().nextLong(longest));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new HoldfastException(
          ErrorState.TIMED_OUT, "interrupted between attempts; nothing was written");
    }
  }
}
