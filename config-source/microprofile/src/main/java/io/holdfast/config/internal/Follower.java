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
 * Applies configuration changes to an application's beans. {@link #rejected} and {@link #applied}
 * are called on the thread that notifies the application's observers, and the other methods by one
 * thread at a time. One change may still be applied to beans while a later one is validated.
 */
public interface Follower {
  /**
   * Called when the application has started with the values in {@code view}. Returns the problems
   * that are found in those values.
   */
  Outcome start(StoreView view);

  /**
   * Returns whether {@link #start} has skipped slow checks of the configuration. They then run
   * later, when the caller applies an empty change, in which no property differs.
   */
  boolean hasDeferredChecks();

  /**
   * Returns a description of how the application reads its configuration, such as through its
   * injection points. Callable from any thread.
   */
  Readers readers();

  /**
   * Finds the fields, setters and beans to update, before a change is applied. Lookups still return
   * the previous values.
   */
  void findTargets();

  /**
   * Validates a configuration change before it is applied. Config lookups on this thread already
   * return the new values; those on other threads do not.
   *
   * @param names the changed properties
   * @param round collects the properties whose new values are rejected or need a restart
   * @param toLookups makes Config lookups on all threads return the new values
   * @return the action to run if the change is accepted. It runs {@code toLookups}, and makes beans
   *     that are created afterwards get the new values
   */
  Runnable prepare(
      Set<String> names, StoreView before, StoreView after, Round round, Runnable toLookups);

  /**
   * Returns the task that injects new values into the existing beans. It covers all changes that
   * Config lookups have started to return since the last call. See {@link Adapter#takeCommit}.
   *
   * @param committed the values that the beans have before the task runs
   * @param published the values that Config lookups return, which the task injects
   */
  Adapter.Commit takeCommit(StoreView committed, StoreView published);

  /**
   * Finishes a configuration change, once Config lookups return the new values. Returns the
   * problems to report other than rejected values, such as stored properties that have no effect;
   * see {@link Adapter#conclude}.
   *
   * @param names the changed properties; may be empty
   */
  Outcome conclude(Set<String> names, StoreView before, StoreView after);

  /**
   * Returns the mutable object that tracks which changes the application has rejected, and which
   * need a restart. Both this follower and its caller update it.
   */
  Findings findings();

  /**
   * Notifies the application's observers of a rejected change that has not been reported before.
   */
  void rejected(ConfigRejected rejection);

  /**
   * Notifies the application's observers that a configuration change was applied. The event's set
   * of changed properties may be empty.
   */
  void applied(ConfigChanged change);
}
