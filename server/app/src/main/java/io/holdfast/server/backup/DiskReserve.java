package io.holdfast.server.backup;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.member.replica.MemberContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Checks whether a backup fits on a disk, leaving the space that the member needs for writes. */
record DiskReserve(MemberContext member, LongSupplier watermarkBytes) {
  /**
   * The safety margin that must stay free on the data disk after a backup is written, as a multiple
   * of the backup's size. The margin is added to the watermark (the free space below which the
   * member refuses puts), and is never larger than the watermark.
   */
  private static final int MARGIN_PER_BYTE = 100;

  /**
   * Two directories are taken to be on the same disk if their free space differs by at most this
   * many bytes.
   */
  private static final long SAME_DISK_BYTES = 1 << 20;

  /**
   * Returns how much space a backup of this size needs and how much is free, or empty if it fits
   * into the directory.
   */
  Optional<Shortage> forBackup(Path directory, long sizeBytes) throws IOException {
    long watermark = watermarkBytes.getAsLong();
    long keptFree =
        sharesDataDisk(directory)
            ? watermark + Math.min(watermark, MARGIN_PER_BYTE * sizeBytes)
            : 0;
    return forBytes(directory, sizeBytes + keptFree);
  }

  /**
   * Like {@link #forBackup}, for a backup whose size is not known yet. It is estimated as the total
   * size of the store's records.
   */
  Optional<Shortage> forNextBackup(Path directory) throws IOException {
    return forBackup(directory, member.applier().backend().logicalBytes());
  }

  /** Returns the shortage of space, or empty if the directory has this much free space. */
  Optional<Shortage> forBytes(Path directory, long neededBytes) throws IOException {
    long freeBytes = freeBytes(directory);
    return freeBytes < neededBytes
        ? Optional.of(new Shortage(neededBytes, freeBytes, true))
        : Optional.empty();
  }

  /**
   * Whether a directory is on the data disk. It compares free space, which unlike a device ID also
   * detects a pool that several file systems share.
   */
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
