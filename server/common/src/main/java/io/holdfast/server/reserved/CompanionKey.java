package io.holdfast.server.reserved;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * A key that says what the value of another one is: the other's name, a NUL, and {@code
 * content-type}. It belongs to that key: whoever may read or write the one may do so with the other
 * (docs/adr/0056).
 */
public final class CompanionKey {
  private static final byte[] SUFFIX = "\0content-type".getBytes(StandardCharsets.UTF_8);

  private CompanionKey() {}

  /** What a companion's name has behind its key's. */
  public static byte[] suffix() {
    return SUFFIX.clone();
  }

  /** The key that a companion belongs to; nothing for any other key. */
  public static Optional<byte[]> owner(byte[] key) {
    int length = key.length - SUFFIX.length;
    boolean companion =
        length > 0 && Arrays.equals(key, length, key.length, SUFFIX, 0, SUFFIX.length);
    return companion ? Optional.of(Arrays.copyOf(key, length)) : Optional.empty();
  }
}
