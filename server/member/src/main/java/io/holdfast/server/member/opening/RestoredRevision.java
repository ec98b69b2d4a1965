package io.holdfast.server.member.opening;

import io.holdfast.server.backupfile.BackupAbout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Computes the revision at which a restored cluster starts, so that it never reuses a revision that
 * clients have seen.
 *
 * <p>That revision is at least the number of microseconds since the start of 2026. No cluster
 * writes once per microsecond, so a restore also starts above the revisions of an earlier restored
 * cluster, even without knowing about it. Such revisions fit exactly in a JavaScript number for 285
 * years.
 */
public final class RestoredRevision {
  private static final long BUMP_MIN = 1_000_000_000;

  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  private RestoredRevision() {}

  /**
   * Returns the revision at which a restored cluster starts. It gets ahead of the clock only if a
   * known revision already is, because a later restore of another backup could then be lower.
   *
   * @param highestKnown the highest revision that the cluster is known to have reached
   */
  public static long beyond(long highestKnown, Instant now) {
    long clock = ChronoUnit.MICROS.between(EPOCH, now) + PreparedRestore.USUAL_REVISIONS;
    return clock > highestKnown ? clock : highestKnown + BUMP_MIN;
  }

  /**
   * Returns the revision for a {@link PreparedRestore}. Its members add an amount that depends on
   * their clocks, so it is always above what those of an earlier one can have added.
   */
  public static long prepared(long highestKnown, Instant now) {
    return Math.max(highestKnown + BUMP_MIN, ChronoUnit.MICROS.between(EPOCH, now));
  }

  /**
   * Returns an upper bound for the current revision of a cluster that was at {@code revision} at
   * the time {@code then}. It assumes one write every two microseconds, which is faster than a
   * cluster writes. That is half the rate of the time-based minimum in {@link #beyond}, so the
   * minimum eventually overtakes this estimate.
   */
  public static long aged(long revision, Instant then, Instant now) {
    Instant since = then.isBefore(EPOCH) ? EPOCH : then;
    return revision + (since.isBefore(now) ? ChronoUnit.MICROS.between(since, now) / 2 : 0);
  }

  /**
   * Returns when a backup was made. For etcd's format, which has no time, it is the file's
   * modification time.
   */
  public static Instant timeOf(BackupAbout about, Path file) throws IOException {
    return about.createdAtMillis() == 0
        ? Files.getLastModifiedTime(file).toInstant()
        : Instant.ofEpochMilli(about.createdAtMillis());
  }

  /**
   * Returns the latest time at which a restore that starts at this revision can have been prepared.
   * A restored revision is at least the microseconds since 2026.
   */
  static Instant timeOf(long revision) {
    return EPOCH.plus(revision, ChronoUnit.MICROS);
  }
}
