package io.holdfast.scheduler;

import static jakarta.enterprise.event.Reception.IF_EXISTS;

import io.holdfast.adapters.internal.JobClaims;
import io.holdfast.adapters.internal.JobClaims.Claim;
import io.holdfast.adapters.internal.SkippedRuns;
import io.holdfast.adapters.internal.SkippedRuns.Reason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.scheduler.internal.framework.IntervalTriggers;
import io.quarkus.scheduler.FailedExecution;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.SkippedExecution;
import io.quarkus.scheduler.SuccessfulExecution;
import io.quarkus.scheduler.Trigger;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.inject.CreationException;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Skips an execution unless this instance is the first of its application and profile to claim it.
 * Thread-safe.
 *
 * <p>Use it as {@code skipExecutionIf = RunsElsewhere.class}. It blocks while it asks the store,
 * and skips the execution if that fails, which it logs and counts. Different executions may
 * overlap.
 */
@Singleton
public final class RunsElsewhere implements Scheduled.SkipPredicate {
  private static final System.Logger LOG = System.getLogger(RunsElsewhere.class.getName());
  private static final Duration RESOLUTION = Duration.ofSeconds(1);

  private static final Duration RETRY = Duration.ofMinutes(1);
  private static final Duration SHUTDOWN_WAIT = Duration.ofSeconds(10);
  private static final SkippedRuns SKIPPED =
      new SkippedRuns(text -> LOG.log(Level.INFO, text), text -> LOG.log(Level.WARNING, text));

  /**
   * Asks the store for this instance's exclusive right to run an execution, and returns whether it
   * got it. If no store is in use, it reports that instead.
   */
  private final Predicate<ScheduledExecution> claim;

  private final ActiveExecutions active = new ActiveExecutions();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  @Inject
  RunsElsewhere(Instance<Coordination> coordination) {
    claim = claimWith(coordination);
  }

  private Predicate<ScheduledExecution> claimWith(Instance<Coordination> coordination) {
    try {
      Coordination own = coordination.get();
      if (own.isReadOnly()) {
        String cause = "holdfast.config.in-dev-mode is read-only";
        LOG.log(Level.WARNING, "jobs with RunsElsewhere are skipped: " + cause);
        return never(Reason.READ_ONLY, cause);
      }
      JobClaims claims = new JobClaims(own.connection(), own.prefix() + "jobs/");
      return execution -> claim(claims, execution);
    } catch (CreationException failed) {
      if (!(failed.getCause() instanceof InvalidUrlException noStore)) {
        throw failed;
      }
      LOG.log(Level.WARNING, "jobs with RunsElsewhere are skipped: " + noStore.getMessage());
      return never(Reason.NO_STORE, "no store is in use");
    }
  }

  private static Predicate<ScheduledExecution> never(Reason reason, String cause) {
    return execution -> {
      SKIPPED.report(execution.getTrigger().getId(), reason, cause);
      return false;
    };
  }

  @Override
  public boolean test(ScheduledExecution execution) {
    String job = execution.getTrigger().getId();
    if (Thread.currentThread().getName().startsWith("vert.x-eventloop")) {
      warnOnce(
          "the job "
              + job
              + " blocks an event loop while it waits for the store; make it a void method without @NonBlocking");
    }
    if (!active.begin(execution)) {
      SKIPPED.report(job, Reason.SHUTDOWN, "this instance is stopping");
      return true;
    }
    boolean claimed = false;
    try {
      claimed = claim.test(execution);
    } catch (RuntimeException failure) {
      // Report the failure here, because the scheduler would discard the exception without logging
      // it.
      SKIPPED.report(job, Reason.ERROR, failure.toString());
    }
    if (!claimed) {
      active.end(execution);
    }
    return !claimed;
  }

  private boolean claim(JobClaims claims, ScheduledExecution execution) {
    Trigger trigger = execution.getTrigger();
    String job = trigger.getId();
    Instant tick = execution.getScheduledFireTime().truncatedTo(ChronoUnit.SECONDS);
    Instant next = Objects.requireNonNullElse(trigger.getNextFireTime(), tick);
    Duration period = period(trigger, tick, next);
    Claim wanted = Claim.of(tick, tick.plus(period));
    try {
      Claim stored = claims.claim(job, wanted, next, last -> !due(last, period).isAfter(tick));
      if (stored.equals(wanted)) {
        return true;
      }
      boolean reported = claims.reportIfInFuture(job, stored, SKIPPED);
      if (!reported && isCron(trigger) && stored.from().isAfter(tick)) {
        SKIPPED.report(
            job,
            Reason.LATE,
            "a later execution was claimed first, so the one at "
                + tick
                + " may not have run; check the store's latency and the instances' clocks");
      }
      if (!isCron(trigger) && !fireBy(trigger, next, due(stored, period))) {
        warnOnce(
            "the job "
                + job
                + " can run up to one interval late after a restart, because this scheduler's"
                + " triggers cannot be moved; use cron instead of every");
      }
    } catch (HoldfastException failure) {
      SKIPPED.report(job, Reason.ERROR, failure.getMessage());
      // The store could not be asked, so make the trigger fire again soon. Its next regular firing
      // may be far too late: each instance counts the interval from its own start, not from the
      // job's last run.
      fireBy(trigger, next, Instant.now().plus(RETRY).truncatedTo(ChronoUnit.SECONDS));
    }
    return false;
  }

  /**
   * Returns when the job is next due. That is normally the end time that was stored for the last
   * run. If the job's interval has been shortened since, it is one new period after that run began.
   */
  private static Instant due(Claim last, Duration period) {
    return Collections.min(List.of(last.until(), last.from().plus(period)));
  }

  /**
   * Makes a trigger fire at {@code due}, if that is before its next firing. Each instance counts
   * the interval from its own start, so its trigger would otherwise fire late. Returns false if the
   * trigger needs to be moved but cannot be.
   */
  private static boolean fireBy(Trigger trigger, Instant next, Instant due) {
    boolean firedAgain = !next.equals(trigger.getNextFireTime());
    return firedAgain
        || !due.isBefore(next.truncatedTo(ChronoUnit.SECONDS))
        || IntervalTriggers.fireAt(trigger, due);
  }

  /**
   * Returns for how long one execution keeps all instances from running the job again. For an
   * interval job, that is until the next execution. For a cron job it is one second, because a
   * longer time would skip a run after the job is rescheduled to an earlier time.
   */
  private static Duration period(Trigger trigger, Instant tick, Instant next) {
    if (isCron(trigger)) {
      return RESOLUTION;
    }
    // Use at least the job's interval. The gap between this execution and the next firing can be
    // shorter, because that firing may just have been moved to an earlier time.
    Duration interval = IntervalTriggers.interval(trigger).orElse(Duration.ZERO);
    return Collections.max(List.of(RESOLUTION, interval, Duration.between(tick, next)))
        .truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Detects a cron trigger by its class name, because the scheduler's API does not expose the kind.
   */
  private static boolean isCron(Trigger trigger) {
    return trigger.getClass().getSimpleName().equals("CronTrigger");
  }

  private void warnOnce(String message) {
    if (warned.add(message)) {
      LOG.log(Level.WARNING, message);
    }
  }

  void succeeded(@Observes(notifyObserver = IF_EXISTS) SuccessfulExecution event) {
    active.end(event.getExecution());
  }

  void failed(@Observes(notifyObserver = IF_EXISTS) FailedExecution event) {
    active.end(event.getExecution());
  }

  /**
   * Reports an execution that this instance won the right to run, but that the scheduler then
   * skipped because the previous one is still running. The scheduler checks {@code
   * concurrentExecution = SKIP} only after it has called this predicate.
   */
  void skipped(@Observes(notifyObserver = IF_EXISTS) SkippedExecution event) {
    if (active.end(event.getExecution())) {
      SKIPPED.report(
          event.getExecution().getTrigger().getId(),
          Reason.STILL_RUNNING,
          "its previous execution is still running, and concurrentExecution is SKIP");
    }
  }

  /**
   * Stops claiming jobs at shutdown. The scheduler keeps firing after the beans are destroyed, when
   * a claimed job could no longer run.
   */
  void stopClaiming(
      @Observes(notifyObserver = IF_EXISTS) @Priority(Interceptor.Priority.PLATFORM_BEFORE)
          Shutdown event) {
    active.stop();
  }

  /**
   * Waits for running jobs. Runs after the application's shutdown observers, which may stop them.
   */
  void awaitJobs(
      @Observes(notifyObserver = IF_EXISTS) @Priority(Interceptor.Priority.LIBRARY_AFTER)
          Shutdown event) {
    for (String job : active.awaitEnd(SHUTDOWN_WAIT)) {
      LOG.log(
          Level.WARNING,
          "the application stops while the job "
              + job
              + " is still running; no other instance repeats this execution");
    }
  }
}
