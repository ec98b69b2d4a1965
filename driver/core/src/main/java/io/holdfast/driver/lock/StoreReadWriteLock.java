package io.holdfast.driver.lock;

/**
 * A distributed read-write lock, held by any number of readers or by one writer.
 *
 * <p>A reader waits for earlier writers; a writer waits for earlier readers and writers. A hold
 * cannot be upgraded or downgraded: release it first.
 */
public interface StoreReadWriteLock {
  /** Returns the shared lock. */
  StoreLock readLock();

  /** Returns the exclusive lock. */
  StoreLock writeLock();
}
