package io.holdfast.driver.discovery;

import io.holdfast.driver.HoldfastException;

/**
 * Receives the status of a registration. Calls run one at a time, in order, on callback threads;
 * none starts after the registration is closed. Exceptions from the listener are logged.
 */
@FunctionalInterface
public interface RegistrationListener {
  /**
   * Called when the instance is not listed, or is about to disappear, although its registration is
   * open. It is registered again automatically.
   *
   * @param cause has state {@code 55000} if another process has registered the same ID; this
   *     instance is then listed again once the other is gone
   */
  void onNotListed(HoldfastException cause);

  /** Called each time the instance becomes listed. */
  default void onListed() {}
}
