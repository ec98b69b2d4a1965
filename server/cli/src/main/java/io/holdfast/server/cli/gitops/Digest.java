package io.holdfast.server.cli.gitops;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import java.nio.charset.StandardCharsets;

/** The SHA-256 hash of a sequence of values. */
final class Digest {
  private final Hasher hash = Hashing.sha256().newHasher();

  Digest add(long number) {
    hash.putBytes(Longs.toByteArray(number));
    return this;
  }

  Digest add(byte[] bytes) {
    add(bytes.length).hash.putBytes(bytes);
    return this;
  }

  Digest add(String text) {
    return add(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Finishes the hash, and returns it in hexadecimal. */
  String text() {
    return hash.hash().toString();
  }
}
