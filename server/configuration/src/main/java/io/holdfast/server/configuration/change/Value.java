package io.holdfast.server.rollout;

import io.holdfast.formats.text.Octets;

/**
 * A key's value and content type.
 *
 * @param contentType empty for none
 */
public record Value(Octets bytes, Octets contentType) {
  public static Value of(byte[] bytes, byte[] contentType) {
    return new Value(Octets.of(bytes), Octets.of(contentType));
  }

  long sizeBytes() {
    return (long) bytes.length() + contentType.length();
  }
}
