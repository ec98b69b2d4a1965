package io.holdfast.driver.discovery;

import io.holdfast.driver.HoldfastException;
import java.util.List;
import java.util.Optional;

/**
 * Receives the changes of a service's instances, one call at a time, on a callback thread.
 * Exceptions from the listener are logged, and do not stop the updates.
 */
@FunctionalInterface
public interface ServiceListener {
  /** Called with the current instances, initially and after each change. */
  void onChange(List<ServiceInstance> instances);

  /**
   * Called when a key is skipped because it holds no valid instance. Logs this by default.
   *
   * @param refusal names the key and the reason
   */
  default void onUnusable(HoldfastException refusal) {
    System.getLogger(ServiceListener.class.getName())
        .log(System.Logger.Level.WARNING, refusal.getMessage());
  }

  /**
   * Called last, when the list is no longer updated. Logs the cause by default.
   *
   * @param cause the failure; empty if the list was closed
   */
  default void onClosed(Optional<Throwable> cause) {
    cause.ifPresent(
        why ->
            System.getLogger(ServiceListener.class.getName())
                .log(
                    System.Logger.Level.WARNING,
                    "a list of service instances is no longer updated: " + why.getMessage()));
  }
}
