package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.rollout.JvmExit;
import io.holdfast.config.core.settings.StartSettings;
import io.holdfast.driver.HoldfastException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A start with untried values, or with those of the last good start. The application keeps them
 * until the attempt has ended, so that its result says something about exactly these values. A
 * thread of its own reports to the journal. Thread-safe.
 */
public final class StartAttempt {
  /** How long a program must run if no container says that it has started. */
  private static final Duration WITHOUT_CONTAINER = Duration.ofSeconds(30);

  private static final System.Logger LOG = Loggers.named("StartAttempt");

  /** A server's JVM outlives a deployment that has failed, and a start may hang. */
  private static final Duration GIVE_UP = Duration.ofMinutes(10);

  private static final long HEARTBEAT_MILLIS = 200;
  private static final long POLL_MILLIS = 20;
  private static final long RETRY_SECONDS = 5;
  private static final int RETRIES_MAX = 60;
  private static final long FAREWELL_MILLIS = 3000;
  private static final int NAMES_MAX = 100;

  private record Condition(BooleanSupplier hasStarted, long notBeforeNanos) {
    boolean holds() {
      return System.nanoTime() - notBeforeNanos >= 0 && hasStarted.getAsBoolean();
    }
  }

  private final StartJournal journal;
  private final StartSettings settings;
  private final ConfigSnapshot values;
  private final boolean fallsBack;
  private final List<String> between;
  private final Thread thread = new Thread(this::run, "holdfast-config-start");
  private final Thread exitHook = new Thread(this::stop, "holdfast-config-start-exit");
  private final Semaphore news = new Semaphore(0);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> reported = new CompletableFuture<>();

  /** Whether the application has started. The first result counts. */
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile Optional<Condition> condition = Optional.empty();

  /**
   * @param avoided the current values, if the instance falls back
   */
  StartAttempt(
      StartJournal journal,
      StartSettings settings,
      ConfigSnapshot values,
      Optional<ConfigSnapshot> avoided) {
    this.journal = journal;
    this.settings = settings;
    this.values = values;
    this.fallsBack = avoided.isPresent();
    ConfigSnapshot current = avoided.orElse(values);
    this.between =
        values.differences(current).stream()
            .filter(name -> values.isListed(name) || current.isListed(name))
            .filter(name -> values.differsIn(name, current))
            .sorted()
            .toList();
  }

  void begin() {
    if (!between.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "an earlier instance failed to start; starting with the values of the last good start, at"
              + " revision {0}. These properties have changed since: {1}",
          Long.toString(values.revision()),
          describeBetween());
    }
    thread.setDaemon(true);
    thread.start();
    JvmExit.add(exitHook);
  }

  ConfigSnapshot values() {
    return values;
  }

  /** The properties for which the instance fell back, except those that were rolled back since. */
  List<String> between(ConfigSnapshot current) {
    return between.stream().filter(name -> values.differsIn(name, current)).toList();
  }

  /** Completes when the application is to get the current values. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Completes when the attempt no longer needs its connection. */
  public CompletableFuture<Void> reported() {
    return reported;
  }

  /**
   * Counts the application as started once it has kept running for a time and the condition holds.
   *
   * @param usual that time, unless the settings give one
   */
  public void startedAfter(Duration usual, BooleanSupplier hasStarted) {
    long nanos = settings.startedAfter().orElse(usual).toNanos();
    condition = Optional.of(new Condition(hasStarted, System.nanoTime() + nanos));
    news.release();
  }

  void runsWithoutContainer() {
    if (condition.isEmpty()) {
      LOG.log(
          System.Logger.Level.INFO,
          "changes and reports wait until this program calls ConfigWatch.started, or"
              + " holdfast.config.started-after has passed; an earlier exit counts as a failed start");
      startedAfter(WITHOUT_CONTAINER, () -> true);
    }
  }

  /** Counts the application as started now. */
  public void started() {
    result.complete(true);
    news.release();
  }

  /** The application ends. If it had started, this waits briefly until that is recorded. */
  public void stop() {
    result.complete(condition.filter(Condition::holds).isPresent());
    stopped.countDown();
    news.release();
    if (result.join()) {
      reported.copy().completeOnTimeout(null, FAREWELL_MILLIS, TimeUnit.MILLISECONDS).join();
    }
  }

  public boolean isStopped() {
    return stopped.getCount() == 0;
  }

  private void run() {
    try {
      awaitResult();
      ended.complete(null);
      if (result.join()) {
        reportSuccess();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      ended.complete(null);
      reported.complete(null);
      JvmExit.remove(exitHook);
    }
  }

  private void awaitResult() throws InterruptedException {
    long beganNanos = System.nanoTime();
    long heardNanos = beganNanos;
    while (!result.isDone()) {
      long now = System.nanoTime();
      if (condition.filter(Condition::holds).isPresent()) {
        result.complete(true);
      } else if (now - condition.map(Condition::notBeforeNanos).orElse(beganNanos)
          > GIVE_UP.toNanos()) {
        result.complete(false);
        LOG.log(
            Level.WARNING,
            "the application has not started within {0} minutes, which counts as a failed start; it"
                + " now gets the current values. Without a container, call ConfigWatch.started",
            GIVE_UP.toMinutes());
      } else if (!fallsBack
          && TimeUnit.NANOSECONDS.toMillis(now - heardNanos) >= HEARTBEAT_MILLIS) {
        heartbeat();
        heardNanos = System.nanoTime();
      } else if (news.tryAcquire(
          condition.isPresent() ? POLL_MILLIS : HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)) {
        news.drainPermits();
      }
    }
  }

  private void heartbeat() {
    try {
      journal.starting();
    } catch (HoldfastException failure) {
      LOG.log(Level.DEBUG, "cannot report that this instance is starting; retrying", failure);
    }
  }

  private void reportSuccess() throws InterruptedException {
    if (!between.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "started with the values of the last good start; now applying the current ones as a live"
              + " change. If one of these caused the failure, correct it: {0}",
          describeBetween());
    }
    for (int retries = 0; retries <= RETRIES_MAX; retries++) {
      try {
        if (!fallsBack) {
          journal.started();
          LOG.log(
              Level.INFO,
              "reported a good start with the values of revision {0}",
              Long.toString(values.revision()));
        } else if (!between.isEmpty()) {
          journal.fellBack(between.stream().limit(NAMES_MAX).toList());
        }
        return;
      } catch (HoldfastException | IOException failure) {
        LOG.log(
            retries == 0 ? Level.WARNING : Level.DEBUG,
            "cannot record that this instance has started; retrying for five minutes: {0}",
            failure.toString());
      }
      if (stopped.await(RETRY_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    }
  }

  private String describeBetween() {
    return between.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
        + (between.size() > NAMES_MAX ? " and " + (between.size() - NAMES_MAX) + " more" : "");
  }
}
