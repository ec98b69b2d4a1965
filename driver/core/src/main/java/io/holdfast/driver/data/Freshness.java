package io.holdfast.driver.data;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Tracks the revision that a cached copy has reached, and lets threads wait for a later one. */
final class Freshness {
  private final String owner;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition moved = lock.newCondition();
  private volatile long revision;
  private boolean contact;
  private long lostNanos = System.nanoTime();
  private HoldfastException firstFailure;
  private HoldfastException end;

  Freshness(String owner) {
    this.owner = owner;
  }

  long revision() {
    return revision;
  }

  Duration lag() {
    lock.lock();
    try {
      return contact ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - lostNanos);
    } finally {
      lock.unlock();
    }
  }

  void reached(long newRevision) {
    change(() -> revision = Math.max(revision, newRevision));
  }

  /**
   * Records that the cached copy was loaded in full, as of the given store revision. That revision
   * may be lower than the previous one if the store was replaced.
   */
  void restarted(long newRevision) {
    change(
        () -> {
          revision = newRevision;
          contact = true;
        });
  }

  void connected() {
    change(() -> contact = true);
  }

  void lost(HoldfastException cause) {
    change(
        () -> {
          firstFailure = cause;
          loseContact();
        });
  }

  void ended(Optional<Throwable> cause) {
    change(
        () -> {
          loseContact();
          end = Calls.ended(owner, cause);
        });
  }

  private void loseContact() {
    if (contact) {
      contact = false;
      lostNanos = System.nanoTime();
    }
  }

  private void change(Runnable step) {
    lock.lock();
    try {
      step.run();
      moved.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until the watch has read the initial keys. Throws if the watch fails or ends first. */
  void awaitFirst() {
    lock.lock();
    try {
      while (revision == 0 && end == null && firstFailure == null) {
        moved.await();
      }
      if (revision == 0) {
        HoldfastException reason = end == null ? firstFailure : end;
        throw Failures.with(reason, reason.getMessage(), false);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new HoldfastException(ErrorState.TIMED_OUT, "interrupted while loading " + owner);
    } finally {
      lock.unlock();
    }
  }

  boolean awaitRevision(long wanted, Duration timeout) throws InterruptedException {
    long remaining = nanos(timeout);
    lock.lockInterruptibly();
    try {
      while (revision < wanted) {
        if (end != null) {
          throw Failures.with(end, end.getMessage(), false);
        }
        if (remaining <= 0) {
          return false;
        }
        remaining = moved.awaitNanos(remaining);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Converts a duration to nanoseconds, saturating at about 292 years. */
  static long nanos(Duration duration) {
    return TimeUnit.NANOSECONDS.convert(duration);
  }
}
