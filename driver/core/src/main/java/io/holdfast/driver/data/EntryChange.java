package io.holdfast.driver.data;

import java.util.Objects;
import java.util.Optional;

/**
 * A change to one entry of a {@link CachedMap}. At least one of the two sides is present.
 *
 * @param before the previous entry; empty if there was none, or it could not be decoded
 * @param after the new entry; empty if it was removed, or cannot be decoded
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public record EntryChange<K, V>(
    Optional<StoreEntry<K, V>> before, Optional<StoreEntry<K, V>> after) {
  /** Rejects null arguments. */
  public EntryChange {
    Objects.requireNonNull(before, "before");
    Objects.requireNonNull(after, "after");
  }

  /** Returns the key of the entry. */
  public K key() {
    return after.or(() -> before).orElseThrow().key();
  }
}
