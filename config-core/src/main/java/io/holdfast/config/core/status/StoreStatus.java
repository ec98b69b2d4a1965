package io.holdfast.config.core.status;

import java.time.Instant;
import java.util.List;

/**
 * The status of the connection to a store.
 *
 * @param store its endpoints
 * @param connected whether it is connected, so that every change arrives
 * @param since when this status began
 * @param wrongStore whether a store responds, but lacks the expected name
 * @param retained the properties that keep the values of a store that was replaced
 * @param startFallback the properties for which the instance fell back to the last good start
 */
public record StoreStatus(
    String store,
    long revision,
    boolean connected,
    Instant since,
    boolean wrongStore,
    List<String> retained,
    List<String> startFallback) {
  /** Whether all values are those of the store. */
  public boolean current() {
    return connected && retained.isEmpty();
  }
}
