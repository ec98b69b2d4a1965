package io.holdfast.formats.keys;

import java.util.ArrayList;
import java.util.List;

/**
 * One segment of a property name, such as {@code hosts} or {@code [0]} in {@code hosts[0]}, as
 * Spring Boot's {@code ConfigurationPropertyName.adapt} reads it. The store and the command line
 * run without Spring, so they cannot use that class.
 *
 * @param written the element as it is written in the name, with its brackets
 * @param uniform the normalized form, such as {@code maxsize} for both {@code max-size} and {@code
 *     maxSize}; empty if Spring ignores the element. An index is in brackets. A bracketed map key
 *     keeps its brackets if it has characters other than lowercase ASCII letters and digits
 */
public record SpringElement(String written, String uniform) {
  /**
   * The normalized form of a name segment without letters or digits, such as {@code --}, that
   * Spring nevertheless keeps as a segment.
   */
  private static final String NO_LETTERS = "-";

  /**
   * Splits a property name, which must have no profile prefix, into its segments. The result
   * includes those that Spring ignores.
   */
  public static List<SpringElement> parse(String name) {
    List<SpringElement> elements = new ArrayList<>();
    int start = 0;
    // The nesting depth of square brackets. After an unmatched ']' it is negative, so the next '['
    // does not start a bracketed segment such as [0].
    int open = 0;
    boolean inBrackets = false;
    for (int index = 0; index < name.length(); index++) {
      char character = name.charAt(index);
      if (character == '[') {
        if (open++ == 0) {
          addPlain(name.substring(start, index), false, elements);
          start = index + 1;
          inBrackets = true;
        }
      } else if (character == ']') {
        if (--open == 0) {
          addKey(name.substring(start, index), elements);
          start = index + 1;
          inBrackets = false;
        }
      } else if (character == '.' && !inBrackets) {
        addPlain(name.substring(start, index), false, elements);
        start = index + 1;
      }
    }
    addPlain(name.substring(start), open != 0, elements);
    return elements;
  }

  private static void addKey(String key, List<SpringElement> elements) {
    if (!key.isEmpty()) {
      String written = "[" + key + "]";
      elements.add(new SpringElement(written, letters(key).equals(key) ? asIndex(key) : written));
    }
  }

  private static void addPlain(String text, boolean unbalanced, List<SpringElement> elements) {
    if (text.isEmpty()) {
      return;
    }
    String letters = letters(text);
    if (letters.isEmpty()) {
      boolean kept = unbalanced || text.indexOf('-', 1) > 0;
      elements.add(new SpringElement(text, kept ? NO_LETTERS : ""));
    } else {
      elements.add(new SpringElement(text, asIndex(letters)));
    }
  }

  private static String asIndex(String letters) {
    for (int index = 0; index < letters.length(); index++) {
      if (letters.charAt(index) > '9') {
        return letters;
      }
    }
    return "[" + letters + "]";
  }

  /**
   * The characters that Spring compares: ASCII letters and digits, after conversion to lowercase.
   */
  static String letters(String text) {
    StringBuilder letters = new StringBuilder(text.length());
    for (int index = 0; index < text.length(); index++) {
      char character = Character.toLowerCase(text.charAt(index));
      if (isCompared(character)) {
        letters.append(character);
      }
    }
    return letters.toString();
  }

  static boolean isCompared(int character) {
    return (character >= 'a' && character <= 'z') || (character >= '0' && character <= '9');
  }

  public boolean isDropped() {
    return uniform.isEmpty();
  }

  /**
   * Returns this name segment in Spring's normalized form, such as {@code maxsize} for {@code
   * max-size}, but keeps the visible non-ASCII characters that Spring would drop. A segment that
   * has only punctuation is returned as written.
   */
  String visible() {
    if (written.equals(uniform)) {
      return uniform;
    }
    StringBuilder visible = new StringBuilder(written.length());
    boolean beyondAscii = false;
    boolean punctuation = false;
    for (int index = 0; index < written.length(); index = written.offsetByCodePoints(index, 1)) {
      int character = Character.toLowerCase(written.codePointAt(index));
      if (isCompared(character) || (character > Byte.MAX_VALUE && isVisible(character))) {
        visible.appendCodePoint(character);
        beyondAscii |= character > Byte.MAX_VALUE;
      } else {
        punctuation |= isVisible(character);
      }
    }
    if (beyondAscii) {
      return visible + (uniform.equals(NO_LETTERS) ? NO_LETTERS : "");
    }
    return visible.isEmpty() && punctuation ? written : uniform;
  }

  private static boolean isVisible(int character) {
    return !Character.isSpaceChar(character)
        && !Character.isISOControl(character)
        && Character.getType(character) != Character.FORMAT;
  }
}
