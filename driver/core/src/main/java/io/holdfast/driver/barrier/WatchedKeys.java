package io.holdfast.driver.barrier;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.shared.internal.RetryingWatch;
import io.holdfast.driver.shared.internal.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A live copy of a small key range, on which callers can wait for a condition. */
final class WatchedKeys implements WatchListener, AutoCloseable {
  /**
   * A deletion that the watch reported. Deletions during a gap in the watch history are not
   * recorded.
   *
   * @param before the key and its value before the deletion
   * @param revision the revision of the deletion
   */
  record Deletion(KeyValue before, long revision) {}

  private final Connection connection;
  private final Map<Bytes, KeyValue> keys = new TreeMap<>();
  private final List<Deletion> deletions = new ArrayList<>();
  private long revision;
  private Optional<HoldfastException> end = Optional.empty();
  private Optional<Watch> watch = Optional.empty();

  private WatchedKeys(Connection connection) {
    this.connection = connection;
  }

  /** Starts watching the range until the returned object is closed. */
  static WatchedKeys open(Connection connection, KeyRange range) {
    WatchedKeys opened = new WatchedKeys(connection);
    Watch watch = RetryingWatch.open(connection, WatchRequest.of(range).listingFirst(), opened);
    opened.watch = Optional.of(watch);
    if (watch.isClosed()) {
      opened.onClosed(Optional.empty());
    }
    return opened;
  }

  synchronized Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(keys.get(key));
  }

  synchronized Collection<KeyValue> all() {
    return List.copyOf(keys.values());
  }

  synchronized List<Deletion> deletions() {
    return List.copyOf(deletions);
  }

  /**
   * Waits until the condition returns a value, evaluating it again after each change.
   *
   * @param since the revision that this copy must reach before the first evaluation, because its
   *     initial read may be stale
   * @return empty if the timeout elapsed
   * @throws HoldfastException if the keys can no longer be watched
   */
  <T> Optional<T> await(long since, Supplier<Optional<T>> condition, Duration timeout)
      throws InterruptedException {
    Threads.checkMayBlock(connection);
    long endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    synchronized (this) {
      while (true) {
        if (end.isPresent()) {
          throw end.get();
        }
        Optional<T> answer = revision >= since ? condition.get() : Optional.empty();
        long remainingNanos = endNanos - System.nanoTime();
        if (answer.isPresent() || remainingNanos <= 0) {
          return answer;
        }
        TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
      }
    }
  }

  @Override
  public synchronized void onEvents(WatchBatch batch) {
    revision = batch.revision();
    for (WatchEvent event : batch.events()) {
      KeyValue changed = event.keyValue();
      if (event.type() == WatchEvent.Type.PUT) {
        keys.put(changed.key(), changed);
      } else {
        KeyValue before = keys.remove(changed.key());
        if (before != null) {
          deletions.add(new Deletion(before, changed.modRevision()));
        }
      }
    }
    notifyAll();
  }

  @Override
  public synchronized void onResync(WatchResync resync) {
    keys.clear();
    resync.keyValues().forEach(found -> keys.put(found.key(), found));
    revision = resync.revision();
    notifyAll();
  }

  @Override
  public synchronized void onClosed(Optional<Throwable> cause) {
    end =
        Optional.of(
            cause
                .filter(HoldfastException.class::isInstance)
                .map(HoldfastException.class::cast)
                .orElseGet(
                    () ->
                        new HoldfastException(
                            ErrorState.CONNECTION_CLOSED,
                            "the connection was closed while waiting at a barrier")));
    notifyAll();
  }

  @Override
  public void close() {
    watch.ifPresent(Watch::close);
  }
}
