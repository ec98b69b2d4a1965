package io.holdfast.server.configuration.model;

import io.holdfast.formats.layers.ApplicationKeys;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Stream;

/**
 * The lists of named shared layers that an application has had.
 *
 * @param present the application with its current list
 * @param changes the changes of that list, by revision
 */
public record ListHistory(ApplicationKeys present, NavigableMap<Long, ListChange> changes) {
  /** How many changes to an application's list of shared layers the store keeps. */
  public static final int KEPT_MAX = 50;

  /** Returns the application with the shared layers that it used just after a revision. */
  public ApplicationKeys at(long revision) {
    Map.Entry<Long, ListChange> next = changes.higherEntry(revision);
    return next == null ? present : present.using(next.getValue().before());
  }

  /**
   * Whether, at a revision, {@code owner} was the application itself or one of the shared layers
   * that it read.
   */
  public boolean hasRead(ApplicationKeys owner, long revision) {
    return at(revision).owners().contains(owner);
  }

  /** Returns the application with every shared layer that it uses now or has used before. */
  public ApplicationKeys withAllLayers() {
    return present.using(
        Stream.concat(
                changes.values().stream().flatMap(one -> one.before().stream()),
                present.uses().stream())
            .distinct()
            .toList());
  }

  /**
   * Whether the shared layers at a revision are uncertain, because the record of a later change may
   * have been deleted to stay within {@link #KEPT_MAX}.
   */
  public boolean isUncertainAt(long revision) {
    return changes.size() >= KEPT_MAX && revision < changes.firstKey();
  }
}
