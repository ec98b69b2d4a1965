package io.holdfast.server.member.config;

import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.memory.MemoryPlan;
import java.io.IOException;
import java.time.Duration;

/**
 * How a member archives its log.
 *
 * @param interval how long applied entries wait to be written
 * @param baseInterval after how long a new chain begins
 * @param retention how far back a restore can go
 * @param rehearsalInterval how often a restore is tried; zero for never
 * @param pendingBytesMax how much may wait in memory for an archive that is away
 */
public record ArchiveOptions(
    ArchivePlace place,
    Duration interval,
    Duration baseInterval,
    Duration retention,
    Duration rehearsalInterval,
    long pendingBytesMax) {
  /** 64 MiB, or a sixteenth of the heap where that is less. */
  public static long usualPendingBytesMax() {
    return MemoryPlan.ofProcess().archiveBytes();
  }

  /** The lag beyond which archiving has stopped. An idle member writes every six intervals. */
  public Duration ageMax() {
    return interval.multipliedBy(12).plusMinutes(1);
  }

  /**
   * Sends and writes nothing yet.
   *
   * @throws StartupException when the credentials cannot be read
   */
  public ArchiveStore open(Disk disk) {
    try {
      return place.open(disk);
    } catch (IOException e) {
      throw new StartupException(e.getMessage(), e);
    }
  }
}
