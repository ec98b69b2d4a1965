package io.holdfast.formats.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Distinguishes UTF-8 text from other bytes. */
public final class Utf8 {
  /**
   * U+FFFD, which a decoder substitutes for invalid bytes, but which valid text may also contain.
   */
  private static final char REPLACEMENT = 0xFFFD;

  private Utf8() {}

  public static Optional<String> text(byte[] bytes) {
    String lenient = new String(bytes, StandardCharsets.UTF_8);
    if (lenient.indexOf(REPLACEMENT) < 0) {
      return Optional.of(lenient);
    }
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException otherBytes) {
      return Optional.empty();
    }
  }
}
