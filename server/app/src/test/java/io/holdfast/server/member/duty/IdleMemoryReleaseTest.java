package io.holdfast.server.member.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.member.config.Heap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a member stops for a full collection, and when it must not. */
@Tag("unit")
class IdleMemoryReleaseTest {
  private static final long MIB = 1 << 20;
  private static final long LIVE_BYTES = 40 * MIB;
  private static final List<String> NARROWING = List.of("empty caches", "narrow");
  private static final List<String> WIDENING = List.of("widen");

  private final List<String> done = new ArrayList<>();
  private final NotingHeap heap = new NotingHeap();
  private IdleMemoryRelease duty = withElectionTimeout(1000);

  @Test
  void narrowsOnceAfterHalfAMinuteOfRest() {
    assertEquals(List.of(), seconds(29, 0));
    assertEquals(NARROWING, seconds(1, 0));
    assertEquals(List.of(), seconds(3600, 0));
  }

  @Test
  void aSmallHeapIsNarrowedBeforeClientsComeAndNotUnderTheirLightLoad() {
    heap.old = 10 * MIB;
    assertEquals(List.of(), seconds(3, 20 * MIB));
    heap.allocated += 20 * MIB;
    duty.afterStartup();
    assertEquals(NARROWING, done);
    assertEquals(List.of(), seconds(1, 20 * MIB));
    assertEquals(List.of(), seconds(3600, MIB / 2));
    assertEquals(WIDENING, seconds(2, 8 * MIB));
  }

  @Test
  void aLargeHeapDoesNotDelayTheStart() {
    duty.afterStartup();
    assertEquals(List.of(), done);
  }

  @Test
  void aSmallHeapWaitsLikeAnyOtherWhileClientsAreServed() {
    heap.old = 10 * MIB;
    assertEquals(List.of(), seconds(1, 20 * MIB));
    assertEquals(List.of(), seconds(29, 0));
    assertEquals(NARROWING, seconds(1, 0));
  }

  @Test
  void probesAndPagesOfMetricsAreRest() {
    assertEquals(List.of(), seconds(4, 4 * MIB));
    assertEquals(NARROWING, seconds(26, MIB / 10));
  }

  @Test
  void steadyWorkIsNeverStopped() {
    assertEquals(List.of(), seconds(3600, 2 * MIB));
    assertEquals(List.of(), seconds(3600, 200 * MIB));
  }

  @Test
  void aBurstBeginsTheWaitAnew() {
    assertEquals(List.of(), seconds(29, 0));
    assertEquals(List.of(), seconds(1, 8 * MIB));
    assertEquals(List.of(), seconds(29, 0));
    assertEquals(NARROWING, seconds(1, 0));
  }

  @Test
  void widensOnceForLoadAndNotForOneLargeAnswer() {
    seconds(30, 0);
    assertEquals(List.of(), seconds(1, 100 * MIB));
    assertEquals(List.of(), seconds(1, 0));
    assertEquals(List.of(), seconds(1, 8 * MIB));
    assertEquals(WIDENING, seconds(1, 8 * MIB));
    assertEquals(List.of(), seconds(3600, 8 * MIB));
    assertEquals(NARROWING, seconds(30, 0));
  }

  @Test
  void garbageThatGathersAtRestIsCollected() {
    seconds(30, 0);
    heap.old += 31 * MIB;
    assertEquals(List.of(), seconds(60, 0));
    heap.old += MIB;
    assertEquals(NARROWING, seconds(30, 0));
  }

  @Test
  void aHeapThatGrowsSlowlyIsWidenedWhileThatIsQuick() {
    seconds(30, 0);
    heap.old += 63 * MIB;
    assertEquals(List.of(), seconds(60, 4 * MIB));
    heap.old += MIB;
    assertEquals(WIDENING, seconds(1, 4 * MIB));
  }

  @Test
  void noCollectionRisksAnElection() {
    heap.old = 400 * MIB;
    assertEquals(List.of(), seconds(300, 0));
    duty = withElectionTimeout(2000);
    assertEquals(NARROWING, seconds(30, 0));
  }

  private IdleMemoryRelease withElectionTimeout(long millis) {
    return new IdleMemoryRelease(heap, () -> done.add("empty caches"), millis);
  }

  /** What the duty does in so many turns. */
  private List<String> seconds(int count, long bytesInEach) {
    done.clear();
    for (int second = 0; second < count; second++) {
      heap.allocated += bytesInEach;
      duty.run(0);
    }
    return List.copyOf(done);
  }

  private final class NotingHeap implements Heap {
    long allocated = 500 * MIB;
    long old = 3 * LIVE_BYTES;

    @Override
    public long allocatedBytes() {
      return allocated;
    }

    @Override
    public long oldBytes() {
      return old;
    }

    @Override
    public void widen() {
      done.add("widen");
      old = LIVE_BYTES;
    }

    @Override
    public void narrow() {
      done.add("narrow");
      old = LIVE_BYTES;
    }
  }
}
