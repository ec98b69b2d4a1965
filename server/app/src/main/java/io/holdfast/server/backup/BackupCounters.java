package io.holdfast.server.backup;

import io.holdfast.server.ops.MetricFamilies;

/**
 * The counters of a member's scheduled backups since its start.
 *
 * @param succeededTotal backups that were written, checked and made durable
 * @param failedTotal backups that failed
 * @param lastSuccessMillis when the last one succeeded, in milliseconds since 1970; 0 if the backup
 *     directory has none
 * @param lastSizeBytes its size
 * @param lastDurationNanos how long it took
 * @param kept the number of this member's verified backups in the backup directory
 */
public record BackupCounters(
    long succeededTotal,
    long failedTotal,
    long lastSuccessMillis,
    long lastSizeBytes,
    long lastDurationNanos,
    int kept) {
  public void addTo(MetricFamilies families) {
    families.counter(
        "holdfast_backup_success_total",
        "Total number of successful scheduled backups.",
        succeededTotal);
    families.counter(
        "holdfast_backup_failures_total", "Total number of failed scheduled backups.", failedTotal);
    families.gauge(
        "holdfast_backup_last_success_timestamp_seconds",
        "Unix time of the last successful scheduled backup; 0 if there was none.",
        lastSuccessMillis / 1000);
    families.gauge(
        "holdfast_backup_last_size_bytes",
        "Size of the last scheduled backup, in bytes.",
        lastSizeBytes);
    families.gauge(
        "holdfast_backup_kept", "Number of verified backups in the backup directory.", kept);
  }
}
