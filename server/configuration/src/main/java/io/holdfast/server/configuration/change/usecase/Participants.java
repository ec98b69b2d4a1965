package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Instance;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The instances that can take part in a rollout, at one revision.
 *
 * @param assigned the names of the selected ones, by their IDs
 */
record Participants(List<Instance> eligible, Map<String, String> assigned) {
  static Participants of(RolloutReader reader, Rollout rollout) {
    return of(reader.instances(rollout), reader.assignments(rollout));
  }

  static Participants of(List<Instance> reporting, List<Assignment> assignments) {
    return new Participants(
        reporting.stream().filter(Instance::isEligible).toList(),
        assignments.stream()
            .collect(
                Collectors.toMap(
                    Assignment::instance, Assignment::instanceName, (one, other) -> one)));
  }

  Findings findings(Rollout rollout, int entriesMax) {
    return Findings.of(rollout.run(), chosen(), entriesMax);
  }

  /** Returns the instances that are not selected, and are not shutting down. */
  List<Instance> unchosen() {
    return eligible.stream()
        .filter(one -> !assigned.containsKey(one.id()) && !one.stopping())
        .toList();
  }

  List<Instance> chosen() {
    return eligible.stream().filter(one -> assigned.containsKey(one.id())).toList();
  }
}
