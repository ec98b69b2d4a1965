package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A put or a delete of one key. A put keeps the key's lease.
 *
 * @param value empty for a delete
 * @param modRevision the revision that the key must still have; 0 if it must not exist
 */
public record KeyChange(Bytes key, Optional<Value> value, OptionalLong modRevision) {
  /** Creates a put of text, without a content type. */
  public static KeyChange put(String key, String value) {
    return new KeyChange(
        Bytes.utf8(key),
        Optional.of(new Value(Bytes.utf8(value), Optional.empty())),
        OptionalLong.empty());
  }

  /** Creates a delete. */
  public static KeyChange delete(String key) {
    return new KeyChange(Bytes.utf8(key), Optional.empty(), OptionalLong.empty());
  }

  /** Returns a copy that applies only if the key has this revision. */
  public KeyChange ifUnchangedSince(long revision) {
    return new KeyChange(key, value, OptionalLong.of(revision));
  }
}
