package io.holdfast.config.internal;

import java.util.Set;
import java.util.function.Supplier;

/** The stores of one Config, each at one revision. Immutable. */
public interface StoreView {
  /** Runs the lookups on this thread against these revisions. */
  <T> T read(Supplier<T> lookups);

  /** Runs the code on this thread against these revisions. */
  default void run(Runnable code) {
    read(
        () -> {
          code.run();
          return null;
        });
  }

  /** The properties that differ in another view of the same stores. */
  Set<String> changedIn(StoreView other);

  /** The highest of the revisions. */
  long revision();

  /** The property names that the stores give. Takes as long as there are names. */
  Set<String> names();

  /** Whether {@link #names} contains this one. */
  boolean has(String name);

  /** Whether the changes of a rollout are part of it. */
  boolean isOverlaid();
}
