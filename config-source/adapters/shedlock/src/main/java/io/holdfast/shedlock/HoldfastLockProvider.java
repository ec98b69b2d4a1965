package io.holdfast.shedlock;

import io.holdfast.adapters.internal.JobClaims;
import io.holdfast.adapters.internal.SkippedRuns;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.coordination.Coordination;
import io.holdfast.driver.shared.internal.OpenRecipes;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps ShedLock's locks in the store, with one key for each name. Thread-safe.
 *
 * <p>As with ShedLock's other providers, locks expire by the clocks of the instances. A failure of
 * the store is thrown as a {@link LockException}, except that a release is retried in the
 * background.
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider {
  /**
   * Uses SLF4J, as ShedLock does. On SIGTERM, the JDK's logging stops before the application does.
   */
  static final Logger LOG = LoggerFactory.getLogger(HoldfastLockProvider.class);

  static final SkippedRuns SKIPPED = new SkippedRuns(LOG::info, LOG::warn);

  private static final Duration SLOW_REQUEST = Duration.ofSeconds(1);

  private final JobClaims claims;
  private final HeldClaims held;

  /** Creates a provider for the locks of an application and profile. */
  public HoldfastLockProvider(Coordination coordination) {
    this(coordination.connection(), coordination.prefix() + "shedlock/");
  }

  /** Creates a provider whose keys are {@code prefix} followed by a lock's name. */
  public HoldfastLockProvider(Connection connection, String prefix) {
    claims =
        new JobClaims(
            Objects.requireNonNull(connection, "connection"),
            Objects.requireNonNull(prefix, "prefix"));
    held = new HeldClaims(claims, OpenRecipes.of(connection));
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    // Read the time before contacting the store, and judge the stored lock by that time. A failover
    // may delay the request until another instance has run the job and released its lock. That lock
    // had not expired yet at this time, so the job does not run twice.
    Instant now = ClockProvider.now();
    String job = lock.getName();
    JobClaims.Claim wanted = JobClaims.Claim.of(now, lock.getLockAtMostUntil());
    try {
      JobClaims.Claim stored =
          claims.claim(
              job, wanted, lock.getLockAtLeastUntil(), last -> !held.endOf(job, last).isAfter(now));
      if (stored.equals(wanted)) {
        return Optional.of(new HeldLock(lock, held.add(job, wanted)));
      }
      claims.reportIfInFuture(job, stored, SKIPPED);
      return Optional.empty();
    } catch (HoldfastException failure) {
      SKIPPED.report(job, SkippedRuns.Reason.ERROR, failure.getMessage());
      if (failure.outcomeUnknown()) {
        // The lock may have been stored despite the error, and would then block later runs of the
        // job too. So release it.
        held.add(job, wanted).releaseInBackground(now);
      }
      throw failed("acquire", job, failure);
    } finally {
      warnIfSlow(job, now);
    }
  }

  /**
   * Warns about a slow request: jobs can share a scheduler thread, so one job's wait delays others.
   */
  private static void warnIfSlow(String job, Instant start) {
    Duration waited = Duration.between(start, ClockProvider.now());
    if (waited.compareTo(SLOW_REQUEST) > 0) {
      LOG.warn(
          "the job {} has waited {} ms for the store; Spring delays or skips the runs of this and other jobs that were due meanwhile. To wait less, lower requestTimeout",
          job,
          waited.toMillis());
    }
  }

  private static LockException failed(String verb, String job, HoldfastException failure) {
    return new LockException(
        "cannot " + verb + " the lock " + job + ": " + failure.getMessage(), failure);
  }

  private static final class HeldLock extends AbstractSimpleLock {
    private final HeldClaims.Held claim;

    HeldLock(LockConfiguration lock, HeldClaims.Held claim) {
      super(lock);
      this.claim = claim;
    }

    @Override
    protected void doUnlock() {
      Instant start = ClockProvider.now();
      claim.release(lockConfiguration.getUnlockTime());
      warnIfSlow(lockConfiguration.getName(), start);
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      Instant start = ClockProvider.now();
      try {
        return claim.until().isAfter(start) && claim.extend(extended.getLockAtMostUntil())
            ? Optional.of(new HeldLock(extended, claim))
            : Optional.empty();
      } catch (HoldfastException failure) {
        throw failed("extend", extended.getName(), failure);
      } finally {
        warnIfSlow(extended.getName(), start);
      }
    }
  }
}
