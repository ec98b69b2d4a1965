package io.holdfast.config.internal.rollout;

import io.holdfast.config.internal.InstanceReport;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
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
import java.util.function.Supplier;

/**
 * Offers a started application to rollouts: watches its assignments, runs a {@link Trial} for each,
 * and passes their results to the instance report. Thread-safe.
 */
public final class Participant implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Participant.class.getName());
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
  private static final long RETRY_MINUTES = 5;

  private final Connection connection;
  private final InstanceReport report;
  private final Trial.Context context;
  private final String id = UUID.randomUUID().toString().replace("-", "");
  private final String prefix;

  // Guarded by this.
  private final Map<Bytes, Assignment> assignments = new HashMap<>();
  private final Map<String, Trial> trials = new TreeMap<>();
  private final List<Trial> ended = new ArrayList<>();
  private Optional<Watch> watch = Optional.empty();
  private CompletableFuture<Boolean> retry = new CompletableFuture<>();
  private boolean watching;
  private boolean refusalLogged;
  private boolean closed;

  private Participant(
      Connection connection,
      InstanceReport report,
      Candidate candidate,
      Supplier<List<ReadinessCheck>> checks) {
    this.connection = connection;
    this.report = report;
    this.prefix = Assignment.prefixOf(report.application(), id);
    this.context =
        new Trial.Context(
            draft -> Administration.of(connection).rollouts().overlay(draft),
            candidate,
            new ReadinessProbe(checks, CHECK_TIMEOUT),
            this::report);
  }

  /**
   * Does not wait for the store. The checks run with the calling thread's context class loader.
   *
   * @param checks not asked before the first assignment
   */
  public static Participant start(
      Connection connection,
      InstanceReport report,
      Candidate candidate,
      Supplier<List<ReadinessCheck>> checks) {
    Participant participant = new Participant(connection, report, candidate, checks);
    participant.watch();
    return participant;
  }

  private synchronized void watch() {
    if (!closed) {
      try {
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
      assignments.clear();
    }
    deletes.forEach(assignments::remove);
    for (KeyValue put : puts) {
      Assignment.parse(put.key().asUtf8(), put.value().asUtf8())
          .ifPresent(assignment -> assignments.put(put.key(), assignment));
    }
    reconcile();
  }

  /** Ends, starts and asks trials, so that they match the assignments. */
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
          } else {
            Trial trial = new Trial(context, assignment, List.copyOf(ended));
            trials.put(run, trial);
            trial.start();
          }
        });
    report();
  }

  private synchronized void report() {
    if (!closed) {
      report.takesPart(
          watching ? Optional.of(id) : Optional.empty(),
          trials.values().stream().flatMap(trial -> trial.result().stream()).toList());
    }
  }

  /** The ID stays while the watch reconnects: the leader takes its loss for a failure. */
  private synchronized void connected() {
    watching = true;
    report();
  }

  private synchronized void refused(Throwable cause) {
    if (closed) {
      return;
    }
    leave();
    if (!refusalLogged) {
      refusalLogged = true;
      boolean denied =
          cause instanceof HoldfastException known
              && known.errorState() == ErrorState.PERMISSION_DENIED;
      LOG.log(
          Level.INFO,
          "this instance takes no part in staged rollouts: it cannot watch {0}; {1}",
          Assignment.PREFIX + report.application() + "/",
          denied
              ? "grant it read permission on that prefix, or set holdfast.config.rollouts=false"
              : cause.getMessage());
    }
    // Completed on closing, or the timer would keep an application alive that is gone.
    retry = new CompletableFuture<>();
    retry.completeOnTimeout(true, RETRY_MINUTES, TimeUnit.MINUTES).thenRun(this::watch);
  }

  private void leave() {
    watching = false;
    assignments.clear();
    reconcile();
  }

  /** Removes the ID from the report, and ends all trials. Does not block. */
  @Override
  public synchronized void close() {
    leave();
    closed = true;
    retry.complete(false);
    watch.ifPresent(Watch::close);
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
    public void onClosed(Optional<Throwable> cause) {
      cause.ifPresent(Participant.this::refused);
    }
  }
}
