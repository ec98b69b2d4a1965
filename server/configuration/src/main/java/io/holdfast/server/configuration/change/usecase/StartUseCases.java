package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartRecord.Decision;
import io.holdfast.formats.saved.StartRecord.Verdict;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.StartScope;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Keeps the values with which each application last started successfully, so that an instance that
 * cannot start can fall back to them (docs/adr/0079). An instance sends no values: it can only
 * confirm those that are stored now, or were when it began to start. Thread-safe.
 */
public record StartUseCases(StepRunner steps) {
  /**
   * How often the transaction that records a start is tried. It fails only if another instance has
   * changed the record first.
   */
  private static final int TRANSACTIONS_MAX = 200;

  private static final int ENTRY_BYTES = 16;

  /** Identifies an instance's attempt to start. */
  public record Attempt(Requester who, StartScope scope, String version, long id, String program) {}

  /**
   * The response to a starting instance: whether to try the current values or fall back to the last
   * good ones, and those values.
   */
  public record Advice(Verdict verdict, long round, StartValues values) {
    private static final Advice NONE = new Advice(Verdict.KNOWN_GOOD, 0, StartValues.NONE);
  }

  /**
   * Records that an instance begins to start, and returns whether it should use the current values,
   * wait and ask again, or fall back to the values of the last successful start. {@link
   * StartRecord#begin} makes the decision.
   *
   * @param round the number from the response that told this instance to wait; 0 on its first call
   * @param waited whether the instance has finished that wait
   */
  public CompletionStage<Response<Advice>> begin(Attempt attempt, long round, boolean waited) {
    return take(
        attempt,
        (view, stored) -> {
          StartValues values = valuesIn(view, attempt.scope);
          Decision decision = stored.record().begin(attempt.id, values, round, waited);
          if (decision.verdict() == Verdict.FALL_BACK) {
            Optional<StartValues> good = stored.goodValues();
            if (good.isPresent()) {
              values = good.get();
            } else {
              decision = StartRecord.NONE.begin(attempt.id, values, 0, false);
            }
          } else if (decision.verdict() != Verdict.TRY_CURRENT) {
            values = StartValues.NONE;
          }
          if (decision.verdict() == Verdict.KNOWN_GOOD || decision.verdict() == Verdict.JOB) {
            stored.storeFallback(Optional.empty());
          }
          stored.store(decision.next());
          return new Advice(decision.verdict(), decision.round(), values);
        });
  }

  public CompletionStage<Response<Advice>> starting(Attempt attempt) {
    return note(attempt, (view, stored) -> stored.store(stored.record().starting(attempt.id)));
  }

  /**
   * Records a successful start, and saves the values that the instance started with for later
   * fallbacks. They are not saved if compaction has already removed them from the store.
   */
  public CompletionStage<Response<Advice>> started(Attempt attempt) {
    return note(
        attempt,
        (view, stored) -> {
          Optional<StartRecord.Attempt> own = stored.record().find(attempt.id);
          if (own.isEmpty()) {
            return;
          }
          StartValues values = valuesAt(own.get().revision(), view, attempt.scope);
          StartRecord next = stored.record().started(own.get());
          if (values.fingerprint().equals(next.good())) {
            stored.storeGoodValues(values);
            stored.store(next.proving(values));
          } else {
            stored.store(stored.record().with(next.attempts()));
          }
          stored.storeFallback(Optional.empty());
        });
  }

  /**
   * Records that the program is a job, which exits when its work is done, and deletes the values
   * that it could have fallen back to.
   */
  public CompletionStage<Response<Advice>> ended(Attempt attempt) {
    return note(
        attempt,
        (view, stored) -> {
          stored.deleteGoodValues();
          stored.store(StartRecord.JOB);
        });
  }

  /**
   * Records that an instance has started successfully with the configuration of {@code revision}.
   * Values that were saved from an earlier start, for instances to fall back to, are then obsolete.
   * They are replaced by the current values if the instance started with exactly those, and are
   * otherwise deleted.
   *
   * @param allValues whether all of the instance's values were those of that revision; if false,
   *     the saved values are deleted instead of replaced
   */
  public CompletionStage<Response<Advice>> confirm(
      Attempt attempt, long revision, boolean allValues) {
    return note(
        attempt,
        (view, stored) -> {
          StartRecord record = stored.record();
          StartValues current = valuesIn(view, attempt.scope);
          String fingerprint = current.fingerprint();
          if (record.job()
              || record.good().equals(fingerprint)
              || stored.goodValues().filter(good -> good.revision() >= revision).isPresent()) {
            return;
          }
          if (allValues
              && revision >= steps.member().store().compactRevision()
              && valuesAt(revision, view, attempt.scope).fingerprint().equals(fingerprint)) {
            stored.storeGoodValues(current);
            stored.store(
                record
                    .started(new StartRecord.Attempt(attempt.id, fingerprint, revision, 0))
                    .proving(current));
          } else {
            stored.deleteGoodValues();
            stored.store(record.started(new StartRecord.Attempt(attempt.id, "", revision, 0)));
          }
          stored.storeFallback(Optional.empty());
        });
  }

  /**
   * Returns the configuration values that the instances in {@code scope} would read at a revision.
   * If that revision is compacted, the oldest available one is used.
   */
  private StartValues valuesAt(long revision, StoreView view, StartScope scope) {
    MvccStore store = steps.member().store();
    long oldest = Math.max(Math.max(1, revision), store.compactRevision());
    return valuesIn(new PinnedView(store, Math.min(oldest, view.revision()), bytes -> {}), scope);
  }

  /**
   * Records that an instance fell back to the last good values, for the metric {@code
   * holdfast_start_fallback}. Nothing is recorded if another instance has started with the current
   * values meanwhile.
   */
  public CompletionStage<Response<Advice>> fellBack(Attempt attempt, List<String> properties) {
    StartScope scope = attempt.scope;
    String labels = String.join("\n", FallbackMetric.labels(scope, properties));
    return note(
        attempt,
        (view, stored) -> {
          String good = stored.record().good();
          if (!good.isEmpty() && !good.equals(valuesIn(view, scope).fingerprint())) {
            stored.storeFallback(Optional.of(labels.getBytes(StandardCharsets.UTF_8)));
          }
        });
  }

  private CompletionStage<Response<Advice>> note(
      Attempt attempt, BiConsumer<StoreView, StoredStarts> step) {
    return take(
        attempt,
        (view, stored) -> {
          step.accept(view, stored);
          return Advice.NONE;
        });
  }

  private CompletionStage<Response<Advice>> take(
      Attempt attempt, BiFunction<StoreView, StoredStarts, Advice> step) {
    Function<RolloutReader, StepRunner.Attempt<Advice>> decision =
        reader -> {
          Permissions permissions = steps.permissions(attempt.who.caller());
          if (!permissions.may(attempt.scope.reports(), AccessKind.WRITE)
              || !attempt.scope.layers().stream()
                  .allMatch(layer -> permissions.may(layer, AccessKind.READ))) {
            throw permissions.denied();
          }
          StoredStarts stored =
              new StoredStarts(reader, attempt.scope, attempt.version, attempt.program);
          Advice advice = step.apply(reader.view(), stored);
          if (stored.transaction().build().success().isEmpty()) {
            return steps.nothing(reader, advice);
          }
          Requester writer =
              permissions
                  .elevated(attempt.who, false)
                  .with(Set.of(Exemption.RESERVE, Exemption.START));
          return steps.write(writer, stored.transaction(), advice);
        };
    return steps.take(steps.workerOf(attempt.who), decision, TRANSACTIONS_MAX);
  }

  private static StartValues valuesIn(StoreView view, StartScope scope) {
    int namespaceBytes = Octets.utf8(scope.namespace()).length();
    List<KeyValue> pairs = new ArrayList<>();
    scope.layers().forEach(layer -> view.forEach(layer, true, pairs::add));
    long bytes =
        pairs.stream()
            .mapToLong(pair -> (long) ENTRY_BYTES + pair.key().length + pair.value().length)
            .sum();
    if (bytes > Change.BYTES_MAX) {
      throw Change.invalid("the layers exceed 8 MiB, so their last good start cannot be kept");
    }
    WorkMeter.hold(2 * bytes);
    return new StartValues(
        view.revision(),
        pairs.stream()
            .map(
                pair ->
                    new StartValues.Entry(
                        Octets.of(pair.key()).dropFirst(namespaceBytes),
                        Octets.of(pair.value()),
                        pair.modRevision()))
            .toList());
  }

  public void addTo(MetricFamilies families) {
    new FallbackMetric(steps).addTo(families);
  }
}
