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
import io.holdfast.driver.Lease;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.testing.data.CountingConnection;
import io.holdfast.driver.testing.data.LossyConnection;
import io.holdfast.driver.testing.data.LossyConnection.Fate;
import io.holdfast.driver.testing.data.Threads;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A queue on a real store, with several takers, lost answers and leases that end. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealQueueTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static RealStore store;
  private Connection connection;
  private StoreQueue<Long> jobs;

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
    connection.delete(DeleteRequest.of(KeyRange.all()));
    jobs = StoreQueue.of(connection, "jobs/", Codecs.number());
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  private Lease lease() {
    return connection.lease(Duration.ofSeconds(60), (reason, deadline) -> {});
  }

  @Test
  void firstInFirstOut() throws Exception {
    assertEquals(Optional.empty(), jobs.poll());
    assertEquals(Optional.empty(), jobs.poll(Duration.ofMillis(20)));
    LongStream.range(0, 20).forEach(jobs::put);
    List<Long> taken = new ArrayList<>();
    while (taken.size() < 20) {
      taken.add(jobs.take());
    }
    assertEquals(LongStream.range(0, 20).boxed().toList(), taken);
    assertEquals(Optional.empty(), jobs.poll());
  }

  @Test
  void aTakerWaitsUntilThereIsAnElement() {
    AtomicInteger connected = new AtomicInteger();
    StoreQueue<Long> watched =
        StoreQueue.of(
            CountingConnection.connected(connection, connected), "jobs/", Codecs.number());
    FutureTask<Long> taken = new FutureTask<>(watched::take);
    FutureTask<Optional<Long>> polled = new FutureTask<>(() -> watched.poll(PATIENCE));
    for (FutureTask<?> task : List.of(taken, polled)) {
      int before = connected.get();
      Thread taker = new Thread(task);
      taker.start();
      Threads.await(() -> connected.get() > before);
      Threads.await(() -> taker.getState() == Thread.State.TIMED_WAITING);
    }
    jobs.put(1L);
    jobs.put(2L);
    assertEquals(3L, Threads.get(taken) + Threads.get(polled).orElseThrow());
  }

  @Test
  void anInterruptEndsTheWait() throws Exception {
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    Thread taker =
        new Thread(
            () -> thrown.complete(assertThrows(InterruptedException.class, () -> jobs.take())));
    taker.start();
    Threads.await(() -> taker.getState() == Thread.State.TIMED_WAITING);
    taker.interrupt();
    Threads.get(thrown);
    jobs.put(1L);
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> jobs.take());
    assertEquals(1L, jobs.take());
  }

  @Test
  void closingTheConnectionEndsTheWait() {
    FutureTask<ErrorState> waiting =
        new FutureTask<>(
            () -> assertThrows(HoldfastException.class, () -> jobs.take()).errorState());
    Thread taker = new Thread(waiting);
    taker.start();
    Threads.await(() -> taker.getState() == Thread.State.TIMED_WAITING);
    connection.close();
    assertEquals(ErrorState.CONNECTION_CLOSED, Threads.get(waiting));
  }

  @Test
  void reservedElementsComeBackWhenTheLeaseEnds() throws Exception {
    LongStream.range(1, 13).forEach(jobs::put);
    Lease first = lease();
    List<Delivery<Long>> reserved = new ArrayList<>();
    for (long number = 1; number <= 10; number++) {
      Delivery<Long> delivery = jobs.take(first);
      assertEquals(number, delivery.value());
      reserved.add(delivery);
    }
    assertEquals(11L, jobs.take());
    reserved.get(0).acknowledge();
    reserved.get(1).release();
    reserved.get(1).release();
    assertEquals(2L, jobs.poll().orElseThrow());
    assertEquals(12L, jobs.poll().orElseThrow());
    FutureTask<Long> waiting = new FutureTask<>(jobs::take);
    Thread taker = new Thread(waiting);
    taker.start();
    Threads.await(() -> taker.getState() == Thread.State.TIMED_WAITING);
    first.close();
    assertEquals(3L, Threads.get(waiting));
    HoldfastException late = assertThrows(HoldfastException.class, reserved.get(3)::acknowledge);
    assertEquals(ErrorState.LEASE_LOST, late.errorState());
    HoldfastException ended = assertThrows(HoldfastException.class, () -> jobs.poll(first));
    assertEquals(ErrorState.LEASE_LOST, ended.errorState());
    try (Lease second = lease()) {
      Delivery<Long> again = jobs.poll(second, PATIENCE).orElseThrow();
      assertEquals(4L, again.value());
      again.acknowledge();
      assertThrows(HoldfastException.class, again::acknowledge);
      assertEquals(5L, jobs.take());
    }
  }

  @Test
  void whatCannotBeReadIsMovedAsideAndToldOnce() {
    StoreQueue<String> texts = StoreQueue.of(connection, "jobs/", Codecs.text());
    texts.put("secret");
    texts.put("7");
    HoldfastException unreadable = assertThrows(HoldfastException.class, () -> jobs.poll());
    assertEquals(ErrorState.DATA_CORRUPTED, unreadable.errorState());
    assertFalse(unreadable.getMessage().contains("secret"), unreadable.getMessage());
    assertEquals(Optional.of(7L), jobs.poll());
    String aside =
        connection.range(KeyRange.prefix("jobs/unreadable/")).keyValues().get(0).key().asUtf8();
    assertTrue(unreadable.getMessage().contains(aside), unreadable.getMessage());
    assertEquals("secret", connection.get(aside).orElseThrow().value().asUtf8());
  }

  @Test
  void eachElementHasOneTakerWhateverIsLost() {
    long seed = System.nanoTime();
    System.out.println("RealQueueTest seed " + seed);
    int elements = 60;
    LongStream.range(0, elements).forEach(jobs::put);
    AtomicInteger threads = new AtomicInteger();
    Queue<Long> taken = new ConcurrentLinkedQueue<>();
    try (Lease lease = lease()) {
      Threads.run(
          4,
          () -> {
            int thread = threads.incrementAndGet();
            Random random = new Random(seed + thread);
            Connection lossy = LossyConnection.over(connection, LossyConnection.some(random));
            StoreQueue<Long> own = StoreQueue.of(lossy, "jobs/", Codecs.number());
            Optional<Long> next = thread % 2 == 0 ? own.poll() : reserveAndAcknowledge(own, lease);
            while (next.isPresent()) {
              taken.add(next.get());
              next = thread % 2 == 0 ? own.poll() : reserveAndAcknowledge(own, lease);
            }
          });
    }
    assertEquals(
        LongStream.range(0, elements).boxed().toList(),
        taken.stream().sorted().toList(),
        "seed " + seed);
  }

  @Test
  void aReservationWhoseAnswerIsLostIsDeliveredAfterARivalsRelease() {
    jobs.put(1L);
    jobs.put(2L);
    AtomicInteger attempts = new AtomicInteger();
    try (Lease own = lease();
        Lease rival = lease()) {
      Connection lossy =
          LossyConnection.over(
              connection,
              () -> {
                int attempt = attempts.incrementAndGet();
                if (attempt == 1) {
                  Delivery<Long> briefly = jobs.poll(rival).orElseThrow();
                  LongStream.range(0, 4).forEach(number -> connection.put("other", "1"));
                  briefly.release();
                  return Fate.ANSWER_LOST;
                }
                if (attempt == 2) {
                  assertEquals(2L, jobs.poll(rival).orElseThrow().value());
                }
                return Fate.ANSWERED;
              });
      assertEquals(
          Optional.of(1L),
          StoreQueue.of(lossy, "jobs/", Codecs.number()).poll(own).map(Delivery::value));
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void aDelayedRequestTakesNothingAfterItsRetryWasAnswered(boolean reserving, boolean rivalFirst) {
    jobs.put(1L);
    List<TxnRequest> delayed = new ArrayList<>();
    List<Delivery<Long>> held = new ArrayList<>();
    try (Lease lease = lease()) {
      Connection lossy =
          LossyConnection.deciding(
              connection,
              request -> {
                if (!delayed.isEmpty()) {
                  return Fate.ANSWERED;
                }
                delayed.add(request);
                if (rivalFirst) {
                  held.add(jobs.poll(lease).orElseThrow());
                }
                return Fate.REQUEST_LOST;
              });
      StoreQueue<Long> own = StoreQueue.of(lossy, "jobs/", Codecs.number());
      if (reserving) {
        own.poll(lease).ifPresent(held::add);
      } else {
        assertEquals(Optional.empty(), own.poll());
      }
      assertEquals(1, held.size());
      held.get(0).release();
      connection.txn(delayed.get(0));
      assertEquals(Optional.of(1L), jobs.poll());
    }
  }

  private static Optional<Long> reserveAndAcknowledge(StoreQueue<Long> queue, Lease lease) {
    Optional<Delivery<Long>> delivery = queue.poll(lease);
    delivery.ifPresent(Delivery::acknowledge);
    return delivery.map(Delivery::value);
  }
}
