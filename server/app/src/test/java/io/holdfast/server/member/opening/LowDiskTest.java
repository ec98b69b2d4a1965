package io.holdfast.server.member.opening;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class LowDiskTest {
  private static final long WATERMARK = 64 << 20;

  private final LowDisk disk = new LowDisk();

  private boolean warns(long watermarks) {
    return disk.warning("data", watermarks * WATERMARK, WATERMARK).isPresent();
  }

  @Test
  void warnsOnceBeforeWritesAreRefused() {
    assertFalse(warns(100));
    assertTrue(warns(3));
    assertFalse(warns(2));
    assertFalse(warns(4));
    assertFalse(warns(3));
    assertFalse(warns(6));
    assertTrue(warns(1));
  }

  @Test
  void saysWhereAndHowMuch() {
    assertEquals(
        "the disk of data has only 399 bytes free: below 100 writes are refused; free disk"
            + " space, or enlarge the disk",
        disk.warning("data", 399, 100).orElseThrow());
  }

  @Test
  void aDiskThatIsNeverFullIsNeverLow() {
    assertFalse(disk.warning("data", 0, 0).isPresent());
  }
}
