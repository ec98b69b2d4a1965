package io.holdfast.config.core.apply;

import io.holdfast.config.core.status.Outcome;

/**
 * Finds the targets of a framework and sets them. The {@link ChangeLoop} decides when, and to what.
 */
public interface Adapter {
  /** Gives published values to the targets. Both steps run application code, which may be slow. */
  interface Commit {
    /** Sets fields and calls setters. */
    void set(Round round);

    /** Replaces the refresh-scoped beans. */
    void recreate(Round round);
  }

  /**
   * Converts and validates the candidate for each target that it concerns, and changes nothing.
   *
   * @return what makes the candidate visible to lookups
   */
  Runnable prepare(Snapshots published, Snapshots candidate, Round round);

  /** Returns the commit of everything that has been published since the last call. */
  Commit takeCommit(Snapshots committed, Snapshots published);

  /**
   * Ends a change, in which the targets have gone from one set of values to another, or stayed.
   *
   * @return the problems that hold back no value
   */
  Outcome conclude(Snapshots before, Snapshots after, Round round);

  /** Runs steps of the loop in the context that the application's code needs. */
  void inContext(Runnable steps);

  /**
   * Runs the steps from validation to {@link Commit#set}, during which nobody else may set targets.
   */
  default void exclusively(Runnable steps) {
    steps.run();
  }

  /** Returns whether a later change can be prepared and published while a commit runs. */
  boolean preparesDuringCommit();
}
