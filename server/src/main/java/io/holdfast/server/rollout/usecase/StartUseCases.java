package io.holdfast.server.rollout.usecase;

import com.google.common.collect.Lists;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartRecord.Decision;
import io.holdfast.formats.saved.StartRecord.Verdict;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Feature;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.StartScope;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the last good start of applications (docs/adr/0079). An instance sends neither values nor
 * revisions, so it can confirm only what was stored when its attempt began. Thread-safe.
 */
public final class StartUseCases {
  /** A lost transaction means that another instance has made progress. */
  private static final int TRANSACTIONS_MAX = 200;

  private static final int ENTRY_BYTES = 16;
  private static final int SERIES_MAX = 200;
  private static final int NAMES_MAX = 10;
  private static final List<String> LABELS =
      List.of("prefix", "application", "profiles", "properties");

  /** Identifies an attempt to start. */
  public record Attempt(Requester who, StartScope scope, String version, long id) {}

  /** What an instance is to do, and with which values. */
  public record Advice(Verdict verdict, long round, StartValues values) {
    private static final Advice NONE = new Advice(Verdict.KNOWN_GOOD, 0, StartValues.NONE);
  }

  private final StepRunner steps;

  StartUseCases(StepRunner steps) {
    this.steps = steps;
  }

  /** See {@link StartRecord#begin}. */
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
          if (decision.verdict() == Verdict.KNOWN_GOOD) {
            stored.storeFallback(Optional.empty());
          }
          stored.store(decision.next());
          return new Advice(decision.verdict(), decision.round(), values);
        });
  }

  public CompletionStage<Response<Advice>> starting(Attempt attempt) {
    return note(attempt, (view, stored) -> stored.store(stored.record().starting(attempt.id)));
  }

  /** Copies the values of an attempt, unless they have been both changed and compacted since. */
  public CompletionStage<Response<Advice>> started(Attempt attempt) {
    return note(
        attempt,
        (view, stored) -> {
          Optional<StartRecord.Attempt> own = stored.record().find(attempt.id);
          if (own.isEmpty()) {
            return;
          }
          MvccStore store = steps.member().store();
          long oldest = Math.max(own.get().revision(), store.compactRevision());
          StartValues values =
              valuesIn(
                  new PinnedView(store, Math.min(oldest, view.revision()), bytes -> {}),
                  attempt.scope);
          StartRecord next = stored.record().started(own.get());
          if (values.fingerprint().equals(next.good())) {
            stored.storeGoodValues(values);
            stored.store(next);
          } else {
            stored.store(new StartRecord(stored.record().good(), next.round(), next.attempts()));
          }
          stored.storeFallback(Optional.empty());
        });
  }

  /** Raises the alert, unless a neighbor has started with the current values meanwhile. */
  public CompletionStage<Response<Advice>> fellBack(Attempt attempt, List<String> properties) {
    StartScope scope = attempt.scope;
    String names =
        properties.stream()
            .limit(NAMES_MAX)
            .map(Texts::shortened)
            .collect(Collectors.joining(", "));
    String labels =
        Stream.of(
                scope.namespace() + scope.prefix(),
                scope.application(),
                String.join(",", Lists.reverse(scope.profiles())),
                properties.size() > NAMES_MAX ? names + " and more" : names)
            .map(label -> label.replace('\n', ' '))
            .collect(Collectors.joining("\n"));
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
          StoredStarts stored = new StoredStarts(reader, attempt.scope, attempt.version);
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
    return steps
        .commands()
        .require(Feature.STARTS)
        .thenCompose(
            supported -> steps.take(steps.workerOf(attempt.who), decision, TRANSACTIONS_MAX));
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
      throw StepRunner.invalid("the layers exceed 8 MiB, so their last good start cannot be kept");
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

  /** Adds a series for each environment whose latest start was a fallback. */
  public void addTo(MetricFamilies families) {
    families
        .by(LABELS, PinnedView.retrying(this::fallbacks), labels -> labels)
        .gauge(
            "holdfast_start_fallback",
            "1 if the latest instance has started with the values of the last good start.",
            labels -> 1);
  }

  private Set<List<String>> fallbacks() {
    Set<List<String>> series = new LinkedHashSet<>();
    PinnedView.of(steps.member().store())
        .forEach(
            KeyRange.prefix(StartScope.FALLBACKS),
            true,
            pair -> {
              String[] labels = new String(pair.value(), StandardCharsets.UTF_8).split("\n", -1);
              if (labels.length == LABELS.size() && series.size() < SERIES_MAX) {
                // The name of a property can be part of an encrypted document.
                boolean hidden = isEncrypted(new ApplicationKeys(labels[0], labels[1]));
                series.add(
                    List.of(labels[0], labels[1], labels[2], hidden ? "(encrypted)" : labels[3]));
              }
            });
    return series;
  }

  private boolean isEncrypted(ApplicationKeys application) {
    return application.prefixes().stream()
        .map(KeyRange::prefix)
        .anyMatch(steps.member().config().encryption().rules()::cover);
  }
}
