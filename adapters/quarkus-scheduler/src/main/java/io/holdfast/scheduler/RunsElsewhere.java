package io.holdfast.scheduler;

import io.holdfast.adapters.internal.JobClaims;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.coordination.Coordination;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.Trigger;
import jakarta.enterprise.inject.CreationException;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Skips an execution unless this instance is the first of its application and profile to claim it.
 * Thread-safe.
 *
 * <p>Use it as {@code skipExecutionIf = RunsElsewhere.class}. It blocks while it asks the store,
 * and skips the execution if that fails. Different executions may overlap.
 */
@Singleton
public final class RunsElsewhere implements Scheduled.SkipPredicate {
  private static final System.Logger LOG = System.getLogger(RunsElsewhere.class.getName());
  private static final Duration RESOLUTION = Duration.ofSeconds(1);

  private final Optional<JobClaims> claims;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  @Inject
  RunsElsewhere(Instance<Coordination> coordination) {
    claims = find(coordination).map(own -> new JobClaims(own.connection(), own.prefix() + "jobs/"));
  }

  private static Optional<Coordination> find(Instance<Coordination> coordination) {
    String reason = "holdfast.config.in-dev-mode is read-only";
    try {
      if (!coordination.get().isReadOnly()) {
        return Optional.of(coordination.get());
      }
    } catch (CreationException failed) {
      if (!(failed.getCause() instanceof InvalidUrlException noStore)) {
        throw failed;
      }
      reason = noStore.getMessage();
    }
    LOG.log(System.Logger.Level.WARNING, "jobs with RunsElsewhere are skipped: " + reason);
    return Optional.empty();
  }

  @Override
  public boolean test(ScheduledExecution execution) {
    String job = execution.getTrigger().getId();
    if (Thread.currentThread().getName().startsWith("vert.x-eventloop") && warned.add(job)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the job "
              + job
              + " blocks an event loop while it waits for the store; make it a void method without @NonBlocking");
    }
    Instant tick = execution.getScheduledFireTime().truncatedTo(ChronoUnit.SECONDS);
    Instant next = Objects.requireNonNullElse(execution.getTrigger().getNextFireTime(), tick);
    Duration period = period(execution.getTrigger(), tick, next);
    // The second condition lets a shortened interval take effect before the old one has passed.
    Predicate<JobClaims.Claim> isOver =
        last -> !last.until().isAfter(tick) || !last.from().plus(period).isAfter(tick);
    try {
      return claims.flatMap(all -> all.claim(job, tick, tick.plus(period), next, isOver)).isEmpty();
    } catch (HoldfastException failure) {
      LOG.log(
          System.Logger.Level.WARNING,
          "skipped the job " + job + " at " + tick + ": " + failure.getMessage());
      return true;
    }
  }

  /**
   * Returns how long a claim lasts. Each instance counts an interval from its own start, so a claim
   * lasts until the next execution. That is also safe for cron, but would skip a run after the job
   * is moved to an earlier time; the API does not say which kind a trigger is.
   */
  private static Duration period(Trigger trigger, Instant tick, Instant next) {
    if (trigger.getClass().getSimpleName().equals("CronTrigger")
        || next.isBefore(tick.plus(RESOLUTION))) {
      return RESOLUTION;
    }
    return Duration.between(tick, next.truncatedTo(ChronoUnit.SECONDS));
  }
}
