package io.holdfast.driver.internal.failover;

/** The kind of a request, which determines how the failover policy retries it. */
public enum CallKind {
  /** A request that may be retried only if it was certainly not executed. */
  ONCE,
  /**
   * A request that is safe to execute again, as are {@link #SLOW}, {@link #QUEUED} and {@link
   * #URGENT} requests.
   */
  REPEATABLE,
  /**
   * A request that can be slow on every member, so its timeout doubles after each attempt that
   * times out.
   */
  SLOW,
  /** A request that waits in a queue on the member, where a retry would lose its position. */
  QUEUED,
  /**
   * A request that is useless after its timeout, such as a lease renewal. One member must not use
   * up all of that time, so that another can still be tried.
   */
  URGENT
}
