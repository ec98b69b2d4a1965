package io.holdfast.formats.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * The text of a configuration file, without a byte order mark.
 *
 * @param charset the encoding that it was read in
 */
public record FileText(String text, Charset charset) {

  /**
   * Decodes UTF-8 or UTF-16, whichever the first bytes indicate.
   *
   * @param latin1 whether to fall back to ISO-8859-1, the traditional encoding of properties
   * @throws InvalidFileException if the bytes are in another encoding, or in a mix of two
   */
  public static FileText detect(byte[] bytes, boolean latin1) {
    Charset charset = SavedText.utf16(bytes).orElse(StandardCharsets.UTF_8);
    try {
      return decode(bytes, charset);
    } catch (InvalidFileException notUnicode) {
      if (latin1 && charset.equals(StandardCharsets.UTF_8) && isLatin1(bytes)) {
        return decode(bytes, StandardCharsets.ISO_8859_1);
      }
      throw notUnicode;
    }
  }

  /** Decodes UTF-8 or UTF-16, and replaces the bytes that are invalid. */
  public static String lenient(byte[] bytes) {
    return SavedText.withoutMark(
        new String(bytes, SavedText.utf16(bytes).orElse(StandardCharsets.UTF_8)));
  }

  /**
   * Decodes the given encoding.
   *
   * @throws InvalidFileException at the first byte that is invalid in it
   */
  public static FileText decode(byte[] bytes, Charset charset) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      return new FileText(
          SavedText.withoutMark(charset.newDecoder().decode(in).toString()), charset);
    } catch (CharacterCodingException invalid) {
      String before = SavedText.withoutMark(new String(bytes, 0, in.position(), charset));
      throw new InvalidFileException(
          Position.after(before),
          "not valid " + charset + "; save it as UTF-8",
          Remedy.Option.ENCODING.to("name another encoding"));
    }
  }

  /**
   * Returns whether the bytes can safely be read as ISO-8859-1. They cannot if they contain a
   * multi-byte UTF-8 sequence, or a byte from 0x80 to 0x9F, which is printable only in
   * windows-1252.
   */
  private static boolean isLatin1(byte[] bytes) {
    for (byte one : bytes) {
      if ((one & 0xE0) == 0x80) {
        return false;
      }
    }
    return new String(bytes, StandardCharsets.UTF_8)
        .chars()
        .allMatch(one -> one < 0x80 || one == 0xFFFD);
  }
}
