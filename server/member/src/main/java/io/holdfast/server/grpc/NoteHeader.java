package io.holdfast.server.grpc;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** Encodes a warning for the response header {@code Holdfast-Note}, which can hold only ASCII. */
public final class NoteHeader {
  /** The name of the header. */
  public static final String NAME = "Holdfast-Note";

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  private NoteHeader() {}

  /**
   * Returns the header's value. A character outside ASCII is escaped as in JSON: a backslash, the
   * letter u and four hexadecimal digits. So is a backslash that precedes the letter u. Control
   * characters become question marks, because clients print the text.
   *
   * @param charsMax a longer value is truncated to at most this length, and "..." is appended
   */
  public static String encode(String note, int charsMax) {
    String text = UNPRINTABLE.matcher(note).replaceAll("?");
    StringBuilder value = new StringBuilder();
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      int end = value.length();
      if (text.charAt(at) <= '~' && !text.startsWith("\\u", at)) {
        value.append(text.charAt(at));
      } else {
        for (char unit : Character.toChars(text.codePointAt(at))) {
          value.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      }
      if (value.length() > charsMax) {
        return value.substring(0, end) + "...";
      }
    }
    return value.toString();
  }
}
