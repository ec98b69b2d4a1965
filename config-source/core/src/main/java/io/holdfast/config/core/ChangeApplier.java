package io.holdfast.config.core;

import io.holdfast.config.core.apply.Adapter;
import io.holdfast.config.core.apply.ChangeLoop;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.status.ApplicationStatus;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs an application's {@link ChangeLoop} on background threads. Passes the outcome of each change
 * to the local cache, to the status report that the instance sends to the store and, on another
 * thread, to the application's observers. Thread-safe.
 */
public abstract class ChangeApplier implements ChangeListener, ApplicationStatus {
  private static final System.Logger LOG = Loggers.named("ChangeApplier");

  private final ChangeTeller applier = new ChangeTeller("holdfast-config-changed");
  private final ChangeTeller observers = new ChangeTeller("holdfast-config-observers");

  private final ChangeTeller publisher = new ChangeTeller("holdfast-config-publisher");

  /**
   * A rejected change: {@code target}, such as a bean or field, keeps its previous values for this
   * reason.
   */
  public record Rejected(long revision, String target, String reason) {}

  /**
   * The rejections that observers have not been notified of yet, by the name of the rejecting bean
   * or field. While observers are busy, a later rejection replaces an earlier one.
   */
  private final Map<String, Rejected> unnotified = new ConcurrentHashMap<>();

  /**
   * By property: supplies the reason if the application uses only part of its value, as when one of
   * several feature flags is invalid.
   */
  private final Map<String, Supplier<Optional<String>>> partialUses = new ConcurrentHashMap<>();

  private volatile Outcome outcome = Outcome.APPLIED;

  private final AtomicReference<Snapshots> latest = new AtomicReference<>(Snapshots.NONE);
  private volatile Optional<ChangeLoop> loop = Optional.empty();

  /**
   * The latest result of the {@link ChangeLoop}. Accessed first by the thread that starts the
   * application, and afterwards only by the thread that applies changes.
   */
  private ChangeLoop.Result last;

  protected abstract List<? extends LiveStore> stores();

  /**
   * Returns the map key under which the store records this applier's outcome (rejected values,
   * required restarts). If several appliers use one store, each needs its own key. The default, the
   * store itself, suits a single applier.
   */
  protected Object part(LiveStore store) {
    return store;
  }

  /**
   * Starts the threads that apply changes, beginning with those that have arrived so far.
   *
   * @param start the values that the application has started with, and their outcome
   * @param onApplied gets the accepted part of each change, which may be empty. A property that
   *     needs a restart is included, with its previous value as both values
   */
  public final void begin(
      Adapter adapter,
      Findings findings,
      ChangeLoop.Result start,
      Consumer<Rejected> onRejected,
      Consumer<Change> onApplied) {
    last = start;
    report(start);
    latest.updateAndGet(arrived -> start.offered().with(arrived.byStore()));
    ChangeLoop own =
        new ChangeLoop(
            adapter,
            findings,
            start.offered(),
            latest::get,
            () -> publisher.accept(Change.none(0)));
    loop = Optional.of(own);
    publisher.begin(change -> own.publishDuringCommit());
    observers.begin(
        change -> {
          for (String target : new TreeSet<>(unnotified.keySet())) {
            onRejected.accept(unnotified.remove(target));
          }
          onApplied.accept(change);
        });
    unnotified.values().stream()
        .findAny()
        .ifPresent(one -> observers.accept(Change.none(one.revision())));
    applier.begin(
        change -> {
          ChangeLoop.Result before = last;
          try {
            own.apply(this::report);
          } catch (RuntimeException | Error failure) {
            LOG.log(System.Logger.Level.WARNING, "a configuration change was not applied", failure);
            report(new ChangeLoop.Result(latest.get(), before.accepted(), failed(failure)));
          }
          observers.accept(
              Change.between(before.accepted(), last.accepted()).with(deferredSince(before)));
        });
  }

  /** Returns the properties that have got a new stored value for which they need a restart. */
  private Map<String, Change.Difference> deferredSince(ChangeLoop.Result before) {
    Set<String> required = last.outcome().restartRequired();
    Map<String, Change.Difference> properties = new HashMap<>();
    if (!required.isEmpty()) {
      Set<String> news = new HashSet<>(required);
      news.removeAll(before.outcome().restartRequired());
      before.offered().changedIn(last.offered()).stream()
          .filter(required::contains)
          .forEach(news::add);
      Change.between(last.accepted(), last.offered())
          .properties()
          .forEach(
              (name, one) -> {
                if (news.contains(name)) {
                  properties.put(
                      name, new Change.Difference(one.before(), one.before(), one.source()));
                }
              });
    }
    return properties;
  }

  /**
   * Returns the outcome to report if applying a change has thrown unexpectedly, so that the health
   * check does not show the change as applied.
   */
  private Outcome failed(Throwable failure) {
    Map<String, String> reason =
        Map.of(
            Outcome.UNEXPECTED_FAILURE,
            "a change was not applied: " + failure.getClass().getName());
    return new Outcome(reason, outcome.restartRequired(), false, false);
  }

  private void report(ChangeLoop.Result result) {
    Snapshots before = last.offered();
    Snapshots after = result.offered();
    last = result;
    Outcome next = result.outcome();
    for (LiveStore store : stores()) {
      next = next.withKeys(store.problems());
    }
    // Skip the check for partly invalid values during startup. The check looks up properties, and a
    // lookup at startup would be mistaken for application code that reads a property only once.
    // Later changes to that property would then be reported as needing a restart.
    if (loop.isPresent()) {
      next = next.withKeys(partlyApplied());
    }
    long revision = after.revision();
    Map<String, String> known = outcome.rejected();
    next.rejected()
        .forEach(
            (target, reason) -> {
              if (!reason.equals(known.get(target))) {
                unnotified.put(target, new Rejected(revision, target, reason));
              }
            });
    outcome = next;
    for (LiveStore store : stores()) {
      store.outcomes.put(part(store), next, before.of(store).revision());
      if (next.startable()) {
        store.saveIfLive(after.of(store));
      }
    }
  }

  private Map<String, String> partlyApplied() {
    Map<String, String> reasons = new HashMap<>();
    partialUses.forEach(
        (property, problem) ->
            problem
                .get()
                .ifPresent(reason -> reasons.put(Outcome.partlyApplied(property), reason)));
    return reasons;
  }

  /**
   * Registers a check for a property of which the application may use only a part, as when it skips
   * one invalid feature flag. While the check returns a reason, the property is reported as
   * rejected.
   *
   * @param problem called after each change; returns the reason, or empty if the whole value is
   *     used. Any text after a colon is kept out of the report to the store.
   */
  public final void reportPartialUse(String property, Supplier<Optional<String>> problem) {
    partialUses.put(property, problem);
    applier.accept(Change.none(0));
  }

  /**
   * Clears the rejections and restart requirements that this applier has reported, because the
   * objects that it updates no longer get live updates.
   */
  public final void withdraw() {
    stores()
        .forEach(
            store -> store.outcomes.put(part(store), Outcome.APPLIED, store.snapshot().revision()));
  }

  @Override
  public void changed(Change change) {
    latest.updateAndGet(earlier -> earlier.with(change.snapshots()));
    applier.accept(change);
    loop.ifPresent(ChangeLoop::arrived);
  }

  @Override
  public boolean hasApplied() {
    return applier.isIdle();
  }

  /**
   * Returns whether all changes are applied and all observers notified. One thread applies changes
   * and another notifies observers, and each may pass work to the other before it becomes idle.
   * That is why the first thread is checked again after the second.
   */
  @Override
  public boolean hasTold() {
    return applier.isQuiet() && observers.isQuiet() && hasApplied();
  }

  @Override
  public Optional<Outcome> settled() {
    return stores().stream().allMatch(LiveStore::hasTold) && hasApplied()
        ? Optional.of(outcome)
        : Optional.empty();
  }

  @Override
  public Outcome outcome() {
    return outcome;
  }

  @Override
  public Duration lag() {
    return applier.lag();
  }

  @Override
  public Duration age() {
    return stores().stream()
        .map(LiveStore::age)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  @Override
  public List<Evidence> evidence() {
    return stores().stream().flatMap(store -> store.evidence().ofRecentChanges().stream()).toList();
  }

  @Override
  public List<StoreStatus> connections() {
    return stores().stream().map(LiveStore::status).toList();
  }
}
