package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Signature;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.List;

/** Approves and rejects drafts of every kind. */
record Reviews(StepRunner steps, RolloutReader reader, Permissions reviewer) {
  private record Reviewed(Stored stored, Rollout draft, Approval approval) {}

  StepRunner.Attempt<Status> approve(Name name) {
    Reviewed found = find(name);
    Rollout draft = found.draft();
    Approval approval = found.approval();
    String id = approval.effects().reviewId(draft, approval, reviewer);
    requireReviewed(name, draft, id, approval);
    if (approval.isGivenBy(reviewer, draft)) {
      return steps.nothing(reader, Status.of(reviewer, draft, approval).withId(id));
    }
    long now = steps.nowMillis();
    Rollout approved =
        (approval.isOutdated(draft)
                ? draft.with(
                    Event.of(
                        Event.Kind.APPROVAL_ENDED,
                        "",
                        now,
                        "other changes have altered its effect"))
                : draft)
            .with(
                Event.approval(
                    reviewer.user(),
                    now,
                    Signature.of(reviewer.auth(), reviewer.caller()),
                    approval.roles()));
    Transaction transaction = new Transaction(reader).store(approved, found.stored().modRevision());
    Drafts.recordEffect(
        RolloutKeys.approvedEffect(draft.draft().id()), draft, approval, transaction);
    return steps.write(
        reviewer.elevated(false), transaction, Status.of(reviewer, approved, approval).withId(id));
  }

  StepRunner.Attempt<Status> reject(Name name, String why) {
    if (why.isBlank() || why.length() > Drafts.MESSAGE_CHARS_MAX) {
      throw Change.invalid("a rejection needs a message of up to 1,000 characters");
    }
    Reviewed found = find(name);
    Rollout rejected =
        found.draft().with(Event.of(Event.Kind.REJECTED, reviewer.user(), steps.nowMillis(), why));
    String id = found.approval().effects().reviewId(found.draft(), found.approval(), reviewer);
    return steps.write(
        reviewer.elevated(false),
        new Transaction(reader).store(rejected, found.stored().modRevision()),
        Status.of(reviewer.shown(rejected))
            .withId(id)
            .with(new Status.Review(List.of(), true, true, List.of(), "", false)));
  }

  private Reviewed find(Name name) {
    Stored stored = steps.lookup(reader, reviewer).find(name, Rollout::canStart);
    Rollout draft = stored.rollout();
    if (!draft.canStart()) {
      throw StepRunner.wrongState(draft, "only a draft can be approved or rejected");
    }
    List<Change> changes = reader.changes(draft.draft());
    if (reviewer.user().isEmpty()) {
      reviewer.checkChanges(changes);
    }
    Approval approval = steps.approval(reader, changes);
    approval
        .objection(reviewer, draft)
        .ifPresent(
            why -> {
              throw new StoreException(EtcdError.APPROVAL_DENIED, why);
            });
    StepRunner.requireRoomForEvent(draft);
    new Publication(steps, reader)
        .requirePossible(
            draft, changes.stream().filter(one -> reviewer.mayRead(one.key())).toList());
    return new Reviewed(stored, draft, approval);
  }

  /**
   * Refuses an approval if the draft's property changes differ from the reviewed ones, or if the
   * approver's own writes may have altered them. An approver who could shape the result would
   * bypass the review by a second person.
   */
  private void requireReviewed(Name name, Rollout draft, String currentId, Approval approval) {
    if (!name.reviewedId(draft).map(currentId::equals).orElse(true)) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "other changes have altered what "
              + draft.title()
              + " does; review it again, which gives you a new ID");
    }
    if (!currentId.equals(draft.draft().id())
        && approval.effects().hasWrittenSince(draft, reviewer.user())) {
      throw new StoreException(
          EtcdError.APPROVAL_DENIED,
          "the effect of "
              + draft.title()
              + " has changed since it was created, and you have written its base or shared layer"
              + " meanwhile; ask another approver, or have its author create it again");
    }
    // A request to keep a temporary change has no content of its own that could be replaced.
    if (name.reviewedId(draft).isEmpty() && !draft.is(Purpose.Kind.KEEP)) {
      throw Change.invalid(
          "an approval needs the ID of the draft that you have reviewed, because its author can"
              + " replace it; the draft's status and its diff have that ID");
    }
  }
}
