package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Lists;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.ChangeCodec;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Identity;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.Causes;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Converts what feature level 11 has stored outside of drafts, once all members are upgraded: lists
 * of shared layers, and the requests for a new list or to keep a temporary change. Each leader does
 * that when its term begins. Thread-safe.
 */
final class EarlierRequests {
  private static final SparseLog FAILURES =
      SparseLog.of(System.getLogger(EarlierRequests.class.getName()));
  private static final int LISTS_PER_WRITE = 100;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final StepRunner steps;
  private final Worker worker;
  private long convertedTerm;
  private long notBeforeNanos;
  private boolean busy;

  EarlierRequests(StepRunner steps, Worker worker) {
    this.steps = steps;
    this.worker = worker;
    this.notBeforeNanos = steps.member().nanoTime();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Its callback handles success and failure.
  synchronized void tick(long nowNanos) {
    long term = steps.member().node().status().term();
    if (busy
        || term == convertedTerm
        || nowNanos - notBeforeNanos < 0
        || !steps.member().node().status().isLeader()
        || !steps.isUpgraded()) {
      return;
    }
    notBeforeNanos = nowNanos + RETRY_NANOS;
    if (steps.index().mayHaveDeadlines()
        || PinnedView.retrying(
            () -> new NamedLayers(PinnedView.of(steps.member().store())).hasRecords())) {
      busy = true;
      steps
          .take(worker, this::convertSome)
          .whenComplete((done, failure) -> ended(term, done, failure));
    }
  }

  private synchronized void ended(long term, Response<Boolean> complete, Throwable failure) {
    busy = false;
    if (failure != null) {
      FAILURES.say(
          () ->
              "cannot convert the requests of the earlier release yet: "
                  + Causes.unwrap(failure).getMessage());
    } else if (complete.body()) {
      convertedTerm = term;
    } else {
      notBeforeNanos = steps.member().nanoTime();
    }
  }

  /** The result is true if nothing was left to convert. */
  private StepRunner.Attempt<Boolean> convertSome(RolloutReader reader) {
    Transaction transaction = new Transaction(reader);
    NamedLayers named = new NamedLayers(reader.view());
    named.recorded(any -> true).stream()
        .filter(one -> WorkMeter.part(() -> isEarlier(reader, one, named.recordOf(one))))
        .limit(LISTS_PER_WRITE)
        .forEach(one -> convertList(reader, named.resolve(one), transaction));
    steps.index().withDeadline(reader).stream()
        .flatMap(reader::recordOf)
        .filter(
            one ->
                one.rollout()
                    .timeline()
                    .last(Event.Kind.KEEP_REQUESTED)
                    .filter(asked -> !asked.other().exists())
                    .isPresent())
        .findFirst()
        .ifPresent(one -> convertRequest(reader, one, transaction));
    return transaction.build().success().isEmpty()
        ? steps.nothing(reader, true)
        : steps.write(Requester.of(Caller.CLUSTER), transaction, false);
  }

  private static boolean isEarlier(
      RolloutReader reader, ApplicationKeys application, LayerRecord record) {
    return !record.proposals().isEmpty()
        || (!record.uses().isEmpty() && reader.modRevision(NamedLayers.listOf(application)) == 0);
  }

  /**
   * Stores the list for the instances first, and in the next write the proposal that changes it.
   */
  private void convertList(
      RolloutReader reader, ApplicationKeys application, Transaction transaction) {
    NamedLayers named = new NamedLayers(reader.view());
    RolloutReader.Held stored = reader.held(NamedLayers.listOf(application));
    transaction.unlessChanged(NamedLayers.keyOf(application));
    if (stored.value().isEmpty()) {
      transaction.change(stored.present(), Change.ofList(application));
      return;
    }
    LayerRecord record = named.recordOf(application);
    LayerRecord.Proposal asked = record.proposals().get(0);
    List<Change> changes =
        List.of(Change.ofList(application.using(asked.uses())).replacing(stored.value()));
    String id = steps.newId();
    Draft draft =
        Draft.of(
            id,
            Purpose.SHARED_LAYERS,
            asked.message(),
            new Identity(asked.author(), asked.subject()),
            asked.millis(),
            changes,
            1,
            List.of(application.target()));
    transaction
        .addAll(named.replacing(application, record.using(record.uses())))
        .storeParts(id, ChangeCodec.encodeInParts(changes))
        .store(Rollout.of(SharedLayerLists.nameFor(id), application, draft), 0);
  }

  private void convertRequest(
      RolloutReader reader, RolloutReader.Stored stored, Transaction transaction) {
    Rollout temporary = stored.rollout();
    Event asked = temporary.timeline().last(Event.Kind.KEEP_REQUESTED).orElseThrow();
    List<Change> changes = reader.changes(temporary.draft());
    List<byte[]> parts = ChangeCodec.encodeInParts(changes);
    String id = steps.newId();
    Draft draft =
        Draft.of(
            id,
            new Purpose(Purpose.Kind.KEEP, Link.to(temporary)),
            DeadlineSteps.messageToKeep(temporary),
            asked.actor(),
            steps.nowMillis(),
            changes,
            parts.size(),
            temporary.draft().layers());
    Rollout request =
        Rollout.of(steps.freeName(reader, "keep", temporary, id), temporary.place(), draft);
    List<Event> linked =
        Lists.transform(
            temporary.events(), one -> one.equals(asked) ? one.about(Link.to(request)) : one);
    transaction
        .storeParts(id, parts)
        .store(request, 0)
        .store(temporary.showing(temporary.reason(), linked), stored.modRevision());
  }
}
