package io.holdfast.server.wal;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Verifies the checksums of a log that nobody writes to. Changes nothing. */
public final class LogCheck {
  private LogCheck() {}

  public static boolean hasSegments(Disk disk, Path directory) throws IOException {
    return disk.exists(directory) && !Recovery.sequences(disk.list(directory)).isEmpty();
  }

  /** The first damage, in words. A torn last write is none: a start cuts it. */
  public static Optional<String> damage(Disk disk, Path directory) throws IOException {
    List<Long> sequences = Recovery.sequences(disk.list(directory));
    for (int i = 0; i < sequences.size(); i++) {
      long sequence = sequences.get(i);
      Path path = directory.resolve(Segment.name(sequence));
      if (sequence != sequences.get(0) + i) {
        return Optional.of("the WAL is missing the segment before " + path);
      }
      try (DiskFile file = disk.open(path, Disk.Mode.READ)) {
        read(file, sequence, i == sequences.size() - 1);
      } catch (Damage damage) {
        return Optional.of("the WAL is corrupt at byte " + damage.position() + " of " + path);
      }
    }
    return Optional.empty();
  }

  private static void read(DiskFile file, long sequence, boolean last) throws IOException, Damage {
    ByteBuffer sector = Format.heap(Format.HEAD_BYTES);
    if (file.read(sector, 0) < Format.HEAD_BYTES) {
      throw new Damage(file.size(), "the file is shorter than a segment header");
    }
    SegmentReader reader =
        new SegmentReader(
            file, SegmentHead.read(sector.clear(), sequence, file.size()), new Replay.Nothing());
    if (last) {
      reader.readLast();
    } else {
      reader.readWhole();
    }
  }
}
