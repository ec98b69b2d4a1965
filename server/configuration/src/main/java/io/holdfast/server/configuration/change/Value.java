package io.holdfast.server.configuration.change;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.Optional;

/**
 * A key's value and content type.
 *
 * @param contentType empty for none
 */
public record Value(Octets bytes, Octets contentType) {
  public static Value of(byte[] bytes, byte[] contentType) {
    return new Value(Octets.of(bytes), Octets.of(contentType));
  }

  public static Value of(StoredValue stored) {
    return new Value(stored.value(), Octets.utf8(stored.contentType().orElse("")));
  }

  /** Returns the content type as text, if there is one. */
  public Optional<String> type() {
    return Optional.of(contentType.toString()).filter(type -> !type.isEmpty());
  }

  long sizeBytes() {
    return (long) bytes.length() + contentType.length();
  }
}
