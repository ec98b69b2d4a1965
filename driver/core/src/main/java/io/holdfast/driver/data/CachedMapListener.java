package io.holdfast.driver.data;

import io.holdfast.driver.HoldfastException;
import java.util.List;

/**
 * Receives the changes of a {@link CachedMap}, one call at a time, on a callback thread. The map is
 * not updated during a call, so return quickly. Blocking calls to the connection are rejected.
 * Exceptions from the listener are logged.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
@FunctionalInterface
public interface CachedMapListener<K, V> {
  /**
   * Called after entries have changed in the map.
   *
   * @param changes the changes in order, with those of one transaction together. After a gap in the
   *     watch there is one change per entry, however often it changed
   */
  void onChanges(List<EntryChange<K, V>> changes);

  /** Called when a written entry cannot be decoded and is omitted. The exception names its key. */
  default void onUnusable(HoldfastException failure) {}
}
