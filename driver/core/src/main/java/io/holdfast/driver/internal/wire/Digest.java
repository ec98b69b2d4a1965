package io.holdfast.driver.internal.wire;

import io.holdfast.driver.KeyValue;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Computes a 64-bit digest of a key's contents. It uses hardware-accelerated CRCs, because it runs
 * for every event of every watch.
 */
public final class Digest {
  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  private Digest() {}

  /** Returns the digest of a key's version and its value, which is a range of {@code content}. */
  public static long of(long version, byte[] content, int offset, int length) {
    CRC32 one = new CRC32();
    one.update(content, offset, length);
    CRC32C other = new CRC32C();
    other.update(content, offset, length);
    return (one.getValue() << 32 | other.getValue()) ^ version * SPREAD;
  }

  public static long of(KeyValue keyValue) {
    byte[] value = keyValue.value().toByteArray();
    return of(keyValue.version(), value, 0, value.length);
  }
}
