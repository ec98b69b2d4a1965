package io.holdfast.server.ops;

import io.holdfast.server.logging.DurationHistogram;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.service.MemberTimings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * How long the member's work takes, from its first sync on, which may come before there is anybody
 * to show it; in etcd's buckets. Thread-safe.
 */
public final class WorkTimings implements MemberTimings {
  private static final Duration SLOW = Duration.ofMillis(100);

  /**
   * @param operation etcd's name of a command
   * @param accepted false when it was refused
   */
  record Execution(String operation, boolean accepted) {
    // The generated methods are slow until C2 has compiled them (ADR 88).
    @Override
    public boolean equals(Object other) {
      return other instanceof Execution that
          && accepted == that.accepted
          && operation.equals(that.operation);
    }

    @Override
    public int hashCode() {
      return 31 * operation.hashCode() + Boolean.hashCode(accepted);
    }
  }

  private final DurationHistogram walWrite = DurationHistogram.ofMillis(1, 14);
  private final DurationHistogram walSync = DurationHistogram.ofMillis(1, 14);
  private final DurationHistogram backendCommit = DurationHistogram.ofMillis(1, 14);
  private final DurationHistogram removalStep = DurationHistogram.ofMillis(1, 13);
  private final DurationHistogram removal = DurationHistogram.ofMillis(100, 14);
  private final DurationHistogram defragment = DurationHistogram.ofMillis(100, 13);
  private final DurationHistogram hash = DurationHistogram.ofMillis(10, 15);
  private final DurationHistogram hashOfRevision = DurationHistogram.ofMillis(10, 15);
  private final DurationHistogram backup = DurationHistogram.ofMillis(10, 17);
  private final Map<Execution, DurationHistogram> executions = new ConcurrentHashMap<>();
  private final Map<Execution, DurationHistogram> requests = new ConcurrentHashMap<>();
  private final DurationHistogram ranges = DurationHistogram.ofMicros(100, 20);
  private final DurationHistogram failedRanges = DurationHistogram.ofMicros(100, 20);
  private final LongAdder slowExecutions = new LongAdder();
  private volatile SlowWork slowWork = slowAfter(SLOW);
  private final LongAdder walBytes = new LongAdder();
  private volatile long lastRemovalMillis;

  @Override
  public void walWrite(long bytes, long nanos) {
    walBytes.add(bytes);
    walWrite.accept(nanos);
  }

  @Override
  public void walSync(long nanos) {
    walSync.accept(nanos);
  }

  @Override
  public void backendCommit(long nanos) {
    backendCommit.accept(nanos);
  }

  @Override
  public void executed(String operation, boolean accepted, long nanos) {
    executions
        .computeIfAbsent(
            new Execution(operation, accepted), key -> DurationHistogram.ofMicros(100, 20))
        .accept(nanos);
    if (slowWork.check(nanos, () -> "apply request took too long: " + operation)) {
      slowExecutions.increment();
    }
  }

  @Override
  public void request(String type, boolean success, long nanos) {
    requests
        .computeIfAbsent(new Execution(type, success), key -> DurationHistogram.ofMillis(1, 14))
        .accept(nanos);
  }

  @Override
  public void range(boolean success, long nanos) {
    (success ? ranges : failedRanges).accept(nanos);
  }

  /** From now on a command is slow that takes longer; 100 ms before. */
  public void warnAfter(Duration limit) {
    slowWork = slowAfter(limit);
  }

  private static SlowWork slowAfter(Duration limit) {
    return new SlowWork(limit, SparseLog.of(System.getLogger(WorkTimings.class.getName())));
  }

  @Override
  public void removalStep(long nanos) {
    removalStep.accept(nanos);
  }

  @Override
  public void removal(long nanos) {
    removal.accept(nanos);
    lastRemovalMillis = System.currentTimeMillis();
  }

  @Override
  public void defragment(long nanos) {
    defragment.accept(nanos);
  }

  @Override
  public void hash(long nanos) {
    hash.accept(nanos);
  }

  @Override
  public void hashOfRevision(long nanos) {
    hashOfRevision.accept(nanos);
  }

  @Override
  public void backup(long nanos) {
    backup.accept(nanos);
  }

  void addTo(MetricFamilies families) {
    for (String name :
        new String[] {"etcd_disk_wal_fsync_duration_seconds", "etcd_wal_fsync_duration_seconds"}) {
      families.histogram(name, "Latency of WAL fsync calls, in seconds.", walSync);
    }
    families.histogram(
        "etcd_disk_wal_write_duration_seconds", "Latency of WAL writes, in seconds.", walWrite);
    families.gauge(
        "etcd_disk_wal_write_bytes_total",
        "Total number of bytes written to the WAL.",
        walBytes.sum());
    families.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Latency of store commits, in seconds.",
        backendCommit);
    families.histogram(
        "etcd_disk_backend_defrag_duration_seconds",
        "Duration of requested defragmentations, in seconds.",
        defragment);
    families.histogram(
        "etcd_mvcc_hash_duration_seconds", "Time to hash the whole store, in seconds.", hash);
    families.histogram(
        "etcd_mvcc_hash_rev_duration_seconds",
        "Time to hash the history up to a revision, in seconds.",
        hashOfRevision);
    families.histogram(
        "etcd_disk_backend_snapshot_duration_seconds",
        "Time to send a backup to a client, in seconds.",
        backup);
    families.histogramOfMillis(
        "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
        "Duration of one batch of a compaction, in milliseconds.",
        removalStep);
    families.histogramOfMillis(
        "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
        "Total duration of a compaction, in milliseconds.",
        removal);
    families.gauge(
        "etcd_debugging_mvcc_db_compaction_last",
        "Unix time at which the last compaction finished; 0 if there was none.",
        lastRemovalMillis / 1000);
    families.executions(executions);
    families.requests(requests);
    families.ranges(ranges, failedRanges);
    families.counter(
        "etcd_server_slow_apply_total",
        "Total number of applies that took longer than --warning-apply-duration.",
        slowExecutions.sum());
  }
}
