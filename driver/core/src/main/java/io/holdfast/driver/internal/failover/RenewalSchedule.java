package io.holdfast.driver.internal.failover;

import java.util.concurrent.TimeUnit;

/**
 * Computes when a lease is renewed, and how long a renewal may take.
 *
 * @param hasGracePeriod whether the store keeps the lease beyond its TTL while members fail
 * @param batched whether a renewal is first sent on the connection's shared stream, where a member
 *     may delay it to process several together
 */
public record RenewalSchedule(
    Timeouts timeouts, long ttlNanos, boolean hasGracePeriod, boolean batched) {
  /**
   * For how long a member may delay a lease renewal in order to process it in a batch with others.
   */
  public static final long BATCH_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int RENEWALS_PER_TTL = 3;
  private static final long TIMEOUT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  private long delayNanos() {
    return batched ? BATCH_DELAY_NANOS : 0;
  }

  /**
   * Returns the pause before the next lease renewal. It is a third of the TTL, minus the longer of
   * two times: how long the last renewal took, and how long a member may delay a renewal to batch
   * it with others.
   */
  public long pauseNanos(long tookNanos) {
    return Math.max(0, ttlNanos / RENEWALS_PER_TTL - Math.max(delayNanos(), tookNanos));
  }

  /**
   * Returns the total timeout for all attempts of one lease renewal, given the time until the lease
   * expires.
   */
  public long timeoutNanos(long remainingNanos) {
    long usual = Math.max(timeouts.requestNanos(), hasGracePeriod ? ttlNanos : 0);
    return Math.max(TIMEOUT_NANOS_MIN, Math.min(remainingNanos, usual + delayNanos()));
  }

  /**
   * Returns the timeout for one attempt to renew a lease on the stream that batches renewals. If
   * the store keeps the lease beyond its TTL while members fail, the client can afford a longer
   * timeout. That avoids failing over from a member that is only busy, which would cost another
   * member a TLS handshake.
   */
  public long batchedAttemptNanos() {
    long usual = timeouts.attemptNanos();
    return BATCH_DELAY_NANOS + (hasGracePeriod ? Math.min(3 * usual, ttlNanos / 5 * 2) : usual);
  }
}
