package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import java.util.List;
import java.util.Objects;

/** How the entries of a map lie in the store: each key behind the prefix. */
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

  /** Two stored keys that read alike would be one entry: only the one that is written so counts. */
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

  /** Reads a value; a failure names the key and repeats nothing of the content. */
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
