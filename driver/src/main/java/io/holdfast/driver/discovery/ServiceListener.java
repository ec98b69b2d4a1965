package io.holdfast.driver.discovery;

import io.holdfast.driver.HoldfastException;
import java.util.List;
import java.util.Optional;

/**
 * Told how the list of a service changes, one call after the other, on a callback thread. What a
 * call throws is logged, and the list goes on.
 */
@FunctionalInterface
public interface ServiceListener {
  /** The instances that are listed now: at the beginning, and after each change. */
  void onChange(List<ServiceInstance> instances);

  /**
   * A key in the list holds something that is no instance. It is left out; the rest goes on. Logs
   * the refusal, unless overridden.
   *
   * @param refusal says which key, and why
   */
  default void onUnusable(HoldfastException refusal) {
    System.getLogger(ServiceListener.class.getName())
        .log(System.Logger.Level.WARNING, refusal.getMessage());
  }

  /**
   * The last call: the list does not change any more. Logs the cause, unless overridden.
   *
   * @param cause empty if it was closed, otherwise why it cannot be kept up to date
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
