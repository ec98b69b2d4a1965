package io.holdfast.server.node;

import static io.holdfast.server.node.WriteBatching.PROBE_INTERVAL;
import static io.holdfast.server.node.WriteBatching.WINDOW_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class WriteBatchingTest {
  private final WriteBatching batching = new WriteBatching(0);

  @Test
  void sparseProposalsAreNeverHandedOver() {
    assertEquals(0, handedOver(100, WINDOW_NANOS));
  }

  @Test
  void someCloselySpacedProposalsAreHandedOver() {
    assertEquals(3, handedOver(3 * PROBE_INTERVAL + 1, 1_000));
  }

  @Test
  void allAreHandedOverForAWhileAfterABatch() {
    batching.batched(0);
    assertTrue(batching.handsOver(1));
    assertTrue(batching.handsOver(WINDOW_NANOS - 1));
    assertFalse(batching.handsOver(WINDOW_NANOS));
  }

  private long handedOver(int proposals, long gapNanos) {
    return LongStream.range(0, proposals).filter(i -> batching.handsOver(i * gapNanos)).count();
  }
}
