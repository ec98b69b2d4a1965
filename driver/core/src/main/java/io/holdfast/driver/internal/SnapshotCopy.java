package io.holdfast.driver.internal;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Writes a snapshot as it arrives, and verifies it: its last 32 bytes are the SHA-256 of the rest.
 * The length is unknown in advance, so the latest 32 bytes are always kept out of the digest.
 */
final class SnapshotCopy {
  private static final int CHECKSUM_BYTES = 32;

  private final OutputStream target;
  private final MessageDigest digest;
  private byte[] latest = new byte[0];
  private long written;

  SnapshotCopy(OutputStream target) {
    this.target = target;
    try {
      this.digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("the JVM does not provide SHA-256", impossible);
    }
  }

  void write(byte[] part) throws IOException {
    target.write(part);
    written += part.length;
    byte[] joined = Arrays.copyOf(latest, latest.length + part.length);
    System.arraycopy(part, 0, joined, latest.length, part.length);
    int certain = Math.max(0, joined.length - CHECKSUM_BYTES);
    digest.update(joined, 0, certain);
    latest = Arrays.copyOfRange(joined, certain, joined.length);
  }

  /**
   * Verifies the checksum after the member has sent the whole snapshot.
   *
   * @return the size of the snapshot in bytes
   */
  long finish(String endpoint) throws IOException {
    if (written <= CHECKSUM_BYTES || !MessageDigest.isEqual(digest.digest(), latest)) {
      throw new HoldfastException(
          ErrorState.DATA_CORRUPTED,
          "the snapshot from " + endpoint + " does not match its checksum: take it again");
    }
    target.flush();
    return written;
  }
}
