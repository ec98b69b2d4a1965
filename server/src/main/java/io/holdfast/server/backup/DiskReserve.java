package io.holdfast.server.backup;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.member.replica.MemberContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Compares a backup with the free space, less what the member needs for writes on that disk. */
record DiskReserve(MemberContext member, LongSupplier watermarkBytes) {
  /** Small backups take only a small part of the space between one and two watermarks. */
  private static final int MARGIN_PER_BYTE = 100;

  /** By this much, two readings of one disk's free space may differ. */
  private static final long SAME_DISK_BYTES = 1 << 20;

  /** Empty if a backup of this size fits into the directory. */
  Optional<Shortage> forBackup(Path directory, long sizeBytes) throws IOException {
    long watermark = watermarkBytes.getAsLong();
    long keptFree =
        sharesDataDisk(directory)
            ? watermark + Math.min(watermark, MARGIN_PER_BYTE * sizeBytes)
            : 0;
    return forBytes(directory, sizeBytes + keptFree);
  }

  /** Like {@link #forBackup}, with the size of the store's records as an estimate. */
  Optional<Shortage> forNextBackup(Path directory) throws IOException {
    return forBackup(directory, member.applier().backend().logicalBytes());
  }

  /** Empty if the directory has this much free space. */
  Optional<Shortage> forBytes(Path directory, long neededBytes) throws IOException {
    long freeBytes = freeBytes(directory);
    return freeBytes < neededBytes
        ? Optional.of(new Shortage(neededBytes, freeBytes, true))
        : Optional.empty();
  }

  /** The free space also shows a pool that several file systems share, which a device ID hides. */
  boolean sharesDataDisk(Path directory) throws IOException {
    return Math.abs(freeBytes(directory) - freeBytes(member.config().dataDirectory()))
        <= SAME_DISK_BYTES;
  }

  private long freeBytes(Path directory) throws IOException {
    Disk disk = member.environment().disk();
    Path existing = directory.toAbsolutePath();
    while (existing.getParent() != null && !disk.exists(existing)) {
      existing = existing.getParent();
    }
    return disk.usableBytes(existing);
  }
}
