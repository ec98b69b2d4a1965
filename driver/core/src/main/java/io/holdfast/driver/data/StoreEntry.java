package io.holdfast.driver.data;

import java.util.Objects;

/**
 * One entry of a {@link StoreMap} or {@link CachedMap}, as it was at one revision.
 *
 * @param key the key, without the map's prefix
 * @param value the value
 * @param revision the revision of the entry's last change, for {@link StoreMap#replace}
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public record StoreEntry<K, V>(K key, V value, long revision) {
  /** Rejects null arguments. */
  public StoreEntry {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
  }
}
