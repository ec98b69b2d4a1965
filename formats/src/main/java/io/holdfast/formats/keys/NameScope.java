package io.holdfast.formats.keys;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * A property and all that lie below it, in every spelling that Spring Boot or SmallRye Config reads
 * as one of them. Immutable.
 */
public final class NameScope {
  /** A property name, and the profiles in front of it. */
  public record Profiled(Set<String> profiles, String name) {
    public static Profiled of(String property) {
      Set<String> profiles = new HashSet<>();
      int start = 0;
      while (property.startsWith("%", start) && property.indexOf('.', start) > 0) {
        int dot = property.indexOf('.', start);
        Collections.addAll(profiles, property.substring(start + 1, dot).split(",", -1));
        start = dot + 1;
      }
      return new Profiled(profiles, property.substring(start));
    }
  }

  private final String name;
  private final String segments;
  private final String visible;

  /** The visible form if Spring drops a segment, as the scope would otherwise be its parent's. */
  private final String bound;

  /** Takes a name without a profile prefix; the empty one stands for all properties. */
  public NameScope(String name) {
    this.name = name;
    segments = segmented(name);
    visible = SpringNames.visible(name);
    bound =
        SpringElement.parse(name).stream().anyMatch(SpringElement::isDropped)
            ? visible
            : SpringNames.uniform(name);
  }

  /**
   * Without quotes and backslashes, and with dots for slashes: SmallRye Config gives a map the same
   * key for {@code a} and {@code "a"}, and some specifications separate segments with slashes.
   */
  public static String segmented(String name) {
    return name.replace("\"", "").replace("\\", "").replace('/', '.');
  }

  /** Whether a name without a profile prefix is in the scope. */
  public boolean contains(String given) {
    String plain = segmented(given);
    return SpringNames.isUnder(plain, segments)
        || containsInSpring(given)
        || (!plain.equals(given) && containsInSpring(plain))
        // The binder gives a map the same key for level[a.b] and level.a.b.
        || (given.contains("[") && containsInSpring(given.replace('[', '.').replace(']', '.')));
  }

  private boolean containsInSpring(String given) {
    return SpringNames.isUnder(SpringNames.uniform(given), bound)
        || SpringNames.isUnder(SpringNames.visible(given), visible);
  }

  /** Whether a name that starts with this text, which is empty or ends with a dot, may be in it. */
  public boolean overlaps(String start) {
    if (start.contains("[") || start.contains("]")) {
      // What follows may continue the last element.
      String own = SpringNames.letters(name);
      String other = SpringNames.letters(start);
      return own.startsWith(other) || other.startsWith(own);
    }
    return (segments + ".").startsWith(segmented(start))
        || SpringNames.isUnder(SpringNames.uniform(name), SpringNames.uniform(start))
        || contains(start);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NameScope scope && name.equals(scope.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
