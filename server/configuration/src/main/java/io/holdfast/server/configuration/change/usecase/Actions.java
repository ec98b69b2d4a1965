package io.holdfast.server.configuration.change.usecase;

import com.google.common.base.Ascii;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.machine.Restarts;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.RevertRestarts;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.undo.Annotation;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds what a user can do with a rollout now. It prepares each request as if it had been sent, and
 * writes nothing, so an action is offered exactly if its own checks pass. Only schemas, quotas and
 * later changes can still refuse it.
 */
public final class Actions {
  private static final Set<EtcdError> REFUSALS =
      EnumSet.of(
          EtcdError.PERMISSION_DENIED,
          EtcdError.USER_NAME_IS_EMPTY,
          EtcdError.NO_SUCH_ROLLOUT,
          EtcdError.ROLLOUT_STATE,
          EtcdError.INVALID_ROLLOUT,
          EtcdError.APPROVAL_REQUIRED,
          EtcdError.APPROVAL_DENIED,
          EtcdError.EMERGENCY_DENIED,
          EtcdError.DRAFT_CONFLICT,
          EtcdError.SCHEMA_VIOLATION,
          EtcdError.UNDECLARED_PROFILE);

  /** A request about a rollout, named like its command. */
  public enum Action {
    APPROVE,
    REJECT,
    START,
    /** A start that succeeds only as an emergency. */
    EMERGENCY_START,
    PAUSE,
    RESUME,
    PROMOTE,
    EMERGENCY_PROMOTE,
    ABORT,
    RESTART,
    REVERT,
    /** A revert that succeeds only if it may overwrite later changes. */
    FORCE_REVERT,
    CANCEL_DEADLINE,
    DELETE
  }

  private final StepRunner steps;
  private final RolloutReader reader;
  private final Requester who;
  private final Status status;
  private final Map<Action, String> possible = new EnumMap<>(Action.class);

  private Actions(StepRunner steps, RolloutReader reader, Caller caller, Status status) {
    this.steps = steps;
    this.reader = reader;
    this.who = Requester.of(caller).with(Set.of(Exemption.FIRING_ALERTS, Exemption.DRY_RUN));
    this.status = status;
  }

  static Map<Action, String> of(
      StepRunner steps, RolloutReader reader, Caller caller, Status status) {
    return new Actions(steps, reader, caller, status).find();
  }

  private Map<Action, String> find() {
    Rollout rollout = status.rollout();
    Name name = status.name();
    Controls controls = new Controls(steps, reader);
    Permissions permissions = steps.permissions(who.caller());
    if (rollout.canStart()) {
      findForDraft(name, permissions);
    } else if (rollout.isActive()) {
      boolean paused = rollout.run().paused();
      offer(paused ? Action.RESUME : Action.PAUSE, () -> controls.setPaused(who, name, !paused));
      offer(Action.PROMOTE, Action.EMERGENCY_PROMOTE, as -> controls.promote(as, name));
    } else {
      findForCompleted(name);
    }
    offer(
        Action.ABORT,
        () -> controls.abort(who, steps.lookup(reader, permissions).findToAbort(name), ""));
    offer(Action.DELETE, () -> new Drafts(steps, reader).delete(who, name, false));
    if (rollout.hasEnded()
        && !rollout.isRestarting()
        && status.uptake().gaps().containsValue(Uptake.Gap.RESTART_REQUIRED)) {
      for (String layer : rollout.changedLayers()) {
        offer(
            Action.RESTART,
            () ->
                new Restarting(steps, reader)
                    .request(who, layer, Controls.restartOptions(0, true)));
      }
    }
    return possible;
  }

  private void findForDraft(Name name, Permissions permissions) {
    if (status.review().mayApprove()) {
      Reviews reviews = new Reviews(steps, reader, permissions);
      offer(Action.APPROVE, () -> reviews.approve(name));
      offer(Action.REJECT, () -> reviews.reject(name, "no"));
    }
    offer(Action.START, Action.EMERGENCY_START, as -> start(as, name));
    if (possible.isEmpty()) {
      return;
    }
    Rollout draft = status.rollout();
    Approval approval = steps.approval(reader, reader.changes(draft.draft()));
    String note =
        String.join(
            " ",
            new DraftPlans(steps, reader, permissions)
                .notesOn(draft, approval).stream().map(Actions::sentence).toList());
    possible.replaceAll((action, none) -> action == Action.REJECT ? "" : note);
  }

  private void findForCompleted(Name name) {
    if (offer(Action.REVERT, () -> revert(name, false))
        .equals(Optional.of(EtcdError.DRAFT_CONFLICT))) {
      offer(Action.FORCE_REVERT, () -> revert(name, true));
    }
    if (!Restarts.alone(status.uptake().instances()).isEmpty()) {
      possible.replaceAll(
          (action, none) ->
              "An instance that is the only one of its profiles is restarted only if it is not ready. Otherwise, restart it afterwards, and allow downtime.");
    }
    if (status.rollout().draft().deadline().isPending()) {
      offer(Action.CANCEL_DEADLINE, () -> new DeadlineSteps(steps, reader).keep(who, name));
    }
  }

  /** A repeated revert finds its draft, and starts that once it is approved. */
  private StepRunner.Attempt<?> revert(Name name, boolean force) {
    StepRunner.Attempt<Status> created =
        new Reverts(steps, reader).create(who, name.name(), force, RevertRestarts.LIKE_ROLLOUT);
    return created instanceof StepRunner.Unchanged<Status> waiting
            && !waiting.response().body().review().needsApproval()
        ? start(who, waiting.response().body().name())
        : created;
  }

  private StepRunner.Attempt<?> start(Requester as, Name name) {
    return new Controls(steps, reader)
        .start(as, name, Controls.Wanted.AT_ONCE, new WritePriority(steps));
  }

  private static String sentence(String note) {
    return Ascii.toUpperCase(note.charAt(0)) + note.substring(1) + ".";
  }

  /** Offers an action or, if only an emergency lets it through, its variant for that. */
  private void offer(
      Action ordinary, Action urgent, Function<Requester, StepRunner.Attempt<?>> request) {
    if (offer(ordinary, () -> request.apply(who))
        .filter(one -> one == EtcdError.APPROVAL_REQUIRED || one == EtcdError.ROLLOUT_STATE)
        .isPresent()) {
      Requester inEmergency =
          who.with(Set.of(Exemption.EMERGENCY)).annotated(Annotation.of("emergency"));
      offer(urgent, () -> request.apply(inEmergency));
    }
  }

  /** Offers an action unless it would be refused or change nothing, and returns the refusal. */
  private Optional<EtcdError> offer(Action action, Supplier<StepRunner.Attempt<?>> request) {
    try {
      // While its draft waits, a revert changes nothing, but in an emergency it still works.
      if (!possible.containsKey(action)
          && (!(WorkMeter.part(request) instanceof StepRunner.Unchanged<?>)
              || action == Action.REVERT
              || action == Action.FORCE_REVERT)) {
        possible.put(action, "");
      }
      return Optional.empty();
    } catch (StoreException refusal) {
      if (!REFUSALS.contains(refusal.error())) {
        throw refusal;
      }
      return Optional.of(refusal.error());
    }
  }
}
