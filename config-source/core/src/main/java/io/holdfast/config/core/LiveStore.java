package io.holdfast.config.core;

import static io.holdfast.config.core.StatusTracker.isTimeout;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.keys.Overlays;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.keys.StoredKeys;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.rollout.Candidate;
import io.holdfast.config.core.rollout.OverlayGate;
import io.holdfast.config.core.rollout.Participant;
import io.holdfast.config.core.schema.SchemaPublisher;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.status.EvidenceSource;
import io.holdfast.config.core.status.InstanceReport;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.config.core.status.OwnWrites;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The one watch behind a source, and the snapshot that it keeps current.
 *
 * <p>Each change of the store becomes one new snapshot, swapped in as a whole. While the store is
 * away the last snapshot stays, and that is logged once. Each library has a subclass, which
 * connects it to the application. Thread-safe.
 */
public abstract class LiveStore implements AutoCloseable {
  private static final System.Logger LOG = Loggers.named("LiveStore");

  private final SourceSettings settings;
  private final Connection connection;
  private final String endpoints;
  private final SavedValuesEnvelope seal;
  private final StartHold hold;
  private final OverlayGate gate;
  private final StoreWatch watch;
  private final KeyLimit limit;

  /** Guards itself and the next three fields, and is taken before this object's own lock. */
  private final StoredKeys keys;

  private final Overlays overlays;
  private long keysRevision;
  private SourceKeys source = SourceKeys.NONE;

  /** Why the store is ignored, while it lacks the expected name. */
  private volatile Optional<String> wrongStore = Optional.empty();

  private final CountDownLatch loaded = new CountDownLatch(1);
  private final CountDownLatch loadedOrRefused = new CountDownLatch(1);
  private volatile ConfigSnapshot told = ConfigSnapshot.EMPTY;
  private volatile ConfigSnapshot snapshot = ConfigSnapshot.EMPTY;
  private volatile Optional<Throwable> lastFailure = Optional.empty();
  private final Optional<ValueSaver> saver;
  public final SavedServices savedServices;
  private final Optional<InstanceReport> report;
  private final Optional<SchemaPublisher> publisher;

  /** From an earlier run, for a start without the store. */
  private volatile Optional<SavedValues.Saved> saved = Optional.empty();

  /** The keys that are unreadable, or too many, each with the reason. */
  private volatile Map<String, String> problems = Map.of();

  /** What the application began with, until a container has caught up from there. */
  private Optional<ConfigSnapshot> initial = Optional.empty();

  /** Whether a container reports the outcome of changes. */
  private volatile boolean followed;

  final Outcomes outcomes = new Outcomes(this::report);

  private final RolloutMembership rollouts =
      new RolloutMembership(this::newParticipant, this::hasStarted);

  private final StatusTracker contact = new StatusTracker();
  private volatile boolean closed;

  protected LiveStore(SourceSettings settings) {
    this.settings = settings;
    this.keys = new StoredKeys(settings.layers(), settings.documents());
    this.overlays = new Overlays(keys, settings.layers(), settings.documents());
    this.connection = SourceConnection.open(settings);
    this.gate = OverlayGate.on(connection);
    this.hold = new StartHold(settings.lastGoodStart().isPresent());
    this.seal = CacheEncryption.envelope(settings, connection);
    this.endpoints = String.join(", ", connection.endpoints());
    this.limit = new KeyLimit(settings.keysMax());
    this.watch = new StoreWatch(connection, settings, gate, new SnapshotKeeper());
    Supplier<Layers> listed = settings.layers().following(() -> snapshot.source());
    OwnWrites writes = new OwnWrites(connection, settings, listed);
    this.report = settings.report().map(names -> newReport(writes, names));
    this.publisher = settings.schema().map(target -> new SchemaPublisher(writes, target));
    Optional<Path> cache = LocalCache.file(settings);
    this.saver = LocalCache.open(cache, settings, seal, connection);
    this.savedServices = new SavedServices(cache, seal);
  }

  private InstanceReport newReport(OwnWrites writes, InstanceReport.Names names) {
    return new InstanceReport(
        writes,
        names,
        this::hasApplied,
        this::evidence,
        () -> given().filter(values -> wrongStore.isEmpty()),
        () -> hold.between(snapshot));
  }

  /**
   * Connects and waits for the first snapshot.
   *
   * @param earlier see {@link RolloutMembership#joinAtStart}
   * @param sameStart the store of an earlier Config of this application, whose attempt is shared
   * @param container whether a container may start, and then calls {@link #replay}
   * @throws IllegalStateException if the store does not answer, unless the settings allow for that,
   *     or if a document cannot be read
   */
  protected final void open(
      Optional<RolloutMembership> earlier, Optional<LiveStore> sameStart, boolean container) {
    LOG.log(
        System.Logger.Level.INFO,
        "Holdfast config source: store {0}, profiles {1}, layers {2}",
        endpoints,
        settings.layers().profiles(),
        settings.layers());
    saved = saver.flatMap(ValueSaver::read);
    saved.ifPresent(file -> contact.savedAt(file.at()));
    if (saved.isPresent() && container) {
      saver.ifPresent(ValueSaver::awaitFollower);
    }
    watch.start();
    try {
      Optional<Long> timeout =
          new StartupWait(connection, settings)
              .until(loadedOrRefused, () -> saved.isEmpty() && advice().isEmpty());
      if (loaded.getCount() > 0 && !startsFromSaved()) {
        if (!settings.startEmpty()) {
          close();
        }
        String within = timeout.map(millis -> " within " + millis + " ms").orElse("");
        contact.startWithoutValues(settings, endpoints + within, lastFailure, advice());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      close();
      throw new IllegalStateException(
          "interrupted while waiting for the configuration store", interrupted);
    }
    if (loaded.getCount() == 0) {
      rollouts.joinAtStart(earlier, settings.startupTimeout());
    }
    beginAttempt(sameStart);
    requireDocuments();
    if (container) {
      synchronized (this) {
        initial = Optional.of(snapshot);
      }
    } else {
      attempt().ifPresent(StartAttempt::runsWithoutContainer);
      rollouts.startedWithoutContainer();
    }
  }

  /** Runs after the attempt has begun, so that the next one can use the last good start. */
  private void requireDocuments() {
    Optional<String> lost;
    synchronized (keys) {
      lost = overlays.lostDocument();
    }
    if (lost.isPresent() && attempt().filter(StartAttempt::isFallback).isEmpty()) {
      close();
      attempt().ifPresent(one -> one.stop(false));
      throw new IllegalStateException(lost.get());
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for the end of the attempt.
  private void beginAttempt(Optional<LiveStore> sameStart) {
    Optional<StartAttempt> attempt = Optional.empty();
    if (hold.isPending()) {
      boolean ofStore = loaded.getCount() == 0 && snapshot.source().retained().isEmpty();
      attempt =
          sameStart.isPresent()
              ? sameStart.get().attempt()
              : new StartChooser(connection, settings, seal)
                  .begin(snapshot, ofStore, !rollouts.pendingStart().isDone());
    }
    if (attempt.filter(StartAttempt::holdsValues).isEmpty()) {
      hold.skip(attempt);
      given().ifPresent(hold::noticed);
      return;
    }
    synchronized (this) {
      snapshot = hold.begin(attempt.get(), snapshot);
      told = snapshot;
    }
    attempt.get().ended().thenRun(this::endAttempt);
  }

  /** Gives the application the current values as a live change. */
  private synchronized void endAttempt() {
    ConfigSnapshot current = hold.withheld().orElseThrow();
    ConfigSnapshot former = snapshot;
    if (!closed && loaded.getCount() == 0) {
      replace(current, former.differences(current), false, problems);
    } else if (!closed) {
      // These are the saved values, which must not pass for a listing of the store.
      snapshot = current;
      tellReaders(
          Change.between(this, former, current, former.differences(current), System.nanoTime()));
      told = current;
    }
    hold.end();
  }

  /** The attempt to start, unless the instance starts as it would without a last good start. */
  public Optional<StartAttempt> attempt() {
    return hold.attempt();
  }

  /** Whether the readers are also notified of a revision that changes no property. */
  protected boolean needsEveryRevision() {
    return false;
  }

  /** Whether the instance has started with these values in place of the current ones. */
  public boolean isFallback(ConfigSnapshot values) {
    return !hold.maySave(values);
  }

  /** What receives the changes at present. */
  protected abstract Stream<? extends ChangeListener> readers();

  /** Notes a change that the application can notice, before lookups see it. */
  protected void changing(
      ConfigSnapshot former, ConfigSnapshot next, List<String> names, boolean ofRollout) {}

  protected abstract EvidenceSource evidence();

  /** False while the runtime continues its start after the application's startup code. */
  protected boolean hasStarted() {
    return true;
  }

  private Optional<Participant> newParticipant() {
    return report
        .filter(instance -> settings.rollouts())
        .map(own -> new Participant(connection, own, new Overlaid(), gate, settings.restart()));
  }

  public RolloutMembership rollouts() {
    return rollouts;
  }

  /**
   * Registers a container's listener, and gives it what has changed since the store was opened.
   *
   * @return the snapshot before that change
   */
  public synchronized ConfigSnapshot replay(Runnable registration, ChangeListener listener) {
    ConfigSnapshot first = initial.orElse(snapshot);
    initial = Optional.empty();
    followed = true;
    registration.run();
    Set<String> names = first.differences(snapshot);
    if (first.revision() != snapshot.revision() || !names.isEmpty()) {
      listener.changed(Change.between(this, first, snapshot, names, System.nanoTime()));
    }
    return first;
  }

  Map<String, String> problems() {
    return problems;
  }

  /** Passes to the instance report what became of the change after the given revision. */
  private void report(Outcome outcome, long revisionBefore) {
    report.ifPresent(instance -> instance.applied(outcome, revisionBefore));
  }

  /** Saves values that have proved usable, unless they are the saved ones or there are none. */
  void saveIfLive(ConfigSnapshot usable) {
    if (loaded.getCount() == 0 && usable.revision() > 0 && hold.maySave(usable)) {
      saver.ifPresent(file -> file.save(usable));
    }
  }

  /** The report may ask before the subclass is constructed. */
  private boolean hasApplied() {
    return loadedOrRefused.getCount() == 0
        && !hold.isPending()
        && hasTold()
        && readers().allMatch(ChangeListener::hasApplied);
  }

  public Outcome outcome() {
    return outcomes.combined();
  }

  /** Uses the values of an earlier run, if there are any and the store has not come meanwhile. */
  private synchronized boolean startsFromSaved() {
    // A refusal does not pass like an outage, so a job would work with old values for good.
    boolean refused = settings.localCache() && !settings.startEmpty() && advice().isPresent();
    if (saved.isEmpty() || refused || loaded.getCount() == 0) {
      return loaded.getCount() == 0;
    }
    snapshot = saved.get().snapshot();
    told = snapshot;
    String ifSlow = loadedOrRefused.getCount() > 0 ? StatusTracker.RAISE_TIMEOUT : "";
    String state = wrongStore.isPresent() ? "is ignored" : StatusTracker.describe(lastFailure);
    String cause = lastFailure.map(Throwable::getMessage).orElse("timed out");
    contact.startFromCache(endpoints + " " + state, saved.get(), cause + advice().orElse(ifSlow));
    return true;
  }

  /** The remedy, if the store has refused the credentials or denied a layer. */
  private Optional<String> advice() {
    return lastFailure.flatMap(failure -> StatusTracker.advice(failure, watch.layers()));
  }

  protected final void tellReaders(Change change) {
    readers().forEach(reader -> reader.changed(change));
  }

  /** The values in force, unless they are saved ones, or there are none yet. */
  public synchronized Optional<ConfigSnapshot> given() {
    return loaded.getCount() == 0 ? Optional.of(snapshot).filter(hold::maySave) : Optional.empty();
  }

  public Optional<SchemaPublisher> publisher() {
    return publisher;
  }

  public Optional<ValueSaver> saver() {
    return saver;
  }

  public Duration age() {
    return contact.age();
  }

  public ConfigSnapshot snapshot() {
    return snapshot;
  }

  public String endpoints() {
    return endpoints;
  }

  public StoreStatus status() {
    return contact.status(endpoints, snapshot, wrongStore.isPresent(), hold.between(snapshot));
  }

  /** The application ends. A short job may have neither published nor saved anything yet. */
  public void flush() {
    publisher.filter(one -> contact.isConnected()).ifPresent(SchemaPublisher::awaitFirstAttempt);
    saver.ifPresent(ValueSaver::write);
  }

  /** Leaves the rollouts and removes the report. The values still follow the store. */
  public void stopReporting() {
    rollouts.close();
    report.ifPresent(InstanceReport::close);
  }

  @Override
  public void close() {
    closed = true;
    stopReporting();
    publisher.ifPresent(SchemaPublisher::close);
    connection.close();
    saver.ifPresent(ValueSaver::close);
  }

  /**
   * Makes what the keys and the overlays say now the values in effect, as far as they fit.
   *
   * @return the properties that have changed
   */
  private List<String> swap() {
    overlays.reached(keysRevision);
    if (wrongStore.isPresent()) {
      return keepStored(Map.of(ConfigSetting.STORE_NAME.key(), wrongStore.get()));
    }
    boolean fits = keys.size() <= limit.max();
    contact.takesOver(fits && source.retained().isEmpty());
    if (fits) {
      return takeOver();
    }
    String tooMany = limit.exceeded(keys.size(), keysRevision, snapshot.revision());
    LOG.log(System.Logger.Level.ERROR, tooMany);
    lastFailure = Optional.of(new IllegalStateException(tooMany));
    return keepStored(limit.rejection());
  }

  private List<String> keepStored(Map<String, String> reasons) {
    if (snapshot.beneath().isPresent()) {
      // A rollback must not have to wait until the store is followed again.
      return replace(snapshot.stored(), Set.of(), true, reasons);
    }
    reject(reasons);
    return List.of();
  }

  private List<String> takeOver() {
    Map<String, Optional<StoredProperty>> updates = keys.takeUpdates();
    overlays.follow(source);
    boolean otherOverlays = overlays.takeChanged();
    boolean fits = overlays.size() <= limit.max();
    Map<String, String> present = fits ? overlays.problems() : limit.rejection();
    // Under the lock, since the saved values may become the snapshot until the first listing.
    synchronized (this) {
      ConfigSnapshot next = ofKeys().with(keysRevision, updates).from(source);
      if (hold.withholds(next)) {
        loaded.countDown();
        reject(present);
        return List.of();
      }
      if (fits && !overlays.isEmpty()) {
        boolean same = snapshot.beneath().isPresent() && !otherOverlays && updates.isEmpty();
        next = same ? snapshot.above(next) : overlays.onTopOf(next);
      }
      return replace(next, updates.keySet(), otherOverlays, present);
    }
  }

  /** What the stored keys gave when they were last taken over. */
  private ConfigSnapshot ofKeys() {
    return hold.withheld().orElseGet(() -> snapshot.stored());
  }

  /**
   * @param touched the stored properties that may have changed
   * @param otherOverlays whether an overlay has come or gone: a promotion changes no property, but
   *     its values are to be saved
   */
  private synchronized List<String> replace(
      ConfigSnapshot next,
      Set<String> touched,
      boolean otherOverlays,
      Map<String, String> present) {
    long arrivedNanos = System.nanoTime();
    ConfigSnapshot former = snapshot;
    boolean overlaid = former.beneath().isPresent() || next.beneath().isPresent();
    List<String> names =
        (overlaid ? former.differences(next) : touched)
            .stream().filter(name -> former.differsIn(name, next)).toList();
    boolean changed = !names.isEmpty() || otherOverlays || former.mayMove(touched, next);
    // The saver first: whoever reads a new value may end the application at once.
    boolean first = loaded.getCount() > 0;
    if (first && former.revision() > 0 && !changed) {
      // The saved values are still those of the store, and no longer old.
      saver.ifPresent(file -> file.save(next));
    } else if (first || changed) {
      saver.ifPresent(file -> file.offer(next));
    } else if (present.isEmpty()) {
      saver.ifPresent(file -> file.refresh(next.stored()));
    }
    if (changed && readers().findAny().isPresent()) {
      changing(former, next, names, otherOverlays);
    }
    snapshot = next;
    loaded.countDown();
    hold.noticed(next);
    boolean otherProblems = replaceProblems(present, first ? next : former);
    // At the start there is nobody to tell, and every property is new.
    if ((changed || otherProblems || needsEveryRevision()) && readers().findAny().isPresent()) {
      tellReaders(Change.between(this, former, next, names, arrivedNanos));
    }
    told = next;
    return names;
  }

  /** Returns whether they differ from the former ones. */
  private boolean replaceProblems(Map<String, String> present, ConfigSnapshot before) {
    if (present.equals(problems)) {
      return false;
    }
    problems = present;
    if (!followed) {
      outcomes.put(this, Outcome.APPLIED.withKeys(present), before.revision());
    }
    return true;
  }

  /** Keeps the snapshot, and reports why. */
  private synchronized void reject(Map<String, String> reasons) {
    if (replaceProblems(reasons, snapshot)) {
      tellReaders(Change.none(snapshot.revision()));
    }
  }

  /** Whether the listeners have been given the current snapshot. */
  @SuppressWarnings("ReferenceEquality") // An overlay changes the snapshot, and not its revision.
  public boolean hasTold() {
    return told == snapshot;
  }

  /** What rollouts do with this store's values. */
  private final class Overlaid implements Candidate {
    @Override
    public boolean reads(Bytes key) {
      return watch.layers().contains(key) || key.equals(settings.layers().listKey());
    }

    @Override
    public Optional<Future<?>> loadLayers(String run, List<KeyChange> changes) {
      return overlays.layersOf(changes).map(layers -> watch.include(run, layers));
    }

    @Override
    public Set<String> overlay(String run, List<KeyChange> changes) {
      synchronized (keys) {
        if (wrongStore.isEmpty()) {
          overlays.add(run, changes);
        }
        return Set.copyOf(swap());
      }
    }

    @Override
    public void removeOverlay(String run, long revision) {
      synchronized (keys) {
        overlays.endAt(run, revision);
        swap();
      }
      if (revision == 0) {
        watch.exclude(run);
      }
    }

    @Override
    public boolean isOverlaid() {
      return snapshot.beneath().isPresent();
    }

    @Override
    public boolean isQuiet() {
      return loaded.getCount() == 0 && hasTold() && readers().allMatch(ChangeListener::hasTold);
    }

    @Override
    public Outcome outcome() {
      return outcomes.combined();
    }

    @Override
    public List<Evidence> evidence(String run) {
      return LiveStore.this
          .evidence()
          .ofRun(
              run,
              present -> {
                synchronized (keys) {
                  return overlays.concerned(run, present);
                }
              });
    }
  }

  private final class SnapshotKeeper implements StoreWatch.Receiver {
    private SourceKeys announced = SourceKeys.NONE;

    @Override
    public void onSource(SourceKeys next) {
      announced = next;
    }

    @Override
    public void onReportSpread(long millis) {
      report.ifPresent(instance -> instance.delay().spreadOver(millis));
    }

    @Override
    public ConfigSnapshot stored() {
      return loaded.getCount() == 0
          ? ofKeys()
          : saved.map(SavedValues.Saved::snapshot).orElse(ConfigSnapshot.EMPTY);
    }

    @Override
    public void onWrongStore(String reason) {
      lastFailure = Optional.of(new IllegalStateException(reason));
      contact.refused();
      synchronized (keys) {
        wrongStore = Optional.of(reason);
        swap();
      }
      loadedOrRefused.countDown();
    }

    @Override
    public void onResync(WatchResync resync) {
      boolean replaced = resync.storeReplaced() && loadedOrRefused.getCount() == 0;
      if (replaced) {
        publisher.ifPresent(SchemaPublisher::storeReplaced);
      }
      // An unreadable key finds its former properties there.
      ConfigSnapshot lastGood =
          loaded.getCount() > 0 || !announced.retained().isEmpty() || !replaced
              ? stored()
              : ConfigSnapshot.EMPTY;
      synchronized (keys) {
        if (replaced) {
          keys.forget();
          overlays.storeReplaced();
        }
        keys.replaceAll(resync.keyValues(), stored().properties().keySet(), lastGood);
        keysRevision = resync.revision();
        source = announced;
        wrongStore = Optional.empty();
        swap();
      }
      report.ifPresent(instance -> instance.runs(ofKeys().revision()));
      report.filter(any -> replaced).ifPresent(InstanceReport::storeReplaced);
      loadedOrRefused.countDown();
    }

    @Override
    public void onEvents(WatchBatch batch) {
      synchronized (keys) {
        keys.apply(batch.events());
        keysRevision = batch.revision();
        source = announced;
        swap();
      }
      if (ofKeys().revision() == batch.revision()) {
        report.ifPresent(instance -> instance.tookOver(batch));
      }
    }

    @Override
    public void onConnected(String endpoint) {
      contact.found(endpoint, snapshot, watch.layers());
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      lastFailure = Optional.of(cause);
      contact.lost(cause, snapshot, loaded.getCount() == 0);
      if (needNotWait(cause)) {
        loadedOrRefused.countDown();
      }
    }

    private boolean needNotWait(HoldfastException cause) {
      return (saved.isPresent() || settings.isOptionalInDevMode()) && !isTimeout(cause);
    }

    /** A refusal says more than a timeout before or after it. */
    @Override
    public void onRetryFailed(HoldfastException cause) {
      if (StatusTracker.isNewRefusal(cause, lastFailure)
          || (loadedOrRefused.getCount() > 0 && needNotWait(cause))) {
        onDisconnected(cause);
      }
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      if (closed || cause.isEmpty()) {
        return;
      }
      lastFailure = cause;
      contact.refused();
      LOG.log(
          System.Logger.Level.ERROR,
          "the configuration store rejected the watch; retrying every "
              + StoreWatch.REJECTED_SECONDS
              + " s"
              + advice().orElse(""),
          cause.get());
      loadedOrRefused.countDown();
    }
  }
}
