package io.holdfast.formats.schema;

import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A {@code ${name:fallback}} in a text, as Spring reads it. The name and the fallback may contain
 * nested placeholders.
 *
 * @param end the position after its closing brace
 * @param escaped whether a backslash precedes it, so that its opening dollar sign and brace are
 *     plain text
 */
public record Placeholder(
    int start, int end, boolean escaped, String name, Optional<String> fallback) {
  /** Returns the outermost placeholders of a text, in order. */
  public static List<Placeholder> in(String text) {
    List<Placeholder> found = new ArrayList<>();
    int start = text.indexOf("${");
    while (start >= 0) {
      int close = closingBrace(text, start);
      boolean escaped = isEscaped(text, start);
      if (close >= 0) {
        WorkMeter.hold(100L + close - start);
        int colon = separator(text, start + 2, close);
        found.add(
            new Placeholder(
                start,
                close + 1,
                escaped,
                text.substring(start + 2, colon).replace("\\:", ":"),
                colon < close ? Optional.of(text.substring(colon + 1, close)) : Optional.empty()));
      }
      start = text.indexOf("${", close < 0 || escaped ? start + 2 : close);
    }
    return found;
  }

  private static boolean isEscaped(String text, int at) {
    return at > 0 && text.charAt(at - 1) == '\\';
  }

  /** Returns the position of the brace that closes a placeholder, or -1 if there is none. */
  private static int closingBrace(String text, int start) {
    int depth = 1;
    int at = start + 1;
    while (depth > 0 && ++at < text.length()) {
      depth += text.charAt(at) == '{' ? 1 : text.charAt(at) == '}' ? -1 : 0;
    }
    WorkMeter.spend((long) at - start);
    return depth == 0 ? at : -1;
  }

  /**
   * Returns the index of the colon that separates the name from the fallback in {@code
   * ${name:fallback}}, skipping escaped colons and nested placeholders. If there is none, it
   * returns {@code close}, the index of the placeholder's closing brace.
   */
  private static int separator(String text, int from, int close) {
    int at = from;
    while (at < close && (text.charAt(at) != ':' || isEscaped(text, at))) {
      at = text.startsWith("${", at) && !isEscaped(text, at) ? closingBrace(text, at) : at + 1;
    }
    return at;
  }
}
