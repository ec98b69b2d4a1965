package io.holdfast.api.internal;

import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Decodes the small files that users give to the driver, the command line and the server, such as
 * passwords, keys and certificates. Configuration files are decoded by the {@code formats} module.
 */
public final class TextFile {
  private TextFile() {}

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. The result
   * has no byte order mark.
   *
   * @throws CharConversionException for any other encoding; its message quotes no content
   */
  public static String decode(byte[] bytes) throws CharConversionException {
    Charset charset = isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    ByteBuffer in = ByteBuffer.wrap(bytes);
    String text;
    try {
      text = charset.newDecoder().decode(in).toString();
    } catch (CharacterCodingException invalid) {
      throw refusal("not " + charset, new String(bytes, 0, in.position(), charset));
    }
    int zero = text.indexOf('\0');
    if (zero >= 0) {
      throw refusal(
          "a zero byte, as in UTF-16 without a byte order mark,", text.substring(0, zero));
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /**
   * Returns only the ASCII characters of a file in which nothing else has a meaning, such as PEM.
   * They are the same in every encoding, apart from the zero bytes of UTF-16.
   */
  public static String ascii(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1).replaceAll("[^\\x01-\\x7F]+", "");
  }

  /** Returns the number of the line in which a text ends, starting at 1. */
  public static long lastLine(String text) {
    return (text + ".").lines().count();
  }

  /** Whether the bytes start with a byte order mark of UTF-16. */
  static boolean isUtf16(byte[] bytes) {
    char first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return first == 0xFEFF || first == 0xFFFE;
  }

  private static CharConversionException refusal(String problem, String before) {
    return new CharConversionException(
        problem + " at line " + lastLine(before) + "; save it as UTF-8");
  }
}
