package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.driver.testing.Relay;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches follow the failover policy. Two relays to one store stand for two members. */
@Tag("process")
@Tag("driver-features")
@Timeout(120)
class RealMovingWatchesTest {
  private static RealStore store;
  private Relay first;
  private Relay second;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    store.close();
  }

  @BeforeEach
  void startRelays() throws IOException {
    int port = URI.create(store.url()).getPort();
    first = new Relay(port);
    second = new Relay(port);
  }

  @AfterEach
  void stopRelays() throws IOException {
    first.close();
    second.close();
  }

  /** Without pings, which would notice the silence in the end. */
  private Connection connect(String properties) {
    return Drivers.connect(
        "etcd://"
            + first.endpoint()
            + ","
            + second.endpoint()
            + "?keepAliveTime=1h&connectTimeout=30s&requestTimeout=1m&"
            + properties);
  }

  private Relay relayAt(String endpoint) {
    return first.endpoint().equals(endpoint) ? first : second;
  }

  @Test
  void aWatchLeavesASilentMemberThatRequestsHaveLeft() {
    try (Connection connection = connect("stickyHost=true");
        Connection writer = Drivers.connect(store.url())) {
      RecordingListener listener = new RecordingListener();
      connection.watch(WatchRequest.of(KeyRange.prefix("moved")), listener);
      String silent = listener.nextConnected();
      relayAt(silent).forget();
      writer.put("moved", "meanwhile");
      connection.get("moved");
      assertEquals("meanwhile", listener.nextEvent().keyValue().value().asUtf8());
      assertNotEquals(silent, listener.nextConnected());
      assertEquals(0, listener.disconnectedCount());
    }
  }

  @Test
  void aLockPassesToAWaiterThatSendsNoRequests() throws Exception {
    try (Connection waiter = connect("loadBalanceHosts=false");
        Connection holder = Drivers.connect(store.url());
        Locks ofWaiter = Locks.of(waiter, Duration.ofHours(1));
        Locks ofHolder = Locks.of(holder)) {
      Hold held = ofHolder.lock("job").acquire();
      CompletableFuture<Hold> next = ofWaiter.lock("job").acquireAsync().toCompletableFuture();
      // The waiter is watching once its traffic has stopped.
      for (long bytes = -1; bytes <= 0 || bytes != first.receivedBytes(); ) {
        bytes = first.receivedBytes();
        TimeUnit.MILLISECONDS.sleep(700);
      }
      first.forget();
      assertFalse(next.isDone());
      held.close();
      assertTrue(next.get(30, TimeUnit.SECONDS).fencingToken() > held.fencingToken());
    }
  }

  @Test
  void aClientReturnsToItsMemberWithItsWatchAndLease() throws IOException {
    try (Connection connection =
        connect(
            "stickyHost=true&rebalanceTime=2s&backoffMin=4s&backoffMax=4s&attemptTimeout=30s")) {
      Lease lease = connection.lease(Duration.ofMinutes(1), (reason, deadline) -> {});
      RecordingListener listener = new RecordingListener();
      connection.watch(WatchRequest.of(KeyRange.prefix("back")), listener);
      String own = listener.nextConnected();
      relayAt(own).cut();
      assertNotEquals(own, listener.nextConnected());
      assertEquals(own, listener.nextConnected());
      connection.put(PutRequest.of("back", "again").withLease(lease.id()));
      assertEquals(lease.id(), listener.nextEvent().keyValue().leaseId());
      assertEquals(1, listener.disconnectedCount());
    }
  }
}
