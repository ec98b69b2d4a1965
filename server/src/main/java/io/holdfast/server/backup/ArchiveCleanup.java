package io.holdfast.server.backup;

import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.backupfile.archive.ChainRetention;
import io.holdfast.server.backupfile.archive.Interlude;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.replica.MemberContext;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Deletes chains while writes to the archive fail; see ADR 95. One thread. */
final class ArchiveCleanup {
  private static final System.Logger LOGGER = System.getLogger(ArchiveCleanup.class.getName());
  private static final int PAUSE_FACTOR = 4;
  private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private final MemberContext member;
  private final ArchiveOptions options;
  private final ArchiveStore store;

  /** Grows with each attempt, because deleting may free no space, or free it late. */
  private long pauseNanos;

  private long attemptNanos;

  ArchiveCleanup(MemberContext member, ArchiveOptions options, ArchiveStore store) {
    this.member = member;
    this.options = options;
    this.store = store;
  }

  /** Writes succeed again. */
  void reset() {
    pauseNanos = 0;
  }

  /** Expired chains go after any failure, because not every server reports that it is full. */
  void afterFailure(boolean isFull, Interlude between) throws IOException {
    if (pauseNanos > 0 && member.nanoTime() - attemptNanos < pauseNanos) {
      return;
    }
    attemptNanos = member.nanoTime();
    pauseNanos =
        Math.min(
            PAUSE_NANOS_MAX, Math.max(options.interval().toNanos() / 2, PAUSE_FACTOR * pauseNanos));
    String cluster = Long.toHexString(member.identity().clusterId());
    Instant now = Instant.ofEpochMilli(member.environment().wallMillis());
    List<ChainName> expired =
        ChainRetention.applyAfterFailure(store, cluster, now.minus(options.retention()), between);
    expired.forEach(ArchiveCleanup::logExpired);
    if (isFull && expired.isEmpty()) {
      List<ChainName> deleted = ChainRetention.deleteOldest(store, cluster, now, between);
      LOGGER.log(
          System.Logger.Level.WARNING,
          "the archive "
              + store
              + (deleted.isEmpty()
                  ? " is full, and no chain of this cluster can be spared: add space, or delete the"
                      + " chains of earlier clusters"
                  : " is full, so "
                      + deleted.get(0)
                      + " was deleted before it expired: add space, or lower --archive-retention"));
    }
  }

  static void logExpired(ChainName name) {
    LOGGER.log(System.Logger.Level.INFO, "deleted " + name + ": older than --archive-retention");
  }
}
