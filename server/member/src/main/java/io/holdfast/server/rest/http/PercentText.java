package io.holdfast.server.rest.http;

import io.holdfast.formats.text.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Percent-encoded UTF-8 in addresses: nothing is guessed, what is malformed is refused. */
public final class PercentText {
  private static final String UNRESERVED = "-._~/";
  private static final String HEX = "0123456789ABCDEF";

  private PercentText() {}

  /**
   * @param plusIsSpace as in queries
   * @throws Problem 400 when an escape is malformed, or the bytes are no UTF-8
   */
  public static String decode(String raw, boolean plusIsSpace) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(raw.length());
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      if (c == '%') {
        int high = digit(raw, i + 1);
        int low = digit(raw, i + 2);
        if (high < 0 || low < 0) {
          throw Problem.badRequest(
              "invalid-encoding",
              "The URL contains a % that is not followed by two hexadecimal digits.");
        }
        bytes.write(high << 4 | low);
        i += 2;
      } else if (c > 0x7e || c < 0x21) {
        throw Problem.badRequest(
            "invalid-encoding", "Non-ASCII characters in the URL must be percent-encoded UTF-8.");
      } else {
        bytes.write(plusIsSpace && c == '+' ? ' ' : c);
      }
    }
    return Utf8.text(bytes.toByteArray())
        .orElseThrow(
            () ->
                Problem.badRequest(
                    "invalid-encoding",
                    "The decoded URL is not valid UTF-8. For binary keys, use gRPC or the JSON"
                        + " gateway."));
  }

  private static int digit(String raw, int at) {
    return at < raw.length() ? Character.digit(raw.charAt(at), 16) : -1;
  }

  /** For paths and queries alike; slashes stay, since they part keys as they part paths. */
  public static String encode(String text) {
    StringBuilder encoded = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      boolean plain = c < 0x80 && (Character.isLetterOrDigit(c) || UNRESERVED.indexOf(c) >= 0);
      if (plain) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
      }
    }
    return encoded.toString();
  }
}
