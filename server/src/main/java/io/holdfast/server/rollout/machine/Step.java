package io.holdfast.server.rollout.machine;

import io.holdfast.formats.rollout.RestartRequest;
import java.util.List;

/** What to do next. Each step is written in one transaction, if the run is still the same. */
public sealed interface Step {
  /** Nothing, until more time has passed or a report changes. */
  record Wait() implements Step {}

  /**
   * Stores the run.
   *
   * @param assigned are asked to run with the change, and to report the run's check
   * @param released give up their places
   */
  record Proceed(Run run, List<Instance> assigned, List<Instance> released) implements Step {}

  /** Stores the run's turn, and writes and deletes requests to instances. */
  record Restart(Turn turn, List<RestartRequest> written, List<RestartRequest> deleted)
      implements Step {}

  /** Stores a run whose turn has come, unless another one has taken the turn meanwhile. */
  record Dequeue(Run run) implements Step {}

  /** Ends the restarts of a rollout that has ended; the failure is empty if all are done. */
  record EndRestarts(String failure) implements Step {}

  /** Writes the changes to their keys. */
  record Promote(Findings findings) implements Step {}

  /** Returns the chosen instances to the stored values. */
  record RollBack(String reason, Findings findings) implements Step {
    /** For a reason that has nothing to do with the instances. */
    public RollBack(String reason) {
      this(reason, Findings.NONE);
    }
  }
}
