package io.holdfast.formats.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Property names under Spring Boot's relaxed binding. */
public final class SpringNames {
  private static final int ANCESTORS_MAX = 32;
  private static final Pattern INDEX = Pattern.compile("\\[\\d++]");

  private SpringNames() {}

  /**
   * Returns a form that is equal for the names that Spring's binder treats as one property: {@code
   * my.Hosts.0.max_size} gives {@code my.hosts[0].maxsize}. It ignores all characters but ASCII
   * letters and digits, and drops a segment that has none. A map key keeps its brackets if it needs
   * them, as in {@code map.[a.b]}. A {@code %profile.} prefix stays.
   */
  public static String uniform(String name) {
    return join(name, SpringElement::uniform);
  }

  /**
   * Normalizes a property name like {@link #uniform}, but keeps visible non-ASCII characters, and
   * segments that have only punctuation. Use it where such names must keep separate values.
   * Spring's binder treats both {@code title.é} and {@code title.ü} as {@code title}, but the
   * placeholders {@code ${title.é}} and {@code ${title.ü}} find different values.
   */
  public static String visible(String name) {
    return join(name, SpringElement::visible);
  }

  private static String join(String name, Function<SpringElement, String> form) {
    if (isOrdinary(name)) {
      return name.replace("-", "").toLowerCase(Locale.ROOT);
    }
    String plain = unquoted(name);
    int start = ProfileNames.length(plain);
    StringBuilder joined = new StringBuilder(plain.length()).append(plain, 0, start);
    for (SpringElement element : SpringElement.parse(plain.substring(start))) {
      String text = form.apply(element);
      if (joined.length() > start && !text.isEmpty() && !isIndex(text)) {
        joined.append('.');
      }
      joined.append(text);
    }
    return joined.toString();
  }

  /**
   * Returns whether a name needs no parsing, because each segment is a letter followed by letters,
   * digits or dashes.
   */
  private static boolean isOrdinary(String name) {
    char previous = '.';
    for (int index = 0; index < name.length(); index++) {
      char next = name.charAt(index);
      boolean letter = (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z');
      boolean inner = next == '.' || next == '-' || (next >= '0' && next <= '9');
      if (!letter && (!inner || previous == '.')) {
        return false;
      }
      previous = next;
    }
    return previous != '.';
  }

  /** Returns whether a segment of a property name is a list index, such as {@code [0]}. */
  public static boolean isIndex(String element) {
    return element.startsWith("[") && INDEX.matcher(element).matches();
  }

  /**
   * Returns only a name's letters and digits, which are equal for all spellings, including
   * environment variables.
   */
  public static String letters(String name) {
    return SpringElement.letters(name);
  }

  /**
   * Returns whether a name equals the prefix or is nested under it, as {@code a.b} and {@code a[0]}
   * are under {@code a}. Both must be normalized in the same way.
   */
  public static boolean isUnder(String name, String prefix) {
    return prefix.isEmpty()
        || (name.startsWith(prefix)
            && (name.length() == prefix.length()
                || ".[".indexOf(name.charAt(prefix.length())) >= 0));
  }

  /**
   * Splits a property name into its non-empty segments: {@code a.b[0].c} gives {@code a}, {@code
   * b}, {@code [0]} and {@code c}.
   */
  public static List<String> elements(String name) {
    List<String> elements = new ArrayList<>();
    int start = 0;
    int depth = 0;
    for (int index = 0; index < name.length(); index++) {
      char character = name.charAt(index);
      if (depth == 0 && (character == '.' || character == '[')) {
        elements.add(name.substring(start, index));
        start = character == '.' ? index + 1 : index;
      }
      if (character == '[') {
        depth++;
      } else if (character == ']' && depth > 0 && --depth == 0) {
        elements.add(name.substring(start, index + 1));
        start = index + 1;
      }
    }
    elements.add(name.substring(start));
    elements.removeIf(String::isEmpty);
    return elements;
  }

  /**
   * Returns the names that a property is nested under, such as {@code a} and {@code a.b} for {@code
   * a.b.c}. They are ordered shortest first, and limited to 32.
   */
  public static List<String> ancestors(String name) {
    List<String> ancestors = new ArrayList<>();
    String ancestor = "";
    for (String element : elements(name)) {
      if (ancestors.size() == ANCESTORS_MAX) {
        break;
      }
      if (!ancestor.isEmpty()) {
        ancestors.add(ancestor);
      }
      ancestor = child(ancestor, element);
    }
    return ancestors;
  }

  /**
   * Returns the name of the map in which this property has a path or pattern as its key: {@code
   * rules[/admin/**]} gives {@code rules}. The order of such a map usually matters, because its
   * first matching entry wins.
   */
  public static Optional<String> mapOfRules(String name) {
    List<String> elements = elements(name);
    for (int depth = 1; depth < elements.size() && depth <= ANCESTORS_MAX; depth++) {
      if (elements.get(depth).chars().anyMatch(one -> "/*?^|".indexOf(one) >= 0)) {
        return Optional.of(ancestors(name).get(depth - 1));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the name of a nested property: {@code a} and {@code b} give {@code a.b}, while {@code
   * a} and {@code [0]} give {@code a[0]}.
   */
  public static String child(String parent, String member) {
    return parent.isEmpty() || member.isEmpty() || member.startsWith("[")
        ? parent + member
        : parent + "." + member;
  }

  /**
   * Removes SmallRye's quotes from a name: {@code log."a.b"} becomes {@code log.a.b}, and {@code
   * m."[a.b]"} becomes {@code m[a.b]}.
   */
  public static String unquoted(String name) {
    if (name.indexOf('"') < 0) {
      return name;
    }
    StringBuilder plain = new StringBuilder(name.length());
    int depth = 0;
    for (int index = 0; index < name.length(); index++) {
      char character = name.charAt(index);
      if (depth > 0 || (character != '"' && !name.startsWith(".\"[", index))) {
        plain.append(character);
      }
      if (character == '[') {
        depth++;
      } else if (character == ']' && depth > 0) {
        depth--;
      }
    }
    return plain.toString();
  }

  /**
   * Returns a normalized name up to its first list index: {@code hosts[1].port} gives {@code
   * hosts}.
   */
  static String root(String form) {
    List<ListNames.Element> indexes = ListNames.elements(form);
    return indexes.isEmpty() ? form : indexes.get(0).list();
  }

  /**
   * Returns whether a name is in kebab case. Spring looks up such a name first, and then other
   * spellings.
   */
  public static boolean isCanonical(String name) {
    return elements(name).stream()
        .allMatch(
            element ->
                element.startsWith("[")
                    || element
                        .chars()
                        .allMatch(one -> one == '-' || SpringElement.isCompared(one)));
  }
}
