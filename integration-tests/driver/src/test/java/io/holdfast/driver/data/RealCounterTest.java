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
import io.holdfast.driver.testing.data.LossyConnection;
import io.holdfast.driver.testing.data.LossyConnection.Fate;
import io.holdfast.driver.testing.data.Threads;
import io.holdfast.harness.RealStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counters and sequences on a real store, some of whose answers are lost. */
@Tag("process")
@Tag("driver-features")
class RealCounterTest {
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
    connection.delete(DeleteRequest.of(KeyRange.all()));
  }

  @AfterEach
  void disconnect() {
    connection.close();
  }

  @Test
  void countsFromZero() {
    Counter visits = Counter.of(connection, "visits");
    assertEquals(0, visits.get());
    assertEquals(5, visits.add(5));
    assertEquals(3, visits.add(-2));
    assertEquals("3", connection.get("visits").orElseThrow().value().asUtf8());
    assertFalse(visits.compareAndSet(5, 7));
    assertTrue(visits.compareAndSet(3, Long.MAX_VALUE));
    HoldfastException full = assertThrows(HoldfastException.class, () -> visits.add(1));
    assertEquals(ErrorState.INVALID_ARGUMENT, full.errorState());
    assertEquals(Long.MAX_VALUE, visits.get());
    assertFalse(Counter.of(connection, "none").compareAndSet(1, 2));
    assertTrue(Counter.of(connection, "none").compareAndSet(0, 2));
  }

  @Test
  void aLostAnswerIsFoundOutAmongOtherAdditions() {
    for (Fate fate : List.of(Fate.ANSWER_LOST, Fate.REQUEST_LOST, Fate.LATE)) {
      Counter others = Counter.of(connection, "of " + fate);
      others.add(100);
      Queue<Fate> fates = new ArrayDeque<>(List.of(fate, Fate.ANSWERED));
      Connection lossy =
          LossyConnection.over(
              connection,
              () -> {
                if (fates.size() == 1) {
                  // Between the lost answer and the question: now the first change is history.
                  others.add(1);
                  others.add(1);
                  others.add(1);
                }
                return fates.isEmpty() ? Fate.ANSWERED : fates.remove();
              });
      long sum = Counter.of(lossy, "of " + fate).add(10);
      assertEquals(113, others.get(), fate.toString());
      // Counted before the others if it was executed at first, otherwise after them.
      assertTrue(
          fate == Fate.LATE
              ? Set.of(110L, 111L, 112L, 113L).contains(sum)
              : sum == (fate == Fate.ANSWER_LOST ? 110 : 113),
          fate + ": " + sum);
    }
  }

  @Test
  void whatIsLostForGoodIsSaid() {
    for (Fate next : List.of(Fate.REFUSED, Fate.REQUEST_LOST)) {
      Queue<Fate> fates = new ArrayDeque<>(List.of(Fate.ANSWER_LOST));
      Connection lossy =
          LossyConnection.over(connection, () -> fates.isEmpty() ? next : fates.remove());
      HoldfastException unknown =
          assertThrows(HoldfastException.class, () -> Counter.of(lossy, "a" + next).add(1));
      assertTrue(unknown.outcomeUnknown());
      assertEquals(1, Counter.of(connection, "a" + next).get());
    }
    Connection refusing = LossyConnection.over(connection, () -> Fate.REFUSED);
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> Counter.of(refusing, "b").add(1));
    assertFalse(refused.outcomeUnknown());
  }

  @Test
  void countsExactlyWhateverIsLost() {
    long seed = System.nanoTime();
    System.out.println("RealCounterTest seed " + seed);
    AtomicInteger threads = new AtomicInteger();
    AtomicLong added = new AtomicLong();
    Threads.run(
        4,
        () -> {
          Random random = new Random(seed + threads.incrementAndGet());
          Counter shared =
              Counter.of(LossyConnection.over(connection, LossyConnection.some(random)), "shared");
          for (int round = 0; round < 20; round++) {
            int delta = 1 + random.nextInt(9);
            shared.add(delta);
            added.addAndGet(delta);
          }
        });
    assertEquals(added.get(), Counter.of(connection, "shared").get(), "seed " + seed);
  }

  @Test
  void anInterruptLeavesNoDoubt() {
    Counter visits = Counter.of(connection, "visits");
    visits.add(1);
    Threads.run(
        1,
        () -> {
          Thread.currentThread().interrupt();
          assertEquals(2, visits.add(1));
          assertTrue(Thread.interrupted());
        });
    assertEquals(2, visits.get());
  }

  @Test
  void numbersAreUniqueAndGrow() {
    Set<Long> all = ConcurrentHashMap.newKeySet();
    IdSequence shared = IdSequence.of(connection, "orders", 7);
    Threads.run(
        4,
        () -> {
          IdSequence own = IdSequence.of(connection, "orders", 10);
          for (IdSequence sequence : List.of(own, shared)) {
            long previous = 0;
            for (int round = 0; round < 50; round++) {
              long next = sequence.next();
              assertTrue(next > previous, next + " after " + previous);
              assertTrue(all.add(next), next + " came twice");
              previous = next;
            }
          }
        });
    assertEquals(400, all.size());
    assertTrue(all.contains(1L));
    // 200 of the instances' own, and 200 of the shared one in blocks of 7.
    assertEquals(200 + 203, Counter.of(connection, "orders").get());
  }

  @Test
  void aBlockNeedsOneRequest() {
    IdSequence sequence = IdSequence.of(connection, "orders", 3);
    assertEquals(1, sequence.next());
    connection.close();
    assertEquals(2, sequence.next());
    assertEquals(3, sequence.next());
    assertEquals(
        ErrorState.CONNECTION_CLOSED,
        assertThrows(HoldfastException.class, sequence::next).errorState());
    assertThrows(HoldfastException.class, () -> IdSequence.of(connection, "orders", 0));
  }
}
