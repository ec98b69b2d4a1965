package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Converts stored bytes to text, and text to its position in the store's key order. */
final class Text {
  private static final char REPLACEMENT = '\uFFFD';

  /** A byte that sorts after every byte of valid UTF-8. */
  private static final int AFTER_ALL_UTF8 = 0xf5;

  private Text() {}

  /** Decodes bytes as UTF-8; empty if they are not valid UTF-8. */
  static Optional<String> of(Bytes bytes) {
    String text = bytes.asUtf8();
    boolean exact = text.indexOf(REPLACEMENT) < 0 || Bytes.utf8(text).equals(bytes);
    return exact ? Optional.of(text) : Optional.empty();
  }

  /**
   * Converts the text that H2 gives as a bound of a key range to the bytes that the store compares
   * keys with. That is normally its UTF-8 form. H2 may, however, end the bound of a prefix search
   * with an unpaired surrogate, which has no UTF-8 form. The result is then bytes that sort among
   * the keys as the text does under {@link KeyOrder}.
   */
  static Bytes place(String text) {
    int index = 0;
    while (index < text.length()) {
      int one = text.codePointAt(index);
      if (Character.isBmpCodePoint(one) && Character.isSurrogate((char) one)) {
        return placeOfHalf(text.substring(0, index), (char) one);
      }
      index += Character.charCount(one);
    }
    return Bytes.utf8(text);
  }

  private static Bytes placeOfHalf(String before, char half) {
    ByteArrayOutputStream place = new ByteArrayOutputStream();
    place.writeBytes(before.getBytes(StandardCharsets.UTF_8));
    if (Character.isHighSurrogate(half)) {
      place.writeBytes(
          Character.toString(Character.toCodePoint(half, Character.MIN_LOW_SURROGATE))
              .getBytes(StandardCharsets.UTF_8));
    } else {
      place.write(AFTER_ALL_UTF8);
    }
    return Bytes.of(place.toByteArray());
  }
}
