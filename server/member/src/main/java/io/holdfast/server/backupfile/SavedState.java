package io.holdfast.server.backupfile;

import io.holdfast.server.apply.StateSnapshot;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * A file with the whole state of a store: a Holdfast backup or an etcd database. The format is
 * detected from the content. Not thread-safe.
 */
public sealed interface SavedState permits BackupReader, EtcdReader {
  /**
   * Returns a reader for the file's format.
   *
   * @param hashSkipped whether the SHA-256 at the end may be wrong or missing; everything else is
   *     still checked
   * @param progress called periodically with the number of bytes read
   */
  static SavedState of(Disk disk, Path file, boolean hashSkipped, LongConsumer progress)
      throws IOException {
    return EtcdReader.isFor(disk, file)
        ? new EtcdReader(disk, file, hashSkipped, progress)
        : new BackupReader(disk, file, hashSkipped, progress);
  }

  /** Returns the length of the file. */
  long sizeBytes() throws IOException;

  /**
   * Reads the file from the beginning and passes its records to the consumer. They are known to be
   * intact only once this returns. May be called repeatedly.
   *
   * @throws SnapshotDamagedException if the file is corrupt, or has a later or unknown format
   * @throws IOException also if the file does not have the expected content
   */
  BackupReader.Contents read(StateSnapshot.StoredRecordConsumer consumer) throws IOException;
}
