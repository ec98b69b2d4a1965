package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.status.ApplicationStatus;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Applies changes to an application on one thread, and passes the outcome on: to the saved values,
 * the instance report and, on another thread, the observers. Thread-safe.
 */
public abstract class ChangeApplier implements ChangeListener, ApplicationStatus {
  private final ChangeTeller applier = new ChangeTeller("holdfast-config-changed");
  private final ChangeTeller observers = new ChangeTeller("holdfast-config-observers");

  /** A part of the application that has kept its values, with the reason. */
  public record Rejection(long revision, String target, String reason) {}

  /** New rejections by target. While observers are busy, a later one replaces an earlier one. */
  private final Map<String, Rejection> unnotified = new ConcurrentHashMap<>();

  private volatile Outcome outcome = Outcome.APPLIED;

  protected abstract List<? extends LiveStore> stores();

  /** Starts with the changes that have arrived so far. {@code apply} calls {@link #publish}. */
  public final void begin(
      Consumer<Change> apply, Consumer<Rejection> onRejected, Consumer<Change> onApplied) {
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
          try {
            apply.accept(change);
          } finally {
            observers.accept(change);
          }
        });
  }

  /** The outcome of an unexpected failure: the health check must not say that all is applied. */
  public final Outcome failed(Throwable failure) {
    Map<String, String> reason =
        Map.of("holdfast-config", "a change was not applied: " + failure.getClass().getName());
    return new Outcome(reason, outcome.restartRequired(), false, false);
  }

  /** Records what the application has made of the change between two snapshots of each store. */
  public final void publish(
      Outcome ofApplication,
      Map<LiveStore, ConfigSnapshot> before,
      Map<LiveStore, ConfigSnapshot> after) {
    Outcome next = ofApplication;
    for (LiveStore store : stores()) {
      next = next.withKeys(store.problems());
    }
    long revision = after.values().stream().mapToLong(ConfigSnapshot::revision).max().orElse(0);
    Map<String, String> known = outcome.rejected();
    next.rejected()
        .forEach(
            (target, reason) -> {
              if (!reason.equals(known.get(target))) {
                unnotified.put(target, new Rejection(revision, target, reason));
              }
            });
    outcome = next;
    for (LiveStore store : stores()) {
      store.report(next, before.get(store).revision());
      if (next.startable()) {
        store.saveIfLive(after.get(store));
      }
    }
  }

  @Override
  public void changed(Change change) {
    applier.accept(change);
  }

  @Override
  public boolean hasApplied() {
    return applier.isIdle();
  }

  /** In this order: each may hand on to the other before it is quiet. */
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
    return stores().stream().flatMap(store -> store.recentEvidence().stream()).toList();
  }

  @Override
  public List<StoreStatus> connections() {
    return stores().stream().map(LiveStore::status).toList();
  }
}
