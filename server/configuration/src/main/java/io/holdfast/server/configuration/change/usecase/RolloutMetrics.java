package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.ops.MetricFamilies;

/** The metrics of drafts and rollouts at one moment; {@code lastRollbackMillis} is 0 for none. */
public record RolloutMetrics(
    long drafts, long running, long paused, long lastRollbackMillis, long emergencyWritesTotal) {
  public void addTo(MetricFamilies families) {
    families.gauge("holdfast_drafts", "Number of drafts that have not been started.", drafts);
    families.gauge("holdfast_rollouts_running", "Number of staged rollouts in progress.", running);
    families.gauge("holdfast_rollouts_paused", "Number of paused rollouts.", paused);
    families.gauge(
        "holdfast_rollout_last_rollback_timestamp_seconds",
        "When a rollout was last rolled back or aborted, in seconds since 1970; 0 for never.",
        lastRollbackMillis / 1000);
    families.counter(
        "holdfast_emergency_writes_total",
        "Total number of writes that this member admitted without a required approval.",
        emergencyWritesTotal);
  }
}
