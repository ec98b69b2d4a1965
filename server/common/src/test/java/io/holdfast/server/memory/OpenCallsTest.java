package io.holdfast.server.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class OpenCallsTest {
  private final MemoryPlan plan = new MemoryPlan(288 << 20);
  private final OpenCalls calls = new OpenCalls();

  @Test
  void aCrowdedConnectionLeavesRoomForOthers() {
    calls.limit(plan, 0, 0);
    assertEquals(14_336, fill(OpenCalls.Kind.REQUEST, true));
    assertEquals(2_048, fill(OpenCalls.Kind.REQUEST, false));
    calls.close(OpenCalls.Kind.REQUEST);
    assertEquals(1, fill(OpenCalls.Kind.REQUEST, false));
  }

  @Test
  void watchStreamsShareTheWatchersRoomAndLeaveSomeForLeases() {
    calls.limit(plan, 0, 8 << 20);
    assertEquals(16_384, fill(OpenCalls.Kind.WATCH, false));
    assertEquals(2_304, fill(OpenCalls.Kind.STREAM, false));
    assertTrue(calls.tryOpen(OpenCalls.Kind.REQUEST, false));
  }

  private int fill(OpenCalls.Kind kind, boolean crowded) {
    int opened = 0;
    while (calls.tryOpen(kind, crowded)) {
      opened++;
    }
    return opened;
  }
}
