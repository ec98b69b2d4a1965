package io.holdfast.driver.lock;

import java.util.Map;
import java.util.concurrent.locks.Lock;

/** A lock in the store. */
final class QueuedLock extends QueuedAcquirable implements StoreLock {
  private final Map<ThreadLock.Owner, ThreadLock.Owned> owned;

  QueuedLock(LeasedLocks locks, LockQueue line, Map<ThreadLock.Owner, ThreadLock.Owned> owned) {
    super(locks, line);
    this.owned = owned;
  }

  @Override
  public Lock asLock() {
    return new ThreadLock(this, owned);
  }
}
