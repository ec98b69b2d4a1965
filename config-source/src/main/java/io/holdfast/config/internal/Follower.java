package io.holdfast.config.internal;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import io.holdfast.config.core.apply.Adapter;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.internal.evidence.Readers;
import java.util.Set;

/**
 * Keeps the objects of an application up to date. The last two methods are called by the observers'
 * thread, the others by one thread at a time. A commit may run beside the validation of a later
 * change.
 */
public interface Follower {
  /** The application has started with this view. */
  Outcome start(StoreView view);

  /** Whether {@link #start} has left slow checks for a change without names. */
  boolean hasDeferredChecks();

  /** What the application declares; may be used by any thread. */
  Readers readers();

  /** A change follows. Lookups and property names are still those of the view before it. */
  void findTargets();

  /**
   * Validates a change. Lookups see the view after it.
   *
   * @param toLookups publishes the change to lookups
   * @return what publishes it to lookups and to new beans
   */
  Runnable prepare(
      Set<String> names, StoreView before, StoreView after, Round round, Runnable toLookups);

  /** See {@link Adapter#takeCommit}. */
  Adapter.Commit takeCommit(StoreView committed, StoreView published);

  /**
   * See {@link Adapter#conclude}. Lookups see the view after the change, which may have no names.
   */
  Outcome conclude(Set<String> names, StoreView before, StoreView after);

  /** Where the loop and this follower record rejections and restarts. */
  Findings findings();

  /** Notifies the application's observers of a rejection that is new. */
  void rejected(ConfigRejected rejection);

  /** Notifies the application's observers that a change was applied; it may have no names. */
  void applied(ConfigChanged change);
}
