package io.holdfast.config.core.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Collects the rejections from one pass of validating a configuration change, or of applying it to
 * fields and beans. Not thread-safe.
 */
public final class Round {
  final List<Rejection> rejections = new ArrayList<>();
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
   * Returns whether this pass has rejected no further property. Otherwise validation must run
   * again, with the previous values of the newly rejected ones.
   */
  public boolean isFinal() {
    return rejections.isEmpty()
        || rejections.stream().flatMap(Rejection::units).allMatch(held::contains);
  }
}
