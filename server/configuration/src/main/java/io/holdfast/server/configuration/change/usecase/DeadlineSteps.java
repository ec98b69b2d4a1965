package io.holdfast.server.rollout.usecase;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.usecase.RolloutActivity;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.ChangeCodec;
import io.holdfast.server.rollout.Deadline;
import io.holdfast.server.rollout.Draft;
import io.holdfast.server.rollout.Rejection;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Signature;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.Transaction;
import io.holdfast.server.rollout.approval.DeadlineEffect;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.restore.Restore;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Name;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;

/**
 * Ends the deadline of a temporary change, either by restoring the previous values or by cancelling
 * the deadline, which makes the change permanent.
 */
record DeadlineSteps(StepRunner steps, RolloutReader reader) {
  private static final int TITLE_CHARS_MAX = 80;
  private static final int ID_CHARS = 12;
  private static final String MESSAGE_START = "Deadline of ";

  /**
   * Returns a label for a draft: "temporary for 1h" or "temporary until TIME" for a temporary
   * change, and "restored automatically at the deadline" for its revert. It is empty for any other
   * draft.
   */
  static Optional<String> markOf(Draft draft) {
    Deadline deadline = draft.deadline();
    if (!deadline.exists()) {
      return Optional.of(RolloutActivity.AT_DEADLINE)
          .filter(any -> draft.author().isEmpty() && draft.message().startsWith(MESSAGE_START));
    }
    return switch (deadline.state()) {
      case UNPUBLISHED -> Optional.of("temporary for " + deadline.describeDuration());
      case PENDING, FAILING, RESTORED -> Optional.of("temporary until " + deadline.describeDue());
      case CANCELLED -> Optional.empty();
    };
  }

  /**
   * Undoes a temporary change. One transaction writes the previous values, stores a revert record
   * for them, and marks the deadline as restored.
   */
  StepRunner.Attempt<Rollout> restore(Stored stored) {
    Rollout done = stored.rollout();
    Restore restore = new TemporaryChanges(steps, reader).restoreOf(done);
    Optional<String> obstacle = restore.obstacle();
    if (obstacle.isPresent()) {
      throw new StoreException(EtcdError.DRAFT_CONFLICT, obstacle.get());
    }
    List<Change> changes = inOrder(done, restore.changes());
    String left = restore.describeLeft();
    Transaction transaction = new Transaction(reader);
    Requester starter = steps.starter(done, "Restore");
    if (changes.isEmpty()) {
      Rollout ended = moved(done, Deadline.State.RESTORED, left);
      return steps.write(starter, transaction.store(ended, stored.modRevision()), ended);
    }
    List<byte[]> parts = ChangeCodec.encodeInParts(changes);
    Restarting restarting = new Restarting(steps, reader);
    Rollout revert = revertOf(done, changes, parts.size(), restarting.optionsForRevert(done));
    transaction
        .changeAll(changes)
        .storeParts(revert.draft().id(), parts)
        .markCompleted(revert.draft());
    transaction.store(restarting.afterWrite(revert, transaction), 0);
    // The previous values are restored by a new rollout, "revert". Name it in the text shown with
    // the temporary change, because its status tells whether the instances have those values yet.
    String detail = "see " + revert.title() + (left.isEmpty() ? "" : "; " + left);
    Rollout restored = moved(done, Deadline.State.RESTORED, detail);
    transaction.store(restored, stored.modRevision());
    Requester writer =
        starter.checkedUnder(DeadlineEffect.checkedProfiles(done, changes, steps.gate().rules()));
    return steps.write(StepRunner.publishing(writer, revert), transaction, restored);
  }

  /**
   * Returns the changes that undo a rollout, including any rewrites that restore the order in which
   * its keys were written. That order matters: if several keys set one property, the newest wins.
   */
  private List<Change> inOrder(Rollout done, List<Change> inverse) {
    if (inverse.isEmpty()) {
      return inverse;
    }
    LayerOrder order = new LayerOrder(reader, steps.permissions(Caller.CLUSTER), done.place());
    LayerOrder.Revert revert = order.revert(done, inverse, steps.member().store());
    if (!revert.objections().isEmpty()) {
      throw new StoreException(EtcdError.DRAFT_CONFLICT, revert.objections().get(0));
    }
    return Drafts.againstPresent(reader, revert.changes(), order, Refusals.THROWN);
  }

  /**
   * Creates the rollout record for the revert that undoes a temporary change at its deadline. If
   * the usual name is taken, part of the new ID is appended, so that an existing record cannot
   * block the revert.
   */
  private Rollout revertOf(Rollout done, List<Change> changes, int parts, Run.Options options) {
    String id = steps.newId();
    String name =
        "revert-" + done.title().substring(0, Math.min(done.title().length(), TITLE_CHARS_MAX));
    if (!steps.index().named(reader, name).isEmpty()) {
      name += "-" + id.substring(0, ID_CHARS);
    }
    long now = steps.nowMillis();
    Draft draft =
        new Draft(
            id,
            MESSAGE_START + done.title(),
            "",
            "",
            now,
            changes.size(),
            changes.stream().mapToLong(Change::sizeBytes).sum(),
            parts,
            Drafts.layers(done.place(), changes, Refusals.THROWN),
            List.of(),
            "",
            List.of(),
            Signature.NONE,
            Rejection.NONE);
    Rollout.Start by = done.start();
    return reader
        .withUsers(Rollout.of(name, done.place(), draft))
        .started(
            new Rollout.Start(by.user(), now, by.overridesSchema(), false, by.signature()),
            Run.of(steps.newId(), List.of(), 0, options))
        .ended(Rollout.State.COMPLETED, "", now);
  }

  /**
   * Stores why the previous values could not be restored. If the record already has that reason,
   * nothing is written and the result is null.
   */
  StepRunner.Attempt<Rollout> reportFailure(Stored stored, String why) {
    Rollout failing = moved(stored.rollout(), Deadline.State.FAILING, why);
    return failing.equals(stored.rollout())
        ? steps.nothing(reader, null)
        : steps.write(
            steps.starter(failing, "Restore"),
            new Transaction(reader).store(failing, stored.modRevision()),
            failing);
  }

  private static Rollout moved(Rollout rollout, Deadline.State state, String detail) {
    return rollout.with(rollout.draft().with(rollout.draft().deadline().in(state, detail)));
  }

  /**
   * Cancels the deadline of a temporary change, which makes it permanent. Under an approval rule
   * this takes two users: the first call requests it, and a second call by an approver grants it.
   */
  StepRunner.Attempt<Status> cancel(Requester who, Name name) {
    Permissions permissions = steps.permissions(who.caller());
    Stored stored =
        steps.lookup(reader, permissions).find(name, one -> one.draft().deadline().isPending());
    Rollout rollout = stored.rollout();
    Deadline deadline = rollout.draft().deadline();
    List<Change> changes = reader.changes(rollout.draft());
    Approval approval = steps.approval(reader, changes);
    String asker = deadline.cancelRequestedBy().name();
    boolean grants =
        !approval.rules().isEmpty()
            && !who.has(Exemption.EMERGENCY)
            && !asker.isEmpty()
            && !deadline.cancelRequestedBy().couldBe(who.caller());
    if (!grants) {
      permissions.checkChanges(changes);
    }
    requirePending(rollout);
    Deadline next;
    if (grants) {
      requireApprover(approval, permissions, rollout);
      next = deadline.in(Deadline.State.CANCELLED, "by " + asker + ", approved" + permissions.by());
    } else if (approval.rules().isEmpty()) {
      next = deadline.in(Deadline.State.CANCELLED, permissions.by().strip());
    } else if (who.has(Exemption.EMERGENCY)) {
      permissions = inEmergency(who, rollout, approval);
      next = deadline.in(Deadline.State.CANCELLED, Emergencies.skipOf(who).describe());
    } else {
      next = deadline.withCancelRequest(permissions.identity());
    }
    Rollout changed = rollout.with(rollout.draft().with(next));
    return steps.write(
        permissions.elevated(false),
        approval.underRules(rollout, new Transaction(reader)).store(changed, stored.modRevision()),
        new Status(permissions.shown(changed), next.isPending(), false));
  }

  /**
   * Returns the permissions for cancelling a deadline without approval, which requires the
   * emergency-write privilege.
   *
   * <p>Being on call is not enough here. An on-call user's skipped approval must appear in the
   * configuration's history, and a cancellation leaves no entry there, because it changes no
   * configuration key.
   */
  private Permissions inEmergency(Requester who, Rollout rollout, Approval approval) {
    if (!steps.member().applier().auth().hasPrivilege(who.caller(), Privilege.EMERGENCY_WRITE)) {
      throw new StoreException(
          EtcdError.APPROVAL_REQUIRED,
          "only the privilege emergency-write cancels a deadline without approval; ask for it without --emergency");
    }
    String cause = "cancelling the deadline of " + rollout.title() + " needs an approval";
    return steps.permissions(
        steps
            .gate()
            .despite(who, approval, new StoreException(EtcdError.APPROVAL_REQUIRED, cause)));
  }

  private static void requirePending(Rollout rollout) {
    Deadline deadline = rollout.draft().deadline();
    String problem =
        switch (deadline.state()) {
          case PENDING, FAILING -> "";
          case UNPUBLISHED ->
              deadline.exists()
                  ? "is not published yet; replace it with a draft that has no duration"
                  : "has no deadline";
          case RESTORED -> "has reached its deadline; create a new draft";
          case CANCELLED -> "is permanent already";
        };
    if (!problem.isEmpty()) {
      throw new StoreException(EtcdError.ROLLOUT_STATE, rollout.title() + " " + problem);
    }
  }

  private static void requireApprover(Approval approval, Permissions reviewer, Rollout rollout) {
    Deadline deadline = rollout.draft().deadline();
    Optional<String> objection =
        approval.objection(reviewer, rollout, deadline.cancelRequestedBy());
    if (objection.isPresent()) {
      throw new StoreException(
          EtcdError.APPROVAL_DENIED,
          Texts.shortened(deadline.cancelRequestedBy().name())
              + " has asked to cancel the deadline, but "
              + objection.get());
    }
  }
}
