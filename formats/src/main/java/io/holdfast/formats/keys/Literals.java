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
   * Escapes a text for MicroProfile Config implementations other than SmallRye, which support a
   * backslash only before a {@code ${...}} reference. Empty and unclosed references are not
   * escaped, because Helidon would keep the backslash.
   */
  public static String escapeAsSpecified(String text) {
    int end = text.lastIndexOf('}') + 1;
    return text.substring(0, end).replaceAll("(?=\\$\\{[^}])", "\\\\") + text.substring(end);
  }

  /**
   * Escapes a text for SmallRye Config 4, which reads escapes only in a value that has a reference.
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
