package io.holdfast.driver.barrier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.election.RealFaults;
import io.holdfast.driver.testing.Callbacks;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Barriers among threads that stand for processes, on a real store. */
@Tag("process")
@Tag("driver-features")
class RealBarrierTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static RealStore store;
  private final String name = "barrier-" + NAMES.incrementAndGet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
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
    threads.shutdownNow();
    connection.close();
  }

  private static <T> T soon(Future<T> answer) throws Exception {
    return answer.get(60, TimeUnit.SECONDS);
  }

  private List<KeyValue> waiters() {
    return connection.range(KeyRange.prefix(name + "/waiters/")).keyValues();
  }

  private void awaitWaiters(int count) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (waiters().size() != count) {
      assertTrue(System.nanoTime() < end, "not " + count + " waiters within 30 s");
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  private List<Stay> enterTogether(DoubleBarrier barrier, int participants) throws Exception {
    List<Future<Stay>> entering = new ArrayList<>();
    for (int participant = 0; participant < participants; participant++) {
      entering.add(threads.submit(() -> barrier.enter(LONG)));
    }
    List<Stay> inside = new ArrayList<>();
    for (Future<Stay> one : entering) {
      inside.add(soon(one));
    }
    return inside;
  }

  private static Callable<Boolean> leaving(Stay stay) {
    return () -> stay.leave(LONG);
  }

  private static ErrorState stateOf(Future<?> failed) {
    ExecutionException thrown = assertThrows(ExecutionException.class, () -> soon(failed));
    return ((HoldfastException) thrown.getCause()).errorState();
  }

  @Test
  void aBarrierHoldsUntilItIsLifted() throws Exception {
    Barrier barrier = Barrier.of(connection, name);
    barrier.await();
    assertTrue(barrier.hold());
    assertFalse(barrier.hold());
    assertFalse(barrier.await(SHORT));
    Future<Boolean> waiting = threads.submit(() -> barrier.await(LONG));
    assertThrows(
        TimeoutException.class, () -> waiting.get(SHORT.toMillis(), TimeUnit.MILLISECONDS));
    assertTrue(barrier.lift());
    assertFalse(barrier.lift());
    assertTrue(soon(waiting));
  }

  @Test
  void whoWaitsPassesEvenIfTheBarrierIsUpAgainAtOnce() throws Exception {
    Barrier barrier = Barrier.of(connection, name);
    barrier.hold();
    for (int round = 0; round < 30; round++) {
      CountDownLatch begun = new CountDownLatch(1);
      Connection noticed = RealFaults.noticing(connection, "watch", begun::countDown);
      Future<Boolean> waiting = threads.submit(() -> Barrier.of(noticed, name).await(LONG));
      assertTrue(begun.await(60, TimeUnit.SECONDS));
      barrier.lift();
      barrier.hold();
      assertTrue(soon(waiting));
    }
  }

  @Test
  void aGroupEntersAndLeavesTogether() throws Exception {
    DoubleBarrier barrier = DoubleBarrier.of(connection, name, 3);
    for (int round = 0; round < 3; round++) {
      Future<Stay> first = threads.submit(() -> barrier.enter(LONG));
      awaitWaiters(1);
      assertFalse(first.isDone());
      List<Stay> inside = enterTogether(barrier, 2);
      inside.add(soon(first));
      Future<Boolean> early = threads.submit(leaving(inside.get(0)));
      Future<Boolean> second = threads.submit(leaving(inside.get(1)));
      awaitWaiters(1);
      assertFalse(early.isDone() || second.isDone());
      assertTrue(inside.get(2).leave(LONG));
      assertTrue(soon(early) && soon(second));
      assertEquals(0, connection.range(KeyRange.prefix(name + "/")).count());
    }
  }

  @Test
  void whoFindsTooFewGivesItsPlaceUp() throws Exception {
    DoubleBarrier barrier = DoubleBarrier.of(connection, name, 2);
    TimeoutException over = assertThrows(TimeoutException.class, () -> barrier.enter(SHORT));
    assertTrue(over.getMessage().contains("0 others of 2"), over.getMessage());
    assertEquals(List.of(), waiters());
    Future<Stay> interrupted = threads.submit(() -> barrier.enter(LONG));
    awaitWaiters(1);
    interrupted.cancel(true);
    awaitWaiters(0);
  }

  @Test
  void aParticipantThatDiesWhileItWaitsFreesItsPlace() throws Exception {
    DoubleBarrier barrier = DoubleBarrier.of(connection, name, 2);
    Connection dying = Drivers.connect(store.url());
    DoubleBarrier there = DoubleBarrier.of(dying, name, 2).withTtl(Duration.ofSeconds(1));
    Future<Stay> dead = threads.submit(() -> there.enter(LONG));
    awaitWaiters(1);
    dying.close();
    assertEquals(ErrorState.CONNECTION_CLOSED, stateOf(dead));
    awaitWaiters(0);
    List<Stay> inside = enterTogether(barrier, 2);
    Future<Boolean> first = threads.submit(leaving(inside.get(0)));
    assertTrue(inside.get(1).leave(LONG));
    assertTrue(soon(first));
  }

  @Test
  void aParticipantThatDiesInsideIsToldAndNotWaitedFor() throws Exception {
    DoubleBarrier barrier = DoubleBarrier.of(connection, name, 3);
    List<Stay> inside = enterTogether(barrier, 3);
    Future<Boolean> first = threads.submit(leaving(inside.get(0)));
    awaitWaiters(2);
    assertThrows(TimeoutException.class, () -> inside.get(1).leave(SHORT));
    awaitWaiters(1);
    RealFaults.revokeLease(store.endpoint(), waiters().get(0).leaseId());
    assertFalse(soon(first));
    assertFalse(inside.get(1).leave(LONG));
    assertEquals(ErrorState.LEASE_LOST, stateOf(threads.submit(leaving(inside.get(2)))));
  }

  @Test
  void aStayThatIsClosedCountsAsNotLeft() throws Exception {
    List<Stay> inside = enterTogether(DoubleBarrier.of(connection, name, 2), 2);
    inside.get(0).close();
    assertFalse(inside.get(1).leave(LONG));
    inside.get(1).close();
  }

  @Test
  void moreThanThereArePlacesAreRefused() throws Exception {
    DoubleBarrier barrier = DoubleBarrier.of(connection, name, 2);
    List<Stay> inside = enterTogether(barrier, 2);
    assertEquals(ErrorState.WRONG_STATE, stateOf(threads.submit(() -> barrier.enter(LONG))));
    inside.forEach(Stay::close);
    assertThrows(HoldfastException.class, () -> DoubleBarrier.of(connection, name, 0));
    assertThrows(HoldfastException.class, () -> Barrier.of(connection, ""));
  }

  @Test
  void blockingIsRefusedInCallbacks() throws Exception {
    Object entered =
        Callbacks.run(
            connection,
            () -> {
              try {
                return DoubleBarrier.of(connection, name, 1).enter(LONG);
              } catch (HoldfastException | InterruptedException | TimeoutException refused) {
                return refused;
              }
            });
    assertEquals(ErrorState.BLOCKING_IN_CALLBACK, ((HoldfastException) entered).errorState());
  }
}
