package io.holdfast.driver.data;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.RetryingWatch;
import io.holdfast.driver.shared.internal.Threads;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Watches a queue, and wakes a waiting consumer when an element may have become available. It also
 * wakes the consumer when the watch is established, because an element may have arrived before the
 * watch could report it.
 */
final class QueueSignal implements WatchListener, AutoCloseable {
  private final QueueKeys keys;
  private final Semaphore rings = new Semaphore(0);
  private final Watch watch;
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile boolean ended;

  QueueSignal(Connection connection, QueueKeys keys) {
    this.keys = keys;
    this.watch = RetryingWatch.open(connection, WatchRequest.of(keys.all()), this);
  }

  /**
   * Waits for a signal.
   *
   * @return false if the timeout elapsed first
   */
  boolean await(long nanos) throws InterruptedException {
    if (!rings.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
      return false;
    }
    rings.drainPermits();
    if (ended) {
      throw Calls.ended("a consumer of the queue " + keys.prefix(), failure);
    }
    return true;
  }

  /** Wakes the waiting consumer after a delay, so that it tries again to take an element. */
  void ringAfter(long millis) {
    Threads.later(millis, rings::release);
  }

  @Override
  public void onEvents(WatchBatch batch) {
    if (batch.events().stream().anyMatch(this::frees)) {
      rings.release();
    }
  }

  private boolean frees(WatchEvent event) {
    return event.type() == WatchEvent.Type.PUT
        ? keys.waiting().contains(event.keyValue().key())
        : keys.taken().contains(event.keyValue().key());
  }

  @Override
  public void onResync(WatchResync resync) {
    rings.release();
  }

  @Override
  public void onConnected(String endpoint) {
    rings.release();
  }

  @Override
  public void onClosed(Optional<Throwable> cause) {
    failure = cause;
    ended = true;
    rings.release();
  }

  @Override
  public void close() {
    watch.close();
  }
}
