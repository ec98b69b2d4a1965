package io.holdfast.server.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class DryRunDiskTest {
  private static final int BYTES_MAX = 70_000;

  @TempDir Path directory;

  @Test
  void aFileBehavesLikeARealOneAndStaysUnchanged() throws IOException {
    Random random = new Random(1);
    byte[] original = new byte[BYTES_MAX];
    random.nextBytes(original);
    Path kept = Files.write(directory.resolve("kept"), original);
    Path twin = Files.write(directory.resolve("twin"), original);
    try (DryRunDisk disk = new DryRunDisk();
        DiskFile dry = disk.open(kept, Disk.Mode.WRITE);
        DiskFile real = new RealDisk().open(twin, Disk.Mode.WRITE)) {
      for (int step = 0; step < 500; step++) {
        int position = random.nextInt(BYTES_MAX);
        byte[] bytes = new byte[random.nextInt(BYTES_MAX / 3)];
        if (random.nextBoolean()) {
          random.nextBytes(bytes);
        }
        for (DiskFile file : List.of(dry, real)) {
          if (step % 5 == 4) {
            file.truncate(position);
          } else {
            file.write(ByteBuffer.wrap(bytes), position);
          }
        }
        assertEquals(real.size(), dry.size());
        assertEquals(from(real, position / 2), from(dry, position / 2));
      }
    }
    assertArrayEquals(original, Files.readAllBytes(kept));
  }

  private static ByteBuffer from(DiskFile file, int position) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(2 * BYTES_MAX);
    assertEquals(file.read(content, position), content.position());
    return content.flip();
  }

  @Test
  void namesChangeOnlyInMemory() throws IOException {
    Path old = Files.writeString(directory.resolve("old"), "abc");
    try (DryRunDisk disk = new DryRunDisk()) {
      disk.rename(old, directory.resolve("renamed"));
      disk.createDirectory(directory.resolve("folder"));
      disk.open(directory.resolve("folder/file"), Disk.Mode.CREATE).close();
      assertEquals(List.of("folder", "renamed"), disk.list(directory));
      assertEquals(List.of("file"), disk.list(directory.resolve("folder")));
      assertEquals(3, disk.open(directory.resolve("renamed"), Disk.Mode.READ).size());
      assertFalse(disk.exists(old));
      assertThrows(NoSuchFileException.class, () -> disk.open(old, Disk.Mode.READ));
      assertEquals(0, disk.open(old, Disk.Mode.CREATE).size());
    }
    assertEquals(List.of("old"), new RealDisk().list(directory));
  }
}
