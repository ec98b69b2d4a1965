package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.settings.StoreUse;
import io.holdfast.config.core.status.StoreStatus;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Tracks the status of an application's connection to its store, and logs each transition once. */
final class StatusTracker {
  static final String RAISE_TIMEOUT =
      ". Raise " + ConfigSetting.STARTUP_TIMEOUT.key() + " if the store is busy";

  private static final String CHECK_CREDENTIALS =
      ". Check the user name and the password ("
          + ConfigSetting.driverKey(DriverProperty.USER)
          + " or the URL; "
          + ConfigSetting.driverKey(DriverProperty.PASSWORD)
          + " or "
          + DriverProperty.PASSWORD_FILE.propertyName()
          + "; with tokenFile, the server log says why the token was rejected)";
  private static final System.Logger LOG = Loggers.named("StatusTracker");

  private boolean there;
  private Instant since = Instant.now();
  private boolean foundBefore;

  /** Whether the store has become unreachable after it had delivered its values. */
  private boolean away;

  private boolean missingAtStart;

  /**
   * Whether the store's latest values are in effect. False while the store has more keys than the
   * limit, or while the application keeps values that the store has lost.
   */
  private boolean takingOver = true;

  /**
   * While the current values may be stale, the last time that they were known to match the store.
   */
  private Instant currentUntil = Instant.now();

  /**
   * Records that the application starts with values from the local cache, saved at the given time.
   */
  synchronized void savedAt(Instant saved) {
    currentUntil = saved;
  }

  /** Records whether the store's latest values have taken effect. */
  synchronized void takesOver(boolean taken) {
    noteIfCurrent();
    takingOver = taken;
  }

  /** Records that the store is reachable, but rejects the watch. */
  synchronized void refused() {
    turn(false);
  }

  synchronized Duration age() {
    Duration age = Duration.between(currentUntil, Instant.now());
    // The age can be negative, because a cache file may come from a machine whose clock is ahead.
    return (there && takingOver) || age.isNegative() ? Duration.ZERO : age;
  }

  private void noteIfCurrent() {
    if (there && takingOver) {
      currentUntil = Instant.now();
    }
  }

  /** Records that the application starts without the store. */
  private synchronized void missingAtStart() {
    missingAtStart = true;
  }

  /**
   * Records and logs a start from the local cache.
   *
   * @param store the store's endpoints and its state
   */
  void startFromCache(String store, SavedValues.Saved cache, String cause) {
    missingAtStart();
    LOG.log(
        System.Logger.Level.WARNING,
        "the configuration store at {0}; starting from the local cache of revision {1}, written at {2}: {3}",
        store,
        Long.toString(cache.snapshot().revision()),
        cache.at(),
        cause);
  }

  synchronized boolean isConnected() {
    return there;
  }

  /**
   * Handles a start for which neither the store nor the local cache has provided values.
   *
   * @throws IllegalStateException unless the settings allow a start without them
   */
  void startWithoutValues(
      SourceSettings settings, String store, Optional<Throwable> failure, Optional<String> advice) {
    missingAtStart();
    String reason =
        "cannot load values from the configuration store at "
            + store
            + failure.map(one -> ": " + one.getMessage()).orElse("");

    if (!settings.startEmpty()) {
      String cache =
          settings.localCache() || settings.savedValues().isPresent()
              ? ". The local cache has no values; it is filled by a start that reaches the store"
              : ". To restart with the last known values in future outages, set "
                  + ConfigSetting.LOCAL_CACHE.key()
                  + "=true";
      if (settings.localCache() && advice.isPresent()) {
        cache =
            ". After a refusal, the local cache is used only if "
                + ConfigSetting.SAVED_VALUES.key()
                + " names its file";
      }
      throw new IllegalStateException(
          reason
              + advice.orElseGet(() -> adviceAtStart(failure))
              + StoreUse.adviceForTests()
              + cache
              + ". With "
              + ConfigSetting.ON_ABSENT.key()
              + "=start-empty, the application starts on its own defaults instead",
          failure.orElse(null));
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "{0}; starting without them, they will be loaded when the store is available{1}",
        reason,
        advice.orElse(""));
  }

  /** Records that the store is reachable and its values are in effect. */
  synchronized void found(String endpoint, ConfigSnapshot snapshot, Layers layers) {
    if (away) {
      LOG.log(
          System.Logger.Level.INFO,
          "reconnected to the configuration store at {0}{1}",
          endpoint,
          snapshot.source().retained().isEmpty() ? "; values are live again" : "");
    } else if (!foundBefore) {
      LOG.log(
          System.Logger.Level.INFO,
          "connected to the configuration store at {0}: {1} properties from {2}",
          endpoint,
          Integer.toString(snapshot.properties().size()),
          layers);
    }
    foundBefore = true;
    away = false;
    turn(true);
  }

  /**
   * Records that the store is unreachable.
   *
   * @param loaded whether it has delivered its values before
   */
  synchronized void lost(HoldfastException cause, ConfigSnapshot snapshot, boolean loaded) {
    String message = cause.getMessage() + (refusesCredentials(cause) ? CHECK_CREDENTIALS : "");
    if (loaded) {
      away = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "the configuration store {0}; serving the last known values of revision {1}: {2}",
          describe(Optional.of(cause)),
          Long.toString(snapshot.revision()),
          message);
    } else if (missingAtStart) {
      LOG.log(
          System.Logger.Level.WARNING,
          "still cannot load values from the configuration store: {0}",
          message);
    }
    turn(false);
  }

  /**
   * Returns the words that follow "the store" in a message about a failure, such as "is
   * unreachable" or "denies access".
   */
  static String describe(Optional<Throwable> failure) {
    if (failure.filter(StatusTracker::refusesCredentials).isPresent()) {
      return "refuses the credentials";
    }
    if (failure.filter(StatusTracker::isFull).isPresent()) {
      return "refuses further connections";
    }
    return failure.filter(one -> is(one, ErrorState.PERMISSION_DENIED)).isPresent()
        ? "denies access"
        : "is unreachable";
  }

  /**
   * Returns advice to append to the error message if the store has rejected the credentials or
   * denied access to the application's keys.
   */
  static Optional<String> advice(Throwable failure, Layers layers) {
    if (refusesCredentials(failure)) {
      return Optional.of(CHECK_CREDENTIALS);
    }
    return is(failure, ErrorState.PERMISSION_DENIED)
        ? Optional.of(". " + layers.grantAdvice())
        : Optional.empty();
  }

  /**
   * Returns the remedy to append to the error when the application cannot load any values at
   * startup, for failures that {@link #advice} does not cover.
   */
  static String adviceAtStart(Optional<Throwable> failure) {
    if (failure.filter(StatusTracker::isFull).isPresent()) {
      return ". Make room on the members";
    }
    String url = "or correct " + ConfigSetting.URL.key();
    return failure.filter(StatusTracker::isTimeout).isPresent()
        ? RAISE_TIMEOUT + ", " + url
        : ". Start the store, " + url;
  }

  /**
   * Returns whether a failure may only mean a slow response, as in a new JVM's first TLS handshake.
   */
  static boolean isTimeout(Throwable failure) {
    return is(failure, ErrorState.TIMED_OUT)
        || (failure instanceof HoldfastException known
            && known.reason() == ErrorReason.SLOW_RESPONSE);
  }

  static boolean isNewRefusal(Throwable failure, Optional<Throwable> last) {
    return last.filter(StatusTracker::refusesCredentials).isEmpty()
        && (refusesCredentials(failure)
            || (isFull(failure) && last.filter(StatusTracker::isFull).isEmpty()));
  }

  private static boolean isFull(Throwable failure) {
    return failure instanceof HoldfastException known
        && known.reason() == ErrorReason.TOO_MANY_CONNECTIONS;
  }

  static boolean refusesCredentials(Throwable failure) {
    return is(failure, ErrorState.INVALID_AUTHORISATION);
  }

  /**
   * Returns whether {@code failure} or one of its causes has the given error state. Causes count
   * because the driver reports a failed authentication as the cause of a connection failure.
   */
  private static boolean is(Throwable failure, ErrorState state) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(one -> one instanceof HoldfastException known && known.errorState() == state);
  }

  private void turn(boolean nowThere) {
    noteIfCurrent();
    if (there != nowThere) {
      there = nowThere;
      since = Instant.now();
    }
  }

  synchronized StoreStatus status(
      String endpoints, ConfigSnapshot snapshot, boolean wrongStore, List<String> startFallback) {
    List<String> retained =
        wrongStore ? snapshot.listedNames().stream().sorted().toList() : snapshot.retainedNames();
    return new StoreStatus(
        endpoints, snapshot.revision(), there, since, wrongStore, retained, startFallback);
  }
}
