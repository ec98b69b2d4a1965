package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.LayerRecord;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Identity;
import io.holdfast.server.rollout.RolloutReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A proposed change to the list of shared layers that an application uses, waiting for approval.
 *
 * @param rules all approval rules of the application, because a list affects every profile
 */
record WaitingList(
    ApplicationKeys application, LayerRecord.Proposal proposal, List<ApprovalRule> rules) {
  static WaitingList of(
      StepRunner steps, ApplicationKeys application, LayerRecord.Proposal proposal) {
    return new WaitingList(
        application,
        proposal,
        steps.gate().rules().all().stream()
            .filter(
                rule ->
                    new DraftService.Rule(rule.prefix(), rule.approverRole()).concerns(application))
            .toList());
  }

  /**
   * Returns the proposals to change an application's shared layers that wait for approval, for the
   * applications that {@code wanted} accepts.
   */
  static List<WaitingList> all(
      StepRunner steps, RolloutReader reader, Predicate<ApplicationKeys> wanted) {
    NamedLayers named = new NamedLayers(reader.view());
    return named.recorded(any -> true).stream()
        .filter(wanted)
        .flatMap(
            one ->
                WorkMeter.part(() -> named.recordOf(one))
                    .proposal()
                    .map(asked -> of(steps, one, asked))
                    .stream())
        .toList();
  }

  /**
   * Returns why a user cannot approve this proposal to change an application's shared layers, or
   * empty if they can.
   */
  Optional<String> objection(Permissions reviewer) {
    boolean mayChange =
        application.ownPrefixes().stream()
            .map(KeyRange::prefix)
            .allMatch(
                own -> reviewer.may(own, AccessKind.READ) && reviewer.may(own, AccessKind.WRITE));
    return Approval.objectionToUser(
            reviewer, new Identity(proposal.author(), proposal.subject()), "list")
        .or(
            () ->
                Optional.of(
                        "the approver needs read and write permission on all layers of the application")
                    .filter(any -> !mayChange))
        .or(() -> Approval.objectionToRoles(reviewer, rules));
  }
}
