package io.holdfast.benchmarks.fleet;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.status.ReportDelay;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.shared.internal.PatientLeaseListener;
import io.holdfast.formats.rollout.ReportKey;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Writes the report of a generated instance when and how the library does, but without a thread
 * that wakes every second. Thread-safe; it calls the driver without its lock.
 */
final class GeneratedReport {
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int TURNS_AFTER_FAILURE_MAX = 60;

  /**
   * Whether reports include property states, which the library of an earlier checkout may not
   * report.
   */
  private static final boolean WITH_STATES = !Boolean.getBoolean("fleet.withoutStates");

  /**
   * The reported states, as for an application that overrides two of its properties, and has not
   * read five.
   */
  private static final String STATES =
      """
      ,"states":{"seen":%d,"listed":[\
      {"state":"overridden","by":"EnvConfigSource","names":["property.0","property.1"]},\
      {"state":"unread","names":["property.2","property.3","property.4","property.5","property.6"]}\
      ],"others":"applied"}\
      """;

  private final Connection connection;
  private final ScheduledExecutorService timer;
  private final Layers layers;
  private final ReportDelay delay = new ReportDelay();
  private final AtomicInteger leasesLost = new AtomicInteger();
  private volatile Optional<Lease> lease = Optional.empty();
  private volatile boolean confined;

  // These fields are guarded by this.
  private long revision;
  private Instant since = Instant.now();
  private String id = "";
  private String results = "";
  private String content = "";
  private String written = "";
  private boolean joined;
  private boolean scheduled;
  private boolean writing;
  private int failures;
  private long turnNanos = System.nanoTime() + TURN_NANOS;

  GeneratedReport(Connection connection, ScheduledExecutorService timer, Layers layers) {
    this.connection = connection;
    this.timer = timer;
    this.layers = layers;
  }

  ReportDelay delay() {
    return delay;
  }

  synchronized void runs(long newRevision) {
    revision = newRevision;
    since = Instant.now();
    content = json();
    schedule();
  }

  /**
   * Called when the request to join rollouts has ended, which the library's writer also waits for.
   */
  synchronized void joined() {
    joined = true;
    schedule();
  }

  synchronized void takesPart(String instanceId) {
    id = instanceId;
    content = json();
    schedule();
  }

  /** Sets the rollout results, which are empty for none. A new result is written at once. */
  synchronized void results(String entries) {
    results = entries;
    content = json();
    if (entries.isEmpty()) {
      schedule();
    } else {
      timer.execute(this::turn);
    }
  }

  /** Whether the store has the latest report, with the instance's ID. */
  synchronized boolean isWritten() {
    return !id.isEmpty() && hasLease() && written.equals(content);
  }

  int leasesLost() {
    return leasesLost.get();
  }

  private boolean hasLease() {
    return lease.filter(Lease::isAlive).isPresent();
  }

  /** Grants a lease if there is none. */
  CompletionStage<Long> leaseId() {
    if (hasLease()) {
      return CompletableFuture.completedStage(lease.orElseThrow().id());
    }
    PatientLeaseListener listener = (reason, deadline) -> lost();
    return connection
        .async()
        .lease(Lease.DEFAULT_TTL, listener)
        .thenApply(
            granted -> {
              lease = Optional.of(granted);
              return granted.id();
            });
  }

  private synchronized void lost() {
    leasesLost.incrementAndGet();
    written = "";
    schedule();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The future can be ignored, because a turn handles
  // its own failures.
  private void schedule() {
    if (joined && !scheduled && !writing) {
      scheduled = true;
      long delayNanos = written.isEmpty() ? 0 : delay.remainingNanos();
      long untilTurn = turnNanos - System.nanoTime() - delayNanos;
      timer.schedule(
          this::scheduledTurn,
          delayNanos + (untilTurn > 0 ? untilTurn : Math.floorMod(untilTurn, TURN_NANOS)),
          TimeUnit.NANOSECONDS);
    }
  }

  private void scheduledTurn() {
    synchronized (this) {
      scheduled = false;
    }
    turn();
  }

  private void turn() {
    String next;
    synchronized (this) {
      next = content;
      if (writing || (written.equals(next) && hasLease())) {
        return;
      }
      writing = true;
    }
    leaseId()
        .thenCompose(leaseId -> put(leaseId, next))
        .whenComplete((done, failure) -> ended(next, failure));
  }

  /** Writes the report. A role for one profile may write only the key that names the profile. */
  private CompletionStage<Void> put(long leaseId, String json) {
    String application = layers.application().application();
    String folder =
        confined
            ? ReportKey.prefixOf(application, layers.profiles())
            : ReportKey.prefixOf(application);
    return connection
        .async()
        .put(PutRequest.of(folder + Long.toHexString(leaseId), json).withLease(leaseId))
        .thenAccept(result -> {})
        .exceptionallyCompose(
            failure -> {
              if (confined || !is(failure, ErrorState.PERMISSION_DENIED)) {
                return CompletableFuture.failedStage(failure);
              }
              confined = true;
              return put(leaseId, json);
            });
  }

  private static boolean is(Throwable failure, ErrorState state) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof HoldfastException known && known.errorState() == state;
  }

  private void ended(String sent, Throwable failure) {
    if (is(failure, ErrorState.LEASE_LOST) && hasLease()) {
      lease.ifPresent(Lease::abandon);
      leasesLost.incrementAndGet();
    }
    synchronized (this) {
      writing = false;
      failures = failure == null ? 0 : failures + 1;
      written = failure == null ? sent : "";
      int skipped = results.isEmpty() ? Math.min(failures, TURNS_AFTER_FAILURE_MAX) : 0;
      turnNanos = System.nanoTime() + (1 + skipped) * TURN_NANOS;
      if (!written.equals(content)) {
        schedule();
      }
    }
  }

  private String json() {
    return "{\"format\":1,\"instance\":\"generated\",\"revision\":"
        + revision
        + ",\"since\":\""
        + since
        + layers.prefixes().stream()
            .map(prefix -> '"' + prefix.asUtf8() + '"')
            .collect(Collectors.joining(",", "\",\"prefixes\":[", "]"))
        + (id.isEmpty() || !WITH_STATES ? "" : STATES.formatted(revision))
        + (id.isEmpty() ? "" : ",\"id\":\"" + id + '"')
        + (results.isEmpty() ? "" : ",\"rollouts\":[" + results + "]")
        + "}";
  }
}
