package io.holdfast.driver.lock;

import java.util.concurrent.locks.Lock;

/** A lock, or one side of a read-write lock. */
public interface StoreLock extends Acquirable {
  /**
   * Returns a {@link Lock} view of this lock, which is owned by a thread and reentrant.
   *
   * <p>That interface cannot signal a lost lock. After a loss, {@code unlock} releases the lock and
   * throws {@link io.holdfast.driver.HoldfastException} with state {@code KL001}; reentering throws
   * the same. {@code unlock} by a thread that does not hold the lock throws {@link
   * IllegalMonitorStateException}. Conditions are not supported.
   */
  Lock asLock();
}
