package io.holdfast.server.backup;

import io.holdfast.server.backupfile.DeletedBackup;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.backupfile.archive.ChainRetention;
import io.holdfast.server.backupfile.archive.Interlude;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.replica.MemberContext;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Frees space in the WAL archive while writes to it fail, by deleting old chains (a base snapshot
 * with the WAL entries after it); see ADR 95. Not thread-safe.
 */
final class ArchiveCleanup {
  private static final System.Logger LOGGER = System.getLogger(ArchiveCleanup.class.getName());
  private static final int PAUSE_FACTOR = 4;
  private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private final MemberContext member;
  private final ArchiveOptions options;
  private final ArchiveStore store;

  private final Map<Write, EarlyDeletion> early =
      Map.of(Write.ENTRIES, new EarlyDeletion(), Write.BASE, new EarlyDeletion());
  private Write lastFailed = Write.ENTRIES;

  /**
   * The pause between two cleanups of the archive. It grows each time, because a deletion may free
   * no space, or free it only later.
   */
  private long pauseNanos;

  private long attemptNanos;

  /**
   * What is being written to the WAL archive: log entries or a base snapshot. Entries may still fit
   * when a snapshot does not.
   */
  enum Write {
    ENTRIES,
    BASE
  }

  /**
   * Computes how much space a failed archive write needs. That may require reading the whole store.
   */
  interface Need {
    Shortage get() throws IOException;
  }

  ArchiveCleanup(MemberContext member, ArchiveOptions options, ArchiveStore store) {
    this.member = member;
    this.options = options;
    this.store = store;
  }

  void succeeded(Write write) {
    early.get(write).reset();
    if (write == lastFailed) {
      pauseNanos = 0;
    }
  }

  /**
   * Frees space in the WAL archive after a write to it has failed. Expired backups are deleted
   * whatever the failure was, because not every S3 server reports that it is full.
   *
   * @param write what could not be written: log entries or a base snapshot
   * @param need computes how much space the write needs; present only if the archive is known to be
   *     full
   * @param between called periodically, so that the caller can do urgent work or abort
   */
  void afterFailure(Write write, Optional<Need> need, Interlude between) throws IOException {
    if (write != lastFailed) {
      lastFailed = write;
      pauseNanos = 0;
    }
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
    if (need.isEmpty() || !expired.isEmpty()) {
      return;
    }
    List<ChainName> abandoned = ChainRetention.deleteAbandoned(store, cluster, now, between);
    for (ChainName name : abandoned) {
      LOGGER.log(System.Logger.Level.INFO, "deleted " + name + ": its base is incomplete");
    }
    if (abandoned.isEmpty()) {
      deleteEarly(cluster, early.get(write), need.get().get(), between);
    }
  }

  private void deleteEarly(String cluster, EarlyDeletion rule, Shortage shortage, Interlude between)
      throws IOException {
    OptionalLong missing = rule.missingBytes(shortage);
    Optional<DeletedBackup> deleted =
        missing.isPresent()
            ? ChainRetention.deleteOneFor(store, cluster, missing.getAsLong(), between)
            : Optional.empty();
    deleted.ifPresent(chain -> rule.deleted(shortage, chain.sizeBytes()));
    LOGGER.log(
        System.Logger.Level.WARNING,
        "the archive "
            + store
            + (deleted.isEmpty()
                ? " is full. Its chains are kept, because deleting them would not make room: add"
                    + " space, or delete the chains of earlier clusters"
                : " is full, so "
                    + deleted.get().name()
                    + " was deleted before it expired: add space, or lower --archive-retention"));
  }

  static void logExpired(ChainName name) {
    LOGGER.log(System.Logger.Level.INFO, "deleted " + name + ": older than --archive-retention");
  }
}
