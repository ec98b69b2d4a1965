package io.holdfast.server.application;

import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.usecase.ApplicationStep;
import io.holdfast.server.member.usecase.CreationRecord;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.KeySearch;
import io.holdfast.server.member.usecase.LayerRecord;
import io.holdfast.server.member.usecase.ListChange;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A planned update of an application's {@link LayerRecord} (its list of shared layers), with the
 * permission changes that go with it. The record is written in a transaction that fails if the keys
 * that the plan read have changed. Each object is used once.
 */
final class LayerChange {
  private static final int ATTEMPTS_MAX = 10;
  private static final int GRANTED_MAX = 100;

  private final FeatureContext context;
  private final StoreView store;
  private final ApplicationKeys application;
  private final Findings findings = new Findings();
  private final List<String> parts = new ArrayList<>();
  private final List<ApplicationStep> roles = new ArrayList<>();
  private final List<Compare> conditions = new ArrayList<>();
  private final List<Operation> writes = new ArrayList<>();

  /** A planned update of the shared layers, and the API response that describes it. */
  record Planned<T>(LayerChange change, T response) {}

  /**
   * Starts planning an update. Planning reads the store, so it must run in a {@code ClientWork}
   * task, which limits its memory and CPU time.
   */
  LayerChange(FeatureContext context, StoreView store, ApplicationKeys application) {
    this.context = context;
    this.store = store;
    this.application = application;
    unlessChanged(NamedLayers.keyOf(application));
    unlessChanged(Deletion.markerOf(application));
  }

  Findings findings() {
    return findings;
  }

  /** Returns descriptions of what changes, for the response. */
  List<String> parts() {
    return parts;
  }

  private void unlessChanged(Key key) {
    long revision =
        KeySearch.first(store, KeyRange.single(key), false, any -> true)
            .map(KeyValue::modRevision)
            .orElse(0L);
    conditions.add(
        Compare.number(KeyRange.single(key), Compare.Target.MOD, Compare.Relation.EQUAL, revision));
  }

  /**
   * Adds conditions to the transaction that makes the application use the shared layer {@code
   * layer}. They make it fail if that layer is being deleted concurrently. They also make it fail
   * if a concurrent change would result in one shared layer using another, which is not allowed.
   */
  void adding(ApplicationKeys layer) {
    Stream.of(NamedLayers.keyOf(layer), Deletion.markerOf(layer), CreationRecord.keyOf(layer))
        .forEach(this::unlessChanged);
    conditions.add(
        Compare.number(
            NamedLayers.usersOf(application), Compare.Target.CREATE, Compare.Relation.EQUAL, 0));
  }

  void changeRoles(List<String> descriptions, List<ApplicationStep> steps) {
    parts.addAll(descriptions);
    roles.addAll(steps);
  }

  void store(LayerRecord next) {
    if (next.granted().size() > GRANTED_MAX) {
      findings.refuse(
          Kind.OTHER,
          "an application can have read permission on up to 100 shared layers",
          "Revoke those that it does not use, with holdfast application share --revoke.");
    }
    NamedLayers records = new NamedLayers(store);
    if (!next.equals(records.recordOf(application))) {
      writes.addAll(records.replacing(application, next));
    }
  }

  /** Records the change of the list of shared layers in the application's history. */
  void log(ListChange change) {
    writes.addAll(new NamedLayers(store).logging(application, change));
  }

  /**
   * Plans an update of an application's shared layers and, unless it is a preview, applies it. If a
   * concurrent request has changed the state in between, it plans again.
   *
   * @param planner computes the update in a {@code ClientWork} task
   */
  static <T> CompletionStage<T> run(
      FeatureContext context,
      Requester who,
      boolean preview,
      Function<StoreView, Planned<T>> planner) {
    return attempt(context, who, preview, planner, ATTEMPTS_MAX);
  }

  private static <T> CompletionStage<T> attempt(
      FeatureContext context,
      Requester who,
      boolean preview,
      Function<StoreView, Planned<T>> planner,
      int attemptsLeft) {
    if (attemptsLeft == 0) {
      throw new StoreException(
          EtcdError.APPLICATION_CONFLICT,
          "other requests keep changing its shared layers or rollouts; repeat the request");
    }
    return context
        .replica()
        .clientWork()
        .run(who.caller(), () -> false, planner)
        .thenCompose(
            planned ->
                (preview ? CompletableFuture.completedStage(true) : planned.change.make(who))
                    .thenCompose(
                        done ->
                            done
                                ? CompletableFuture.completedStage(planned.response)
                                : attempt(context, who, false, planner, attemptsLeft - 1)));
  }

  private CompletionStage<Boolean> make(Requester who) {
    findings.requireNone();
    AtomicBoolean written = new AtomicBoolean(true);
    List<ApplicationStep> steps = new ArrayList<>(roles);
    if (!writes.isEmpty()) {
      DraftService drafts = context.useCases().extensions().get(DraftService.class);
      steps.add(
          current ->
              drafts
                  .writeUses(current, application.root(), store.revision(), conditions, writes)
                  .thenAccept(written::set));
    }
    return new Steps(context.useCases().auth()).run(who, steps).thenApply(done -> written.get());
  }
}
