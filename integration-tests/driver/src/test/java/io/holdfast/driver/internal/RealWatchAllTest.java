package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.driver.testing.Relay;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Several ranges watched as one, on a real server and in a namespace. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealWatchAllTest {
  private static final List<String> PREFIXES = List.of("g/", "a/", "c/", "e/");
  private static final List<KeyRange> RANGES = PREFIXES.stream().map(KeyRange::prefix).toList();
  private static RealStore store;

  private final RecordingListener listener = new RecordingListener();
  private Relay relay;
  private Connection writer;
  private Connection reader;

  @BeforeAll
  static void start() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stop() {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void connect(TestInfo test) throws IOException {
    String options =
        "?watchReturn=20ms&backoffMin=10ms&backoffMax=100ms&pageSize=50&namespace=n"
            + test.getDisplayName().hashCode();
    relay = new Relay(URI.create(store.url()).getPort());
    writer = Drivers.connect(store.url() + options);
    reader = Drivers.connect("etcd://" + relay.endpoint() + options);
  }

  @AfterEach
  void disconnect() throws IOException {
    reader.close();
    writer.close();
    relay.close();
  }

  /** Keeps every state that the watch has shown. */
  private static final class Copy implements WatchListener {
    final NavigableMap<Long, Map<String, String>> states = new ConcurrentSkipListMap<>();
    final Map<String, String> state = new TreeMap<>();
    volatile boolean inOrder = true;

    @Override
    public void onResync(WatchResync resync) {
      state.clear();
      resync.keyValues().forEach(one -> state.put(one.key().asUtf8(), one.value().asUtf8()));
      if (resync.storeReplaced()) {
        inOrder = false;
      }
      states.put(resync.revision(), new TreeMap<>(state));
    }

    @Override
    public void onEvents(WatchBatch batch) {
      for (WatchEvent event : batch.events()) {
        state.remove(event.keyValue().key().asUtf8());
        if (event.type() == WatchEvent.Type.PUT) {
          state.put(event.keyValue().key().asUtf8(), event.keyValue().value().asUtf8());
        }
      }
      if (batch.revision() <= states.lastKey()) {
        inOrder = false;
      }
      states.put(batch.revision(), new TreeMap<>(state));
    }

    void await(long revision) throws InterruptedException {
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      while (states.ceilingKey(revision) == null) {
        assertTrue(System.nanoTime() < deadline, "revision " + revision + " did not arrive");
        TimeUnit.MILLISECONDS.sleep(2);
      }
    }
  }

  @Test
  void everyStateIsThatOfOneRevision() throws Exception {
    long seed = Long.getLong("holdfast.seed", 1);
    Random random = new Random(seed);
    NavigableMap<Long, List<Operation>> history = new ConcurrentSkipListMap<>();
    Copy copy = new Copy();
    reader.watchAll(RANGES, copy);
    for (int round = 0; round < 40; round++) {
      List<CompletableFuture<?>> writes = new ArrayList<>();
      for (int count = 1 + random.nextInt(12); count > 0; count--) {
        TxnRequest txn = transaction(random);
        writes.add(
            writer
                .async()
                .txn(txn)
                .thenAccept(done -> history.put(done.revision(), txn.success()))
                .toCompletableFuture());
      }
      if (random.nextInt(4) == 0) {
        relay.cut();
      }
      writes.forEach(CompletableFuture::join);
      PutRequest last = PutRequest.of(PREFIXES.get(round % 4) + "round", "r" + round);
      long revision = writer.put(last).revision();
      history.put(revision, List.of(last));
      if (random.nextInt(4) == 0) {
        writer.compact(revision);
      }
      copy.await(revision);
    }
    copy.states.forEach(
        (revision, seen) ->
            assertEquals(
                replay(history.headMap(revision, true)),
                seen,
                "seed " + seed + ", revision " + revision));
    assertTrue(
        copy.inOrder, "seed " + seed + ": a revision came twice, or the store seemed replaced");
  }

  /** The put between the ranges gives each transaction a revision of its own. */
  private static TxnRequest transaction(Random random) {
    List<Operation> operations = new ArrayList<>(List.of(PutRequest.of("b/other", "secret")));
    for (String prefix : PREFIXES) {
      String key = prefix + random.nextInt(3);
      int choice = random.nextInt(5);
      if (choice < 2) {
        operations.add(PutRequest.of(key, "v" + random.nextInt(1000)));
      } else if (choice == 2) {
        operations.add(DeleteRequest.of(KeyRange.single(key)));
      }
    }
    return new TxnRequest(List.of(), operations, List.of());
  }

  private static Map<String, String> replay(Map<Long, List<Operation>> history) {
    Map<String, String> state = new TreeMap<>();
    for (Operation operation : history.values().stream().flatMap(List::stream).toList()) {
      if (operation instanceof PutRequest put) {
        state.put(put.key().asUtf8(), put.value().asUtf8());
      } else if (operation instanceof DeleteRequest delete) {
        state.remove(delete.range().key().asUtf8());
      }
    }
    state.remove("b/other");
    return state;
  }

  private void fill(String prefix) {
    writer.txn(
        TxnRequest.of(
            IntStream.range(0, 120)
                .mapToObj(n -> PutRequest.of(prefix + n, "v".repeat(1000)))
                .toArray(Operation[]::new)));
  }

  @Test
  void receivesNothingFromBetweenTheRanges() {
    fill("b/");
    reader.watchAll(RANGES, listener);
    listener.nextConnected();
    fill("d/");
    writer.put("a/key", "1");
    assertEquals("a/key", listener.nextEvent().keyValue().key().asUtf8());
    assertTrue(relay.receivedBytes() < 10_000, relay.receivedBytes() + " bytes");
  }

  @Test
  void aChangeDoesNotTransferTheRangesAgain() {
    PREFIXES.forEach(this::fill);
    reader.watchAll(RANGES, listener);
    assertEquals(480, listener.nextResync().keyValues().size());
    listener.nextConnected();
    long before = relay.receivedBytes();
    writer.delete("c/7");
    assertEquals(WatchEvent.Type.DELETE, listener.nextEvent().type());
    assertTrue(relay.receivedBytes() - before < 2000, relay.receivedBytes() - before + " bytes");
  }

  /** The missed events come in fragments, and one range after the other. */
  @Test
  void catchingUpWithLargeValuesSplitsNoTransaction() throws Exception {
    Copy copy = new Copy();
    reader.watchAll(RANGES, copy);
    copy.await(0);
    relay.forget();
    long revision = 0;
    for (int round = 0; round < 6; round++) {
      String value = Integer.toString(round).repeat(500_000);
      revision =
          writer
              .txn(TxnRequest.of(PutRequest.of("a/", value), PutRequest.of("g/", value)))
              .revision();
    }
    relay.cut();
    copy.await(revision);
    assertEquals(2, copy.states.get(revision).size());
    copy.states.forEach(
        (at, state) ->
            assertTrue(Objects.equals(state.get("a/"), state.get("g/")), "revision " + at));
  }

  /** The new store has the same ID and more revisions, and differs in the last range alone. */
  @Test
  void aReplacedStoreIsNoticedInAnyRange() throws Exception {
    long revision = writer.put("g/key", "old").revision();
    reader.watchAll(RANGES, listener);
    assertFalse(listener.nextResync().storeReplaced());
    listener.nextConnected();
    relay.forget();
    store.kill();
    store.replace();
    assertTrue(writer.get("g/key").isEmpty());
    for (long reached = 0; reached <= revision; ) {
      reached = writer.put("b/other", "").revision();
    }
    relay.cut();
    WatchResync resync = listener.nextResync();
    assertTrue(resync.storeReplaced());
    assertEquals(List.of(), resync.keyValues());
  }

  @Test
  void overlappingRangesAreRefused() {
    List<KeyRange> nested = List.of(KeyRange.single("a/b"), KeyRange.prefix("a/"));
    assertThrows(HoldfastException.class, () -> reader.watchAll(nested, listener));
    assertThrows(HoldfastException.class, () -> reader.watchAll(List.of(), listener));
  }
}
