package io.holdfast.config.core.status;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Delays this instance's status report by a random time within a period set by the store, so that
 * thousands of instances do not all report a change at once. Thread-safe.
 */
public final class ReportDelay {
  private static final long MILLIS_MAX = 60_000;

  private long endNanos = System.nanoTime();
  private long spreadMillis;

  /**
   * Starts a random delay within the given period. A further change can shorten a running delay,
   * but neither extends nor restarts it.
   */
  public synchronized void spreadOver(long millis) {
    long spread = Math.max(0, Math.min(millis, MILLIS_MAX));
    long left = remainingNanos();
    if (left == 0 || spread < spreadMillis / 2) {
      long drawn = ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(spread) + 1);
      endNanos = System.nanoTime() + (left == 0 ? drawn : Math.min(left, drawn));
      spreadMillis = spread;
    }
  }

  /** Returns the remaining delay, or 0 if a report is due now. */
  public synchronized long remainingNanos() {
    return Math.max(0, endNanos - System.nanoTime());
  }
}
