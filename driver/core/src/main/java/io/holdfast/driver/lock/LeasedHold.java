package io.holdfast.driver.lock;

import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.shared.internal.Stages;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The {@link Hold} of a lock or semaphore permit in the store, backed by the key and lease of its
 * queue entry.
 */
final class LeasedHold implements Hold {
  private static final System.Logger LOG = System.getLogger(LeasedHold.class.getName());

  private final Connection connection;
  private final LockQueueEntry place;
  private final long since;
  private final AtomicBoolean watched = new AtomicBoolean();
  private volatile boolean released;

  /**
   * Creates the hold for a queue entry.
   *
   * @param since a revision at which the entry's key existed and no other key blocked it
   */
  LeasedHold(Connection connection, LockQueueEntry place, long since) {
    this.connection = connection;
    this.place = place;
    this.since = since;
  }

  long since() {
    return since;
  }

  @Override
  public long fencingToken() {
    return place.revision();
  }

  @Override
  public boolean isHeld() {
    return place.isAlive();
  }

  @Override
  public Compare guard() {
    return place.guard();
  }

  @Override
  public void onLost(LeaseListener listener) {
    place.end().thenAccept(loss -> tell(listener, loss));
    if (isHeld() && watched.compareAndSet(false, true)) {
      place.watchOwnKey(since);
    }
  }

  private void tell(LeaseListener listener, LockQueueEntry.Loss loss) {
    if (released) {
      return;
    }
    try {
      listener.onLost(loss.reason(), loss.deadline());
    } catch (RuntimeException failed) {
      // Only log the exception, so that the remaining listeners are notified too.
      LOG.log(
          System.Logger.Level.ERROR,
          "a listener threw an exception when notified that the "
              + place.line().title()
              + " was lost",
          failed);
    }
  }

  @Override
  public CompletionStage<Void> releaseAsync() {
    released = true;
    return Stages.forCaller(place.free());
  }

  @Override
  public void close() {
    released = true;
    Waiting.forEnd(connection, place.free());
  }

  @Override
  public String toString() {
    return place.line().title() + ", token " + fencingToken() + (isHeld() ? "" : ", not held");
  }
}
