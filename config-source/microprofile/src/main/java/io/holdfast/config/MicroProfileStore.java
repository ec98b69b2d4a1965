package io.holdfast.config;

import io.holdfast.config.core.Change;
import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.RolloutMembership;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ListedProperties;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.status.EvidenceSource;
import io.holdfast.config.internal.evidence.Reads;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * An application's continuously updated copy of its stored properties, which MicroProfile config
 * sources read. Thread-safe.
 */
final class MicroProfileStore extends LiveStore {
  /**
   * The time allowed for an application server to start servlets and enterprise beans, which it
   * does after the CDI startup event.
   */
  private static final Duration REST_OF_DEPLOYMENT = Duration.ofSeconds(5);

  /**
   * The config sources that serve this store's values. They are held weakly, so that the
   * connection's threads do not keep a stopped application in memory.
   */
  private final List<WeakReference<HoldfastConfigSource>> readers = new CopyOnWriteArrayList<>();

  final ListedProperties listed;

  /** The runtime's active profiles, highest priority first. */
  final List<String> profiles;

  private final Reads reads = new Reads(RuntimeKind.isQuarkus(), this::renewOutcome);
  final CollectionReads collections = new CollectionReads();
  private final ChangeEvidence evidence = new ChangeEvidence(this, reads);

  /**
   * The snapshot that the CDI container has validated, and that lookups therefore see; null while
   * lookups read the store's values directly.
   */
  private volatile ConfigSnapshot published;

  private MicroProfileStore(SourceSettings settings) {
    super(settings);
    listed = settings.listed();
    profiles = settings.layers().runtimeProfiles();
  }

  static MicroProfileStore opened(
      SourceSettings settings, Optional<RolloutMembership> earlier, Optional<LiveStore> sameStart) {
    MicroProfileStore store = new MicroProfileStore(settings);
    store.open(earlier, sameStart, RuntimeKind.hasCdi());
    return store;
  }

  /** Returns the snapshot that lookups see. */
  ConfigSnapshot visible() {
    ConfigSnapshot accepted = published;
    return accepted != null ? accepted : snapshot();
  }

  /**
   * Adds a change listener by running {@code registration}, and returns the values that lookups see
   * at that moment. Both happen under one lock, so the first change that the listener gets starts
   * from the returned values.
   */
  synchronized ConfigSnapshot watchFrom(Runnable registration) {
    registration.run();
    return visible();
  }

  /**
   * From now on, lookups see a change only after the CDI container has validated it and called
   * {@link #publish}.
   */
  synchronized void awaitPublications() {
    published = visible();
  }

  /** Lets lookups see the store's values directly again, once no container is left. */
  synchronized void endPublications() {
    if (published != null && readers().noneMatch(HoldfastConfigSource::hasContainer)) {
      publish(snapshot());
      published = null;
    }
  }

  @Override
  protected boolean needsEveryRevision() {
    return published != null;
  }

  /** Lets lookups see these values, and notifies the watches. */
  synchronized void publish(ConfigSnapshot accepted) {
    ConfigSnapshot former = published;
    if (former != null) {
      Change change =
          Change.between(
              new Snapshots(Map.of(this, former)), new Snapshots(Map.of(this, accepted)));
      publishing(
          accepted, change.names(), former.beneath().isPresent() || accepted.beneath().isPresent());
      published = accepted;
      readers().forEach(source -> source.published(change));
    }
  }

  private void publishing(ConfigSnapshot next, Collection<String> names, boolean ofRollout) {
    reads.changed(next, names, ofRollout);
    collections.expire();
  }

  Reads reads() {
    return reads;
  }

  /**
   * Marks the end of the application's startup; called when the CDI container has run its startup
   * observers. An application server may still fail the deployment after that, and does not signal
   * its end. So outside Quarkus, the start is recorded as successful only after a delay.
   */
  void startupEnded() {
    reads.started();
    rollouts().started();
    Duration rest = RuntimeKind.isQuarkus() ? Duration.ZERO : REST_OF_DEPLOYMENT;
    attempt().ifPresent(own -> own.startedAfter(rest, this::hasStarted));
  }

  private void renewOutcome() {
    tellReaders(Change.none(snapshot().revision()));
  }

  @Override
  protected Stream<HoldfastConfigSource> readers() {
    return readers.stream().map(WeakReference::get).filter(Objects::nonNull);
  }

  /**
   * Registers a config source to be notified of changes on the watch's thread. It is held weakly.
   */
  void addReader(HoldfastConfigSource source) {
    readers.removeIf(reader -> reader.refersTo(null));
    readers.add(new WeakReference<>(source));
  }

  @Override
  protected void changing(
      ConfigSnapshot former, ConfigSnapshot next, List<String> names, boolean ofRollout) {
    evidence.changed(former, next, names, ofRollout);
    endPublications();
    if (published == null) {
      publishing(next, names, ofRollout);
    }
  }

  @Override
  protected EvidenceSource evidence() {
    return evidence;
  }

  @Override
  protected boolean hasStarted() {
    return !RuntimeKind.isQuarkusStarting();
  }
}
