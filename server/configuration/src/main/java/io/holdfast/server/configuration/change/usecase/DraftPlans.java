package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes which properties a draft would change, or a rollout has changed, for one user. */
record DraftPlans(StepRunner steps, RolloutReader reader, Permissions permissions) {

  /**
   * A draft's property changes. If the draft awaits the caller's approval, it also has the ID with
   * which to approve exactly these changes.
   */
  record DraftPlan(Plan plan, Optional<String> idToApprove) {}

  /**
   * Returns the property changes of a draft, with notes for an approver. A client gets the draft's
   * ID and these changes in separate requests, so a note warns if the changes have been altered
   * since that ID was issued.
   */
  DraftPlan forReview(Name name, Rollout rollout, PlanService.Options options) {
    Plan plan = ofChanges(rollout, options).withNotes(storedNote(rollout));
    if (!rollout.canStart()) {
      return new DraftPlan(plan, Optional.empty());
    }
    Queries queries = new Queries(steps, reader, permissions);
    Approval approval = queries.approvalOf(reader.changes(rollout.draft()));
    List<String> notes = notesOn(rollout, approval);
    Set<String> expiring = approval.effects().effectFor(permissions, rollout, approval).expiring();
    if (!expiring.isEmpty()) {
      notes.add(
          "the new value of "
              + Texts.keys(expiring)
              + " depends on a key with a lease; when that ends, another stored value takes effect without approval");
    }
    Status.Review review = queries.review(rollout, approval);
    Optional<String> idToApprove =
        review.mayApprove() && review.needsApproval()
            ? Optional.of(approval.effects().reviewId(rollout, approval, permissions))
            : Optional.empty();
    name.reviewedId(rollout)
        .flatMap(given -> idToApprove.filter(current -> !current.equals(given)))
        .ifPresent(
            current ->
                notes.add(
                    "other changes have altered the effect; to approve this plan, use the ID "
                        + current));
    return new DraftPlan(plan.withNotes(notes), idToApprove);
  }

  /** Says what publishing a draft does besides changing its properties. */
  List<String> notesOn(Rollout draft, Approval approval) {
    List<String> notes = new ArrayList<>();
    Deadline deadline = draft.draft().deadline();
    if (deadline.exists()) {
      notes.add(
          "this change is temporary: "
              + deadline.describeDuration()
              + " after its publication, the previous values are restored without another approval");
    }
    if (draft.is(Purpose.Kind.KEEP)) {
      notes.add(
          "the instances have these values already; once this is approved, "
              + draft.draft().purpose().original().title()
              + " is no longer undone at its deadline");
    }
    if (draft.run().restartsAfterWrite() && draft.run().isAutomatic()) {
      notes.add(
          "after its publication, the instances with holdfast.config.restart=exit are restarted, one at a time");
    }
    if (approval.required() > 1) {
      notes.add("it needs the approval of " + approval.required() + " users other than its author");
    }
    RuleStages.of(draft, approval).describe(reader, draft).ifPresent(notes::add);
    return notes;
  }

  /**
   * Returns the note stored with a draft, as a list of at most one text. The note can name keys of
   * the changed layers, so it is left out unless the caller may read all of those layers.
   */
  private List<String> storedNote(Rollout rollout) {
    return reader.pair(RolloutKeys.note(rollout.draft().id())).stream()
        .filter(any -> permissions.mayReadAll(rollout.draft().layers()))
        .map(pair -> Key.of(pair.value()).toString())
        .toList();
  }

  /** A completed rollout is compared with the revision before the one that wrote it. */
  Plan ofChanges(Rollout rollout, PlanService.Options options) {
    List<Change> all = reader.changes(rollout.draft());
    // A note about unreadable keys would name the layers of other applications.
    List<Change> changes =
        rollout.isWide()
            ? all.stream().filter(one -> permissions.mayRead(one.key())).toList()
            : all;
    long revision = reader.revision();
    if (rollout.is(Purpose.Kind.KEEP)) {
      revision = reader.publicationOf(rollout.draft().purpose().original().draftId()) - 1;
    } else if (rollout.state() == Rollout.State.COMPLETED) {
      revision = reader.publicationOf(rollout.draft().id()) - 1;
    }
    return at(revision, rollout, changes, options.withPrefix(rollout.root()))
        .withNotes(
            changes.size() == all.size()
                ? List.of()
                : List.of("changes to keys that you may not read are left out"));
  }

  private Plan at(
      long revision, Rollout rollout, List<Change> changes, PlanService.Options options) {
    if (revision < Math.max(1, steps.member().store().compactRevision())) {
      String note =
          "the properties that it changed are no longer known: its revision was compacted";
      Set<String> keys =
          changes.stream().map(one -> one.key().toString()).collect(Collectors.toSet());
      return new Plan(
          List.of(),
          List.of(note),
          Optional.empty(),
          false,
          false,
          new Plan.SecretKeys(Set.of(), keys));
    }
    PlanService plans = steps.checks().plans();
    return rollout.is(Purpose.Kind.SHARED_LAYERS)
        ? plans.ofList(
            permissions.caller(),
            revision,
            changes.get(0).formerList().orElseThrow(),
            changes.get(0).newList().orElseThrow(),
            options)
        : plans.ofChanges(
            permissions.caller(), revision, List.of(Change.asWrites(changes)), options);
  }
}
