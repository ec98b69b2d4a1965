package io.holdfast.config.core.rollout;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.RestartSettings;
import io.holdfast.config.core.status.ErrorSources;
import io.holdfast.config.core.status.InstanceReport;
import io.holdfast.config.core.status.InstanceReport.Phase;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.RestartConsent;
import io.holdfast.formats.rollout.RestartRequest;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets an instance take part in rollouts: watches the keys by which the leader selects it (its
 * assignments), runs a {@link Trial} for each, and passes their results to the instance report.
 * Thread-safe.
 *
 * <p>An integration calls {@link #join} before the application reads a value, {@link #attach} when
 * its health checks can be called, {@link #startedOnce} after its startup code, and {@link #stop}.
 */
public final class Participant {
  private static final System.Logger LOG = Loggers.named("internal.rollout.Participant");
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
  private static final long RETRY_SECONDS_MAX = 300;
  private static final long START_POLL_MILLIS = 50;
  private static final long FAREWELL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Connection connection;
  private final InstanceReport report;
  private final Trial.Context context;
  private final Optional<RestartResponder> restarts;
  private final Thread exitHook = new Thread(() -> stop(false), "holdfast-config-exit");

  /** Held while stopping, and taken before this object's own lock. */
  private final Object stopLock = new Object();

  // Guarded by this.
  private String id = newId();
  private CompletableFuture<Void> pendingStart = CompletableFuture.completedFuture(null);
  private final Map<Bytes, Assignment> assignments = new HashMap<>();
  private final Map<String, Trial> trials = new TreeMap<>();
  private final List<Trial> ended = new ArrayList<>();
  private Optional<Watch> watch = Optional.empty();
  private CompletableFuture<Boolean> retry = new CompletableFuture<>();
  private boolean offered;
  private boolean started;
  private boolean watching;
  private boolean stopping;
  private boolean orderly;
  private boolean refusalLogged;

  /**
   * The delay before a failed watch for rollouts is opened again. It starts short, because a
   * missing permission is often granted right after a store is rebuilt.
   */
  private long retrySeconds = 10;

  private boolean closed;

  /**
   * Creates a participant, which does not contact the store before {@link #join} or {@link
   * #attach}.
   */
  public Participant(
      Connection connection,
      InstanceReport report,
      Candidate candidate,
      OverlayGate gate,
      Optional<RestartSettings> restart) {
    this.connection = connection;
    this.report = report;
    this.context =
        new Trial.Context(
            draft -> Administration.of(connection).rollouts().overlay(draft),
            candidate,
            gate,
            new ReadinessProbe(CHECK_TIMEOUT),
            this::report);
    this.restarts = restart.filter(RestartResponder::isAllowed).map(this::responder);
  }

  private RestartResponder responder(RestartSettings settings) {
    return new RestartResponder(
        context.probe(),
        this::report,
        rollout -> RequestedExit.run(rollout, settings.drain(), () -> stop(true)));
  }

  private static String newId() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private synchronized String id() {
    return id;
  }

  /**
   * Asks the store whether a rollout that restarts instances wants this one to start with its
   * changes, and applies them if so. Blocks.
   *
   * @param patience how long to retry reading the changes
   */
  public void join(Duration patience) {
    Map<Bytes, Assignment> places = askForPlaces();
    Map<String, Trial> begun = new TreeMap<>();
    for (Assignment place : places.values()) {
      Trial trial = new Trial(context, place, List.of());
      trial.applyAtStart(patience);
      begun.put(place.run(), trial);
    }
    if (!places.isEmpty()) {
      begin(places, begun);
    }
  }

  private Map<Bytes, Assignment> askForPlaces() {
    Map<Bytes, Assignment> places = new HashMap<>();
    try {
      report
          .join(id())
          .forEach(
              (key, value) ->
                  Assignment.parse(key, value)
                      .ifPresent(place -> places.put(Bytes.utf8(key), place)));
    } catch (HoldfastException failure) {
      LOG.log(
          InstanceReport.isRefusal(failure) ? Level.DEBUG : Level.INFO,
          "starting with the stored values: cannot ask whether a rollout selects this instance: {0}",
          failure.getMessage());
      synchronized (this) {
        // The store may have processed the failed request, and a rollout may then have selected
        // this instance by its ID. But the instance now starts without any rollout's changes. Take
        // a new ID, so that it is not mistaken for the selected one.
        id = newId();
      }
    }
    return places;
  }

  private synchronized void begin(Map<Bytes, Assignment> places, Map<String, Trial> begun) {
    assignments.putAll(places);
    trials.putAll(begun);
    pendingStart = new CompletableFuture<>();
    watching = true;
    begun.values().forEach(Trial::start);
    offer();
    report();
  }

  /**
   * Takes over the instance ID of an earlier participant whose application has not started yet, and
   * thus the rollouts that have selected it. Closes that participant.
   */
  public void succeed(Participant former, Duration patience) {
    String inherited = former.id();
    synchronized (this) {
      id = inherited;
    }
    join(patience);
    report.flush();
    former.close();
    report();
  }

  /**
   * Returns a future that, if the instance is starting with a rollout's changes, stays incomplete
   * until {@link #attach} is called.
   */
  public synchronized CompletableFuture<Void> pendingStart() {
    return pendingStart;
  }

  /**
   * Lets rollouts select this instance. Does not wait for the store. The checks run with the
   * calling thread's context class loader.
   *
   * @param checks supplies the health checks; not called until a rollout needs them
   */
  public synchronized void attach(Supplier<List<ReadinessCheck>> checks, ErrorSources errors) {
    if (!closed) {
      report.errors().start(errors);
    }
    context.probe().attach(checks);
    pendingStart.complete(null);
    offer();
    report();
  }

  /** Reports the application as started once the condition holds. */
  public void startedOnce(BooleanSupplier condition) {
    context.probe().startedOnce(condition);
    if (condition.getAsBoolean()) {
      reportStarted();
    } else {
      context.probe().thread(() -> awaitStart(condition), "holdfast-config-rollout").start();
    }
  }

  private void awaitStart(BooleanSupplier condition) {
    try {
      while (!isClosed() && !condition.getAsBoolean()) {
        TimeUnit.MILLISECONDS.sleep(START_POLL_MILLIS);
      }
      reportStarted();
    } catch (InterruptedException byContainer) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized void reportStarted() {
    started = true;
    report();
  }

  private void offer() {
    if (!offered && !closed && !report.writes().isRuledOut(ConfigSetting.REPORT)) {
      offered = true;
      JvmExit.add(exitHook);
      watch();
    }
  }

  private synchronized void watch() {
    if (!closed) {
      try {
        String prefix = Assignment.prefixOf(report.application(), id);
        WatchRequest request = WatchRequest.of(KeyRange.prefix(prefix)).listingFirst();
        watch = Optional.of(connection.watch(request, new Listener()));
      } catch (HoldfastException closedMeanwhile) {
        LOG.log(Level.DEBUG, "cannot watch for rollouts", closedMeanwhile);
      }
    }
  }

  private synchronized void update(boolean replace, List<KeyValue> puts, List<Bytes> deletes) {
    if (closed) {
      return;
    }
    if (replace) {
      restarts.ifPresent(RestartResponder::withdraw);
      assignments.clear();
      report.errors().forgetAnswers();
    }
    deletes.forEach(assignments::remove);
    deletes.forEach(key -> report.errors().forgetAnswer(key.asUtf8()));
    for (KeyValue put : puts) {
      Assignment.parse(put.key().asUtf8(), put.value().asUtf8())
          .ifPresent(assignment -> assignments.put(put.key(), assignment));
      RestartRequest.parse(put.key().asUtf8(), put.value().asUtf8())
          .ifPresent(request -> restarts.ifPresent(own -> own.received(request)));
      ErrorRequest.parse(put.key().asUtf8(), put.value().asUtf8()).ifPresent(report::answer);
    }
    reconcile();
  }

  /**
   * Starts a {@link Trial} for each rollout that has newly selected this instance, and ends the
   * trial of each rollout that no longer selects it. Passes the leader's requests for health checks
   * to the remaining trials.
   */
  private void reconcile() {
    Map<String, Assignment> byRun = new HashMap<>();
    assignments.values().forEach(assignment -> byRun.put(assignment.run(), assignment));
    ended.removeIf(Trial::isFinished);
    for (String run : List.copyOf(trials.keySet())) {
      if (!byRun.containsKey(run)) {
        Trial trial = trials.remove(run);
        trial.end();
        ended.add(trial);
      }
    }
    byRun.forEach(
        (run, assignment) -> {
          if (trials.containsKey(run)) {
            trials.get(run).ask(assignment);
          } else if (!stopping) {
            Trial trial = new Trial(context, assignment, List.copyOf(ended));
            trials.put(run, trial);
            trial.start();
          }
        });
    if (trials.isEmpty()) {
      pendingStart.complete(null);
    }
    report();
    notifyAll();
  }

  private synchronized void report() {
    if (offered && !closed) {
      // Read isStarting() before the rollout results. A Trial sets its result before it clears that
      // flag, so the status report never shows a started instance with an outdated result.
      boolean starting =
          trials.isEmpty()
              ? watching && !started
              : trials.values().stream().anyMatch(Trial::isStarting);
      report.errors().follow(assignments.values(), starting && !trials.isEmpty());
      Optional<RestartConsent.Answer> restart =
          restarts.filter(own -> watching).flatMap(RestartResponder::offer);
      // Decide whether the status report includes this instance's ID, which makes it visible to
      // rollouts. It may do so before the health checks are attached, because a rollback must be
      // able to restart an instance whose start hangs.
      boolean eligible =
          watching && (context.probe().isAttached() || !trials.isEmpty() || restart.isPresent());
      report.takesPart(
          eligible ? Optional.of(id) : Optional.empty(),
          orderly ? Phase.STOPPING : starting ? Phase.STARTING : Phase.RUNNING,
          trials.values().stream().flatMap(trial -> trial.result().stream()).toList(),
          restart);
    }
  }

  /**
   * Called each time the watch on the keys by which rollouts select this instance is connected. The
   * instance's ID is not removed from its status report while that watch reconnects, because the
   * leader would treat a missing ID as a failure.
   */
  private synchronized void connected() {
    restarts.ifPresent(RestartResponder::withdraw);
    watching = true;
    report();
  }

  private synchronized void refused(Throwable cause) {
    if (closed) {
      return;
    }
    leave();
    String prefix = Assignment.PREFIX + report.application() + "/";
    if (!report.writes().handlesDenial(cause, prefix) && !refusalLogged) {
      refusalLogged = true;
      LOG.log(
          Level.INFO,
          "this instance takes no part in staged rollouts: it cannot watch {0}; {1}",
          prefix,
          cause.getMessage());
    }
    // close() completes this future, which cancels the timer. A pending timer would keep an
    // undeployed application in memory.
    retry = new CompletableFuture<>();
    retry.completeOnTimeout(true, retrySeconds, TimeUnit.SECONDS).thenRun(this::watch);
    retrySeconds = Math.min(2 * retrySeconds, RETRY_SECONDS_MAX);
  }

  private void leave() {
    watching = false;
    assignments.clear();
    reconcile();
  }

  /**
   * Called when the application ends. Reports whether the stop counts as a failure of its rollouts,
   * and waits up to three seconds for the leader to take notice. A second caller waits for the
   * first.
   *
   * @param undeployed whether an application server has requested the stop; if the JVM exits, the
   *     stop counts as requested only after a signal or a rollout's restart request
   */
  public void stop(boolean undeployed) {
    synchronized (stopLock) {
      if (announceStop(undeployed)) {
        report.flush();
        boolean noticed = awaitNoAssignments();
        if (isOrderly() && !noticed) {
          // Leave the status report in the store until its lease expires: the leader must see it,
          // or it treats this stop as a crash.
          report.abandon();
        } else if (!isOrderly() && JvmExit.hasBegun()) {
          // Delete the status report now, or the next rollout could select this instance until its
          // lease expires.
          report.close();
        }
      }
      close();
    }
  }

  /**
   * Records in the instance's status report that it is stopping, as an orderly stop or as a failure
   * of its rollouts. Returns whether the leader needs to see that.
   */
  private synchronized boolean announceStop(boolean undeployed) {
    if (closed || !watching) {
      return false;
    }
    boolean requested =
        RequestedExit.hasBegun() || (JvmExit.hasBegun() ? JvmExit.isBySignal() : undeployed);
    stopping = true;
    // A requested stop is orderly. So is any JVM exit while no rollout has selected this instance:
    // there is no rollout to fail, and the leader only needs to know that it must not select the
    // instance any more.
    orderly = requested || (trials.isEmpty() && JvmExit.hasBegun());
    for (Trial trial : trials.values()) {
      orderly &= trial.stop(requested);
    }
    report();
    return orderly || !trials.isEmpty();
  }

  private synchronized boolean isOrderly() {
    return orderly;
  }

  private synchronized boolean awaitNoAssignments() {
    long deadlineNanos = System.nanoTime() + FAREWELL_NANOS;
    try {
      while (!assignments.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return assignments.isEmpty();
  }

  /**
   * Leaves all rollouts. Removes the instance's ID from its status report, unless it is stopping in
   * an orderly way.
   */
  private synchronized void close() {
    closed |= orderly;
    leave();
    closed = true;
    report.errors().stop();
    retry.complete(false);
    restarts.ifPresent(RestartResponder::close);
    watch.ifPresent(Watch::close);
    JvmExit.remove(exitHook);
  }

  private final class Listener implements WatchListener {
    @Override
    public void onResync(WatchResync resync) {
      update(true, resync.keyValues(), List.of());
    }

    @Override
    public void onEvents(WatchBatch batch) {
      Map<Bytes, WatchEvent> last = new HashMap<>();
      batch.events().forEach(event -> last.put(event.keyValue().key(), event));
      update(
          false,
          last.values().stream()
              .filter(event -> event.type() == WatchEvent.Type.PUT)
              .map(WatchEvent::keyValue)
              .toList(),
          List.copyOf(last.keySet()));
    }

    @Override
    public void onConnected(String endpoint) {
      connected();
    }

    @Override
    public void onDisconnected(HoldfastException cause) {
      restarts.ifPresent(RestartResponder::withdraw);
    }

    @Override
    public void onClosed(Optional<Throwable> cause) {
      cause.ifPresent(Participant.this::refused);
    }
  }
}
