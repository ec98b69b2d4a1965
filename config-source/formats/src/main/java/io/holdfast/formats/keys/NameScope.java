package io.holdfast.formats.keys;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A property and all properties under it, in every spelling that Spring Boot or SmallRye Config
 * accepts for them. Immutable.
 */
public final class NameScope {
  private final String name;

  /**
   * The property name that defines this scope, normalized in each of the ways in which SmallRye
   * Config and Spring compare names. A property is in the scope if its normalized name starts with
   * one of these.
   */
  private final List<String> starts;

  /** Creates the scope of a name without a profile prefix. The empty name covers all properties. */
  public NameScope(String name) {
    this.name = name;
    String visible = SpringNames.visible(name);
    // Spring's normalization drops a segment without ASCII letters or digits, so that "title.é"
    // becomes "title". For such a name, do not use Spring's normalized form: the scope would
    // wrongly include every property under "title".
    boolean shortened = SpringElement.parse(name).stream().anyMatch(SpringElement::isDropped);
    starts = List.of(segmented(name), visible, shortened ? visible : SpringNames.uniform(name));
  }

  /**
   * Removes quotes and backslashes from a property name, and replaces slashes with dots, so that
   * equivalent spellings are equal. SmallRye Config reads {@code map.a} and {@code map."a"} as the
   * same entry, and some MicroProfile names have slashes, as in {@code Api/mp-rest/url}.
   */
  public static String segmented(String name) {
    return name.replace("\"", "").replace("\\", "").replace('/', '.');
  }

  /** Whether a name without a profile prefix is in the scope. */
  public boolean contains(String given) {
    return formsOf(given)
        .anyMatch(form -> starts.stream().anyMatch(start -> SpringNames.isUnder(form, start)));
  }

  /**
   * Returns a predicate that matches the given properties and all properties under them. The cost
   * of a test does not depend on the number of names.
   */
  public static Predicate<String> anyOf(Collection<String> names) {
    Set<String> all = new HashSet<>();
    names.forEach(one -> all.addAll(new NameScope(one).starts));
    int longest = all.stream().mapToInt(String::length).max().orElse(-1);
    return given ->
        longest >= 0
            && formsOf(given)
                .anyMatch(
                    form ->
                        IntStream.rangeClosed(0, Math.min(longest, form.length()))
                            .filter(
                                end -> end == form.length() || ".[".indexOf(form.charAt(end)) >= 0)
                            .anyMatch(end -> all.contains(form.substring(0, end))));
  }

  private static Stream<String> formsOf(String given) {
    String plain = segmented(given);
    // Spring's binder reads level[a.b] and level.a.b as the same map entry.
    String dotted = given.replace('[', '.').replace(']', '.');
    return Stream.concat(
        Stream.of(plain),
        Stream.of(given, plain, dotted)
            .distinct()
            .flatMap(one -> Stream.of(SpringNames.uniform(one), SpringNames.visible(one))));
  }

  /**
   * Returns whether a name with this prefix, which is empty or ends with a dot, may be in the
   * scope.
   */
  public boolean overlaps(String start) {
    if (start.contains("[") || start.contains("]")) {
      // In a prefix with a bracket, such as "level[com.", the final dot may be inside a map key
      // instead of ending a segment. So do not compare segments. Instead, reduce the prefix and the
      // scope's name to their letters and digits, and check whether one starts with the other.
      String own = SpringNames.letters(name);
      String other = SpringNames.letters(start);
      return own.startsWith(other) || other.startsWith(own);
    }
    return (segmented(name) + ".").startsWith(segmented(start))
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
