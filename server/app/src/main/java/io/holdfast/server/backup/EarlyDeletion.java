package io.holdfast.server.backup;

import java.util.OptionalLong;

/**
 * Decides whether deleting unexpired backups can make room for a newer one; see ADR 95. It
 * remembers the deletions since the last successful write, because a deletion may free nothing, as
 * with file system snapshots or bucket versioning. Not thread-safe.
 */
final class EarlyDeletion {
  private long deletedBytes;

  /**
   * The free disk space before a backup was last deleted, to detect a deletion that freed nothing.
   * Cleared once the free space has grown.
   */
  private OptionalLong freeBefore = OptionalLong.empty();

  /**
   * Returns how many bytes of old backups to delete so that a new backup, for which space is short,
   * fits. The result is empty if deleting more is pointless, because earlier deletions did not make
   * room.
   */
  OptionalLong missingBytes(Shortage shortage) {
    long missing;
    if (shortage.isMeasured()) {
      if (freeBefore.isPresent() && shortage.freeBytes() <= freeBefore.getAsLong()) {
        return OptionalLong.empty();
      }
      freeBefore = OptionalLong.empty();
      missing = shortage.neededBytes() - shortage.freeBytes();
    } else {
      // The free space cannot be measured (as in an S3 bucket), so freeBytes() is how much was
      // written before the write failed. Use that as an estimate of the free space. If everything
      // was written and the write still failed, the number means nothing, so assume 0.
      long written = shortage.freeBytes() < shortage.neededBytes() ? shortage.freeBytes() : 0;
      missing = shortage.neededBytes() - Math.max(written, deletedBytes);
    }
    return missing > 0 ? OptionalLong.of(missing) : OptionalLong.empty();
  }

  void deleted(Shortage shortage, long bytes) {
    deletedBytes += bytes;
    if (shortage.isMeasured()) {
      freeBefore = OptionalLong.of(shortage.freeBytes());
    }
  }

  /**
   * Forgets how much was deleted to make room, so that the next shortage of space is judged afresh.
   * Call it after a backup was written successfully.
   */
  void reset() {
    deletedBytes = 0;
    freeBefore = OptionalLong.empty();
  }
}
