package io.holdfast.spring;

import java.util.Map;
import java.util.Set;

/**
 * The state of the application's configuration. It is a bean if a store is configured. Thread-safe.
 */
public interface HoldfastConfig {
  /** Returns the last store revision that has arrived; 0 if the store has provided none. */
  long revision();

  /** Returns whether beans and listeners have processed every change that has arrived. */
  boolean isIdle();

  /**
   * Returns what has rejected a stored value, such as a bean or a field, each with a reason that
   * never contains the value.
   */
  Map<String, String> rejected();

  /** Returns the changed properties that take full effect only after a restart. */
  Set<String> restartRequired();
}
