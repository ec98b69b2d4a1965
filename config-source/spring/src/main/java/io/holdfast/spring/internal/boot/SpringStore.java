package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.Change;
import io.holdfast.config.core.ChangeApplier;
import io.holdfast.config.core.ChangeListener;
import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.StartAttempt;
import io.holdfast.config.core.ValueSaver;
import io.holdfast.config.core.apply.ChangeLoop;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.rollout.ReadinessCheck;
import io.holdfast.config.core.schema.SchemaPublisher;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.status.ApplicationStatus;
import io.holdfast.config.core.status.EvidenceSource;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.driver.shared.internal.SharedSettings;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.spring.ConfigRejectedEvent;
import io.holdfast.spring.HoldfastConfig;
import io.holdfast.spring.internal.live.Updater;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.context.ApplicationEventPublisher;

/** A Spring application's connection to the store, which applies its changes. Thread-safe. */
public final class SpringStore extends LiveStore implements HoldfastConfig {
  private static final Duration CATCH_UP = Duration.ofSeconds(10);

  private final SourceSettings settings;
  private final Updater updater;
  private final Applier applier = new Applier();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicBoolean begun = new AtomicBoolean();
  private final EvidenceSource evidence = new Examiner();
  private volatile boolean following;
  private volatile boolean ready;

  /** The snapshot that the application has started with. */
  private ConfigSnapshot offered = ConfigSnapshot.EMPTY;

  private SpringStore(SourceSettings settings, Updater updater) {
    super(settings);
    this.settings = settings;
    this.updater = updater;
    updater.evidence().overrideWith(settings.listed());
  }

  /**
   * Opens the store. The application starts with the values of one revision; later changes are held
   * back until {@link #started}.
   */
  static SpringStore opened(SourceSettings settings, Updater updater) {
    SpringStore store = new SpringStore(settings, updater);
    store.open(Optional.empty(), Optional.empty(), true);
    store.saver().ifPresent(ValueSaver::leaveToFollower);
    store.offered = store.replay(() -> store.following = true, store.applier);
    updater.startWith(store.offered, store::wake);
    return store;
  }

  private final class Applier extends ChangeApplier {
    @Override
    protected List<SpringStore> stores() {
      return List.of(SpringStore.this);
    }
  }

  private void wake() {
    applier.changed(Change.none(revision()));
  }

  /**
   * Begins to apply changes, and publishes the application's schema if that is enabled. A later
   * call, after another Spring context has started, only replaces the schema.
   */
  public void started(
      ApplicationEventPublisher events,
      Supplier<List<ReadinessCheck>> checks,
      SchemaPublisher.Derivation schema) {
    if (begun.getAndSet(true)) {
      publisher().ifPresent(publisher -> publisher.replace(schema));
      return;
    }
    Snapshots first = new Snapshots(Map.of(this, offered));
    applier.begin(
        updater,
        updater.findings(),
        new ChangeLoop.Result(first, first, Outcome.APPLIED),
        one ->
            events.publishEvent(
                new ConfigRejectedEvent(one.revision(), one.target(), one.reason())),
        change -> updater.notifyListeners(events, change.names()));
    rollouts().attach(checks, SpringErrors.sources(updater.contexts().withAncestors()));
    publisher().ifPresent(publisher -> publisher.start(schema));
    // Count the start as successful now, so that a slow or failing ApplicationRunner does not count
    // as a failed start.
    attempt().ifPresent(own -> own.startedAfter(Duration.ZERO, () -> true));
    if (attempt().filter(StartAttempt::isBriefFallback).isPresent()) {
      awaitCurrentValues();
    }
  }

  /**
   * Waits until the store's current values are applied, after the application has started with the
   * values of its last successful start. The wait has a time limit, because applying the values may
   * call a setter that itself waits for startup to finish.
   */
  private void awaitCurrentValues() {
    long deadlineNanos = System.nanoTime() + CATCH_UP.toNanos();
    while ((isFallback(snapshot()) || !hasTold() || !applier.hasApplied())
        && deadlineNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  /**
   * Marks the application as ready. Called when its {@code ApplicationRunner}s have returned, or
   * have run so long that they are taken to be its main work.
   */
  public void ready() {
    ready = true;
    rollouts().started();
    // Analyze the beans now, so that the first change is not delayed by that.
    wake();
  }

  /**
   * Called when the application stops. If the stop was not {@code requested}, a rollout whose
   * changes this instance has applied counts it as a failure.
   */
  public void stop(boolean requested) {
    if (!stopped.getAndSet(true)) {
      following = false;
      attempt().ifPresent(own -> own.stop(requested));
      rollouts().leave(requested);
      flush();
      close();
    }
  }

  /** The settings for further connections with the same URL and credentials. */
  public SharedSettings sharedSettings() {
    return settings.shared();
  }

  public Updater updater() {
    return updater;
  }

  /**
   * Reports a property as rejected while only a part of its value is in use, such as a feature flag
   * document with some invalid flags. {@code problem} returns the reason, or empty if the whole
   * value is in use.
   */
  public void reportPartialUse(String property, Supplier<Optional<String>> problem) {
    applier.reportPartialUse(property, problem);
  }

  public ApplicationStatus applicationStatus() {
    return applier;
  }

  @Override
  protected Stream<ChangeListener> readers() {
    return following ? Stream.of(applier) : Stream.empty();
  }

  @Override
  protected EvidenceSource evidence() {
    return evidence;
  }

  private final class Examiner implements EvidenceSource {
    @Override
    public List<Evidence> ofRecentChanges() {
      return updater.evidence().ofRecentChanges();
    }

    @Override
    public List<Evidence> ofRun(
        String run, Function<ConfigSnapshot, Map<String, Optional<String>>> concerned) {
      ConfigSnapshot present = snapshot();
      return updater.evidence().ofRollout(concerned.apply(present), present);
    }

    @Override
    public Set<String> readOnce() {
      return updater.readOnce();
    }

    @Override
    public Optional<Function<String, Evidence>> ofStored() {
      return ready && following ? Optional.of(updater.evidence()::of) : Optional.empty();
    }
  }

  @Override
  public long revision() {
    return snapshot().revision();
  }

  @Override
  public boolean isIdle() {
    return hasTold() && applier.hasTold();
  }

  @Override
  public Map<String, String> rejected() {
    return applier.outcome().published();
  }

  @Override
  public Set<String> restartRequired() {
    return applier.outcome().restartRequired();
  }
}
