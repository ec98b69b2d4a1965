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
 * One attempt of an application to start. It supports {@code on-failed-start=last-good}, with which
 * an application that fails to start falls back to the values of its last successful start.
 *
 * <p>If the application starts with values that are not yet known to work, or with those fallback
 * values, live changes are withheld until the attempt ends. Its success or failure then applies to
 * exactly these values. A dedicated thread records the result in the {@link StartJournal}.
 * Thread-safe.
 */
public final class StartAttempt {
  /** How long a program must run to count as started if no container reports its start. */
  private static final Duration WITHOUT_CONTAINER = Duration.ofSeconds(30);

  private static final System.Logger LOG = Loggers.named("StartAttempt");

  /**
   * The time after which an unfinished attempt is abandoned: a server's JVM outlives a failed
   * deployment, and a start may hang.
   */
  private static final Duration GIVE_UP = Duration.ofMinutes(10);

  private static final long HEARTBEAT_MILLIS = 200;
  private static final long POLL_MILLIS = 20;
  private static final long RETRY_SECONDS = 5;
  private static final int RETRIES_MAX = 60;
  private static final long FAREWELL_MILLIS = 3000;
  private static final int NAMES_MAX = 100;

  /** Which values the application starts with. */
  enum Kind {
    UNTRIED,
    FALLBACK,
    KNOWN_GOOD,
    /**
     * The values are from a rollout or the local cache. A successful start can be recorded only
     * once the store has the same values.
     */
    UNRECORDED
  }

  private interface Step {
    void run() throws IOException;
  }

  private record Condition(BooleanSupplier hasStarted, long notBeforeNanos) {
    boolean holds() {
      return System.nanoTime() - notBeforeNanos >= 0 && hasStarted.getAsBoolean();
    }
  }

  private final StartJournal journal;
  private final StartSettings settings;
  private final ConfigSnapshot values;
  private final Kind kind;
  private final boolean mayBeJob;
  private final List<String> between;
  private final Thread thread = new Thread(this::run, "holdfast-config-start");
  private final Thread exitHook = new Thread(this::stop, "holdfast-config-start-exit");
  private final Semaphore news = new Semaphore(0);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> reported = new CompletableFuture<>();

  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  /** Completes with whether the application has started. Only the first result counts. */
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile Optional<Condition> condition = Optional.empty();
  private volatile Optional<ConfigSnapshot> stored = Optional.empty();

  /**
   * Creates an attempt to start with {@code values}.
   *
   * @param current the store's current values, which differ only if the instance falls back
   */
  StartAttempt(
      StartJournal journal,
      StartSettings settings,
      Kind kind,
      ConfigSnapshot values,
      ConfigSnapshot current) {
    this.journal = journal;
    this.settings = settings;
    this.values = values;
    this.kind = kind;
    this.mayBeJob = !settings.service() && MainProgram.className().isPresent();
    this.between =
        changed(current).stream()
            .filter(name -> values.isListed(name) || current.isListed(name))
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

  /** Returns whether live changes must be withheld from the application until it has started. */
  boolean holdsValues() {
    return kind == Kind.UNTRIED || kind == Kind.FALLBACK;
  }

  boolean isFallback() {
    return kind == Kind.FALLBACK;
  }

  /**
   * Returns whether the application uses the values of the last successful start only until it has
   * started, and then switches to the current values at once. That is so if it has fallen back to
   * those values and the setting {@code started-after} does not add a delay.
   */
  public boolean isBriefFallback() {
    return kind == Kind.FALLBACK && settings.startedAfter().isEmpty();
  }

  void noticed(ConfigSnapshot next) {
    if (kind == Kind.UNRECORDED && !finished.isDone() && next.source().retained().isEmpty()) {
      stored = Optional.of(next.stored());
      news.release();
    }
  }

  ConfigSnapshot values() {
    return values;
  }

  /**
   * Returns the properties for which this instance, having fallen back to the last successful
   * start, uses an older value than the store has. A property that has since been changed back to
   * the older value is omitted.
   */
  List<String> between(ConfigSnapshot current) {
    return between.stream().filter(name -> values.differsIn(name, current)).toList();
  }

  /**
   * Returns a future that completes when the start attempt ends, so that the application can get
   * the store's current values and live changes.
   */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /**
   * Returns a future that completes when this start attempt no longer needs the store connection to
   * record its result.
   */
  public CompletableFuture<Void> reported() {
    return reported;
  }

  /**
   * Counts the application as started once it has kept running for some time and {@code hasStarted}
   * returns true.
   *
   * @param usual how long it must keep running, unless the setting {@code started-after} is set
   */
  public void startedAfter(Duration usual, BooleanSupplier hasStarted) {
    long nanos = settings.startedAfter().orElse(usual).toNanos();
    condition = Optional.of(new Condition(hasStarted, System.nanoTime() + nanos));
    news.release();
  }

  void runsWithoutContainer() {
    if (condition.isEmpty()) {
      LOG.log(
          holdsValues() ? Level.INFO : Level.DEBUG,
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

  /**
   * Called when the application stops. If it had started, this waits briefly until that is
   * recorded.
   */
  public void stop() {
    stop(true);
  }

  /**
   * Ends this start attempt because the application stops. If the stop is orderly and the program
   * has ended by itself, rather than being stopped from outside, the program is recorded as a batch
   * job. Later runs of a batch job never fall back to earlier values. A concurrent call waits for
   * the first one to finish.
   */
  public synchronized void stop(boolean orderly) {
    if (isStopped()) {
      return;
    }
    result.complete(condition.filter(Condition::holds).isPresent());
    stopped.countDown();
    news.release();
    JvmExit.remove(exitHook);
    if (!result.join()) {
      return;
    }
    finished.copy().completeOnTimeout(null, FAREWELL_MILLIS, TimeUnit.MILLISECONDS).join();
    if (orderly
        && mayBeJob
        && (kind != Kind.UNRECORDED || stored.isPresent())
        && MainProgram.endsByItself()) {
      try {
        journal.ended();
      } catch (HoldfastException | IOException failure) {
        LOG.log(
            Level.WARNING,
            "cannot record that this program is a job, so a later run may get earlier values; remove"
                + " holdfast.config.on-failed-start: {0}",
            failure.toString());
      }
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
      finished.complete(null);
      if (!mayBeJob) {
        JvmExit.remove(exitHook);
      }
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
            holdsValues() ? Level.WARNING : Level.DEBUG,
            "the application has not started within {0} minutes, which counts as a failed start; it"
                + " now gets the current values. Without a container, call ConfigWatch.started",
            GIVE_UP.toMinutes());
      } else if (kind == Kind.UNTRIED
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
      retry(() -> journal.fellBack(between.stream().limit(NAMES_MAX).toList()));
    } else if (kind == Kind.UNTRIED) {
      retry(
          () -> {
            journal.started();
            logGoodStart(values);
          });
    } else if (kind == Kind.UNRECORDED && values.revision() > 0) {
      reported.complete(null);
      confirmOnceStored();
    }
  }

  /**
   * Waits until the store has the values that this instance started with, or at least those that
   * came from a rollout, and then records the successful start.
   */
  private void confirmOnceStored() throws InterruptedException {
    List<String> ofRollout = changed(values.stored());
    Optional<ConfigSnapshot> found = Optional.empty();
    for (boolean last = false; found.isEmpty() && !last; ) {
      news.drainPermits();
      last = isStopped();
      found =
          stored.filter(
              now ->
                  ofRollout.isEmpty()
                      ? changed(now).isEmpty()
                      : ofRollout.stream().noneMatch(name -> values.differsIn(name, now)));
      if (found.isEmpty() && !last) {
        news.acquire();
      }
    }
    if (found.isPresent()) {
      ConfigSnapshot now = found.get();
      boolean all = changed(now).isEmpty();
      retry(
          () -> {
            journal.confirm(now.revision(), all);
            if (all) {
              logGoodStart(now);
            }
          });
    }
  }

  private List<String> changed(ConfigSnapshot other) {
    return values.differences(other).stream()
        .filter(name -> values.differsIn(name, other))
        .toList();
  }

  private static void logGoodStart(ConfigSnapshot good) {
    LOG.log(
        Level.INFO,
        "reported a good start with the values of revision {0}",
        Long.toString(good.revision()));
  }

  private void retry(Step step) throws InterruptedException {
    for (int retries = 0; retries <= RETRIES_MAX; retries++) {
      try {
        step.run();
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
