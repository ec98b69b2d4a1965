package io.holdfast.server.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class MemoryBudgetTest {
  private static final long MIB = 1 << 20;
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(7);

  private final AtomicLong now = new AtomicLong();
  private final MemoryBudget budget = new MemoryBudget(64 * MIB, WAIT_NANOS, now::get);

  @Test
  void eachSizeLeavesRoomForTheSmallerOnes() {
    assertTrue(budget.open().tryAdd(48 * MIB));
    assertFalse(budget.open().tryAdd(5 * MIB));
    assertTrue(budget.open().tryAdd(4 * MIB));
    assertFalse(budget.open().addWhenFree(MIB).toCompletableFuture().isDone());
    assertTrue(budget.open().tryAddRequest(8 * MIB), "requests cannot wait");
    assertFalse(budget.open().tryAddRequest(MIB));
    for (int i = 0; i < 64; i++) {
      assertTrue(budget.open().tryAdd(MemoryBudget.SMALL_BYTES));
    }
    assertFalse(budget.open().tryAdd(1));
  }

  @Test
  void eventsLeaveRoomForTheirPreviousValues() {
    int holders = 0;
    while (budget.openForEvents().tryAdd(MIB)) {
      holders++;
    }
    assertEquals(16, holders);
    assertTrue(budget.open().tryAdd(36 * MIB));
  }

  @Test
  void aCrowdOfWatchersWaitsBehindResponsesButNotBehindAllOfThem() {
    Reservation holder = held(48 * MIB);
    Reservation value = held(4 * MIB);
    CompletableFuture<Boolean> last = crowd(5, 7).get(4);
    CompletableFuture<Boolean> first = budget.open().addWhenFree(40 * MIB).toCompletableFuture();
    CompletableFuture<Boolean> second = budget.open().addWhenFree(40 * MIB).toCompletableFuture();
    value.close();
    assertFalse(last.isDone(), "a response waits");
    holder.close();
    assertTrue(first.join());
    assertTrue(last.join());
    assertFalse(second.isDone());
  }

  @Test
  void aWatcherOfAnotherRevisionGoesAheadOfACrowd() {
    List<Reservation> stalled = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      stalled.add(held(MIB));
    }
    List<CompletableFuture<Boolean>> crowd = crowd(400, 7);
    CompletableFuture<Boolean> other = crowd(1, 8).get(0);
    stalled.subList(0, 5).forEach(Reservation::close);
    assertTrue(other.getNow(false));
    assertEquals(4, crowd.stream().filter(CompletableFuture::isDone).count());
  }

  @Test
  void singleWatchersPassAWaitingResponseWithoutTakingItsRoom() {
    Reservation holder = held(40 * MIB);
    CompletableFuture<Boolean> large = budget.open().addWhenFree(46 * MIB).toCompletableFuture();
    long served =
        LongStream.range(1, 30).filter(revision -> crowd(1, revision).get(0).isDone()).count();
    assertEquals(5, served);
    holder.close();
    assertTrue(large.getNow(false));
  }

  @Test
  void aSingleWatcherYieldsToALargeResponseForASecond() {
    held(4 * MIB);
    held(4 * MIB);
    assertFalse(budget.open().addWhenFree(46 * MIB).toCompletableFuture().isDone());
    CompletableFuture<Boolean> events = crowd(1, 7).get(0);
    assertFalse(events.isDone());
    pass(TimeUnit.SECONDS.toNanos(1));
    assertTrue(events.getNow(false));
  }

  @Test
  void eventsKeepTheirPlaceUntilTheLimitIsTooLowForThem() {
    held(48 * MIB);
    held(4 * MIB);
    CompletableFuture<Boolean> events = crowd(1, 7).get(0);
    pass(10 * WAIT_NANOS);
    assertFalse(events.isDone());
    budget.limitTo(3 * MIB);
    pass(1);
    assertFalse(events.getNow(true));
  }

  /** Watch streams that each ask for 1 MiB of the same revision. */
  private List<CompletableFuture<Boolean>> crowd(int streams, long revision) {
    return Stream.generate(
            () -> budget.openForEvents().addWhenFree(MIB, revision).toCompletableFuture())
        .limit(streams)
        .toList();
  }

  @Test
  void waitersAreServedInOrderAndNotOvertaken() {
    Reservation holder = held(40 * MIB);
    CompletableFuture<Boolean> first = budget.open().addWhenFree(30 * MIB).toCompletableFuture();
    assertFalse(budget.open().tryAdd(5 * MIB), "it would fit, but another waits");
    CompletableFuture<Boolean> second = budget.open().addWhenFree(20 * MIB).toCompletableFuture();
    assertTrue(budget.open().tryAdd(MIB), "medium ones have their own queue");
    assertFalse(first.isDone());
    holder.close();
    assertTrue(first.join());
    assertFalse(second.isDone());
  }

  @Test
  void aWaitEndsInTimeAndLetsTheNextOneIn() {
    held(40 * MIB);
    CompletableFuture<Boolean> first = budget.open().addWhenFree(30 * MIB).toCompletableFuture();
    pass(WAIT_NANOS - 1);
    CompletableFuture<Boolean> second = budget.open().addWhenFree(5 * MIB).toCompletableFuture();
    pass(1);
    assertFalse(first.join());
    assertTrue(second.join());
    assertEquals(45 * MIB, budget.reservedBytes());
  }

  @Test
  void onlyStalledClientsAreDroppedAndOnlyWhenMemoryIsShort() {
    Reservation stalled = held(20 * MIB);
    stalled.awaitClient(stalled::close);
    Reservation slow = held(20 * MIB);
    slow.awaitClient(slow::close);
    pass(10 * MemoryBudget.STALL_TIME.toNanos());
    assertFalse(stalled.isClosed());

    slow.clientProgressed();
    CompletableFuture<Boolean> other = budget.open().addWhenFree(20 * MIB).toCompletableFuture();
    pass(MemoryBudget.STALL_TIME.toNanos() - 1);
    assertTrue(stalled.isClosed());
    assertFalse(slow.isClosed());
    assertTrue(other.join());
    assertEquals(1, budget.dropsTotal());
  }

  @Test
  void aClosedReservationGetsAndHoldsNothing() {
    Reservation holder = held(40 * MIB);
    Reservation gone = budget.open();
    CompletableFuture<Boolean> wait = gone.addWhenFree(30 * MIB).toCompletableFuture();
    gone.close();
    holder.close();
    gone.add(MIB);
    assertFalse(gone.tryAdd(1));
    assertFalse(wait.join());
    assertEquals(0, budget.reservedBytes());
  }

  @Test
  void anySequenceOfChangesAddsUp() {
    SplittableRandom random = new SplittableRandom(1);
    List<Reservation> open = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      if (open.size() < 20) {
        open.add(random.nextBoolean() ? budget.open() : budget.openForEvents());
      }
      Reservation one = open.get(random.nextInt(open.size()));
      long bytes = 1L << random.nextInt(25);
      switch (random.nextInt(4)) {
        case 0 -> one.tryAdd(bytes);
        case 1 -> one.addWhenFree(bytes, random.nextInt(3));
        case 2 -> one.release(bytes);
        default -> {
          one.close();
          open.remove(one);
          pass(WAIT_NANOS / 10);
        }
      }
      assertEquals(open.stream().mapToLong(Reservation::bytes).sum(), budget.reservedBytes());
      assertFalse(budget.isOverdrawn(), "step " + step);
    }
    open.forEach(Reservation::close);
    pass(1);
    assertTrue(budget.open().tryAdd(budget.largestBytes()));
  }

  @Test
  void theBudgetFitsBesideTheHeapAndGivesWayToTheIndex() {
    MemoryPlan plan = new MemoryPlan(600 * MIB);
    assertEquals(200 * MIB, plan.budgetBytesMax(600 * MIB, 1024 * MIB));
    assertEquals(80 * MIB, plan.budgetBytesMax(600 * MIB, 900 * MIB));
    assertEquals(50 * MIB, plan.budgetBytesMax(600 * MIB, 600 * MIB));
    assertEquals(32 * MIB, plan.budgetBytesMax(64 * MIB, 1024 * MIB));
    assertEquals(200 * MIB, plan.budgetBytes(150 * MIB));
    assertEquals(50 * MIB, plan.budgetBytes(plan.indexBytes()));
  }

  private Reservation held(long bytes) {
    Reservation reservation = budget.open();
    assertTrue(reservation.tryAdd(bytes));
    return reservation;
  }

  private void pass(long nanos) {
    budget.tick(now.addAndGet(nanos));
  }
}
