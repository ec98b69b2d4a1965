package io.holdfast.driver.lock;

/** A distributed semaphore. Each hold is one permit. */
public interface StoreSemaphore extends Acquirable {
  /** Returns the maximum number of concurrent holders. */
  int permits();
}
