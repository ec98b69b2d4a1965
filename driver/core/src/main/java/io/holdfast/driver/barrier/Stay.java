package io.holdfast.driver.barrier;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** A participant's slot in a {@link DoubleBarrier}. */
public interface Stay extends AutoCloseable {
  /**
   * Leaves the double barrier, and waits until all other participants have left it too.
   *
   * @return true if all left normally; false if one died, lost its lease or closed without leaving
   * @throws TimeoutException if others have not left in time; call again to keep waiting
   * @throws io.holdfast.driver.HoldfastException with state {@code KL001} if this participant has
   *     already lost its place in the barrier, so that the others consider it dead
   */
  boolean leave(Duration timeout) throws InterruptedException, TimeoutException;

  /**
   * Gives up this participant's place in the double barrier without waiting. The other participants
   * see that it did not leave normally. Has no effect after {@link #leave}. If the store is
   * unreachable, the place is freed when the participant's lease expires.
   */
  @Override
  void close();
}
