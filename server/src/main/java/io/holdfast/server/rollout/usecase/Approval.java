package io.holdfast.server.rollout.usecase;

import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Draft;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.approval.ApprovalRules;
import io.holdfast.server.rollout.approval.Coverage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the rules require of one draft.
 *
 * @param rulesRevision a write that relies on this must find no later rule
 */
record Approval(List<ApprovalRule> rules, long rulesRevision) {
  /** Reads only the draft's own values, so it is the same for everyone who may read them. */
  static Approval of(
      ApprovalRules all, RolloutReader reader, List<Change> changes, Predicate<Key> readable) {
    Set<Key> known = changes.stream().map(Change::key).filter(readable).collect(Collectors.toSet());
    return new Approval(
        new Coverage(all, Optional.of(reader), known::contains).addAll(changes).rules(),
        all.revision());
  }

  List<String> roles() {
    return rules.stream()
        .map(ApprovalRule::approverRole)
        .filter(role -> !role.isEmpty())
        .distinct()
        .toList();
  }

  private Optional<String> missingRole(AuthState auth, Caller approver) {
    return roles().stream()
        .filter(role -> !auth.isRoot(approver) && !auth.hasRole(approver, role))
        .findFirst();
  }

  /** Why a user who may change its keys cannot approve or reject a draft. */
  Optional<String> objection(Permissions reviewer, Draft draft) {
    if (reviewer.user().isEmpty() || draft.author().isEmpty()) {
      return Optional.of("the author and the approver must both be authenticated users");
    }
    if (draft.writtenBy().couldBe(reviewer.caller())) {
      return Optional.of("the author cannot approve their own draft, or reject it");
    }
    return missingRole(reviewer.auth(), reviewer.caller())
        .map(role -> "the approver needs the role " + Texts.shortened(role));
  }

  /** Also if a rule has named another role since it was approved. */
  private boolean wasNeverGiven(Draft draft) {
    return !rules.isEmpty()
        && (draft.approver().isEmpty() || !draft.approverRoles().containsAll(roles()));
  }

  /** Until the start, an approval counts only while its approver could give it again. */
  boolean isMissing(AuthState auth, Draft draft, List<Change> changes) {
    return wasNeverGiven(draft)
        || (!rules.isEmpty()
            && draft
                .approval()
                .caller(auth, draft.approver())
                .filter(approver -> !draft.writtenBy().couldBe(approver))
                .filter(approver -> missingRole(auth, approver).isEmpty())
                .filter(approver -> new Permissions(auth, approver).mayChange(changes))
                .isEmpty());
  }

  /** Whether a rule was set while the rollout was in progress. */
  boolean isMissingSinceStart(Rollout active) {
    return !active.start().emergency() && wasNeverGiven(active.draft());
  }
}
