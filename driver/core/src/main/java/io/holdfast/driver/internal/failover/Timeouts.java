package io.holdfast.driver.internal.failover;

import java.util.random.RandomGenerator;

/** The configured timeouts of a connection, and those derived from them. */
public record Timeouts(
    long requestNanos,
    long connectNanos,
    long attemptNanos,
    long watchReturnNanos,
    Backoff backoff) {
  /** Returns the timeout for a member's first response, including the time to connect. */
  public long firstResponseNanos() {
    return connectNanos + attemptNanos;
  }

  /**
   * Returns the pause in nanoseconds before a broken watch is reopened. The first pause is a random
   * time up to the configured maximum, {@code watchReturnNanos}, so that clients do not all
   * reconnect at once. Later pauses follow an exponential backoff.
   */
  public long watchPauseNanos(int failuresBefore, RandomGenerator random) {
    return failuresBefore == 0
        ? (long) (random.nextDouble() * watchReturnNanos)
        : backoff.after(failuresBefore - 1, random);
  }
}
