package io.holdfast.server.tenant;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Delays the error response to a request that exceeds a tenant's quota. Otherwise a client that
 * retries at once would load the member as much as one that is served. Thread-safe.
 */
final class DelayedRefusals {
  private static final Set<EtcdError> HELD_BACK =
      Set.of(EtcdError.QUOTA_OF_REQUESTS, EtcdError.QUOTA_OF_KEYS, EtcdError.QUOTA_OF_BYTES);

  // The delay is random in this range, so that clients that were refused together do not retry
  // together.
  private static final long MILLIS_MIN = 500;
  private static final long MILLIS_MAX = 1_000;

  /**
   * The maximum number of delayed refusals, each of which keeps a call open. Further ones are
   * returned at once.
   */
  static final int WAITING_MAX = 4_096;

  private final Semaphore places = new Semaphore(WAITING_MAX);
  private final ScheduledExecutorService timer;
  private final RandomGenerator random;

  DelayedRefusals(ScheduledExecutorService timer, RandomGenerator random) {
    this.timer = timer;
    this.random = random;
  }

  /** Fails with the refusal: after a delay if it is for a tenant's quota, and otherwise at once. */
  <T> CompletionStage<T> tell(StoreException refusal) {
    if (!HELD_BACK.contains(refusal.error()) || !places.tryAcquire()) {
      return CompletableFuture.failedStage(refusal);
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    Runnable refuse =
        () -> {
          places.release();
          answer.completeExceptionally(refusal);
        };
    try {
      timer.schedule(refuse, random.nextLong(MILLIS_MIN, MILLIS_MAX), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closing) {
      refuse.run();
    }
    return answer;
  }
}
