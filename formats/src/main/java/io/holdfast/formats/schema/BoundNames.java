package io.holdfast.formats.schema;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.text.WorkMeter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names in a Spring schema. They may contain {@code [*]} for a list index, {@code *} for a map
 * key, and a final {@code **} for a map key that may have dots.
 */
public final class BoundNames {
  public static final String INDEX = "[*]";
  public static final String KEY = "*";
  public static final String KEYS = "**";

  /** What follows these elements of a name is ignored. */
  private static final int ELEMENTS_MAX = 32;

  private static final Pattern NUMBER = Pattern.compile("\\[\\d++]");

  private BoundNames() {}

  /** The elements of a property's name, equal for all its spellings. An index is an element. */
  public static List<String> elements(String name) {
    return split(SpringNames.uniform(name)).toList();
  }

  /** The elements as they are written. */
  public static Stream<String> split(String name) {
    WorkMeter.spend(name.length());
    return SpringNames.elements(name).stream().limit(ELEMENTS_MAX);
  }

  /** The inverse of {@link #split}. */
  public static String join(List<String> elements) {
    return elements.stream().reduce("", SpringNames::child);
  }

  public static boolean isIndex(String element) {
    return element.startsWith("[") && NUMBER.matcher(element).matches();
  }

  /** The elements of patterns that match one of a name, the most specific first. */
  public static List<String> patternsOf(String element) {
    if (isIndex(element)) {
      return List.of(element, INDEX, KEY, KEYS);
    }
    return element.contains(KEY) ? List.of(KEY, KEYS) : List.of(element, KEY, KEYS);
  }

  /** Equal for all spellings of a name, including those of environment variables. */
  public static String letters(String name) {
    StringBuilder letters = new StringBuilder(name.length());
    for (int i = 0; i < name.length(); i++) {
      if (Character.isLetterOrDigit(name.charAt(i))) {
        letters.append(Character.toLowerCase(name.charAt(i)));
      }
    }
    return letters.toString();
  }
}
