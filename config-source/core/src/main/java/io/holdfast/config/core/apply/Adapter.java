package io.holdfast.config.core.apply;

import io.holdfast.config.core.status.Outcome;

/**
 * The framework-specific part of applying a change: finds and updates the targets, which are the
 * fields, setters and beans built from properties. The {@link ChangeLoop} decides when, and with
 * which values.
 */
public interface Adapter {
  /**
   * The second phase of a change: passes the new values to the application's fields and beans,
   * after configuration lookups have begun to return them. Both methods run application code, which
   * may be slow.
   */
  interface Commit {
    /** Sets fields and calls setters. */
    void set(Round round);

    /** Replaces the refresh-scoped beans. */
    void recreate(Round round);
  }

  /**
   * Converts and validates the candidate values for each affected field or bean, without changing
   * anything. Rejections and required restarts are added to {@code round}. A change can be prepared
   * several times, with fewer properties each time.
   *
   * @return the action that makes the candidate visible to lookups
   */
  Runnable prepare(Snapshots published, Snapshots candidate, Round round);

  /**
   * Returns the {@link Commit} that updates fields and beans with all values made visible to
   * lookups since the last call.
   */
  Commit takeCommit(Snapshots committed, Snapshots published);

  /**
   * Called at the end of each change, whether or not any field or bean has received a new value.
   *
   * @return the problems to report that did not cause a value to be rejected
   */
  Outcome conclude(Snapshots before, Snapshots after, Round round);

  /**
   * Runs part of the {@link ChangeLoop} with the setup and cleanup that the framework needs around
   * application code.
   */
  void inContext(Runnable steps);

  /**
   * Runs the work from validation to {@link Commit#set}, during which no other thread may update
   * the application's fields and beans.
   */
  default void exclusively(Runnable steps) {
    steps.run();
  }

  /**
   * Returns whether a later change can be validated and made visible to lookups while a {@link
   * Commit} is still running.
   */
  boolean preparesDuringCommit();
}
