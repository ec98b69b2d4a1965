package io.holdfast.server.member.config;

import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.memory.MemoryPlan;
import java.io.IOException;
import java.time.Duration;

/**
 * The settings of a member's WAL archive.
 *
 * @param interval how long applied Raft entries are buffered before they are archived
 * @param baseInterval the time between the base backups on which the archived entries build
 * @param retention how far back a restore can go
 * @param rehearsalInterval the interval of restore verifications; zero for never
 * @param pendingBytesMax how much may be buffered in memory while the archive is unreachable
 */
public record ArchiveOptions(
    ArchivePlace place,
    Duration interval,
    Duration baseInterval,
    Duration retention,
    Duration rehearsalInterval,
    long pendingBytesMax) {
  /** Returns the default buffer limit: 64 MiB, or a sixteenth of the heap if that is less. */
  public static long usualPendingBytesMax() {
    return MemoryPlan.ofProcess().archiveBytes();
  }

  /**
   * Returns how old the last write to the archive may be before archiving counts as stopped: twelve
   * times {@code interval}, plus a minute. That leaves a margin, because even an idle member writes
   * to the archive once every six intervals.
   */
  public Duration ageMax() {
    return interval.multipliedBy(12).plusMinutes(1);
  }

  /**
   * Opens the archive, without sending or writing anything yet.
   *
   * @throws StartupException if the credentials cannot be read
   */
  public ArchiveStore open(Disk disk) {
    try {
      return place.open(disk);
    } catch (IOException e) {
      throw new StartupException(e.getMessage(), e);
    }
  }
}
