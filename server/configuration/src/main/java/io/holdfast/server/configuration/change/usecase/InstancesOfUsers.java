package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.machine.Findings;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Hides the details of other teams' instances in the rollout of a named shared layer. Their names
 * and what they report are only for those who may read their reports.
 */
final class InstancesOfUsers {
  private static final int NAMED_MAX = 3;
  private static final String HIDDEN = "those who may read the instances' reports see the details";

  private InstancesOfUsers() {}

  static Set<String> applicationsOf(Rollout rollout) {
    return rollout.reach().users().stream()
        .map(ApplicationKeys::application)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the rollout as a viewer may see it. The layer's editors see which applications'
   * instances have failed, so that they know whom to ask.
   */
  static Rollout shownTo(Permissions viewer, Rollout rollout) {
    if (rollout.draft().users().isEmpty() || viewer.mayReadReports(rollout)) {
      return rollout;
    }
    Findings.Failure failure = rollout.findings().failure();
    String reason = AutomaticRestarts.withoutNames(rollout.reason(), HIDDEN);
    boolean known =
        !failure.applications().isEmpty()
            && failure.applications().stream().allMatch(viewer::mayReadReports);
    if (!failure.summary().isEmpty() && !known) {
      boolean named = !failure.applications().isEmpty() && viewer.mayWriteLayers(rollout);
      reason =
          failure.summary()
              + (named ? " (" + ShortList.of(failure.applications(), NAMED_MAX) + ")" : "")
              + "; "
              + AutomaticRestarts.failureOf(rollout).map(any -> AutomaticRestarts.FAILED).orElse("")
              + HIDDEN;
    }
    return rollout.ended(rollout.state(), reason, rollout.updatedMillis());
  }

  /**
   * Returns the rollout's reason without instance details, for a webhook, whose receiver has no
   * permissions.
   */
  static String reasonOf(Rollout rollout) {
    if (rollout.draft().users().isEmpty()) {
      return rollout.reason();
    }
    String summary = rollout.findings().failure().summary();
    return summary.isEmpty()
        ? AutomaticRestarts.withoutNames(rollout.reason(), HIDDEN)
        : summary + "; " + HIDDEN;
  }
}
