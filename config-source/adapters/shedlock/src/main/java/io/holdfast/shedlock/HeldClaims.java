package io.holdfast.shedlock;

import io.holdfast.adapters.internal.JobClaims;
import io.holdfast.adapters.internal.JobClaims.Claim;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.OpenRecipes;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Tracks and releases the ShedLock locks that this instance holds. At shutdown, it briefly delays
 * closing the connection, so that the locks can still be released. Thread-safe.
 */
final class HeldClaims {
  private static final Logger LOG = HoldfastLockProvider.LOG;

  /**
   * How long shutdown waits for a lock to be released. It is shorter than the time for which the
   * store connection delays closing, which leaves time to log the outcome.
   */
  private static final long SHUTDOWN_SECONDS = 4;

  private final JobClaims claims;
  private final OpenRecipes recipes;
  private final Map<String, Held> latest = new ConcurrentHashMap<>();

  HeldClaims(JobClaims claims, OpenRecipes recipes) {
    this.claims = claims;
    this.recipes = recipes;
  }

  /**
   * Starts tracking a job's lock, so that shutdown waits for its release. {@code claim} is the
   * lock's record, which has been, or may have been, written to the store.
   */
  Held add(String job, Claim claim) {
    Held held = new Held(job, claim);
    recipes.add(held, held::awaitRelease);
    Held previous = latest.put(job, held);
    if (previous != null) {
      recipes.remove(previous);
    }
    return held;
  }

  /**
   * Returns when the lock that is stored for a job expires. If this instance has released that lock
   * but is still retrying the write, returns the expiry time that the write will store.
   */
  Instant endOf(String job, Claim stored) {
    return Optional.ofNullable(latest.get(job))
        .filter(held -> held.claim.token().equals(stored.token()))
        .flatMap(held -> held.end)
        .orElse(stored.until());
  }

  /** The claim that this instance holds for one run of a job. */
  final class Held {
    private final String job;
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile Claim claim;

    /** The time at which the released claim should end; empty while the job is running. */
    private volatile Optional<Instant> end = Optional.empty();

    private Held(String job, Claim claim) {
      this.job = job;
      this.claim = claim;
    }

    Instant until() {
      return claim.until();
    }

    /**
     * Extends the lock until the given time. Returns false if another run has taken the lock over.
     */
    boolean extend(Instant until) {
      Optional<Claim> moved = claims.moveEnd(job, claim, until);
      moved.ifPresentOrElse(longer -> claim = longer, this::finish);
      return moved.isPresent();
    }

    /**
     * Releases the lock by setting its expiry time to {@code at}. If the store is unreachable,
     * keeps trying in the background until the lock expires by itself.
     */
    void release(Instant at) {
      end = Optional.of(at);
      // A job that a shutdown has interrupted must still release its lock.
      boolean interrupted = Thread.interrupted();
      if (tryRelease(true)) {
        finish();
      } else {
        releaseInBackground(at);
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    void releaseInBackground(Instant at) {
      end = Optional.of(at);
      Thread retries = new Thread(this::retryRelease, "holdfast-job-release");
      retries.setDaemon(true);
      retries.start();
    }

    private void retryRelease() {
      try {
        do {
          TimeUnit.SECONDS.sleep(1);
        } while (Instant.now().isBefore(until()) && !tryRelease(false));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      } finally {
        finish();
      }
    }

    /**
     * Makes one attempt to release the lock. Returns false if it failed and should be retried.
     *
     * @param first whether this is the first attempt; a transient failure is logged only then
     */
    private boolean tryRelease(boolean first) {
      try {
        claims.moveEnd(job, claim, end.orElseThrow());
        return true;
      } catch (HoldfastException failure) {
        if (first || !failure.isTransient()) {
          warn(failure.getMessage(), failure.isTransient() ? "a retry succeeds or " : "");
        }
        return !failure.isTransient();
      }
    }

    private void finish() {
      latest.remove(job, this);
      recipes.remove(this);
      finished.countDown();
    }

    /**
     * Waits briefly for the release at shutdown. A scheduler interrupts its jobs without waiting
     * for them, so they may still be finishing.
     */
    private void awaitRelease() {
      try {
        if (Instant.now().isBefore(until())
            && !finished.await(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
          warn(
              end.isEmpty()
                  ? "the application stops while the job is still running"
                  : "the application stops before the store has responded",
              "");
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    private void warn(String cause, String alternative) {
      LOG.warn(
          "cannot release the lock {}: {}; the job is blocked until {}, unless {}you delete the key {}",
          job,
          cause,
          until(),
          alternative,
          claims.key(job));
    }
  }
}
