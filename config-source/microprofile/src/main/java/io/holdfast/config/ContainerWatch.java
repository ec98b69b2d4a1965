package io.holdfast.config;

import io.holdfast.config.core.Change;
import io.holdfast.config.core.ChangeApplier;
import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.StartAttempt;
import io.holdfast.config.core.ValueSaver;
import io.holdfast.config.core.apply.ChangeLoop;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.rollout.JvmExit;
import io.holdfast.config.core.rollout.ReadinessCheck;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.core.status.ErrorSources;
import io.holdfast.config.internal.FollowedStores;
import io.holdfast.config.internal.Follower;
import io.holdfast.config.internal.evidence.Reads;
import io.holdfast.config.internal.framework.Frameworks;
import io.holdfast.config.internal.schema.Application;
import io.holdfast.config.internal.schema.RunningSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;

/**
 * Passes changes to the beans of a container, and passes the outcome to the local cache, the
 * instance report and the observers. Thread-safe.
 */
final class ContainerWatch extends ChangeApplier implements FollowedStores {
  private final List<HoldfastConfigSource> sources;
  private final Config config;

  ContainerWatch(Config config) {
    this.config = config;
    this.sources = HoldfastConfigSource.among(config);
  }

  @Override
  protected List<MicroProfileStore> stores() {
    return sources.stream().map(HoldfastConfigSource::store).toList();
  }

  @Override
  public void makeMappingsLive() {
    MappingSources.install(config);
  }

  @Override
  public void follow(
      Follower follower, List<Config> ofModules, Executor changes, Executor observers) {
    Frameworks.probe(config);
    if (RuntimeKind.isQuarkus()) {
      Frameworks.probeQuarkus(ContainerWatch.class.getClassLoader());
    }
    Snapshots first = Snapshots.NONE;
    for (HoldfastConfigSource source : sources) {
      MicroProfileStore store = source.store();
      HiddenSources.warn(config, source);
      store.reads().starting();
      source.setReaders(follower.readers());
      store.saver().ifPresent(ValueSaver::leaveToFollower);
      Runnable registration =
          () -> {
            store.awaitPublications();
            source.addContainer(this);
          };
      first = first.with(Map.of(store, store.replay(registration, this)));
    }
    ContainerAdapter adapter = new ContainerAdapter(follower, config, ofModules, changes);
    ChangeLoop.Result start = new ChangeLoop.Result(first, first, adapter.start(first));

    if (follower.hasDeferredChecks()) {
      changed(Change.none(first.revision()));
    }
    begin(
        adapter,
        follower.findings(),
        start,
        one -> follower.rejected(new ConfigRejected(one.revision(), one.target(), one.reason())),
        change -> observers.execute(() -> announce(change, follower)));
  }

  /**
   * Notifies the observers. One that reads a held-back property again shows that its own startup
   * read needs no restart, so watches are notified of such a property too.
   */
  private void announce(Change change, Follower follower) {
    Set<String> restartRequired = outcome().restartRequired();
    Map<String, Change.Difference> deferred = new HashMap<>(change.properties());
    deferred.keySet().retainAll(restartRequired);
    if (!deferred.isEmpty()) {
      for (HoldfastConfigSource source : sources) {
        source.store().reads().examineAgain(deferred.keySet());
      }
      sources.get(0).published(Change.none(change.revision()).with(deferred));
    }
    follower.applied(ConfigChanged.of(change, restartRequired));
  }

  @Override
  public boolean isSameAs(FollowedStores other) {
    return other instanceof ContainerWatch watch && stores().equals(watch.stores());
  }

  @Override
  public void applyAgain() {
    changed(Change.none(0));
  }

  @Override
  public void startupEnded() {
    stores().forEach(MicroProfileStore::startupEnded);
  }

  @Override
  public List<Reads.Reader> onceReaders(String name) {
    return sources.stream()
        .flatMap(source -> source.onceReaders(name, Long.MAX_VALUE, false).stream())
        .toList();
  }

  @Override
  public ListedProperties listed() {
    return sources.get(0).store().listed;
  }

  @Override
  public Optional<String> textAtStart(String name) {
    return sources.get(0).textAtStart(name);
  }

  @Override
  public void publishSchema(Supplier<List<Application>> application) {
    for (HoldfastConfigSource source : sources) {
      source
          .store()
          .publisher()
          .ifPresent(
              publisher ->
                  publisher.start(
                      new RunningSchema(
                          application, source, () -> source.readers().liveSettings())));
    }
  }

  @Override
  public void joinRollouts(Supplier<List<ReadinessCheck>> checks) {
    stores().forEach(store -> store.rollouts().attach(checks, ErrorSources.standard()));
  }

  @Override
  public void close(boolean withStores) {
    // Decide whether an application server is undeploying the application. The withStores parameter
    // normally means that. On Quarkus it is true for an ordinary shutdown too, because Quarkus's
    // class loader looks like an application server's.
    boolean undeployed = withStores && !RuntimeKind.isQuarkus();
    sources.forEach(source -> source.removeListener(this));

    stores().forEach(store -> store.attempt().ifPresent(StartAttempt::stop));
    stores().forEach(store -> store.rollouts().leave(undeployed));
    stores().forEach(LiveStore::flush);
    if (withStores) {
      sources.forEach(HoldfastConfigSource::close);
      stores().forEach(LiveStores::close);
    } else if (JvmExit.hasBegun()) {
      // The JVM is exiting, so close the stores, which deletes this instance's status report. Other
      // shutdown hooks can still read the last values.
      stores().forEach(MicroProfileStore::close);
    } else {
      // The next container of this JVM may use the same Config, and must start with the stored
      // values.
      stores().forEach(MicroProfileStore::endPublications);
    }
  }
}
