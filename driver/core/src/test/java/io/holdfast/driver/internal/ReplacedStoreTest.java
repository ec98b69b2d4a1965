package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.data.CachedMap;
import io.holdfast.driver.data.Codecs;
import io.holdfast.driver.data.StoreMap;
import io.holdfast.driver.testing.RecordingListener;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Another store at the same address, and everything that only looks like one. */
@Tag("unit")
class ReplacedStoreTest {
  private static final long CLUSTER = 7;
  private static final long OTHER_CLUSTER = 8;

  private final RecordingListener listener = new RecordingListener();
  private FakeStore store;
  private Connection connection;

  @BeforeEach
  void start() throws IOException {
    store = FakeStore.start();
    connection = Drivers.connect("etcd://" + store.endpoint() + "?pageSize=2&connectTimeout=500ms");
  }

  @AfterEach
  void stop() throws InterruptedException {
    connection.close();
    store.close();
  }

  private static KeyValue keyValue(String key, String value, long revision) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .setCreateRevision(revision)
        .setModRevision(revision)
        .setVersion(1)
        .build();
  }

  /** A listing watch that has seen {@code a=1} at revision 10. */
  private FakeStore.Opened listing() throws InterruptedException {
    store.holds(FakeStore.header(CLUSTER, 10), keyValue("a", "1", 10));
    connection.watch(WatchRequest.of(KeyRange.all()).listingFirst(), listener);
    assertFalse(listener.nextResync().storeReplaced());
    FakeStore.Opened opened = store.nextWatch();
    opened.created(FakeStore.header(CLUSTER, 10));
    listener.nextConnected();
    return opened;
  }

  private void breakOff(FakeStore.Opened opened) {
    opened.responses().onError(Status.UNAVAILABLE.asRuntimeException());
  }

  private void assertReplaced(long revision, String... differences) throws InterruptedException {
    WatchResync resync = listener.nextResync();
    assertTrue(resync.storeReplaced());
    assertFalse(resync.initial());
    assertEquals(
        List.of(differences), resync.differences().stream().map(RecordingListener::text).toList());
    assertEquals(revision, resync.revision());
    assertEquals(revision + 1, store.nextWatch().request().getStartRevision());
  }

  @Test
  void anotherClusterIdIsAnotherStore() throws Exception {
    FakeStore.Opened first = listing();
    store.holds(FakeStore.header(OTHER_CLUSTER, 50), keyValue("b", "2", 4));
    breakOff(first);
    store.nextWatch().created(FakeStore.header(OTHER_CLUSTER, 50));
    assertReplaced(50, "b=2", "-a");
  }

  @Test
  void anotherClusterIdIsNoticedInTheMiddleOfAStream() throws Exception {
    FakeStore.Opened first = listing();
    store.holds(FakeStore.header(OTHER_CLUSTER, 50), keyValue("b", "2", 4));
    first
        .responses()
        .onNext(
            WatchResponse.newBuilder()
                .setHeader(FakeStore.header(OTHER_CLUSTER, 50))
                .addEvents(Event.newBuilder().setKv(keyValue("c", "3", 50)))
                .build());
    assertReplaced(50, "b=2", "-a");
    assertEquals(0, listener.eventCount());
  }

  @Test
  void aRevisionThatWentBackIsAnotherStore() throws Exception {
    FakeStore.Opened first = listing();
    store.holds(FakeStore.header(CLUSTER, 3), keyValue("a", "0", 3));
    breakOff(first);
    store.nextWatch().created(FakeStore.header(CLUSTER, 3));
    assertReplaced(3, "a=0");
  }

  @Test
  void aStoreThatDoesNotKnowTheRevisionIsAnotherOne() throws Exception {
    FakeStore.Opened first = listing();
    store.onRange =
        (request, answer) -> {
          if (request.getRevision() > 3) {
            answer.onError(
                Status.OUT_OF_RANGE
                    .withDescription("etcdserver: mvcc: required revision is a future revision")
                    .asRuntimeException());
          } else {
            FakeStore.reply(
                answer, RangeResponse.newBuilder().setHeader(FakeStore.header(CLUSTER, 3)).build());
          }
        };
    breakOff(first);
    store.nextWatch().created(FakeStore.header(CLUSTER, 3));
    assertReplaced(3, "-a");
  }

  @Test
  void sameIdsAndRevisionsButAnotherValueIsAnotherStore() throws Exception {
    FakeStore.Opened first = listing();
    store.holds(FakeStore.header(CLUSTER, 10), keyValue("a", "2", 10));
    breakOff(first);
    store.nextWatch().created(FakeStore.header(CLUSTER, 10));
    assertReplaced(10, "a=2");
  }

  /** Refills the store so that {@code a} has its old revision, and compacts its history. */
  private void refillAndCompact(FakeStore.Opened opened) throws InterruptedException {
    store.holds(FakeStore.header(CLUSTER, 50), keyValue("a", "2", 10));
    breakOff(opened);
    store
        .nextWatch()
        .responses()
        .onNext(
            WatchResponse.newBuilder()
                .setHeader(FakeStore.header(CLUSTER, 50))
                .setCanceled(true)
                .setCompactRevision(50)
                .build());
  }

  @Test
  void anotherValueAtAKnownRevisionIsNoticedWithoutHistory() throws Exception {
    refillAndCompact(listing());
    assertReplaced(50, "a=2");
  }

  @Test
  void aCachedMapTakesTheValuesOfARefilledAndCompactedStore() throws Exception {
    store.holds(FakeStore.header(CLUSTER, 10), keyValue("a", "1", 10));
    CompletableFuture<CachedMap<String, String>> opening =
        CompletableFuture.supplyAsync(
            () -> StoreMap.of(connection, "", Codecs.text(), Codecs.text()).cached());
    FakeStore.Opened first = store.nextWatch();
    first.created(FakeStore.header(CLUSTER, 10));
    try (CachedMap<String, String> map = opening.get()) {
      refillAndCompact(first);
      assertTrue(map.awaitRevision(50, Duration.ofMinutes(1)));
      assertEquals("2", map.get("a").orElseThrow().value());
    }
  }

  @Test
  void aMemberThatLagsIsTheSameStore() throws Exception {
    FakeStore.Opened first = listing();
    BlockingQueue<RangeRequest> asked = new LinkedBlockingQueue<>();
    store.onRange =
        (request, answer) -> {
          asked.add(request);
          FakeStore.reply(
              answer,
              RangeResponse.newBuilder()
                  .setHeader(FakeStore.header(CLUSTER, 12))
                  .addKvs(keyValue("a", "1", 10))
                  .build());
        };
    breakOff(first);
    FakeStore.Opened second = store.nextWatch();
    assertEquals(11, second.request().getStartRevision());
    second.created(FakeStore.header(CLUSTER, 9));
    listener.nextConnected();
    RangeRequest question = asked.take();
    assertEquals(10, question.getRevision());
    assertFalse(question.getSerializable());
    assertEquals(0, asked.size());
  }

  @Test
  void aWatchOfTheFutureWaitsForItAcrossInterruptions() throws Exception {
    connection.watch(WatchRequest.of(KeyRange.all()).fromRevision(1000), listener);
    store.holds(FakeStore.header(CLUSTER, 10));
    FakeStore.Opened first = store.nextWatch();
    first.created(FakeStore.header(CLUSTER, 10));
    listener.nextConnected();
    breakOff(first);
    FakeStore.Opened second = store.nextWatch();
    second.created(FakeStore.header(CLUSTER, 10));
    listener.nextConnected();
    assertEquals(1000, second.request().getStartRevision());
  }

  @Test
  void aStoreThatCannotAnswerIsAskedAgain() throws Exception {
    FakeStore.Opened first = listing();
    store.onRange = FakeStore.failing(Status.Code.INTERNAL, "not now");
    breakOff(first);
    FakeStore.Opened second = store.nextWatch();
    second.created(FakeStore.header(CLUSTER, 10));
    FakeStore.Opened third = store.nextWatch();
    store.holds(FakeStore.header(CLUSTER, 10), keyValue("a", "1", 10));
    third.created(FakeStore.header(CLUSTER, 10));
    listener.nextConnected();
  }

  @Test
  void aTransactionBeginsAgainOnTheNewStore() {
    store.onRange =
        (request, answer) -> {
          if (request.getRevision() > 3) {
            answer.onError(
                Status.OUT_OF_RANGE
                    .withDescription("etcdserver: mvcc: required revision is a future revision")
                    .asRuntimeException());
          } else {
            long revision = store.ranges.get() == 1 ? 10 : 3;
            FakeStore.reply(
                answer,
                RangeResponse.newBuilder().setHeader(FakeStore.header(CLUSTER, revision)).build());
          }
        };
    AtomicInteger runs = new AtomicInteger();
    connection.inTransaction(
        transaction -> {
          runs.incrementAndGet();
          transaction.get("a");
          return transaction.get("b");
        });
    assertEquals(2, runs.get());
  }

  @Test
  void pagesOfTwoStoresAreNotMixed() {
    store.onRange =
        (request, answer) ->
            FakeStore.reply(
                answer,
                RangeResponse.newBuilder()
                    .setHeader(FakeStore.header(CLUSTER + store.ranges.get(), 10))
                    .addKvs(keyValue("a" + store.ranges.get(), "1", 5))
                    .setMore(true)
                    .build());
    List<io.holdfast.driver.KeyValue> read = new ArrayList<>();
    HoldfastException mixed =
        Assertions.assertThrows(
            HoldfastException.class,
            () ->
                connection.stream(io.holdfast.driver.RangeRequest.of(KeyRange.all()))
                    .forEach(read::add));
    assertEquals(ErrorState.STORE_REPLACED, mixed.errorState());
    assertEquals(1, read.size());
  }
}
