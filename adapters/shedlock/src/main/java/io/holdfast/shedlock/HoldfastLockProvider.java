package io.holdfast.shedlock;

import io.holdfast.adapters.internal.JobClaims;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.coordination.Coordination;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps ShedLock's locks in the store, with one key for each name. Thread-safe.
 *
 * <p>As with ShedLock's other providers, locks expire by the clocks of the instances. A failure of
 * the store is thrown as a {@link LockException}, except that a release is retried in the
 * background.
 */
public final class HoldfastLockProvider implements ExtensibleLockProvider {
  private final JobClaims claims;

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
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    // Before any request: an attempt that a failover delays must not repeat a run that has ended.
    Instant now = ClockProvider.now();
    return change(
        "acquire",
        lock,
        () ->
            claims.claim(
                lock.getName(),
                now,
                lock.getLockAtMostUntil(),
                lock.getLockAtLeastUntil(),
                last -> !last.until().isAfter(now)));
  }

  private Optional<SimpleLock> change(
      String verb, LockConfiguration lock, Supplier<Optional<JobClaims.Claim>> write) {
    try {
      return write.get().map(claim -> new HeldLock(lock, claim));
    } catch (HoldfastException failure) {
      throw new LockException(
          "cannot " + verb + " the lock " + lock.getName() + ": " + failure.getMessage(), failure);
    }
  }

  private final class HeldLock extends AbstractSimpleLock {
    private final JobClaims.Claim claim;

    HeldLock(LockConfiguration lock, JobClaims.Claim claim) {
      super(lock);
      this.claim = claim;
    }

    @Override
    protected void doUnlock() {
      // A job that a shutdown has interrupted must still release its lock.
      boolean interrupted = Thread.interrupted();
      try {
        claims.release(lockConfiguration.getName(), claim, lockConfiguration.getUnlockTime());
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      if (!claim.until().isAfter(ClockProvider.now())) {
        return Optional.empty();
      }
      return change(
          "extend",
          extended,
          () -> claims.moveEnd(extended.getName(), claim, extended.getLockAtMostUntil()));
    }
  }
}
