package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.ops.MetricFamilies;
import io.holdfast.server.service.Response;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Undoes the temporary changes that are due, on the leader. The deadlines are stored in the rollout
 * records, so a new leader continues the work. Only the retry times are kept in memory.
 * Thread-safe.
 */
public final class DeadlineTimer {
  private static final System.Logger LOGGER = System.getLogger(DeadlineTimer.class.getName());
  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final int RUNNING_MAX = 8;

  private record Retry(long pauseNanos, long notBeforeNanos) {}

  private final StepRunner steps;
  private final Worker worker;
  private final SparseLog failures = SparseLog.of(LOGGER);

  // The temporary changes that are being undone now, and when each may be tried again, by draft ID.
  private final Set<String> running = new HashSet<>();
  private final Map<String, Retry> retries = new HashMap<>();

  DeadlineTimer(StepRunner steps, Worker worker) {
    this.steps = steps;
    this.worker = worker;
  }

  private List<Summary> due() {
    long now = steps.nowMillis();
    return steps.index().lastKnownWithDeadline().stream()
        .filter(one -> one.dueMillis() <= now)
        .toList();
  }

  /**
   * Adds the gauge {@code holdfast_deadlines_overdue}: the number of temporary changes that are
   * past their deadline but not undone yet. It lets monitoring detect that undoing one keeps
   * failing.
   */
  public void addTo(MetricFamilies families) {
    families.gauge(
        "holdfast_deadlines_overdue",
        "Number of temporary changes that are past their deadline and not restored yet.",
        due().size());
  }

  synchronized void tick(long nowNanos) {
    if (steps.index().lastKnownWithDeadline().isEmpty()
        || !steps.member().node().status().isLeader()) {
      retries.clear();
      return;
    }
    List<Summary> due = due();
    retries.keySet().retainAll(due.stream().map(Summary::draftId).collect(Collectors.toSet()));
    for (Summary one : due) {
      Retry retry = retries.get(one.draftId());
      if ((retry == null || nowNanos - retry.notBeforeNanos() >= 0)
          && running.size() < RUNNING_MAX
          && running.add(one.draftId())) {
        restore(one).whenComplete((done, failure) -> ended(one, failure));
      }
    }
  }

  private CompletionStage<Response<Rollout>> restore(Summary record) {
    return take(record, DeadlineSteps::restore)
        .exceptionallyCompose(
            failure ->
                take(
                    record,
                    (step, stored) ->
                        step.reportFailure(stored, reason(failure), kindOf(failure))));
  }

  /**
   * Runs {@code decision} on the current record of a temporary change, and writes its result. The
   * response has no rollout if the deadline is no longer pending.
   */
  private CompletionStage<Response<Rollout>> take(
      Summary record, BiFunction<DeadlineSteps, Stored, StepRunner.Attempt<Rollout>> decision) {
    return steps
        .<Rollout>take(
            worker,
            reader ->
                reader
                    .find(record.name())
                    .filter(one -> one.rollout().draft().id().equals(record.draftId()))
                    .filter(one -> one.rollout().draft().deadline().isPending())
                    .map(one -> decision.apply(new DeadlineSteps(steps, reader), one))
                    .orElseGet(() -> steps.nothing(reader, null)))
        .thenApply(DeadlineTimer::logged);
  }

  private static Response<Rollout> logged(Response<Rollout> done) {
    Rollout rollout = done.body();
    if (rollout != null && rollout.draft().deadline().isPending()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "rollout "
              + rollout.name()
              + " is past its deadline, but its restore fails and is retried;"
              + " holdfast rollout status shows the reason");
    } else if (rollout != null) {
      LOGGER.log(
          System.Logger.Level.INFO, "rollout " + rollout.name() + " has reached its deadline");
    }
    return done;
  }

  /** Returns the cause without any key or value, so that a webhook may repeat it. */
  private static String kindOf(Throwable failure) {
    if (!(Causes.unwrap(failure) instanceof StoreException refusal)) {
      return "the write has failed";
    }
    return refusal.error() == EtcdError.SCHEMA_VIOLATION
        ? "the previous values violate a schema"
        : refusal.error().text();
  }

  /**
   * Returns the reason to store for a failed restore. It omits a schema's findings, which can quote
   * values that a reader of the rollout may not see.
   */
  private static String reason(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (!(cause instanceof StoreException refusal)) {
      LOGGER.log(System.Logger.Level.WARNING, "the restore of a temporary change failed", cause);
      return "the write has failed; see the leader's server log";
    }
    return refusal.error() == EtcdError.SCHEMA_VIOLATION
        ? "the previous values violate a schema; holdfast rollout revert shows the findings"
        : refusal.getMessage();
  }

  /**
   * Schedules the next attempt to undo a temporary change, with a backoff. It also pauses after a
   * success, because the record index may list the deadline as pending for a moment longer.
   */
  private synchronized void ended(Summary record, Throwable failure) {
    if (failure != null) {
      failures.say(
          () ->
              "rollout "
                  + record.name()
                  + " is past its deadline, but cannot be restored yet: "
                  + Causes.unwrap(failure).getMessage());
    }
    running.remove(record.draftId());
    Retry last = retries.get(record.draftId());
    long pause = last == null ? PAUSE_NANOS_MIN : Math.min(PAUSE_NANOS_MAX, 2 * last.pauseNanos());
    retries.put(record.draftId(), new Retry(pause, steps.member().nanoTime() + pause));
  }
}
