package io.holdfast.driver.internal.failover;

import java.util.random.RandomGenerator;

/** Exponential backoff with jitter, so that clients that fail together do not retry together. */
public record Backoff(long minNanos, long maxNanos) {
  private static final int DOUBLINGS_MAX = 16;

  /** Returns a pause that doubles with each failure, randomly reduced by up to half. */
  public long after(int failuresBefore, RandomGenerator random) {
    long full = Math.min(maxNanos, minNanos << Math.min(failuresBefore, DOUBLINGS_MAX));
    return (long) (full / 2.0 * (1 + random.nextDouble()));
  }
}
