package io.holdfast.config;

import io.holdfast.config.core.Change;
import io.holdfast.config.core.ChangeListener;
import io.holdfast.config.core.ChangeTeller;
import io.holdfast.config.core.StartAttempt;
import io.holdfast.config.core.ValueSaver;
import io.holdfast.config.core.apply.ChangeLoop;
import io.holdfast.config.core.apply.Findings;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.status.Outcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;

/**
 * Notifies an observer of configuration changes in plain Java, without a CDI container.
 *
 * <pre>{@code
 * ConfigWatch watch = ConfigWatch.open(config, changed -> pool.resize(config.getValue("pool.size", Integer.class)));
 * }</pre>
 *
 * <p>The observer is called on a dedicated thread, one change at a time, and may block. By then the
 * new values are in effect, including new entries of lists and maps.
 */
public final class ConfigWatch implements AutoCloseable {
  /** The name of the setting that can disable updates of injected values. */
  public static final String FOLLOW = ConfigSetting.FOLLOW.key();

  private final List<HoldfastConfigSource> sources;
  private final Config config;
  private final ChangeTeller teller = new ChangeTeller("holdfast-config-changed");

  /** The values as of the last change that was passed on to the observer or to {@link #follow}. */
  private volatile Snapshots told = Snapshots.NONE;

  /**
   * Runs the function given to {@link #follow} for each change, on its own thread. Empty unless
   * that method was called.
   */
  private volatile Optional<FollowerAdapter> follower = Optional.empty();

  private final ChangeListener listener =
      new ChangeListener() {
        @Override
        public void changed(Change change) {
          teller.accept(change);
        }

        @Override
        public boolean hasApplied() {
          return teller.isQuiet() && follower.map(FollowerAdapter::hasApplied).orElse(true);
        }

        /**
         * Returns whether the application's observer has been notified of all changes. A change
         * passes first through {@code teller} and then through {@code follower}, so they are
         * checked in that order. Otherwise, a change that moves on between the two checks would be
         * missed.
         */
        @Override
        public boolean hasTold() {
          return teller.isQuiet() && follower.map(FollowerAdapter::hasTold).orElse(true);
        }
      };

  private ConfigWatch(Config config) {
    this.config = config;
    sources = HoldfastConfigSource.among(config);
    for (HoldfastConfigSource source : sources) {
      told =
          told.with(
              Map.of(source.store(), source.store().watchFrom(() -> source.addListener(listener))));
      source.offerReaders(() -> config);
    }
    PropertyNames.of(config).ifPresent(PropertyNames::start);
    applyLogLevels(Set.of());
  }

  /** Notifies {@code observer} of changes in the stores of a Config until the watch is closed. */
  public static ConfigWatch open(Config config, Consumer<ConfigChanged> observer) {
    ConfigWatch watch = new ConfigWatch(config);
    watch.tell(observer);
    return watch;
  }

  /**
   * Opens a watch on a Config without an observer. Configuration changes are recorded from now on,
   * and delivered once an observer is set with {@link #tell}.
   */
  public static ConfigWatch forLater(Config config) {
    return new ConfigWatch(config);
  }

  /** Sets the observer, which receives the recorded changes and all later ones. */
  public void tell(Consumer<ConfigChanged> observer) {
    sources.forEach(source -> source.store().reads().watched());
    teller.begin(
        change -> {
          told = told.with(change.snapshots());
          prepareFor(change);
          if (!change.names().isEmpty()) {
            observer.accept(
                ConfigChanged.of(change, sources.get(0).store().outcome().restartRequired()));
          }
        });
    joinRollouts();
  }

  /**
   * An alternative to {@link #tell} for a started application that holds objects built from its
   * configuration. Each change is first passed to {@code takeOver}, which updates those objects,
   * and then to {@code observer}.
   *
   * @param takeOver applies a change, and returns whether all values are usable. Its lookups see
   *     the revision of that change. From now on, only usable values are written to the local cache
   * @param observer runs on another thread, and never delays {@code takeOver}
   */
  public void follow(Predicate<ConfigChanged> takeOver, Consumer<ConfigChanged> observer) {
    if (sources.isEmpty()) {
      return;
    }
    sources.forEach(source -> source.store().saver().ifPresent(ValueSaver::leaveToFollower));
    Snapshots first = told;
    FollowerAdapter adapter =
        new FollowerAdapter(
            List.copyOf(first.byStore().keySet()),
            change -> {
              prepareFor(change);
              return takeOver.test(ConfigChanged.of(change, Set.of()));
            });
    follower = Optional.of(adapter);
    adapter.begin(
        adapter,
        new Findings(),
        new ChangeLoop.Result(first, first, Outcome.APPLIED),
        refusal -> {},
        change -> {
          if (!change.names().isEmpty()) {
            observer.accept(ConfigChanged.of(change, Set.of()));
          }
        });
    teller.begin(
        change -> {
          told = told.with(change.snapshots());
          adapter.changed(change);
        });
    joinRollouts();
  }

  /**
   * Marks the application as started, so that staged rollouts may select this instance. A CDI
   * container would normally do that, but a program may have CDI on its class path and never start
   * a container.
   */
  private void joinRollouts() {
    sources.forEach(source -> source.store().rollouts().startedWithoutContainer());
  }

  /**
   * Applies log levels before the observer is called. Refreshes the property names only if the
   * change adds or removes some, because that lists all sources.
   */
  private void prepareFor(Change change) {
    if (change.changesNames()) {
      PropertyNames.of(config).ifPresent(PropertyNames::renew);
    }
    applyLogLevels(change.names());
  }

  private void applyLogLevels(Set<String> changed) {
    sources.stream().findFirst().ifPresent(first -> first.applyLogLevels(config, changed));
  }

  /**
   * Returns the time since the values were last known to match their store, or zero while changes
   * arrive. Values from the local cache are as old as its file. With several stores, returns the
   * maximum.
   */
  public Duration age() {
    return HoldfastConfigSource.oldest(sources);
  }

  /** Returns how long a received change has been waiting to be applied; zero if none is waiting. */
  public Duration lag() {
    return Collections.max(
        List.of(teller.lag(), follower.map(FollowerAdapter::lag).orElse(Duration.ZERO)));
  }

  /**
   * Declares that a program without a CDI container has started successfully. It does not block,
   * and has an effect only with {@code holdfast.config.on-failed-start=last-good}.
   *
   * <p>The values that the program started with are then recorded as the last good start, which
   * later instances fall back to after a failed start. If this program has itself fallen back, it
   * now gets the store's current values.
   */
  public static void started(Config config) {
    HoldfastConfigSource.among(config)
        .forEach(source -> source.store().attempt().ifPresent(StartAttempt::started));
  }

  /** Returns whether a Config has a store, and can therefore change. */
  public static boolean isPossible(Config config) {
    return !HoldfastConfigSource.among(config).isEmpty();
  }

  /**
   * Returns whether all observers of a Config have been notified of its current values. Intended
   * for tests that change the store and then check the application.
   */
  public static boolean isQuiet(Config config) {
    return HoldfastConfigSource.among(config).stream().allMatch(HoldfastConfigSource::hasTold);
  }

  /**
   * Closes the watch and the connections to the stores; the values no longer change. Use it when an
   * application stops but its JVM keeps running, as in an application server.
   */
  public void closeWithStores() {
    close();
    sources.forEach(source -> source.store().attempt().ifPresent(StartAttempt::stop));
    sources.forEach(source -> source.store().rollouts().leave(true));
    sources.forEach(HoldfastConfigSource::close);
  }

  @Override
  public void close() {
    sources.forEach(source -> source.removeListener(listener));
    follower.ifPresent(FollowerAdapter::withdraw);
  }
}
