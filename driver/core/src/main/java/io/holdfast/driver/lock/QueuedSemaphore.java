package io.holdfast.driver.lock;

/** A semaphore in the store. */
final class QueuedSemaphore extends QueuedAcquirable implements StoreSemaphore {
  private final int permits;

  QueuedSemaphore(LeasedLocks locks, LockQueue line, int permits) {
    super(locks, line);
    this.permits = permits;
  }

  @Override
  public int permits() {
    return permits;
  }
}
