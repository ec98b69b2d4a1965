package io.holdfast.server.memory;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class MemoryPlanTest {
  /** What a member without data takes. */
  private static final long BASE_BYTES = 40 << 20;

  @ParameterizedTest
  @ValueSource(longs = {247, 297, 594, 1188, 2376, 16_000})
  void aMemberWithAFullIndexHasRoomForThatOfASnapshot(long heapMebibytes) {
    MemoryPlan plan = new MemoryPlan(heapMebibytes << 20);
    long store = plan.clusterIndexBytes() + plan.pageCacheBytes() + plan.dirtyPageBytes();
    long needed = BASE_BYTES + 2 * store + plan.valueCacheBytes() + plan.logBytes();
    assertTrue(needed < plan.heapBytes(), needed + " bytes");
  }
}
