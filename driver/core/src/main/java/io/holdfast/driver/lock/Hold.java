package io.holdfast.driver.lock;

import io.holdfast.driver.Compare;
import io.holdfast.driver.LeaseListener;
import java.util.concurrent.CompletionStage;

/**
 * An acquired lock, held until it is closed or lost. Thread-safe: any thread may close it.
 *
 * <p>No lock can stop a process that pauses beyond its lease and then continues to write. Protect
 * writes to the store with {@link #guard()}, and other resources with {@link #fencingToken()}.
 */
public interface Hold extends AutoCloseable {
  /**
   * Returns a number that is larger for each later holder of the same name. A resource that rejects
   * tokens below the largest one it has seen is safe from holders that lost their lock. The numbers
   * keep increasing after the store is restored from a backup.
   */
  long fencingToken();

  /**
   * Returns whether the lock is still held, as far as this process knows. Becomes false as soon as
   * the lease may have expired by the local clock, even before listeners are notified.
   */
  boolean isHeld();

  /**
   * Returns a condition for a {@link io.holdfast.driver.TxnRequest} that is true only while the
   * lock is held, so a former holder cannot write. It works on any connection with the same
   * namespace.
   */
  Compare guard();

  /**
   * Registers a listener that is called as soon as the lock is lost: with {@code REVOKED} if its
   * lease was revoked or its key deleted, or {@code EXPIRED} if the store was not reached in time.
   *
   * <p>It is called at most once, on a callback thread, and never after the hold is released. If
   * the lock is already lost, it is called before this method returns.
   */
  void onLost(LeaseListener listener);

  /**
   * Releases the lock without blocking. {@link #isHeld()} becomes false immediately.
   *
   * @return a stage that completes when the lock is free. If the store is not reached in time, it
   *     still completes, a warning is logged, and the lock is freed when its lease expires
   */
  CompletionStage<Void> releaseAsync();

  /**
   * Calls {@link #releaseAsync()} and waits for it, except on a callback thread or when
   * interrupted. Does not throw if the store is unreachable. Idempotent.
   */
  @Override
  void close();
}
