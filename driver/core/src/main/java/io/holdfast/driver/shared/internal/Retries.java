package io.holdfast.driver.shared.internal;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides whether and when a waiting lock, an election candidate or a watch retries a failed
 * request. Thread-safe.
 */
public final class Retries {
  private static final System.Logger LOG = System.getLogger(Retries.class.getName());
  private static final long OUTAGE_MILLIS = 250;

  /**
   * The pause after a rejected request. It is longer, because the audit log records each rejection.
   */
  private static final long REFUSAL_MILLIS = 3000;

  private final String keys;
  private final AtomicBoolean warned = new AtomicBoolean();

  public Retries(String keys) {
    this.keys = keys;
  }

  /**
   * Returns whether a retry may succeed without any change in this process: the failure is
   * transient, or a denial that an administrator can lift.
   */
  public static boolean canPass(HoldfastException failure) {
    return failure.isTransient() || isRefusal(failure);
  }

  static boolean isRefusal(HoldfastException failure) {
    return failure.errorState() == ErrorState.PERMISSION_DENIED
        || failure.errorState() == ErrorState.INVALID_AUTHORISATION;
  }

  /**
   * Returns the pause before a failed request is retried. The first authentication or permission
   * error is also logged as a warning.
   */
  public long pauseMillis(HoldfastException failure) {
    if (!isRefusal(failure)) {
      return OUTAGE_MILLIS;
    }
    if (!warned.getAndSet(true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "retrying until the store allows it: " + Failures.naming(keys, failure).getMessage());
    }
    return REFUSAL_MILLIS;
  }

  void succeeded() {
    warned.set(false);
  }
}
