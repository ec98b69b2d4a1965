package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The examples of docs/applications/driver.md, on a real store. {@code GuideTest} compares them
 * with the page.
 */
@Tag("process")
@Tag("driver-features")
class RealExamplesTest {
  private static RealStore process;
  private Connection store;

  @BeforeAll
  static void startStore() {
    process = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (process != null) {
      process.close();
    }
  }

  @BeforeEach
  void connect() {
    store = Drivers.connect(process.url());
    store.delete(DeleteRequest.of(KeyRange.all()));
  }

  @AfterEach
  void disconnect() {
    store.close();
  }

  @Test
  void opening() {
    // example
    try (Connection shop =
        Drivers.connect("etcd://127.0.0.1:2379,127.0.0.1:22379/shop?requestTimeout=3s")) {
      System.out.println(shop.endpoints());
      assertEquals(List.of("127.0.0.1:2379", "127.0.0.1:22379"), shop.endpoints());
    }
    // end
  }

  @Test
  void readAndWrite() {
    // example
    store.put("stock/apples", "3");
    Optional<KeyValue> apples = store.get("stock/apples");
    apples.ifPresent(found -> System.out.println(found.value().asUtf8())); // 3

    try (Stream<KeyValue> stock = store.stream(RangeRequest.of(KeyRange.prefix("stock/")))) {
      stock.forEach(fruit -> System.out.println(fruit.key().asUtf8()));
    }
    // end
    assertEquals("3", apples.orElseThrow().value().asUtf8());
  }

  @Test
  void withoutBlocking() throws Exception {
    store.put("stock/apples", "3");
    CompletionStage<Long> version =
        store
            .async()
            .get("stock/apples")
            .thenApply(apples -> apples.map(KeyValue::version).orElse(0L));
    assertEquals(1, version.toCompletableFuture().get(10, TimeUnit.SECONDS));
  }

  @Test
  void transaction() {
    store.put("stock/apples", "3");
    // example
    int left =
        store.inTransaction(
            work -> {
              int apples =
                  Integer.parseInt(work.get("stock/apples").orElseThrow().value().asUtf8());
              work.put("stock/apples", String.valueOf(apples - 1));
              work.put("sold/apples", "1");
              return apples - 1;
            });
    // end
    assertEquals(2, left);
    assertEquals("2", store.get("stock/apples").orElseThrow().value().asUtf8());
  }

  @Test
  void compareAndSet() {
    // example
    Bytes key = Bytes.utf8("owner");
    TxnResult claimed =
        store.txn(TxnRequest.when(Compare.missing(key)).then(PutRequest.of(key, Bytes.utf8("me"))));
    if (!claimed.succeeded()) {
      System.out.println("the key already exists");
    }
    // end
    assertTrue(claimed.succeeded());
    assertEquals("me", store.get("owner").orElseThrow().value().asUtf8());
  }

  @Test
  void watch() throws Exception {
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    // example
    WatchListener listener =
        new WatchListener() {
          @Override
          public void onEvents(WatchBatch batch) {
            batch.events().forEach(event -> seen.add(event.type() + " " + event.keyValue().key()));
          }

          @Override
          public void onResync(WatchResync resync) {
            resync.differences().forEach(event -> seen.add("now " + event.keyValue().key()));
          }
        };
    Watch watch = store.watch(WatchRequest.of(KeyRange.prefix("stock/")).listingFirst(), listener);
    // end
    store.put("stock/pears", "1");
    assertTrue(List.of("PUT stock/pears", "now stock/pears").contains(next(seen)));
    store.delete("stock/pears");
    assertEquals("DELETE stock/pears", next(seen));
    watch.close();
  }

  private static String next(BlockingQueue<String> seen) throws InterruptedException {
    return seen.poll(10, TimeUnit.SECONDS);
  }

  @Test
  void lease() {
    // example
    try (Lease lease =
        store.lease(
            Duration.ofSeconds(10),
            (reason, deadline) ->
                System.err.println("lost: " + reason + ", held until " + deadline))) {
      store.put(PutRequest.of("present/me", "here").withLease(lease.id()));
    } // the key is deleted when the lease is closed, or 10 s after this process exits
    // end
    assertEquals(Optional.empty(), store.get("present/me"));
  }

  @Test
  void failures() {
    HoldfastException refused =
        assertThrows(
            HoldfastException.class,
            () -> {
              // example
              try {
                store.range(RangeRequest.of(KeyRange.all()).atRevision(1_000_000));
              } catch (HoldfastException failed) {
                if (failed.outcomeUnknown()) {
                  System.err.println("check before retrying: " + failed.state());
                }
                throw failed;
              }
              // end
            });
    assertEquals(ErrorState.FUTURE_REVISION, refused.errorState());
  }
}
