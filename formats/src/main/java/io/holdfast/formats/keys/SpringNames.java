package io.holdfast.formats.keys;

import java.util.ArrayList;
import java.util.List;

/** Property names under Spring Boot's relaxed binding. */
public final class SpringNames {
  private SpringNames() {}

  /**
   * Equal for names that Spring binds alike: {@code my.Hosts.0.max_size} gives {@code
   * my.hosts[0].maxsize}. A map key keeps its brackets if it needs them, as in {@code map.[a.b]}.
   *
   * <p>A {@code %profile.} prefix stays. So do characters outside ASCII and segments without a
   * letter or digit, which only placeholders can tell apart.
   */
  public static String uniform(String name) {
    int start = profilesLength(name);
    StringBuilder uniform = new StringBuilder(name.length());
    for (String element : elements(unquoted(name.substring(start)))) {
      String plain = uniformElement(element);
      if (plain.chars().allMatch(SpringNames::isDigit)) {
        uniform.append('[').append(plain).append(']');
      } else {
        uniform.append(uniform.isEmpty() ? "" : ".").append(plain);
      }
    }
    return uniform.insert(0, name, 0, start).toString();
  }

  /** How many characters the {@code %profile.} prefixes of a name have. */
  public static int profilesLength(String name) {
    int start = 0;
    while (name.startsWith("%", start) && name.indexOf('.', start) > start + 1) {
      start = name.indexOf('.', start) + 1;
    }
    return start;
  }

  /** The parts between dots and in brackets, the latter with their brackets. None is empty. */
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

  /** The name of a member: one in brackets follows without a dot. */
  public static String child(String parent, String member) {
    return parent.isEmpty() || member.isEmpty() || member.startsWith("[")
        ? parent + member
        : parent + "." + member;
  }

  /**
   * Without SmallRye's quotes: {@code log."a.b"} is {@code log.a.b}, {@code m."[a.b]"} is {@code
   * m[a.b]}.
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

  static String root(String name) {
    String uniform = uniform(name);
    List<ListNames.Element> indexes = ListNames.elements(uniform);
    return indexes.isEmpty() ? uniform : indexes.get(0).list();
  }

  /**
   * Whether it is in kebab case. Spring looks for such a name first, and then for other spellings.
   */
  public static boolean isCanonical(String name) {
    return elements(name).stream()
        .allMatch(
            element ->
                element.startsWith("[")
                    || element.chars().allMatch(one -> one == '-' || isUniform(one)));
  }

  private static String uniformElement(String element) {
    if (element.startsWith("[") && element.endsWith("]")) {
      String key = element.substring(1, element.length() - 1);
      return key.chars().allMatch(SpringNames::isUniform) ? key : element;
    }
    StringBuilder plain = new StringBuilder(element.length());
    for (int index = 0; index < element.length(); index++) {
      char character = Character.toLowerCase(element.charAt(index));
      if (isUniform(character) || character > Byte.MAX_VALUE) {
        plain.append(character);
      }
    }
    return plain.isEmpty() ? element : plain.toString();
  }

  private static boolean isUniform(int character) {
    return isDigit(character) || (character >= 'a' && character <= 'z');
  }

  private static boolean isDigit(int character) {
    return character >= '0' && character <= '9';
  }
}
