package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import java.util.List;
import java.util.Objects;

/** The storage layout of a map: each entry is stored under the prefix plus its encoded key. */
record KeySpace<K, V>(Bytes prefix, Codec<K> keys, Codec<V> values) {
  KeySpace {
    Objects.requireNonNull(prefix, "prefix");
    Objects.requireNonNull(keys, "keys");
    Objects.requireNonNull(values, "values");
  }

  KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  Bytes keyOf(K key) {
    return prefix.concat(keys.encode(key));
  }

  StoreEntry<K, V> entry(KeyValue stored) {
    return new StoreEntry<>(key(stored), value(values, stored), stored.modRevision());
  }

  /**
   * Decodes a stored key. Rejects non-canonical encodings, so that two stored keys never map to the
   * same entry.
   */
  private K key(KeyValue stored) {
    Bytes own = stored.key().dropFirst(prefix.length());
    try {
      K key = Objects.requireNonNull(keys.decode(own), "decoded key");
      if (keys.encode(key).equals(own)) {
        return key;
      }
      throw Codecs.unreadable("the key is not in its canonical encoding");
    } catch (RuntimeException unreadable) {
      throw unreadable("the key " + stored.key(), stored, unreadable);
    }
  }

  /** Decodes a value. The exception for a failure names the key, but does not quote the value. */
  static <T> T value(Codec<T> codec, KeyValue stored) {
    try {
      return Objects.requireNonNull(codec.decode(stored.value()), "decoded value");
    } catch (RuntimeException unreadable) {
      throw unreadable("the value of the key " + stored.key(), stored, unreadable);
    }
  }

  private static HoldfastException unreadable(
      String what, KeyValue stored, RuntimeException failure) {
    String reason =
        failure instanceof HoldfastException ? failure.getMessage() : failure.getClass().getName();
    return new HoldfastException(
        ErrorState.DATA_CORRUPTED,
        what + ", written at revision " + stored.modRevision() + ", cannot be read: " + reason,
        "",
        List.of(),
        stored.modRevision(),
        false,
        null);
  }
}
