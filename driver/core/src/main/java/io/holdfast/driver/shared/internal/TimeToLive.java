package io.holdfast.driver.shared.internal;

import io.holdfast.driver.HoldfastException;
import java.time.Duration;

/** Validates the time to live (TTL) of leases. */
public final class TimeToLive {
  private static final Duration MIN = Duration.ofSeconds(1);

  private TimeToLive() {}

  /** Returns the TTL, or throws if it is below the minimum that a server can grant. */
  public static Duration checked(Duration wanted) {
    if (wanted.compareTo(MIN) < 0) {
      throw HoldfastException.invalidArgument(
          "the lease TTL must be at least 1 second, but is " + wanted);
    }
    return wanted;
  }
}
