package io.holdfast.server.backup;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.NoSpaceException;
import io.holdfast.server.member.replica.MemberContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** Keeps a backup on the data's disk from taking the space that the member needs for writes. */
record DiskReserve(MemberContext member, LongSupplier watermarkBytes) {
  private static final int WATERMARKS = 2;

  /** Fails only if both directories are short of space, as they are if they share a disk. */
  void requireRoomForBackup(Path directory) throws IOException {
    Disk disk = member.environment().disk();
    long needed =
        member.applier().backend().logicalBytes() + WATERMARKS * watermarkBytes.getAsLong();
    if (disk.exists(directory)
        && disk.usableBytes(member.config().dataDirectory()) < needed
        && disk.usableBytes(directory) < needed) {
      throw new NoSpaceException("a backup would leave too little space for the data", null);
    }
  }
}
