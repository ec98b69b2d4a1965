package io.holdfast.server.configuration.change.machine;

import io.holdfast.formats.rollout.RestartRequest;
import java.util.List;

/**
 * The next action for a rollout. Each is written in one transaction, which fails if the rollout's
 * record has changed meanwhile.
 */
public sealed interface Step {
  /** Does nothing until more time has passed or a report changes. */
  record Wait() implements Step {}

  /**
   * Stores the rollout's new progress.
   *
   * @param assigned the instances that are asked to run with the change, and to report the latest
   *     readiness check
   * @param released the instances that are deselected
   */
  record Proceed(Run run, List<Instance> assigned, List<Instance> released) implements Step {}

  /**
   * Stores the rollout's progress, asks these instances for their counts of errors, and deletes the
   * requests to all others.
   */
  record CountErrors(Run run, List<Instance> asked) implements Step {}

  /**
   * Stores the progress of the current restart, and writes and deletes the keys that ask instances
   * to check their readiness or to exit.
   */
  record Restart(Turn turn, List<RestartRequest> written, List<RestartRequest> deleted)
      implements Step {}

  /**
   * Lets a rollout that waited for others begin restarting instances, unless another rollout has
   * begun meanwhile.
   */
  record Dequeue(Run run) implements Step {}

  /**
   * Ends the instance restarts that follow a completed or rolled-back rollout.
   *
   * @param failure why the restarts were given up; empty if they ended because no instance is left
   *     to restart
   */
  record EndRestarts(String failure) implements Step {}

  /** Completes the rollout by writing its changes to their keys, for all instances. */
  record Promote(Findings findings) implements Step {}

  /**
   * Ends the rollout without publishing its changes, so that the selected instances go back to the
   * stored values.
   */
  record RollBack(String reason, Findings findings) implements Step {
    /** Creates a rollback without findings, for a reason that is unrelated to the instances. */
    public RollBack(String reason) {
      this(reason, Findings.NONE);
    }

    /** Notes that the reason continues after {@code headline} with a quotation. */
    public RollBack quoting(Findings.Quote what, String headline) {
      return new RollBack(reason, findings.with(findings.failure().quoting(what, headline)));
    }

    /** Returns the reason without quotations and names of instances. */
    public String summary() {
      Findings.Failure failure = findings.failure();
      if (!failure.summary().isEmpty()) {
        return failure.summary();
      }
      return failure.quote() == Findings.Quote.NOTHING ? reason : failure.headline();
    }
  }
}
