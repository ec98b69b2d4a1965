package io.holdfast.config;

import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.Follower;
import io.holdfast.config.internal.Outcome;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.keys.ConfigSnapshot;
import io.holdfast.config.internal.rollout.ReadinessCheck;
import io.holdfast.config.internal.schema.Application;
import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;

/**
 * Passes changes to the beans of a container, and passes the outcome on: to the saved values, the
 * instance report and the observers. Thread-safe.
 */
final class ContainerWatch implements FollowedStores, ChangeListener {
  private final List<HoldfastConfigSource> sources;
  private final Config config;
  private final ChangeTeller applier = new ChangeTeller("holdfast-config-changed");
  private final ChangeTeller observers = new ChangeTeller("holdfast-config-observers");

  /** New rejections by target. While observers are busy, a later one replaces an earlier one. */
  private final Map<String, ConfigRejected> unnotified = new ConcurrentHashMap<>();

  private volatile Outcome outcome = Outcome.APPLIED;

  /** What the beans have. Used by the starting thread, and then by that of {@link #applier}. */
  private PinnedView applied = new PinnedView(Map.of());

  ContainerWatch(Config config) {
    this.config = config;
    this.sources = HoldfastConfigSource.among(config);
  }

  private List<LiveStore> stores() {
    return sources.stream().map(HoldfastConfigSource::store).toList();
  }

  @Override
  public void follow(Follower follower) {
    for (HoldfastConfigSource source : sources) {
      LiveStore store = source.store();
      store.reads().starting();
      source.setReaders(follower.readers());
      store.saver().ifPresent(ValueSaver::leaveToFollower);
      ConfigSnapshot first = store.replay(() -> source.addListener(this), this);
      applied = applied.with(Map.of(store, first));
    }
    if (sources.stream().anyMatch(HoldfastConfigSource::hasChangedNames)) {
      try (ConfigPin pin = ConfigPin.at(applied.snapshots())) {
        RememberedNames.renew(config);
      }
    }
    PinnedView first = applied;
    conclude(first.read(() -> follower.start(first)), Set.of(), first);
    observers.begin(change -> notify(follower, change.event()));
    if (!unnotified.isEmpty()) {
      observers.accept(ChangeTeller.Change.none(first.revision()));
    }
    if (follower.hasDeferredChecks()) {
      applier.accept(ChangeTeller.Change.none(first.revision()));
    }
    applier.begin(change -> apply(follower, change));
  }

  @Override
  public void startupEnded() {
    stores().forEach(store -> store.reads().started());
    stores().forEach(store -> store.rollouts().started());
  }

  @Override
  public List<Reads.Reader> onceReaders(String name) {
    return sources.stream()
        .flatMap(source -> source.onceReaders(name, Long.MAX_VALUE, false).stream())
        .toList();
  }

  @Override
  public Optional<String> textAtStart(String name) {
    return sources.get(0).textAtStart(name);
  }

  @Override
  public List<Evidence> evidence() {
    return stores().stream().flatMap(store -> store.evidence().ofRecentChanges().stream()).toList();
  }

  @Override
  public void publishSchema(Supplier<Application> application) {
    for (HoldfastConfigSource source : sources) {
      source.store().publisher().ifPresent(publisher -> publisher.start(application, source));
    }
  }

  @Override
  public void joinRollouts(Supplier<List<ReadinessCheck>> checks) {
    stores().forEach(store -> store.rollouts().attach(checks));
  }

  private void apply(Follower follower, ChangeTeller.Change change) {
    PinnedView before = applied;
    PinnedView after = before.with(change.snapshots());
    applied = after;
    Set<String> names = change.event().names();
    try {
      if (!names.isEmpty()) {
        try (ConfigPin pin = ConfigPin.at(before.snapshots())) {
          follower.prepare();
        }
      }
      try (ConfigPin pin = ConfigPin.at(after.snapshots())) {
        if (change.changesNames()) {
          RememberedNames.renew(config);
        }
        conclude(follower.apply(names, before, after), names, before);
      }
    } catch (RuntimeException | Error failure) {
      // Logged by the teller. The health check must not go on saying that all is applied.
      Map<String, String> reason =
          Map.of("holdfast-config", "a change was not applied: " + failure.getClass().getName());
      publish(new Outcome(reason, outcome.restartRequired(), false, false), before);
      throw failure;
    } finally {
      observers.accept(change);
    }
  }

  private void conclude(Outcome ofBeans, Set<String> names, PinnedView before) {
    Outcome all = ofBeans.with(applied.read(() -> sources.get(0).applyLogLevels(config, names)));
    for (LiveStore store : stores()) {
      all = all.withKeys(store.problems());
    }
    publish(all, before);
  }

  private void publish(Outcome next, PinnedView before) {
    Map<String, String> known = outcome.rejected();
    next.rejected()
        .forEach(
            (target, reason) -> {
              if (!reason.equals(known.get(target))) {
                unnotified.put(target, new ConfigRejected(applied.revision(), target, reason));
              }
            });
    outcome = next;
    for (LiveStore store : stores()) {
      store.report(next, before.snapshots().get(store).revision());
      if (next.startable()) {
        store.saveIfLive(applied.snapshots().get(store));
      }
    }
  }

  private void notify(Follower follower, ConfigChanged change) {
    for (String target : new TreeSet<>(unnotified.keySet())) {
      follower.rejected(unnotified.remove(target));
    }
    follower.applied(change.withRestartRequired(outcome.restartRequired()));
  }

  @Override
  public void changed(ChangeTeller.Change change) {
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
  public Duration age() {
    return HoldfastConfigSource.oldest(sources);
  }

  @Override
  public Duration lag() {
    return applier.lag();
  }

  @Override
  public void close(boolean withStores) {
    // Quarkus has a class loader like a server's, but ends its application by itself.
    boolean undeployed = withStores && !RuntimeKind.isQuarkus();
    sources.forEach(source -> source.removeListener(this));
    stores().forEach(store -> store.rollouts().leave(undeployed));
    if (withStores) {
      sources.forEach(HoldfastConfigSource::close);
      stores().forEach(LiveStores::close);
    }
  }
}
