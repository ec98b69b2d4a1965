package io.holdfast.driver.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.testing.data.RuledSubscriber;
import io.holdfast.driver.testing.data.Threads;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of the manual, as they stand there. */
@Tag("process")
@Tag("driver-features")
class RealDataExamplesTest {
  /** What the examples keep. */
  public record Product(String name, long cents) {}

  private static RealStore store;
  private Connection connection;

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
    connection = Drivers.connect(store.url());
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  @Test
  void map() {
    // example
    StoreMap<String, Product> products =
        StoreMap.of(connection, "products/", Codecs.text(), Codecs.json(Product.class));
    products.put("pens/blue", new Product("Blue pen", 120));
    products.compute("pens/blue", now -> now.map(pen -> new Product(pen.name(), pen.cents() + 10)));
    // end
    assertEquals(
        "{\"name\":\"Blue pen\",\"cents\":130}",
        connection.get("products/pens/blue").orElseThrow().value().asUtf8());
  }

  @Test
  void cache() throws Exception {
    StoreMap<String, Product> products =
        StoreMap.of(connection, "cached/", Codecs.text(), Codecs.json(Product.class));
    List<String> told = new ArrayList<>();
    try (CachedMap<String, Product> cache = products.cached()) {
      cache.addListener(changes -> changes.forEach(change -> told.add(change.key())));
      long revision = products.put("ink", new Product("Ink", 450));
      if (cache.awaitRevision(revision, Duration.ofSeconds(5))) {
        told.add(cache.get("ink").orElseThrow().value().name());
      }
    }
    assertTrue(told.contains("Ink"));
  }

  @Test
  void numbers() {
    Counter visits = Counter.of(connection, "visits");
    long sum = visits.add(1);
    IdSequence orders = IdSequence.of(connection, "order-numbers", 100);
    long order = orders.next();
    assertEquals(1, sum);
    assertEquals(1, order);
  }

  @Test
  void queue() throws Exception {
    StoreQueue<String> mails = StoreQueue.of(connection, "mails/", Codecs.text());
    mails.put("welcome");
    try (Lease lease = connection.lease(Duration.ofSeconds(10), (reason, deadline) -> {})) {
      Delivery<String> mail = mails.take(lease);
      send(mail.value());
      mail.acknowledge();
    }
    assertTrue(mails.poll().isEmpty());
  }

  private static void send(String mail) {
    assertEquals("welcome", mail);
  }

  @Test
  void publisher() {
    connection.put("logs/1", "started");
    RuledSubscriber<KeyValue> subscriber = RuledSubscriber.asking(10);
    Flow.Publisher<KeyValue> logs =
        Publishers.range(connection, RangeRequest.of(KeyRange.prefix("logs/")));
    logs.subscribe(subscriber);
    Threads.get(subscriber.end);
    assertEquals(List.of(connection.get("logs/1").orElseThrow()), List.copyOf(subscriber.items));
  }
}
