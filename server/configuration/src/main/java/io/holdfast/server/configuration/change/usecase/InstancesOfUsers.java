package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.text.ShortList;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.machine.Findings;

/**
 * Hides the details of other teams' instances in the rollout of a named shared layer. Their names
 * and what they report are only for those who may read their reports.
 */
final class InstancesOfUsers {
  private static final int NAMED_MAX = 3;
  private static final String HIDDEN = "those who may read the instances' reports see the details";

  private InstancesOfUsers() {}

  /**
   * Returns the rollout as a viewer may see it. The layer's editors see which applications'
   * instances have failed, so that they know whom to ask.
   */
  static Rollout shownTo(Permissions viewer, Rollout rollout) {
    if (rollout.draft().users().isEmpty() || viewer.mayReadReports(rollout)) {
      return rollout;
    }
    Findings.Failure failure = rollout.findings().failure();
    String reason = rollout.reason();
    boolean known =
        !failure.applications().isEmpty()
            && failure.applications().stream().allMatch(viewer::mayReadReports);
    if (!failure.summary().isEmpty() && !known) {
      boolean named = !failure.applications().isEmpty() && viewer.mayWriteLayers(rollout);
      reason =
          failure.summary()
              + (named ? " (" + ShortList.of(failure.applications(), NAMED_MAX) + ")" : "")
              + "; "
              + HIDDEN;
    }
    return rollout.showing(reason, Permissions.hiding(rollout, HIDDEN, Event.Kind.RESTARTS_FAILED));
  }

  /** Returns the rollout's reason for a webhook, whose receiver has no permissions. */
  static String reasonOf(Rollout rollout) {
    Findings.Failure failure = rollout.findings().failure();
    if (!rollout.draft().users().isEmpty() && !failure.summary().isEmpty()) {
      return failure.summary() + RolloutNotices.SEE_CONSOLE;
    }
    return failure.quote() == Findings.Quote.NOTHING
        ? rollout.reason()
        : failure.headline() + RolloutNotices.SEE_CONSOLE;
  }
}
