package io.holdfast.formats.keys;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;

/** Escapes text so that a framework's expansion of {@code ${...}} gives exactly that text. */
public final class Literals {
  private Literals() {}

  /**
   * Returns whether a value has syntax that SmallRye Config or Spring may interpret, such as {@code
   * ${...}}, and so needs escaping to be read unchanged.
   */
  public static boolean isExpanded(String value) {
    return value.contains("$$")
        || value.contains("\\$")
        || value.contains("${")
        || value.contains("#{");
  }

  /**
   * Escapes a text so that Spring or SmallRye Config, depending on the dialect, reads it unchanged
   * instead of expanding it.
   */
  public static String escape(String text, Dialect dialect) {
    if (dialect == Dialect.SPRING) {
      return escapeForSpring(text);
    }
    return isExpanded(text) ? text.replace("$", "\\$") : text;
  }

  /**
   * Escapes each {@code ${...}} in a text with a backslash, so that MicroProfile Config does not
   * expand it. This is for implementations other than SmallRye, which know no other escape. An
   * empty or unclosed reference gets no backslash, because Helidon would leave it in the value.
   */
  public static String escapeAsSpecified(String text) {
    int end = text.lastIndexOf('}') + 1;
    return text.substring(0, end).replaceAll("(?=\\$\\{[^}])", "\\\\") + text.substring(end);
  }

  /**
   * Puts a backslash before each backslash and dollar sign, so that SmallRye Config 4 reads the
   * text unchanged. A text without the start of a {@code ${...}} reference is returned as it is,
   * because that version does not process escapes in such a value.
   */
  public static String escapeWithBackslashes(String text) {
    return text.contains("${") ? text.replace("\\", "\\\\").replace("$", "\\$") : text;
  }

  /**
   * Escapes a text for Spring by putting a backslash before each {@code ${...}}. A placeholder
   * without a closing brace is left as it is, because Spring would keep the backslash there.
   */
  private static String escapeForSpring(String text) {
    if (!text.contains("${")) {
      return text;
    }
    Deque<Integer> open = new ArrayDeque<>();
    BitSet closed = new BitSet();
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) == '{') {
        open.push(at);
      } else if (text.charAt(at) == '}' && !open.isEmpty()) {
        closed.set(open.pop());
      }
    }
    StringBuilder escaped = new StringBuilder();
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) == '$' && closed.get(at + 1)) {
        escaped.append('\\');
      }
      escaped.append(text.charAt(at));
    }
    return escaped.toString();
  }
}
