package io.holdfast.server.cli.gitops;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The SHA-256 hash of a sequence of values. */
final class Digest {
  private final MessageDigest hash;

  Digest() {
    try {
      hash = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  Digest add(long number) {
    hash.update(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    return this;
  }

  Digest add(byte[] bytes) {
    add(bytes.length).hash.update(bytes);
    return this;
  }

  Digest add(String text) {
    return add(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Finishes the hash, and returns it in hexadecimal. */
  String text() {
    return HexFormat.of().formatHex(hash.digest());
  }
}
