package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.machine.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which stages the approval rules impose on a draft.
 *
 * @param rule the covering rule with the longest bake time; empty if none has stages, or if the
 *     draft undoes or keeps what has been tried already
 */
record RuleStages(Optional<ApprovalRule> rule) {

  static RuleStages of(Rollout draft, Approval approval) {
    return new RuleStages(
        approval.rules().stream()
            .flatMap(one -> one.stored().stream())
            .filter(
                one ->
                    !one.policy().stages().isEmpty()
                        && !draft.draft().purpose().original().exists())
            .max(
                Comparator.comparingLong(
                    one -> one.policy().stages().stream().mapToLong(Stage::bakeMillis).sum())));
  }

  /** Returns the stages, which are none if no instance could be selected for them. */
  List<Stage> required(RolloutReader reader, Rollout draft) {
    return rule.filter(
            any ->
                reader.instances(draft).stream()
                    .anyMatch(one -> one.isEligible() && !one.stopping()))
        .map(one -> one.policy().stages())
        .orElse(List.of());
  }

  /** Whether a rollout in progress has yet to finish a bake time that the rule requires. */
  boolean areAheadOf(Rollout active) {
    Set<String> baking =
        rule.stream()
            .flatMap(one -> one.policy().stages().stream())
            .filter(one -> one.bakeMillis() > 0)
            .map(Stage::selector)
            .collect(Collectors.toSet());
    return active
            .timeline()
            .run()
            .last(Event.Kind.STAGES_SKIPPED, Event.Kind.APPROVAL_SKIPPED)
            .isEmpty()
        && active.run().stages().stream()
            .skip(active.run().stage())
            .anyMatch(one -> baking.contains(one.selector()));
  }

  /** Says how a draft will be published, for its plan. */
  Optional<String> describe(RolloutReader reader, Rollout draft) {
    return rule.map(any -> required(reader, reader.withUsers(draft)))
        .map(
            stages ->
                stages.isEmpty()
                    ? "no running instance can try it, so it is published at once, without the stages of its approval rule"
                    : "its approval rule requires at least the stages "
                        + Stage.format(stages)
                        + "; add --restart for a property that is read only at startup");
  }
}
