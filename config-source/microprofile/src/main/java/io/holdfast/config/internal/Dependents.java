package io.holdfast.config.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * An index from properties to the objects that depend on them, so that a change finds the affected
 * objects without examining the others. Not thread-safe.
 */
public final class Dependents<T> {
  /** The name that matches every property. A config mapping without a prefix depends on it. */
  static final String ALL = "";

  private final Map<String, Set<T>> byName = new HashMap<>();
  private final Map<T, Set<String>> names = new HashMap<>();

  /** Records the properties that an object depends on, replacing any earlier record. */
  public void put(T thing, Set<String> madeFrom) {
    remove(thing);
    names.put(thing, Set.copyOf(madeFrom));
    madeFrom.forEach(name -> byName.computeIfAbsent(name, key -> new HashSet<>()).add(thing));
  }

  public void remove(T thing) {
    for (String name : names.getOrDefault(thing, Set.of())) {
      byName.computeIfPresent(
          name,
          (key, things) -> {
            things.remove(thing);
            return things.isEmpty() ? null : things;
          });
    }
    names.remove(thing);
  }

  /** Returns whether any object depends on exactly this property. */
  public boolean isKnown(String name) {
    return byName.containsKey(name);
  }

  public Set<String> madeFrom(T thing) {
    return names.getOrDefault(thing, Set.of());
  }

  /**
   * Returns the objects that depend on a changed property or on a prefix of it. For example, a
   * change of {@code a.b[0]} also affects those that depend on {@code a.b} or {@code a}.
   */
  public Set<T> concernedBy(Set<String> changed) {
    Set<T> concerned = new LinkedHashSet<>(byName.getOrDefault(ALL, Set.of()));
    for (String name : changed) {
      concerned.addAll(byName.getOrDefault(name, Set.of()));
      for (int end = name.length() - 1; end > 0; end--) {
        if (name.charAt(end) == '.' || name.charAt(end) == '[') {
          concerned.addAll(byName.getOrDefault(name.substring(0, end), Set.of()));
        }
      }
    }
    return concerned;
  }
}
