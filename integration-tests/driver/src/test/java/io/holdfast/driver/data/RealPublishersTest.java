package io.holdfast.driver.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.driver.testing.data.CountingConnection;
import io.holdfast.driver.testing.data.RuledSubscriber;
import io.holdfast.driver.testing.data.Threads;
import io.holdfast.harness.RealStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Publishers over a real store, held to the rules of Reactive Streams. */
@Tag("process")
@Tag("driver-features")
class RealPublishersTest {
  private static final int KEYS = 1700;

  private static RealStore store;
  private Connection connection;

  @BeforeEach
  void connect() {
    if (store == null) {
      store = RealStore.borrow();
    }
    connection = Drivers.connect(store.url());
    connection.delete(DeleteRequest.of(KeyRange.all()));
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
      store = null;
    }
  }

  private void fill() {
    for (int from = 0; from < KEYS; from += 100) {
      Operation[] puts =
          IntStream.range(from, from + 100)
              .mapToObj(number -> PutRequest.of(String.format("k%04d", number), "v"))
              .toArray(Operation[]::new);
      connection.txn(TxnRequest.of(puts));
    }
  }

  private static void assertKept(RuledSubscriber<?> subscriber) {
    assertEquals(List.of(), subscriber.broken);
  }

  private Flow.Publisher<KeyValue> range() {
    return Publishers.range(connection, RangeRequest.of(KeyRange.prefix("k")));
  }

  // Ranges.

  @Test
  void aRangeComesWholeAtOneRevisionOneByOne() {
    fill();
    AtomicInteger reached = new AtomicInteger();
    RuledSubscriber<KeyValue> subscriber =
        new RuledSubscriber<>(
            subscription -> subscription.request(1),
            subscription -> {
              if (reached.incrementAndGet() % 100 == 0) {
                connection.async().put("k1699", "changed");
              }
              subscription.request(1);
            });
    range().subscribe(subscriber);
    assertEquals(Optional.empty(), Threads.get(subscriber.end));
    assertKept(subscriber);
    assertEquals(
        IntStream.range(0, KEYS).mapToObj(number -> String.format("k%04d=v", number)).toList(),
        subscriber.items.stream().map(found -> found.key() + "=" + found.value()).toList());
  }

  @Test
  void askingForMoreDoesNotDeepenTheStack() {
    fill();
    int[] depth = {0};
    RuledSubscriber<KeyValue> subscriber =
        new RuledSubscriber<>(
            subscription -> subscription.request(1),
            subscription -> {
              int now = new Throwable().getStackTrace().length;
              depth[0] = Math.max(depth[0], now);
              subscription.request(1);
            });
    range().subscribe(subscriber);
    Threads.get(subscriber.end);
    assertTrue(depth[0] < 60, "a stack of " + depth[0]);
  }

  @Test
  void aRangeIsReadAsFarAsItIsAskedFor() {
    fill();
    AtomicInteger reads = new AtomicInteger();
    Connection counted = CountingConnection.ranges(connection, reads);
    RuledSubscriber<KeyValue> subscriber = RuledSubscriber.asking(0);
    Publishers.range(counted, RangeRequest.of(KeyRange.prefix("k"))).subscribe(subscriber);
    assertEquals(0, reads.get());
    subscriber.subscription.request(3);
    Threads.await(() -> subscriber.items.size() == 3);
    subscriber.subscription.request(490);
    Threads.await(() -> subscriber.items.size() == 493);
    assertEquals(1, reads.get());
    subscriber.subscription.request(Long.MAX_VALUE);
    subscriber.subscription.request(Long.MAX_VALUE);
    Threads.get(subscriber.end);
    assertEquals(4, reads.get());
    assertEquals(KEYS, subscriber.items.size());
    assertKept(subscriber);
  }

  @Test
  void aRangeEndsWhereItsLimitIsOrNothingIs() {
    fill();
    for (int limit : List.of(1, 500, 1200)) {
      RuledSubscriber<KeyValue> limited = RuledSubscriber.asking(limit);
      Publishers.range(connection, RangeRequest.of(KeyRange.prefix("k")).limit(limit))
          .subscribe(limited);
      assertEquals(Optional.empty(), Threads.get(limited.end));
      assertEquals(limit, limited.items.size());
      assertKept(limited);
    }
    RuledSubscriber<KeyValue> none = RuledSubscriber.asking(1);
    Publishers.range(connection, RangeRequest.of(KeyRange.prefix("none"))).subscribe(none);
    assertEquals(Optional.empty(), Threads.get(none.end));
  }

  @Test
  void aRangeThatFailsSaysWhy() {
    long old = connection.put("k", "1").revision();
    connection.compact(connection.put("k", "2").revision());
    RuledSubscriber<KeyValue> subscriber = RuledSubscriber.asking(1);
    Publishers.range(connection, RangeRequest.of(KeyRange.all()).atRevision(old))
        .subscribe(subscriber);
    HoldfastException failure =
        assertInstanceOf(HoldfastException.class, Threads.get(subscriber.end).orElseThrow());
    assertEquals(ErrorState.COMPACTED, failure.errorState());
    assertThrows(
        HoldfastException.class,
        () -> Publishers.range(connection, RangeRequest.of(KeyRange.all()).countOnly()));
  }

  // Rules that hold for both.

  @Test
  void requestsOfNothingAreErrorsAndNobodyIsNoSubscriber() {
    fill();
    List<Flow.Publisher<?>> publishers =
        List.of(range(), Publishers.events(connection, WatchRequest.of(KeyRange.all())));
    for (Flow.Publisher<?> publisher : publishers) {
      for (long count : List.of(0L, -1L, Long.MIN_VALUE)) {
        RuledSubscriber<Object> subscriber =
            new RuledSubscriber<>(
                subscription -> {
                  subscription.request(count);
                  subscription.request(1);
                },
                subscription -> {});
        publisher.subscribe(subscriber);
        Throwable refusal = Threads.get(subscriber.end).orElseThrow();
        assertInstanceOf(IllegalArgumentException.class, refusal);
        assertEquals(0, subscriber.items.size());
        assertKept(subscriber);
      }
      assertThrows(NullPointerException.class, () -> publisher.subscribe(null));
    }
  }

  @Test
  void nothingComesAfterACancellation() {
    fill();
    RuledSubscriber<KeyValue> inside =
        new RuledSubscriber<>(
            subscription -> subscription.request(Long.MAX_VALUE), Flow.Subscription::cancel);
    range().subscribe(inside);
    RuledSubscriber<KeyValue> atOnce =
        new RuledSubscriber<>(
            subscription -> {
              subscription.request(5);
              subscription.cancel();
              subscription.cancel();
              subscription.request(5);
              subscription.request(0);
            },
            subscription -> {});
    range().subscribe(atOnce);
    RuledSubscriber<KeyValue> after = RuledSubscriber.asking(Long.MAX_VALUE);
    range().subscribe(after);
    Threads.get(after.end);
    assertEquals(1, inside.items.size());
    assertEquals(0, atOnce.items.size());
    assertFalse(inside.end.isDone() || atOnce.end.isDone());
    assertKept(inside);
    assertKept(atOnce);
  }

  // Watches.

  private static List<String> texts(RuledSubscriber<WatchNotice> subscriber) {
    List<String> texts = new ArrayList<>();
    for (WatchNotice notice : subscriber.items) {
      if (notice instanceof WatchNotice.Events events) {
        events.batch().events().forEach(event -> texts.add(RecordingListener.text(event)));
      } else if (notice instanceof WatchNotice.Resync resync) {
        texts.add("resync of " + resync.resync().keyValues().size());
      } else if (notice instanceof WatchNotice.Connected) {
        texts.add("connected");
      }
    }
    return texts;
  }

  @Test
  void eventsComeToWhoeverKeepsUp() {
    connection.put("a", "0");
    RuledSubscriber<WatchNotice> subscriber =
        new RuledSubscriber<>(
            subscription -> subscription.request(1), subscription -> subscription.request(1));
    AtomicInteger watches = new AtomicInteger();
    Publishers.events(
            CountingConnection.watches(connection, watches),
            WatchRequest.of(KeyRange.all()).listingFirst())
        .subscribe(subscriber);
    Threads.await(() -> texts(subscriber).size() == 2);
    connection.put("a", "1");
    connection.delete("a");
    Threads.await(() -> texts(subscriber).size() == 4);
    assertEquals(List.of("resync of 1", "connected", "a=1", "-a"), texts(subscriber));
    assertEquals(1, watches.get());
    connection.close();
    assertEquals(Optional.empty(), Threads.get(subscriber.end));
    assertKept(subscriber);
  }

  @Test
  void whoeverIsBehindLosesNothingAndHoldsTheWatch() {
    AtomicInteger open = new AtomicInteger();
    Connection counted = CountingConnection.openWatches(connection, open);
    RuledSubscriber<WatchNotice> subscriber = RuledSubscriber.asking(0);
    Publishers.events(counted, WatchRequest.of(KeyRange.all())).subscribe(subscriber);
    assertEquals(0, open.get());
    subscriber.subscription.request(1);
    Threads.await(() -> texts(subscriber).equals(List.of("connected")));
    assertEquals(1, open.get());
    List<String> expected = new ArrayList<>(List.of("connected"));
    for (int number = 0; number < 30; number++) {
      connection.put("a", "" + number);
      expected.add("a=" + number);
      // One batch too many is fetched, and then no more.
      Threads.await(() -> open.get() == 0);
      if (number % 10 == 9) {
        assertEquals(expected.size() - 10, texts(subscriber).size());
        while (texts(subscriber).size() < expected.size()) {
          int before = subscriber.items.size();
          subscriber.subscription.request(1);
          Threads.await(() -> subscriber.items.size() == before + 1);
        }
      }
    }
    assertEquals(expected, texts(subscriber));
    subscriber.subscription.cancel();
    Threads.await(() -> open.get() == 0);
    assertKept(subscriber);
  }

  @Test
  void newsBeforeTheWatchIsAtHandDoesNotCloseIt() {
    AtomicInteger watches = new AtomicInteger();
    Connection counted = CountingConnection.watches(connection, watches);
    Connection slow =
        CountingConnection.proxy(
            Connection.class,
            (method, arguments) -> {
              Object answer = method.invoke(counted, arguments);
              if (method.getName().equals("watch")) {
                // Its first news is told meanwhile, and waits for this thread.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
              }
              return answer;
            });
    RuledSubscriber<WatchNotice> subscriber = RuledSubscriber.asking(1);
    Publishers.events(slow, WatchRequest.of(KeyRange.all())).subscribe(subscriber);
    Threads.await(() -> texts(subscriber).equals(List.of("connected")));
    subscriber.subscription.request(1);
    connection.put("a", "1");
    Threads.await(() -> texts(subscriber).equals(List.of("connected", "a=1")));
    assertEquals(1, watches.get());
    subscriber.subscription.cancel();
    assertKept(subscriber);
  }

  @Test
  void aPauseThatOutlastsTheHistoryEndsInAResync() {
    RuledSubscriber<WatchNotice> subscriber = RuledSubscriber.asking(1);
    AtomicInteger open = new AtomicInteger();
    Publishers.events(
            CountingConnection.openWatches(connection, open), WatchRequest.of(KeyRange.all()))
        .subscribe(subscriber);
    Threads.await(() -> texts(subscriber).size() == 1);
    connection.put("a", "1");
    Threads.await(() -> open.get() == 0);
    connection.put("b", "1");
    connection.compact(connection.put("c", "1").revision());
    subscriber.subscription.request(2);
    Threads.await(() -> subscriber.items.size() == 3);
    assertEquals(List.of("connected", "a=1", "resync of 3"), texts(subscriber));
    assertKept(subscriber);
  }

  @Test
  void aStoreReplacedInAPauseIsNoticed() {
    for (int number = 0; number < 20; number++) {
      connection.put("a", "" + number);
    }
    RuledSubscriber<WatchNotice> subscriber = RuledSubscriber.asking(1);
    AtomicInteger open = new AtomicInteger();
    Publishers.events(
            CountingConnection.openWatches(connection, open), WatchRequest.of(KeyRange.all()))
        .subscribe(subscriber);
    Threads.await(() -> texts(subscriber).size() == 1);
    connection.put("a", "last");
    Threads.await(() -> open.get() == 0);
    store.kill();
    store.replace();
    connection.put("b", "new");
    subscriber.subscription.request(2);
    Threads.await(() -> subscriber.items.size() == 3);
    assertEquals(List.of("connected", "a=last", "resync of 1"), texts(subscriber));
    WatchResync resync =
        subscriber.items.stream()
            .filter(WatchNotice.Resync.class::isInstance)
            .map(notice -> ((WatchNotice.Resync) notice).resync())
            .findFirst()
            .orElseThrow();
    assertTrue(resync.storeReplaced());
    assertFalse(resync.initial());
    assertKept(subscriber);
  }
}
