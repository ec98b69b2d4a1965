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
  private static final char MARK = 0xFEFF;

  /**
   * Decodes a file that a user supplies. Unlike {@link #detect}, it refuses zero bytes, which would
   * become part of the names in a properties file.
   *
   * @param latin1 whether to fall back to ISO-8859-1, the traditional encoding of properties
   * @throws InvalidFileException if the bytes are in another encoding, or in a mix of two
   */
  public static FileText read(byte[] bytes, boolean latin1) {
    FileText file = detect(bytes, latin1);
    int zero = file.text.indexOf('\0');
    if (zero >= 0) {
      throw new InvalidFileException(
          Position.after(file.text.substring(0, zero)),
          "a zero byte, as in UTF-32 or in UTF-16 that was appended to UTF-8; save it as UTF-8");
    }
    return file;
  }

  /**
   * Decodes a stored document or schema: UTF-8 or UTF-16, whichever the first bytes indicate.
   * Changing these rules would change the properties of running applications.
   *
   * @param latin1 whether to fall back to ISO-8859-1, the traditional encoding of properties
   * @throws InvalidFileException if the bytes are in another encoding
   */
  public static FileText detect(byte[] bytes, boolean latin1) {
    Charset charset = charsetOf(bytes);
    try {
      return decode(bytes, charset);
    } catch (InvalidFileException notUnicode) {
      if (latin1 && charset.equals(StandardCharsets.UTF_8) && isLatin1(bytes)) {
        return decode(bytes, StandardCharsets.ISO_8859_1);
      }
      throw notUnicode;
    }
  }

  /** Decodes UTF-8 or UTF-16, and replaces the bytes that are invalid with U+FFFD. */
  public static String lenient(byte[] bytes) {
    return withoutMark(new String(bytes, charsetOf(bytes)));
  }

  /** As YAML specifies, UTF-16 starts with a byte order mark or with an ASCII character. */
  private static Charset charsetOf(byte[] bytes) {
    char first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    if (startsUtf16(first)) {
      return StandardCharsets.UTF_16BE;
    }
    return startsUtf16(Character.reverseBytes(first))
        ? StandardCharsets.UTF_16LE
        : StandardCharsets.UTF_8;
  }

  private static boolean startsUtf16(char first) {
    return first == MARK || (first != 0 && first <= 0xFF);
  }

  /** Returns a text without its leading byte order mark. */
  public static String withoutMark(String text) {
    return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
  }

  /**
   * Decodes the given encoding.
   *
   * @throws InvalidFileException at the first byte that is invalid in it
   */
  public static FileText decode(byte[] bytes, Charset charset) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      return new FileText(withoutMark(charset.newDecoder().decode(in).toString()), charset);
    } catch (CharacterCodingException invalid) {
      String before = withoutMark(new String(bytes, 0, in.position(), charset));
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
