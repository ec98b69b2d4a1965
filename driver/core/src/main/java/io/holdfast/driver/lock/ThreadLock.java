package io.holdfast.driver.lock;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant, thread-owned view of a distributed lock. Ownership is recorded in the shared {@link
 * Locks}, so all views of the same lock agree.
 */
final class ThreadLock implements Lock {
  /** A thread and the lock that it holds, identified by the lock's queue. */
  record Owner(Thread thread, LockQueue line) {}

  /**
   * A thread's hold on a lock.
   *
   * @param depth the number of {@code unlock} calls needed to release it
   */
  record Owned(Hold hold, int depth) {}

  /** A lock that threads can own. */
  interface Ownable extends Acquirable {
    LockQueue line();

    /** Acquires the lock, ignoring interrupts but preserving the thread's interrupt status. */
    Hold acquireUninterruptibly();
  }

  private final Ownable lock;
  private final Map<Owner, Owned> owned;

  ThreadLock(Ownable lock, Map<Owner, Owned> owned) {
    this.lock = lock;
    this.owned = owned;
  }

  @Override
  public void lock() {
    if (!lockAgain()) {
      checkWaitsForOthers();
      own(lock.acquireUninterruptibly());
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    if (!lockAgain()) {
      checkWaitsForOthers();
      own(lock.acquire());
    }
  }

  @Override
  public boolean tryLock() {
    return lockAgain() || own(lock.tryAcquire());
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return lockAgain() || own(lock.tryAcquire(Duration.ofNanos(unit.toNanos(time))));
  }

  @Override
  public void unlock() {
    Owner owner = owner();
    Owned last = owned.get(owner);
    if (last == null) {
      throw new IllegalMonitorStateException(
          "this thread does not hold the " + lock.line().title());
    }
    if (last.depth() > 1) {
      owned.put(owner, new Owned(last.hold(), last.depth() - 1));
      return;
    }
    owned.remove(owner);
    boolean wasHeld = last.hold().isHeld();
    last.hold().close();
    if (!wasHeld) {
      throw lost();
    }
  }

  /**
   * Always throws: conditions are unsupported, because threads of other processes cannot be woken.
   */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("distributed locks do not support conditions");
  }

  /** Reenters the lock if this thread already holds it, and returns whether it did. */
  private boolean lockAgain() {
    Owner owner = owner();
    Owned before = owned.get(owner);
    if (before == null) {
      return false;
    }
    if (!before.hold().isHeld()) {
      throw lost();
    }
    owned.put(owner, new Owned(before.hold(), before.depth() + 1));
    return true;
  }

  /**
   * Throws if this thread holds the read lock and asks for the write lock, or the reverse, which
   * would deadlock.
   */
  private void checkWaitsForOthers() {
    for (Owner owner : owned.keySet()) {
      if (owner.thread() == Thread.currentThread()
          && lock.line().rivals().contains(owner.line().keys())) {
        throw new HoldfastException(
            ErrorState.WRONG_STATE,
            "acquiring the "
                + lock.line().title()
                + " would deadlock this thread; unlock the "
                + owner.line().title()
                + " first");
      }
    }
  }

  private boolean own(Optional<Hold> hold) {
    hold.ifPresent(this::own);
    return hold.isPresent();
  }

  private void own(Hold hold) {
    owned.put(owner(), new Owned(hold, 1));
  }

  private Owner owner() {
    return new Owner(Thread.currentThread(), lock.line());
  }

  private HoldfastException lost() {
    return new HoldfastException(
        ErrorState.LEASE_LOST,
        "the "
            + lock.line().title()
            + " was lost while this thread held it; others may have held it meanwhile");
  }
}
