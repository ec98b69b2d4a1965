package io.holdfast.server.member.opening;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The revision at which a restored cluster starts, so that it repeats none that clients have seen.
 *
 * <p>It is at least the microseconds since 2026. Those grow faster than any cluster's revision, so
 * a restore also goes beyond an earlier one of which it has no record. JavaScript represents them
 * exactly for 285 years.
 */
public final class RestoredRevision {
  public static final long USUAL_BUMP = 1_000_000_000;

  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  private RestoredRevision() {}

  /**
   * Returns the amount to add to a backup's revision.
   *
   * @param highestKnown the highest revision on record of any other history, or 0
   * @param leastBump the distance to keep from that and from the backup
   */
  public static long bump(long revision, long highestKnown, long leastBump, Instant now) {
    return Math.max(
        Math.max(0, highestKnown - revision) + leastBump,
        ChronoUnit.MICROS.between(EPOCH, now) - revision);
  }

  /** The latest time at which a restore can have been given this revision. */
  static Instant timeOf(long revision) {
    return EPOCH.plus(revision, ChronoUnit.MICROS);
  }
}
