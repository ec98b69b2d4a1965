package io.holdfast.scenarios.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.Watch;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Writers that go on through failures, a watcher, and what each of them was told. */
final class Ledger implements AutoCloseable {
  static final String PREFIX = "ledger/";
  private static final KeyRange KEYS = KeyRange.prefix(PREFIX);
  private static final int WRITERS = 4;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Connection store;
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Queue<KeyValue> watched = new ConcurrentLinkedQueue<>();
  private final AtomicLong numbers = new AtomicLong();
  private final List<CompletableFuture<Void>> writers = new ArrayList<>();
  private final Watch watch;
  private volatile boolean stopped;

  Ledger(Connection store) {
    this.store = store;
    watch =
        store.watch(
            WatchRequest.of(KEYS).fromRevision(1),
            new WatchListener() {
              @Override
              public void onEvents(WatchBatch batch) {
                batch.events().forEach(event -> watched.add(event.keyValue()));
              }

              @Override
              public void onResync(WatchResync resync) {
                throw new IllegalStateException("nothing is compacted, yet the watch has a gap");
              }
            });
    for (int i = 0; i < WRITERS; i++) {
      writers.add(CompletableFuture.runAsync(this::write, work -> new Thread(work).start()));
    }
  }

  private void write() {
    while (!stopped) {
      String key = PREFIX + numbers.incrementAndGet();
      try {
        acknowledged.put(key, store.put(PutRequest.of(key, valueOf(key))).revision());
      } catch (HoldfastException failure) {
        failures.add(failure.getMessage());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  private static String valueOf(String key) {
    return key.repeat(20);
  }

  void awaitWrites(int more) {
    int wanted = acknowledged.size() + more;
    Await.until(
        () -> acknowledged.size() >= wanted, PATIENCE, () -> "writes have stopped: " + this);
  }

  /** The member has each write that was acknowledged so far, once, and the watcher saw the same. */
  void verifyAt(Connection member) {
    Map<String, Long> missing = new HashMap<>(acknowledged);
    List<KeyValue> found;
    try (Stream<KeyValue> all = member.stream(RangeRequest.of(KEYS))) {
      found = all.sorted(Comparator.comparingLong(KeyValue::modRevision)).toList();
    }
    for (KeyValue entry : found) {
      String key = entry.key().asUtf8();
      assertEquals(valueOf(key), entry.value().asUtf8());
      assertEquals(1, entry.version(), key);
      missing.remove(key, entry.modRevision());
    }
    assertEquals(Map.of(), missing, "acknowledged, but lost");
    Await.until(() -> watched.size() >= found.size(), PATIENCE, () -> "the watcher stays behind");
    assertIterableEquals(found, watched.stream().limit(found.size()).toList());
  }

  @Override
  public String toString() {
    return acknowledged.size()
        + " writes acknowledged, "
        + failures.size()
        + " failed "
        + Set.copyOf(failures);
  }

  @Override
  public void close() {
    stopped = true;
    writers.forEach(writer -> writer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join());
    watch.close();
  }
}
