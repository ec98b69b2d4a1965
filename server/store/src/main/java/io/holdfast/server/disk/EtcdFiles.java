package io.holdfast.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Recognises files that an etcd wrote. */
public final class EtcdFiles {
  private static final Pattern LOG_SEGMENT = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");

  /** Behind the 16 bytes that every page of a bbolt file begins with. */
  private static final int MAGIC_POSITION = 16;

  private static final int MAGIC = 0xED0CDAED;

  private EtcdFiles() {}

  /** Whether a file of that name is a segment of etcd's log. */
  public static boolean isLogSegment(String name) {
    return LOG_SEGMENT.matcher(name).matches();
  }

  /** Whether a directory holds a segment of etcd's log. */
  public static boolean hasLog(Disk disk, Path directory) throws IOException {
    return disk.exists(directory)
        && disk.list(directory).stream().anyMatch(EtcdFiles::isLogSegment);
  }

  /** Whether a file is etcd's store, or a snapshot of it, which is the same. */
  public static boolean isStore(Disk disk, Path file) throws IOException {
    if (!disk.exists(file)) {
      return false;
    }
    try (DiskFile opened = disk.open(file, Disk.Mode.READ)) {
      ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      return opened.read(magic, MAGIC_POSITION) == Integer.BYTES && magic.getInt(0) == MAGIC;
    }
  }
}
