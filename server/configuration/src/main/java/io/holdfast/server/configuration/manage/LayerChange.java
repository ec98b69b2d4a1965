package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.change.Present;
import io.holdfast.server.configuration.change.usecase.DraftService;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.CreationRecord;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A planned update of an application's {@link LayerRecord} (its list of shared layers), with the
 * permission changes that go with it. The record is written in a transaction that fails if the keys
 * that the plan read have changed. Each object is used once.
 */
final class LayerChange {
  private static final int ATTEMPTS_MAX = 10;
  private static final int GRANTED_MAX = 100;

  private final ManageContext context;
  private final StoreView store;
  private final ApplicationKeys application;
  private final Findings findings = new Findings();
  private final List<String> parts = new ArrayList<>();
  private final List<ApplicationStep> roles = new ArrayList<>();
  private final List<Compare> conditions = new ArrayList<>();
  private final List<Operation> writes = new ArrayList<>();

  /** The writes that record a grant before it is made, so that a deletion can always revoke it. */
  private final List<Operation> grants = new ArrayList<>();

  private boolean supersedes;
  private Fence fence;
  private Optional<ApplicationStep> last = Optional.empty();

  /** A planned update of the shared layers, and the API response that describes it. */
  record Planned<T>(LayerChange change, T response) {}

  /**
   * Starts planning an update. Planning reads the store, so it must run in a {@code ClientWork}
   * task, which limits its memory and CPU time.
   */
  LayerChange(ManageContext context, StoreView store, ApplicationKeys application) {
    this.context = context;
    this.store = store;
    this.application = application;
    this.fence =
        Lifecycle.untilDeleted(store, application)
            .and(Lifecycle.untilChanged(store, List.of(NamedLayers.keyOf(application))));
  }

  Findings findings() {
    return findings;
  }

  /** Returns descriptions of what changes, for the response. */
  List<String> parts() {
    return parts;
  }

  /**
   * Adds conditions to the transaction that makes the application use the shared layer {@code
   * layer}. They make it fail if that layer is being deleted concurrently. They also make it fail
   * if a concurrent change would result in one shared layer using another, which is not allowed.
   */
  void adding(ApplicationKeys layer) {
    Stream.of(NamedLayers.keyOf(layer), Lifecycle.deletionOf(layer), CreationRecord.keyOf(layer))
        .forEach(key -> conditions.add(Present.unchanged(key, Lifecycle.modRevision(store, key))));
    conditions.add(
        Compare.number(
            NamedLayers.usersOf(application), Compare.Target.CREATE, Compare.Relation.EQUAL, 0));
  }

  void changeRoles(ApplicationKeys layer, List<String> descriptions, List<ApplicationStep> steps) {
    fence = fence.and(Lifecycle.untilDeleted(store, layer));
    parts.addAll(descriptions);
    roles.addAll(steps);
  }

  /** Has the record written even if it is unchanged, so that earlier unfinished requests fail. */
  void supersedeOthers() {
    supersedes = true;
  }

  void store(LayerRecord next) {
    if (next.granted().size() > GRANTED_MAX) {
      findings.refuse(
          Kind.OTHER,
          "an application can have read permission on up to 100 shared layers",
          "Revoke those that it does not use, with holdfast application share --revoke.");
    }
    NamedLayers records = new NamedLayers(store);
    LayerRecord present = records.recordOf(application);
    LayerRecord granting = roles.isEmpty() ? present : present.granting(next.granted());
    if (!granting.equals(present)) {
      grants.addAll(records.replacing(application, granting));
    }
    if (!next.equals(granting) || supersedes) {
      writes.addAll(records.replacing(application, next));
    }
  }

  /** Sets the step that follows the grants, such as creating the draft of a new list. */
  void endWith(ApplicationStep step) {
    last = Optional.of(step);
  }

  /**
   * Plans an update of an application's shared layers and, unless it is a preview, applies it. If a
   * rollout, a rule or a layer has changed in between, it plans again. It fails if another request
   * has changed the application's own record, unless that leaves nothing to do.
   *
   * @param planner computes the update in a {@code ClientWork} task
   */
  static <T> CompletionStage<T> run(
      ManageContext context,
      Requester who,
      boolean preview,
      BiFunction<Requester, StoreView, Planned<T>> planner) {
    return attempt(context, who, preview, planner, ATTEMPTS_MAX)
        .exceptionallyCompose(
            failure ->
                StoreErrors.is(failure, EtcdError.APPLICATION_CONFLICT)
                    ? plan(context, who, planner)
                        .thenCompose(
                            again ->
                                again.change.isDone()
                                    ? CompletableFuture.completedStage(again.response)
                                    : CompletableFuture.failedStage(failure))
                    : CompletableFuture.failedStage(failure));
  }

  private boolean isDone() {
    return !findings.hasRefusal() && roles.isEmpty() && writes.isEmpty() && last.isEmpty();
  }

  private static <T> CompletionStage<Planned<T>> plan(
      ManageContext context, Requester who, BiFunction<Requester, StoreView, Planned<T>> planner) {
    return new Steps(context.useCases().auth())
        .run(
            who,
            current ->
                context
                    .replica()
                    .clientWork()
                    .run(current.caller(), () -> false, store -> planner.apply(current, store)));
  }

  private static <T> CompletionStage<T> attempt(
      ManageContext context,
      Requester who,
      boolean preview,
      BiFunction<Requester, StoreView, Planned<T>> planner,
      int attemptsLeft) {
    if (attemptsLeft == 0) {
      throw new StoreException(
          EtcdError.APPLICATION_CONFLICT,
          "other requests keep changing its shared layers or rollouts; repeat the request");
    }
    return plan(context, who, planner)
        .thenCompose(
            planned ->
                (preview ? CompletableFuture.completedStage(true) : planned.change.make(who))
                    .thenCompose(
                        done ->
                            done
                                ? CompletableFuture.completedStage(planned.response)
                                : attempt(
                                    context,
                                    who.fenced(planned.change.fence),
                                    false,
                                    planner,
                                    attemptsLeft - 1)));
  }

  /** Makes the update, and returns false if it must be planned again. */
  private CompletionStage<Boolean> make(Requester who) {
    findings.requireNone();
    if (who.fence().equals(Fence.NONE)) {
      Steps.requireClient(who);
    }
    fence = fence.and(who.fence());
    Steps steps = new Steps(context.useCases().auth());
    return write(steps, who, grants)
        .thenCompose(
            recorded ->
                recorded
                    ? steps
                        .run(who.fenced(fence), roles)
                        .thenCompose(done -> write(steps, who, writes))
                    : CompletableFuture.completedStage(false))
        .thenCompose(
            written ->
                written
                    ? steps.run(who.fenced(fence), last.stream().toList()).thenApply(done -> true)
                    : CompletableFuture.completedStage(false));
  }

  private CompletionStage<Boolean> write(Steps steps, Requester who, List<Operation> operations) {
    if (operations.isEmpty()) {
      return CompletableFuture.completedStage(true);
    }
    DraftService drafts = context.drafts();
    return steps
        .run(
            who.fenced(fence),
            current ->
                drafts.writeUses(
                    current, application.root(), store.revision(), conditions, operations))
        .thenApply(
            revision -> {
              revision.ifPresent(
                  own -> fence = fence.after(List.of(NamedLayers.keyOf(application)), own));
              return revision.isPresent();
            });
  }
}
