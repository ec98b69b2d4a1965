package io.holdfast.driver.lock;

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
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who holds a lock, who waits for it, and how both end. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RealLockTest {
  private static final long PATIENCE = RealLine.PATIENCE_SECONDS;

  private static RealStore store;
  private static RealLine line;
  private Connection connection;
  private Locks locks;
  private Connection otherConnection;
  private Locks others;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
    line = new RealLine(store);
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      line.close();
      store.close();
    }
  }

  @BeforeEach
  void connect() {
    connection = Drivers.connect(store.url());
    connection.delete(DeleteRequest.of(KeyRange.all()));
    locks = Locks.of(connection, Duration.ofMinutes(10));
    otherConnection = Drivers.connect(store.url());
    others = Locks.of(otherConnection, Duration.ofMinutes(10));
  }

  @AfterEach
  void disconnect() {
    locks.close();
    others.close();
    connection.close();
    otherConnection.close();
    assertEquals(List.of(), line.keys("jobs"));
  }

  private static <T> CompletableFuture<T> future(CompletionStage<T> stage) {
    return stage.toCompletableFuture();
  }

  private static Hold soon(CompletableFuture<Hold> waiting) throws Exception {
    return waiting.get(PATIENCE, TimeUnit.SECONDS);
  }

  @Test
  void oneHoldsAndTheOthersFollowInTheirOrder() throws Exception {
    List<CompletableFuture<Hold>> waiting = new ArrayList<>();
    for (int index = 0; index < 6; index++) {
      // Two clients by turns: those that share a connection exclude each other like strangers.
      Locks asking = index % 2 == 0 ? locks : others;
      waiting.add(future(asking.lock("jobs").acquireAsync()));
      line.await("jobs/", index + 1);
    }
    long token = 0;
    for (int index = 0; index < 6; index++) {
      Hold hold = soon(waiting.get(index));
      assertTrue(hold.isHeld());
      assertTrue(hold.fencingToken() > token);
      token = hold.fencingToken();
      assertEquals(6 - index, line.keys("jobs/").size());
      assertEquals(0, waiting.subList(index + 1, 6).stream().filter(each -> each.isDone()).count());
      hold.close();
      assertFalse(hold.isHeld());
    }
  }

  @Test
  void theKeysAreThoseOfEtcd() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    KeyValue own = line.keys("jobs").get(0);
    assertEquals("jobs/" + Long.toHexString(own.leaseId()), own.key().asUtf8());
    assertEquals(own.createRevision(), hold.fencingToken());
    hold.close();
    try (Lease session = connection.lease(Duration.ofSeconds(60), (reason, deadline) -> {})) {
      String key = "jobs/" + Long.toHexString(session.id());
      connection.put(PutRequest.of(key, "").withLease(session.id()));
      assertTrue(locks.lock("jobs").tryAcquire().isEmpty());
      CompletableFuture<Hold> waiting = future(locks.lock("jobs").acquireAsync());
      line.await("jobs/", 2);
      assertFalse(waiting.isDone());
      connection.delete(key);
      soon(waiting).close();
    }
  }

  @Test
  void onlyKeysOfTheLineItselfCount() throws Exception {
    connection.put("jobs/readme", "not a lock");
    List<Hold> below = new ArrayList<>();
    for (int index = 0; index < 20; index++) {
      below.add(locks.lock("jobs/" + index).acquire());
    }
    Hold hold = locks.lock("jobs").acquire();
    for (int index = 20; index < 40; index++) {
      below.add(locks.lock("jobs/" + index).acquire());
    }
    // The lock's own key is behind all those.
    assertTrue(others.lock("jobs").tryAcquire().isEmpty());
    CompletableFuture<Hold> waiting = future(others.lock("jobs").acquireAsync());
    line.await("jobs/", 43);
    hold.close();
    soon(waiting).close();
    below.forEach(Hold::close);
    connection.delete("jobs/readme");
  }

  @Test
  void tryingNeverStaysInTheLine() throws Exception {
    Hold hold = locks.lock("jobs").tryAcquire().orElseThrow();
    assertTrue(others.lock("jobs").tryAcquire().isEmpty());
    assertTrue(others.lock("jobs").tryAcquire(Duration.ZERO).isEmpty());
    assertTrue(others.lock("jobs").tryAcquire(Duration.ofMillis(100)).isEmpty());
    line.await("jobs/", 1);
    hold.close();
    Duration forever = Duration.ofSeconds(Long.MAX_VALUE);
    others.lock("jobs").tryAcquire(forever).orElseThrow().close();
  }

  @Test
  void anInterruptLeavesNoKeyBehind() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    CompletableFuture<Throwable> end = new CompletableFuture<>();
    Thread waiting =
        new Thread(
            () -> {
              try {
                others.lock("jobs").acquire();
              } catch (InterruptedException | RuntimeException interrupted) {
                end.complete(interrupted);
              }
            });
    waiting.start();
    line.await("jobs/", 2);
    waiting.interrupt();
    assertEquals(InterruptedException.class, end.get(PATIENCE, TimeUnit.SECONDS).getClass());
    line.await("jobs/", 1);
    assertTrue(hold.isHeld());
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> others.lock("jobs").acquire());
    assertFalse(Thread.interrupted());
    assertEquals(1, line.keys("jobs/").size());
  }

  @Test
  void aCancelledStageLeavesTheLine() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    CompletableFuture<Hold> cancelled = future(others.lock("jobs").acquireAsync());
    CompletableFuture<Hold> late = future(others.lock("jobs").acquireAsync());
    CompletableFuture<Hold> patient = future(others.lock("jobs").acquireAsync());
    line.await("jobs/", 4);
    cancelled.cancel(true);
    late.orTimeout(1, TimeUnit.MILLISECONDS);
    line.await("jobs/", 2);
    hold.close();
    soon(patient).close();
    // Cancelled before there is a key, or a lease.
    for (int index = 0; index < 20; index++) {
      future(locks.lock("jobs").acquireAsync()).cancel(true);
    }
    soon(future(others.lock("jobs").acquireAsync())).close();
  }

  @Test
  void theOwnerIsToldAtOnceThatItsLeaseWasRevoked() throws Exception {
    BlockingQueue<LeaseListener.Reason> told = new LinkedBlockingQueue<>();
    Hold hold = locks.lock("jobs").acquire();
    hold.onLost(
        (reason, deadline) -> {
          told.add(reason);
          throw new IllegalStateException("a listener's own trouble");
        });
    hold.onLost((reason, deadline) -> told.add(reason));
    // The next renewal is minutes away.
    line.revoke(line.keys("jobs/").get(0).leaseId());
    assertEquals(LeaseListener.Reason.REVOKED, told.poll(PATIENCE, TimeUnit.SECONDS));
    assertEquals(LeaseListener.Reason.REVOKED, told.poll(PATIENCE, TimeUnit.SECONDS));
    assertFalse(hold.isHeld());
    hold.onLost((reason, deadline) -> told.add(reason));
    assertEquals(LeaseListener.Reason.REVOKED, told.poll());
    hold.close();
    hold.onLost((reason, deadline) -> told.add(reason));
    assertEquals(0, told.size());
  }

  @Test
  void aKeyDeletedByHandEndsItsHold() throws Exception {
    BlockingQueue<LeaseListener.Reason> told = new LinkedBlockingQueue<>();
    Hold hold = locks.lock("jobs").acquire();
    hold.onLost((reason, deadline) -> told.add(reason));
    connection.delete(line.keys("jobs/").get(0).key());
    assertEquals(LeaseListener.Reason.REVOKED, told.poll(PATIENCE, TimeUnit.SECONDS));
    assertFalse(hold.isHeld());
  }

  @Test
  void nobodyIsToldOfWhatWasClosedHere() throws Exception {
    BlockingQueue<LeaseListener.Reason> told = new LinkedBlockingQueue<>();
    Hold closed = locks.lock("jobs").acquire();
    closed.onLost((reason, deadline) -> told.add(reason));
    closed.close();
    Hold ended = locks.lock("jobs").acquire();
    ended.onLost((reason, deadline) -> told.add(reason));
    locks.close();
    // The deletions of both keys were seen before this one.
    Hold last = others.lock("jobs").acquire();
    BlockingQueue<LeaseListener.Reason> marker = new LinkedBlockingQueue<>();
    last.onLost((reason, deadline) -> marker.add(reason));
    line.revoke(line.keys("jobs/").get(0).leaseId());
    assertEquals(LeaseListener.Reason.REVOKED, marker.poll(PATIENCE, TimeUnit.SECONDS));
    assertEquals(0, told.size());
  }

  @Test
  void aLostLockWritesNothing() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    TxnRequest write = TxnRequest.when(hold.guard()).then(PutRequest.of("state", "mine"));
    assertTrue(connection.txn(write).succeeded());
    line.revoke(line.keys("jobs/").get(0).leaseId());
    Hold next = others.lock("jobs").acquire();
    assertFalse(connection.txn(write).succeeded());
    assertTrue(next.fencingToken() > hold.fencingToken());
  }

  @Test
  void aLeaseLostWhileWaitingCostsThePlaceButNotTheWish() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    CompletableFuture<Hold> unlucky = future(others.lock("jobs").acquireAsync());
    KeyValue lost = line.await("jobs/", 2).get(1);
    CompletableFuture<Hold> lucky = future(others.lock("jobs").acquireAsync());
    line.await("jobs/", 3);
    line.revoke(lost.leaseId());
    hold.close();
    Hold next = soon(lucky);
    line.await("jobs/", 2);
    assertFalse(unlucky.isDone());
    next.close();
    Hold last = soon(unlucky);
    assertTrue(last.fencingToken() > next.fencingToken());
    assertEquals(last.fencingToken(), line.keys("jobs/").get(0).createRevision());
    assertTrue(connection.txn(TxnRequest.when(last.guard())).succeeded());
  }

  @Test
  void closingEndsEveryHoldAndEveryWait() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    Hold another = locks.semaphore("jobs", 1).acquire();
    CompletableFuture<Hold> waiting = future(locks.lock("jobs").acquireAsync());
    line.await("jobs/", 3);
    locks.close();
    assertEquals(List.of(), line.keys("jobs"));
    assertFalse(hold.isHeld());
    assertFalse(another.isHeld());
    HoldfastException told =
        (HoldfastException) assertThrows(CompletionException.class, waiting::join).getCause();
    assertEquals(ErrorState.CONNECTION_CLOSED, told.errorState());
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> locks.lock("jobs").acquire());
    assertEquals("08003", refused.state());
    locks.close();
  }

  @Test
  void callbacksMayReleaseButNotWait() throws Exception {
    // Whoever adds a callback to a stage that is complete runs it itself, so this one waits.
    Hold before = others.lock("jobs").acquire();
    CompletableFuture<String> state =
        future(
            locks
                .lock("jobs")
                .acquireAsync()
                .thenApply(
                    hold -> {
                      hold.close();
                      return assertThrows(
                              HoldfastException.class, () -> locks.lock("jobs").acquire())
                          .state();
                    }));
    before.close();
    assertEquals("KB001", state.get(PATIENCE, TimeUnit.SECONDS));
  }

  @Test
  void aDeadSessionFreesItsLockByItself() throws Exception {
    try (Connection dying = Drivers.connect(store.url())) {
      Hold hold = Locks.of(dying, Duration.ofSeconds(1)).lock("jobs").acquire();
      CompletableFuture<Hold> waiting = future(locks.lock("jobs").acquireAsync());
      line.await("jobs/", 2);
      dying.close();
      assertFalse(hold.isHeld());
      soon(waiting).close();
      // Nothing to give up any more, and nobody hangs.
      hold.close();
    }
  }

  @Test
  void aConnectionThatIsClosedEndsTheWait() throws Exception {
    Hold hold = locks.lock("jobs").acquire();
    CompletableFuture<Hold> waiting = future(others.lock("jobs").acquireAsync());
    KeyValue left = line.await("jobs/", 2).get(1);
    otherConnection.close();
    CompletionException ended = assertThrows(CompletionException.class, waiting::join);
    assertEquals("08003", ((HoldfastException) ended.getCause()).state());
    assertTrue(hold.isHeld());
    line.revoke(left.leaseId());
  }

  @Test
  void unusableArgumentsAreRefusedAtOnce() {
    for (Duration ttl : List.of(Duration.ZERO, Duration.ofMillis(999), Duration.ofDays(2))) {
      assertEquals(
          "22023", assertThrows(HoldfastException.class, () -> Locks.of(connection, ttl)).state());
    }
    assertEquals("22023", assertThrows(HoldfastException.class, () -> locks.lock("")).state());
    assertEquals(
        "22023", assertThrows(HoldfastException.class, () -> locks.semaphore("a", 0)).state());
  }
}
