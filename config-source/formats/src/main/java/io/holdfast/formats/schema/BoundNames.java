package io.holdfast.formats.schema;

import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringElement;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.text.WorkMeter;
import java.util.List;
import java.util.stream.Stream;

/**
 * The names in a Spring schema. They may contain {@code [*]} for a list index, {@code *} for a map
 * key, and a final {@code **} for a map key that may have dots.
 */
public final class BoundNames {
  public static final String INDEX = "[*]";
  public static final String KEY = "*";
  public static final String KEYS = "**";

  /**
   * The maximum number of segments, including list indexes, that are parsed in a property name.
   * Further ones are ignored.
   */
  private static final int ELEMENTS_MAX = 32;

  private BoundNames() {}

  /**
   * Splits a property name into normalized segments: {@code my.Hosts[0].max-size} gives {@code my},
   * {@code hosts}, {@code [0]} and {@code maxsize}.
   */
  public static List<String> elements(String name) {
    return parse(name, false).map(SpringElement::uniform).toList();
  }

  /**
   * Splits a property name that a schema declares into normalized segments. Unlike {@link
   * #elements}, it keeps wildcards: {@code servers.*.max-size} gives {@code servers}, {@code *} and
   * {@code maxsize}.
   */
  public static List<String> pattern(String declared) {
    return parse(declared, true)
        .map(one -> isWildcard(one) ? one.written() : one.uniform())
        .toList();
  }

  /** Splits a property name into segments like {@link #elements}, but without normalizing them. */
  public static Stream<String> split(String name) {
    return parse(name, false).map(SpringElement::written);
  }

  private static Stream<SpringElement> parse(String name, boolean wildcards) {
    WorkMeter.spend(name.length());
    String plain = SpringNames.unquoted(name);
    int start = ProfileNames.length(plain);
    // If the name still starts with a profile prefix, as in %dev.port, keep that prefix as a
    // segment of its own. The name then matches no property in the schema.
    Stream<SpringElement> profiles =
        Stream.of(plain.substring(0, start))
            .filter(prefix -> start > 0)
            .map(prefix -> new SpringElement(prefix.substring(0, start - 1), prefix));
    return Stream.concat(profiles, SpringElement.parse(plain.substring(start)).stream())
        .filter(one -> !one.isDropped() || (wildcards && isWildcard(one)))
        .limit(ELEMENTS_MAX);
  }

  private static boolean isWildcard(SpringElement element) {
    return element.written().equals(KEY) || element.written().equals(KEYS);
  }

  /** Joins segments into a property name. It is the inverse of {@link #split}. */
  public static String join(List<String> elements) {
    return elements.stream().reduce("", SpringNames::child);
  }

  /**
   * Returns the segments of a schema name that would match this segment of a property name, most
   * specific first. For example, {@code [0]} is matched by itself, {@code [*]}, {@code *} and
   * {@code **}.
   */
  public static List<String> patternsOf(String element) {
    if (SpringNames.isIndex(element)) {
      return List.of(element, INDEX, KEY, KEYS);
    }
    return element.contains(KEY) ? List.of(KEY, KEYS) : List.of(element, KEY, KEYS);
  }
}
