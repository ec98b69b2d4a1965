package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.ChangeCodec;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.approval.DeadlineEffect;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.restore.Restore;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends the deadline of a temporary change, either by restoring the previous values or by cancelling
 * the deadline, which makes the change permanent.
 */
record DeadlineSteps(StepRunner steps, RolloutReader reader) {

  /**
   * Returns a label for a draft: "temporary for 1h" or "temporary until TIME" for a temporary
   * change, and "restored automatically at the deadline" for its revert. It is empty for any other
   * draft.
   */
  static Optional<String> markOf(Draft draft) {
    Deadline deadline = draft.deadline();
    if (!deadline.exists()) {
      return Optional.of(RolloutActivity.AT_DEADLINE)
          .filter(any -> draft.purpose().kind() == Purpose.Kind.RESTORE);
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
    Requester starter = steps.starter(done, "Restore").with(Set.of(Exemption.DEADLINE));
    Event event = Event.of(Event.Kind.RESTORED, "", steps.nowMillis(), "");
    if (changes.isEmpty()) {
      Rollout ended = moved(done, Deadline.State.RESTORED, left).with(event);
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
    Rollout restored =
        moved(done, Deadline.State.RESTORED, detail).with(event.about(Link.to(revert)));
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

  /** Creates the record of the revert that undoes a temporary change at its deadline. */
  private Rollout revertOf(Rollout done, List<Change> changes, int parts, Run.Options options) {
    String id = steps.newId();
    long now = steps.nowMillis();
    Draft draft =
        Draft.of(
            id,
            new Purpose(Purpose.Kind.RESTORE, Link.to(done)),
            "Deadline of " + done.title(),
            new Identity("", ""),
            now,
            changes,
            parts,
            Drafts.layers(done.place(), changes, Refusals.THROWN));
    Rollout.Start by = done.start();
    return reader
        .withUsers(Rollout.of(steps.freeName(reader, "revert", done, id), done.place(), draft))
        .started(
            new Rollout.Start(by.user(), now, by.overridesSchema(), by.signature()),
            Run.of(steps.newId(), List.of(), 0, options))
        .completed("", now);
  }

  /**
   * Stores why the previous values could not be restored. If the record already has that reason,
   * nothing is written and the result is null.
   */
  StepRunner.Attempt<Rollout> reportFailure(Stored stored, String why, String kind) {
    Rollout failing = moved(stored.rollout(), Deadline.State.FAILING, why);
    if (stored.rollout().draft().deadline().state() != Deadline.State.FAILING) {
      failing = failing.with(Event.of(Event.Kind.RESTORE_FAILED, "", steps.nowMillis(), kind));
    }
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
   * Creates the draft that makes a temporary change permanent, or approves the one that another
   * user has created.
   */
  StepRunner.Attempt<Status> keep(Requester who, Name name) {
    Permissions permissions = steps.permissions(who.caller());
    Rollout temporary =
        steps
            .lookup(reader, permissions)
            .find(name, one -> one.draft().deadline().isPending())
            .rollout();
    List<Change> changes = reader.changes(temporary.draft());
    Approval approval = steps.approval(reader, changes);
    Optional<Rollout> waiting = requestToKeep(temporary);
    boolean emergency = who.has(Exemption.EMERGENCY) && !approval.rules().isEmpty();
    if (!emergency
        && waiting
            .filter(
                one ->
                    !one.isRejected()
                        && approval.isMissing(permissions.auth(), one)
                        && !one.draft().writtenBy().couldBe(who.caller()))
            .isPresent()) {
      // This name has no ID, because the caller has reviewed the temporary change.
      return new Reviews(steps, reader, permissions)
          .approve(new Name(waiting.get().title() + "@" + temporary.environment(), ""));
    }
    permissions.checkChanges(changes);
    whyNotPending(temporary)
        .ifPresent(
            why -> {
              throw new StoreException(EtcdError.ROLLOUT_STATE, why);
            });
    if (emergency) {
      requirePrivilege(permissions);
    }
    String title =
        waiting
            .map(Rollout::title)
            .orElseGet(() -> steps.freeName(reader, "keep", temporary, steps.newId()));
    return new Drafts(steps, reader)
        .create(
            who,
            new NewDraft(title, temporary.target(), messageToKeep(temporary), true),
            changes,
            new Purpose(Purpose.Kind.KEEP, Link.to(temporary)),
            Run.Options.NONE);
  }

  static String messageToKeep(Rollout temporary) {
    return "Make " + temporary.title() + " permanent";
  }

  /** Returns the draft that asks to make a temporary change permanent. */
  Optional<Rollout> requestToKeep(Rollout temporary) {
    Purpose keeping = new Purpose(Purpose.Kind.KEEP, Link.to(temporary));
    return steps
        .index()
        .of(reader, temporary.target())
        .filter(one -> one.state() == Rollout.State.DRAFT && one.purpose().equals(keeping))
        .flatMap(reader::rolloutOf)
        .findFirst();
  }

  /** Returns a temporary change as the started {@code request} makes it permanent. */
  Rollout kept(Rollout temporary, Rollout request) {
    String author = request.draft().author();
    List<String> approvers = request.timeline().approversOfRun();
    String approval =
        request
            .timeline()
            .run()
            .last(Event.Kind.APPROVAL_SKIPPED)
            .map(Event::describe)
            .orElse(approvers.isEmpty() ? "" : "approved by " + String.join(" and ", approvers));
    String detail =
        Stream.of(author.isEmpty() ? "" : "by " + author, approval)
            .filter(one -> !one.isEmpty())
            .collect(Collectors.joining(", "));
    return moved(temporary, Deadline.State.CANCELLED, detail)
        .with(Event.of(Event.Kind.KEPT, author, steps.nowMillis(), "").about(Link.to(request)));
  }

  /**
   * Being on call is not enough to keep a change without approval. That user's skips must appear in
   * the application's history, which has only changes of keys.
   */
  static void requirePrivilege(Permissions permissions) {
    if (!permissions.auth().hasPrivilege(permissions.caller(), Privilege.EMERGENCY_WRITE)) {
      throw new StoreException(
          EtcdError.APPROVAL_REQUIRED,
          "only the privilege emergency-write cancels a deadline without approval; ask for it without --emergency");
    }
  }

  /** Returns why a rollout cannot be made permanent. */
  Optional<String> whyNotPending(Rollout rollout) {
    Deadline deadline = rollout.draft().deadline();
    String problem =
        switch (deadline.state()) {
          case PENDING, FAILING ->
              new Reverts(steps, reader).inEffect(rollout).isPresent() ? "was reverted" : "";
          case UNPUBLISHED ->
              deadline.exists()
                  ? "is not published yet; replace it with a draft that has no duration"
                  : "has no deadline";
          case RESTORED -> "has reached its deadline; create a new draft";
          case CANCELLED -> "is permanent already";
        };
    return Optional.of(rollout.title() + " " + problem).filter(any -> !problem.isEmpty());
  }
}
