package io.holdfast.driver.election;

import io.holdfast.driver.Compare;
import java.util.concurrent.CompletionStage;

/**
 * One period of leadership. Thread-safe.
 *
 * <p>A paused process may briefly believe that it is still the leader. To keep two leaders from
 * acting, make writes conditional on {@link #guard()}, or pass {@link #fencingToken()} to a
 * resource that rejects tokens lower than one that it has seen.
 */
public interface Term extends AutoCloseable {
  /** Why a term ended. */
  enum End {
    /** This process resigned. */
    RESIGNED,
    /** The lease could not be renewed in time, or the connection was closed. */
    EXPIRED,
    /** The lease was revoked, the key was deleted, or the store was replaced. */
    REMOVED
  }

  /** Returns a number that is larger for each later term of the same election. */
  long fencingToken();

  /**
   * Returns whether this process is still the leader, as far as its own clock can prove. Does not
   * block. Once false, it stays false.
   */
  boolean isLeading();

  /** Returns a transaction condition that holds only during this term. */
  Compare guard();

  /** Returns a stage that completes on a callback thread when the term ends. It never fails. */
  CompletionStage<End> ended();

  /**
   * Publishes a new value for this leader without a new election. Blocks.
   *
   * @throws io.holdfast.driver.HoldfastException with state {@code KL001} if this term has ended
   */
  void proclaim(String proclamation);

  /**
   * Resigns without blocking. {@link #isLeading()} becomes false immediately.
   *
   * @return a stage that completes when the store confirms, so that the next candidate takes over.
   *     If the request fails, so does the stage, and the takeover happens when the lease expires
   */
  CompletionStage<Void> resign();

  /**
   * Resigns and, except on a callback thread, waits for the store to confirm. A failure is logged,
   * and the next candidate then takes over when the lease expires.
   */
  @Override
  void close();
}
