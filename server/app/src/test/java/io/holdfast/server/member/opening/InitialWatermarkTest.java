package io.holdfast.server.member.opening;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.disk.RealDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup can start before the member has checked its free disk space for the first time. */
@Tag("unit")
class InitialWatermarkTest {
  @Test
  void theWatermarkIsKnownBeforeTheFirstCheck(@TempDir Path directory) {
    DiskSpace space =
        new DiskSpace(new RealDisk(), directory, directory, directory.resolve("reserve"));
    long watermark = space.walPlan().watermarkBytes();
    assertTrue(watermark > 0);
    assertEquals(watermark, space.watermarkBytes());
  }
}
