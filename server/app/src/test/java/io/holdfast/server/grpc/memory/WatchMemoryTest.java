package io.holdfast.server.grpc.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventType;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.watch.WatchBatch;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a wait, the events are read again, and may be batched differently. */
@Tag("unit")
class WatchMemoryTest {
  private static final int MIB = 1 << 20;

  private final MemoryBudget budget = new MemoryBudget(16L * MIB, 0, () -> 0);
  private final WatchMemory memory = new WatchMemory(budget, Runnable::run, () -> {});
  private final Reservation others = budget.open();

  @BeforeEach
  void waitForOneLargeEvent() {
    others.resize(13L * MIB);
    assertFalse(memory.reserve(batch(MIB)));
    others.resize(0);
    assertFalse(memory.isWaiting());
    others.resize(13L * MIB);
  }

  @Test
  void aSmallEventAheadOfTheLargeOneDoesNotUseUpItsRoom() {
    assertTrue(memory.reserve(batch(10)));
    assertTrue(memory.reserve(batch(MIB)));
    assertEquals(
        batch(10).sizeBytes() + batch(MIB).sizeBytes(), budget.reservedBytes() - others.bytes());
  }

  @Test
  void aSlightlyLargerBatchDoesNotWaitAgain() {
    assertTrue(memory.reserve(batch(MIB + 1000)));
  }

  @Test
  void aMuchLargerBatchWaits() {
    assertFalse(memory.reserve(batch(2 * MIB)));
    assertEquals(others.bytes(), budget.reservedBytes());
  }

  private static WatchBatch batch(int valueBytes) {
    KeyValue pair = new KeyValue(new byte[1], 2, 2, 1, new byte[valueBytes], 0);
    return new WatchBatch(List.of(Event.of(EventType.PUT, pair)));
  }
}
