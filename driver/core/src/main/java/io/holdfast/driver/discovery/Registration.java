package io.holdfast.driver.discovery;

import java.time.Duration;

/**
 * Keeps a service instance listed until it is closed: a lost lease is replaced, and a deleted key
 * is written again. Thread-safe.
 */
public interface Registration extends AutoCloseable {
  /** Returns the registered instance. */
  ServiceInstance instance();

  /** Returns whether the instance is listed, as far as this process knows. */
  boolean isListed();

  /**
   * Waits up to {@code timeout} for the instance to be listed.
   *
   * @return whether it is listed
   */
  boolean awaitListed(Duration timeout) throws InterruptedException;

  /**
   * Deregisters the instance and, except on a callback thread, waits for the store to confirm. A
   * failure is logged, and the instance then disappears when its lease expires.
   */
  @Override
  void close();
}
