package io.holdfast.config.core.status;

import java.time.Instant;
import java.util.List;

/**
 * The status of the connection to a store.
 *
 * @param store its endpoints
 * @param connected whether it is connected, so that every change arrives
 * @param since when this status began
 * @param wrongStore whether the store is ignored because it does not have the name that {@code
 *     holdfast.config.store-name} requires
 * @param retained the properties that keep their last known values, because the store was replaced
 *     by one that lacks them; all properties if {@code wrongStore} is true
 * @param startFallback the properties for which the instance started with the values of the last
 *     successful start, because an earlier start had failed
 */
public record StoreStatus(
    String store,
    long revision,
    boolean connected,
    Instant since,
    boolean wrongStore,
    List<String> retained,
    List<String> startFallback) {
  /**
   * Returns whether the application has the store's latest values: the store is connected, and no
   * property keeps a value from a store that was replaced.
   */
  public boolean current() {
    return connected && retained.isEmpty();
  }
}
