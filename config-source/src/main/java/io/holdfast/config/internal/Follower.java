package io.holdfast.config.internal;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.internal.evidence.Readers;
import java.util.Set;

/**
 * Keeps the objects of an application up to date. The last two methods are called by the observers'
 * thread, the others by one thread at a time.
 */
public interface Follower {
  /** The application has started with this view. */
  Outcome start(StoreView view);

  /** Whether {@link #start} has left slow checks for a change without names. */
  boolean hasDeferredChecks();

  /** What the application declares; may be used by any thread. */
  Readers readers();

  /** A change follows. Lookups and property names are still those of the view before it. */
  void prepare();

  /**
   * Applies a change. Lookups see the view after it.
   *
   * @param names the properties that have changed; none to bring the outcome up to date
   */
  Outcome apply(Set<String> names, StoreView before, StoreView after);

  /** The properties behind the injected values that are rejected at present. */
  Set<String> rejectedInputs();

  /** Notifies the application's observers of a rejection that is new. */
  void rejected(ConfigRejected rejection);

  /** Notifies the application's observers that a change was applied; it may have no names. */
  void applied(ConfigChanged change);
}
