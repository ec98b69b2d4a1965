package io.holdfast.driver.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A lock or semaphore, which has a limited number of holders at a time. Thread-safe.
 *
 * <p>Waiters are served in FIFO order. Joining the queue throws {@link
 * io.holdfast.driver.HoldfastException} if the request times out or is rejected. Once queued, a
 * waiter keeps its position across server failures while its lease is alive. If the lease ends, it
 * rejoins at the end of the queue, retrying through outages and denied requests. However a wait
 * ends, no key remains for longer than the lease's time to live.
 *
 * <p>Not reentrant: a thread that acquires the same lock twice deadlocks.
 */
public interface Acquirable {
  /**
   * Acquires the lock, waiting without a timeout.
   *
   * @throws InterruptedException if the thread is interrupted; it then leaves the queue
   */
  Hold acquire() throws InterruptedException;

  /** Acquires the lock if it is free and has no waiters; otherwise returns empty. */
  Optional<Hold> tryAcquire();

  /**
   * Acquires the lock, or returns empty after {@code timeout}. Even with a zero timeout it asks the
   * store once, which takes up to the connection's request timeout if the store is unreachable.
   *
   * @throws InterruptedException if the thread is interrupted; it then leaves the queue
   */
  Optional<Hold> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires the lock without blocking. To leave the queue, cancel the stage's {@code
   * toCompletableFuture()}, or limit it with {@code orTimeout}.
   */
  CompletionStage<Hold> acquireAsync();
}
