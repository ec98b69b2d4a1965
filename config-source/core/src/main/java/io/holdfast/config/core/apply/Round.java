package io.holdfast.config.core.apply;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the rejections and the required restarts from one pass of validating a configuration
 * change, or of applying it to fields and beans. Not thread-safe.
 */
public final class Round {
  final List<Rejection> rejections = new ArrayList<>();

  /** The code that would keep the previous value, by {@link Rejection#unit}. */
  final Map<String, Set<String>> restarts = new HashMap<>();

  private final Set<String> held;

  /**
   * Begins a pass over a configuration change. The properties in {@code held} were rejected
   * earlier, and keep their previous values.
   */
  public Round(Set<String> held) {
    this.held = held;
  }

  /**
   * Returns whether a property's new value was rejected before this pass, so that it keeps its
   * previous value.
   */
  public boolean holdsBack(String name) {
    return held.contains(Rejection.unit(name));
  }

  public void reject(Rejection rejection) {
    rejections.add(rejection);
  }

  /**
   * Makes a changed property keep its previous value until the instance restarts.
   *
   * @param readers the code that would not get the new value; if there is none, the call has no
   *     effect
   */
  public void requireRestart(String name, Collection<String> readers) {
    if (!readers.isEmpty()) {
      restarts.computeIfAbsent(Rejection.unit(name), first -> new TreeSet<>()).addAll(readers);
    }
  }

  /** Returns whether the values of this pass stay in effect, as far as is known. */
  public boolean stands() {
    return isFinal() && restarts.isEmpty();
  }

  /**
   * Returns whether this pass has rejected no further property. Otherwise validation must run
   * again, with the previous values of the newly rejected ones.
   */
  public boolean isFinal() {
    return rejections.isEmpty()
        || rejections.stream().flatMap(Rejection::units).allMatch(held::contains);
  }
}
