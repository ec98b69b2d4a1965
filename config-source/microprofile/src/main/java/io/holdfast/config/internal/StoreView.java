package io.holdfast.config.internal;

import java.util.Set;
import java.util.function.Supplier;

/** A snapshot of the Holdfast sources of one Config, each at one revision. Immutable. */
public interface StoreView {
  /** Runs the supplier so that its Config lookups on this thread return this snapshot's values. */
  <T> T read(Supplier<T> lookups);

  /** Runs the code so that its Config lookups on this thread return this snapshot's values. */
  default void run(Runnable code) {
    read(
        () -> {
          code.run();
          return null;
        });
  }

  /**
   * Returns the names of the properties whose values differ in another snapshot of the same stores.
   */
  Set<String> changedIn(StoreView other);

  /** Returns the highest revision among the stores. */
  long revision();

  /** Returns the property names in the stores. Takes time proportional to their number. */
  Set<String> names();

  /** Returns whether {@link #names} contains this name. */
  boolean has(String name);

  /**
   * Returns whether this snapshot includes the changes of a staged rollout, on top of the stored
   * values.
   */
  boolean isOverlaid();

  /** Returns the properties that those changes set or delete. */
  Set<String> stagedNames();
}
