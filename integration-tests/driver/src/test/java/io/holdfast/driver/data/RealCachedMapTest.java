package io.holdfast.driver.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.testing.data.Threads;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A map in memory that follows a real store, which is killed, compacted and replaced. */
@Tag("process")
@Tag("driver-features")
class RealCachedMapTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static RealStore store;
  private Connection connection;
  private StoreMap<String, Long> stock;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url() + "?pageSize=2");
    connection.delete(DeleteRequest.of(KeyRange.all()));
    stock = StoreMap.of(connection, "stock/", Codecs.text(), Codecs.number());
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  private static String text(CachedMap<String, Long> map) {
    return map.entries()
        .map(entry -> entry.key() + "=" + entry.value())
        .collect(Collectors.joining(" "));
  }

  private static String text(EntryChange<String, Long> change) {
    return change.key()
        + ":"
        + change.before().map(entry -> entry.value().toString()).orElse("")
        + ">"
        + change.after().map(entry -> entry.value().toString()).orElse("");
  }

  @Test
  void beginsCompleteAndFollows() throws Exception {
    for (long number = 1; number <= 5; number++) {
      stock.put("k" + number, number);
    }
    try (CachedMap<String, Long> map = stock.cached()) {
      assertEquals("k1=1 k2=2 k3=3 k4=4 k5=5", text(map));
      assertEquals(stock.get("k3"), map.get("k3"));
      BlockingQueue<List<EntryChange<String, Long>>> told = new LinkedBlockingQueue<>();
      map.addListener(
          changes -> {
            throw new IllegalStateException("a listener's mistake, logged here on purpose");
          });
      map.addListener(told::add);
      connection.txn(
          TxnRequest.of(PutRequest.of("stock/k3", "30"), PutRequest.of("stock/k6", "6")));
      long last = stock.remove("k1").orElseThrow();
      assertTrue(map.awaitRevision(last, PATIENCE));
      assertEquals("k2=2 k3=30 k4=4 k5=5 k6=6", text(map));
      assertEquals(last, map.revision());
      assertEquals(Duration.ZERO, map.lag());
      List<String> changes = new ArrayList<>();
      while (changes.size() < 3) {
        told.poll(30, TimeUnit.SECONDS).forEach(change -> changes.add(text(change)));
      }
      assertEquals(List.of("k3:3>30", "k6:>6", "k1:1>"), changes);
      assertFalse(map.awaitRevision(last + 1, Duration.ofMillis(50)));
    }
  }

  @Test
  void unusableValuesAreLeftOutAndTold() throws Exception {
    stock.put("good", 1L);
    connection.put("stock/bad", "secret");
    try (CachedMap<String, Long> map = stock.cached()) {
      assertEquals("good=1", text(map));
      assertEquals(1, map.unusable().size());
      assertTrue(map.unusable().get(0).getMessage().contains("stock/bad"));
      BlockingQueue<String> told = new LinkedBlockingQueue<>();
      map.addListener(
          new CachedMapListener<>() {
            @Override
            public void onChanges(List<EntryChange<String, Long>> changes) {
              changes.forEach(change -> told.add(text(change)));
            }

            @Override
            public void onUnusable(HoldfastException failure) {
              told.add(failure.getMessage());
            }
          });
      connection.put("stock/good", "secret");
      assertEquals("good:1>", told.poll(30, TimeUnit.SECONDS));
      String failure = told.poll(30, TimeUnit.SECONDS);
      assertTrue(failure.contains("stock/good") && !failure.contains("secret"), failure);
      assertEquals(Optional.empty(), map.get("good"));
      stock.put("good", 2L);
      assertTrue(map.awaitRevision(stock.remove("bad").orElseThrow(), PATIENCE));
      assertEquals("good=2", text(map));
      assertEquals(List.of(), map.unusable());
    }
  }

  @Test
  void makesUpForACompactedGap() {
    stock.put("kept", 1L);
    stock.put("changed", 1L);
    stock.put("deleted", 1L);
    Connection other = Drivers.connect(store.url());
    try (other;
        CachedMap<String, Long> map = stock.cached()) {
      assertEquals("changed=1 deleted=1 kept=1", text(map));
      BlockingQueue<Boolean> gate = new LinkedBlockingQueue<>();
      // The watch tells nothing more while a listener is busy: so the gap grows unseen.
      BlockingQueue<String> told = new LinkedBlockingQueue<>();
      map.addListener(
          changes -> {
            changes.forEach(change -> told.add(text(change)));
            if (told.contains("hold:>1")) {
              takeQuietly(gate);
            }
          });
      stock.put("hold", 1L);
      Threads.await(() -> told.contains("hold:>1"));
      store.kill();
      store.restart();
      other.put("stock/changed", "2");
      other.delete("stock/deleted");
      other.compact(other.put("stock/added", "1").revision());
      gate.add(true);
      gate.add(true);
      Threads.await(() -> text(map).equals("added=1 changed=2 hold=1 kept=1"));
      Threads.await(() -> told.size() == 4);
      assertEquals(List.of("hold:>1", "added:>1", "changed:1>2", "deleted:1>"), List.copyOf(told));
    }
  }

  private static void takeQuietly(BlockingQueue<Boolean> gate) {
    try {
      gate.poll(60, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void followsIntoAnotherStore() {
    stock.put("a", 1L);
    stock.put("b", 1L);
    try (CachedMap<String, Long> map = stock.cached()) {
      store.kill();
      Threads.await(() -> map.lag().compareTo(Duration.ofMillis(1)) > 0);
      assertEquals("a=1 b=1", text(map));
      store.replace();
      long revision = stock.put("b", 2L);
      Threads.await(() -> text(map).equals("b=2"));
      Threads.await(() -> map.lag().isZero());
      assertEquals(revision, map.revision());
    }
  }

  @Test
  void saysWhyItCannotBegin() {
    store.kill();
    HoldfastException absent;
    try {
      absent = assertThrows(HoldfastException.class, stock::cached);
    } finally {
      store.restart();
    }
    assertTrue(absent.isTransient(), absent.toString());
    assertTrue(absent.getMessage().contains(store.endpoint()), absent.getMessage());
  }

  @Test
  void canBeReadAfterItWasClosed() throws Exception {
    long revision = stock.put("a", 1L);
    CachedMap<String, Long> map = stock.cached();
    CompletableFuture<ErrorState> waiting =
        CompletableFuture.supplyAsync(
            () ->
                assertThrows(
                        HoldfastException.class,
                        () -> map.awaitRevision(revision + 1000, Duration.ofDays(1_000_000)))
                    .errorState());
    Thread.sleep(50);
    connection.close();
    assertEquals(ErrorState.CONNECTION_CLOSED, Threads.get(waiting));
    assertEquals("a=1", text(map));
    assertTrue(map.awaitRevision(revision, Duration.ZERO));
    Threads.await(() -> map.lag().compareTo(Duration.ZERO) > 0);
    map.close();
  }

  @Test
  void isReadButNotWaitedForInCallbacks() {
    stock.put("a", 1L);
    try (CachedMap<String, Long> map = stock.cached()) {
      CompletableFuture<List<Object>> seen = new CompletableFuture<>();
      connection
          .async()
          .forEachPage(
              RangeRequest.of(KeyRange.all()),
              page ->
                  seen.complete(
                      List.of(
                          text(map),
                          refusal(() -> map.awaitRevision(Long.MAX_VALUE, PATIENCE)),
                          refusal(stock::cached))));
      assertEquals(
          List.of("a=1", ErrorState.BLOCKING_IN_CALLBACK, ErrorState.BLOCKING_IN_CALLBACK),
          Threads.get(seen));
    }
  }

  private static ErrorState refusal(Executable call) {
    return assertThrows(HoldfastException.class, call).errorState();
  }
}
