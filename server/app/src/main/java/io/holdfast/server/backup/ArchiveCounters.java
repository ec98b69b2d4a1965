package io.holdfast.server.backup;

import io.holdfast.server.ops.MetricFamilies;

/**
 * The WAL archive's counters since the member started.
 *
 * @param revision the revision up to which this member has archived; 0 before its first base
 *     snapshot
 * @param reachedMillis the time up to which it has archived, in epoch milliseconds
 * @param gapsTotal how often entries could not be archived, which leaves a period that cannot be
 *     restored
 */
record ArchiveCounters(
    long revision,
    long reachedMillis,
    long pendingBytes,
    long basesTotal,
    long failuresTotal,
    long gapsTotal,
    Verifications verifications) {
  /**
   * The counters of automatic restore verifications. The times refer to the last successful one.
   */
  record Verifications(
      long succeededTotal, long failedTotal, long lastSuccessMillis, long lastDurationNanos) {
    static final Verifications NONE = new Verifications(0, 0, 0, 0);
  }

  void addTo(MetricFamilies families) {
    families.gauge(
        "holdfast_archive_revision",
        "The latest revision that this member has written to the WAL archive.",
        revision);
    families.gauge(
        "holdfast_archive_reached_timestamp_seconds",
        "Unix time up to which this member's WAL archive is complete; 0 before its first"
            + " base snapshot.",
        reachedMillis / 1000);
    families.gauge(
        "holdfast_archive_pending_bytes",
        "Bytes of entries buffered in memory for the WAL archive.",
        pendingBytes);
    families.counter(
        "holdfast_archive_bases_total",
        "Total number of base snapshots written to the WAL archive.",
        basesTotal);
    families.counter(
        "holdfast_archive_failures_total",
        "Total number of failed attempts to write to the WAL archive.",
        failuresTotal);
    families.counter(
        "holdfast_archive_gaps_total",
        "Total number of gaps in the WAL archive: entries that this member could not"
            + " archive while running.",
        gapsTotal);
    families.counter(
        "holdfast_archive_rehearsal_success_total",
        "Total number of restore verifications that reproduced this member's state.",
        verifications.succeededTotal());
    families.counter(
        "holdfast_archive_rehearsal_failures_total",
        "Total number of restore verifications that failed or produced a different state.",
        verifications.failedTotal());
    families.gauge(
        "holdfast_archive_rehearsal_last_success_timestamp_seconds",
        "Unix time of the last successful restore verification; 0 if there was none"
            + " since startup.",
        verifications.lastSuccessMillis() / 1000);
    families.gauge(
        "holdfast_archive_rehearsal_last_duration_seconds",
        "Duration of the last successful restore verification, in seconds.",
        verifications.lastDurationNanos() / 1e9);
  }
}
