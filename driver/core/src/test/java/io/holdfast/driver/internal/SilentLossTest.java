package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.driver.testing.Relay;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections that something in between has forgotten, without a word to either side. */
@Tag("process")
class SilentLossTest {
  private FakeStore store;
  private Relay relay;

  @BeforeEach
  void start() throws IOException {
    store = FakeStore.start();
    relay = new Relay(store.port);
  }

  @AfterEach
  void stop() throws Exception {
    relay.close();
    store.close();
  }

  private Connection connect(String options) {
    return Drivers.connect("etcd://" + relay.endpoint() + "?" + options);
  }

  @Test
  void aRequestNoticesWithinItsTimeAndTheNextOneWorks() {
    try (Connection connection = connect("requestTimeout=2s")) {
      connection.put("a", "1");
      relay.forget();
      HoldfastException late =
          assertThrows(HoldfastException.class, () -> connection.put("a", "2"));
      assertEquals("57014", late.state());
      assertTrue(late.outcomeUnknown());
      connection.put("a", "3");
      relay.forget();
      assertThrows(HoldfastException.class, () -> connection.get("a"));
      assertTrue(connection.get("a").isEmpty());
    }
  }

  /** Others can be made at once, so that nothing but caution keeps it from being sent again. */
  @Test
  void aWriteOnAConnectionThatIsCutIsNotRepeated() throws Exception {
    CountDownLatch written = new CountDownLatch(1);
    store.onPut = (request, answer) -> written.countDown();
    try (Connection connection = Drivers.connect("etcd://" + relay.endpoint())) {
      connection.get("a");
      CompletableFuture<?> answer = connection.async().put("a", "1").toCompletableFuture();
      assertTrue(written.await(30, TimeUnit.SECONDS));
      relay.cut();
      ExecutionException failed =
          assertThrows(ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS));
      assertTrue(((HoldfastException) failed.getCause()).outcomeUnknown());
      connection.get("a");
      assertEquals(1, store.puts.get());
    }
  }

  @Test
  void aReadGoesElsewhereWithinItsTime() throws IOException {
    try (Relay other = new Relay(store.port);
        Connection connection =
            Drivers.connect(
                "etcd://" + relay.endpoint() + "," + other.endpoint() + "?attemptTimeout=300ms")) {
      connection.get("a");
      connection.get("a");
      relay.forget();
      other.forget();
      assertTrue(connection.get("a").isEmpty());
    }
  }

  /** A slow member is not connected to again and again. */
  @Test
  void aConnectionWithOtherAnswersStays() throws Exception {
    try (Connection connection = connect("requestTimeout=2s")) {
      store.onPut = (request, answer) -> {};
      CompletableFuture<?> slow = connection.async().put("a", "1").toCompletableFuture();
      while (!slow.isDone()) {
        connection.get("a");
      }
      assertTrue(slow.isCompletedExceptionally());
      connection.get("a");
      assertEquals(1, relay.connections());
    }
  }

  /** Both take the ten seconds that a connection has to be silent at least. */
  @Test
  void watchesNoticeByPingsAndIdleConnectionsAreMadeAnew() throws Exception {
    String pings = "keepAliveTime=10s&keepAliveTimeout=1s";
    RecordingListener listener = new RecordingListener();
    try (Connection watching = connect(pings);
        Connection idle = connect(pings)) {
      idle.put("a", "1");
      watching.watch(WatchRequest.of(KeyRange.all()).fromRevision(5), listener);
      store.nextWatch().created(4);
      listener.nextConnected();
      relay.forget();
      FakeStore.Opened second = store.nextWatch();
      assertEquals(5, second.request().getStartRevision());
      idle.put("a", "2");
      assertEquals(2, store.puts.get());
    }
  }
}
