package io.holdfast.config.core.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Collects the rejections of one attempt to validate or to commit. Not thread-safe. */
public final class Round {
  final List<Rejection> rejections = new ArrayList<>();
  private final Set<String> held;

  /** Begins an attempt in which the given properties already keep their previous values. */
  public Round(Set<String> held) {
    this.held = held;
  }

  /** Returns whether a property keeps its previous value in this attempt. */
  public boolean holdsBack(String name) {
    return held.contains(Rejection.unit(name));
  }

  public void reject(Rejection rejection) {
    rejections.add(rejection);
  }

  /** Returns false if another round must follow, in which more properties are held back. */
  public boolean isFinal() {
    return rejections.isEmpty()
        || rejections.stream().flatMap(Rejection::units).allMatch(held::contains);
  }
}
