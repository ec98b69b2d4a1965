package io.holdfast.formats.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts between keys and property names. A key is the name that one would write in a properties
 * file, with slashes for dots: {@code db/host} sets {@code db.host}.
 *
 * <p>Quotes and backslashes work as in MicroProfile runtimes. A slash within quotes is kept: {@code
 * paths/"/api/v1"/limit} sets {@code paths."/api/v1".limit}, a map entry whose key has slashes.
 * Outside quotes, {@code \/} gives a slash instead of a dot.
 */
public final class PropertyName {
  private PropertyName() {}

  /**
   * Converts a key, without its layer's prefix (such as {@code config/shop/}), to a property name:
   * {@code db/host} gives {@code db.host}.
   *
   * @return empty for a key that ends with a slash: tools create such keys only to show a folder
   */
  public static Optional<String> of(String path) {
    return isSimple(path, '/') ? Optional.of(path.replace('/', '.')) : read(path);
  }

  /**
   * Returns whether a property name or key needs no special parsing, which is the usual case. That
   * is so if it has no quote, no backslash, and no empty segment when split at {@code separator}.
   */
  private static boolean isSimple(String text, char separator) {
    char previous = separator;
    for (int index = 0; index < text.length(); index++) {
      char character = text.charAt(index);
      if (character == '"'
          || character == '\\'
          || (character == separator && previous == separator)) {
        return false;
      }
      previous = character;
    }
    return previous != separator;
  }

  /**
   * Converts a property name to a key without its layer's prefix: {@code db.host} gives {@code
   * db/host} if {@code nested} is true.
   *
   * @param nested whether dots become slashes
   * @return empty if no key can represent the name, as when it has a backslash before a slash
   */
  public static Optional<String> toPath(String name, boolean nested) {
    if (name.indexOf('/') < 0 && isSimple(name, '.')) {
      return Optional.of(nested ? name.replace('.', '/') : name);
    }
    if (SpecifiedNames.of(name).equals(Optional.of(name))) {
      return Optional.of(name);
    }
    return Stream.of(nested, false)
        .map(slashes -> write(name, slashes))
        .filter(path -> of(path).equals(Optional.of(name)))
        .findFirst();
  }

  /**
   * Splits a property name at the dots that are neither quoted nor escaped. Quotes and backslashes
   * are kept: {@code a."b.c"} gives {@code a} and {@code "b.c"}.
   */
  public static List<String> segments(String name) {
    List<String> segments = new ArrayList<>();
    int start = 0;
    for (int index = 0; index < name.length(); index = next(name, index)) {
      if (name.charAt(index) == '.') {
        segments.add(name.substring(start, index));
        start = index + 1;
      }
    }
    segments.add(name.substring(start));
    return segments;
  }

  private static String write(String name, boolean nested) {
    StringBuilder path = new StringBuilder(name.length());
    for (int index = 0; index < name.length(); index = next(name, index)) {
      switch (name.charAt(index)) {
        case '/' -> path.append("\\/");
        case '.' -> path.append(nested ? '/' : '.');
        default -> path.append(name, index, next(name, index));
      }
    }
    return path.toString();
  }

  /**
   * Returns the index after the item that starts at {@code index} in a property name. An item is a
   * backslash with the character after it, a whole quoted part, or else a single character.
   */
  private static int next(String name, int index) {
    int end = index + 1;
    if (name.charAt(index) == '\\') {
      end++;
    } else if (name.charAt(index) == '"' && name.indexOf('"', end) > 0) {
      while (end < name.length() && name.charAt(end) != '"') {
        end += name.charAt(end) == '\\' ? 2 : 1;
      }
      end++;
    }
    return Math.min(end, name.length());
  }

  private static Optional<String> read(String path) {
    StringBuilder name = new StringBuilder(path.length());
    boolean quoted = false;
    boolean afterSlash = false;
    for (int index = 0; index < path.length(); index++) {
      char character = path.charAt(index);
      if (character == '/' && !quoted) {
        afterSlash = true;
        continue;
      }
      if (afterSlash && !name.isEmpty()) {
        name.append('.');
      }
      afterSlash = false;
      name.append(character);
      if (character == '\\' && index + 1 < path.length()) {
        index++;
        if (path.charAt(index) == '/' && !quoted) {
          name.setLength(name.length() - 1);
        }
        name.append(path.charAt(index));
      } else if (character == '"') {
        // An unclosed quote is an ordinary character.
        quoted = !quoted && path.indexOf('"', index + 1) > 0;
      }
    }
    return afterSlash || name.isEmpty() ? Optional.empty() : Optional.of(name.toString());
  }
}
