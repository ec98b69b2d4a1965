package io.holdfast.server.ops;

import io.holdfast.server.admission.Admission;
import io.holdfast.server.admission.Door;
import io.holdfast.server.memory.MemoryCounters;
import io.holdfast.server.service.IntegrityCounters;
import io.holdfast.server.service.MemberCounters;
import io.holdfast.server.service.TimesToLive;
import io.holdfast.server.service.UsageCounters;
import io.holdfast.server.watch.WatchFigures;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The metrics that etcd's dashboards and alerts read, under etcd's names, and the project's own.
 * Everything is read from the member at the moment of a scrape; what happens often is counted by
 * adders that cost a few nanoseconds.
 */
@Singleton
public class MemberMetrics extends Collector {
  private final ObservedMember member;
  private final RpcMetrics calls = new RpcMetrics();
  private final HealthTotals health = new HealthTotals();
  private volatile WorkTimings timings = new WorkTimings();
  private volatile Supplier<Map<Door, Instant>> certificates = Map::of;
  private volatile String productVersion = "";
  private volatile String commit = "";
  private volatile String etcdVersion = "";

  MemberMetrics(ObservedMember member) {
    this.member = member;
  }

  @SuppressWarnings("deprecation") // Quarkus has no registry of a newer type.
  void register(@Observes StartupEvent started, PrometheusMeterRegistry registry) {
    register(registry.getPrometheusRegistry());
  }

  /** Sets the labels of the version and build metrics. */
  public void versions(String product, String commit, String etcd) {
    this.commit = commit;
    productVersion = product;
    etcdVersion = etcd;
  }

  /** Where the answers of {@code /health} are counted. */
  public HealthTotals health() {
    return health;
  }

  /** Says where the times of the member's work are recorded. */
  public void timings(WorkTimings recorded) {
    timings = recorded;
  }

  /** Says where to ask when the certificates expire that this member shows. */
  public void certificates(Supplier<Map<Door, Instant>> expiries) {
    certificates = expiries;
  }

  /** Where calls are counted. */
  public RpcMetrics calls() {
    return calls;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    MetricFamilies families = new MetricFamilies();
    families.info(
        "etcd_server_version",
        "The etcd API version that this member reports.",
        "server_version",
        etcdVersion);
    families.info("holdfast_version", "The Holdfast version.", "version", productVersion);
    families.info("holdfast_build_info", "The Git commit of this build.", "commit", commit);
    member
        .counters()
        .ifPresent(
            counters -> {
              identity(families, counters);
              raft(families, counters);
              store(families, counters);
              usage(families, counters.usage());
              project(families, counters);
              families.peers(counters.memberId(), counters.peers());
              integrity(families, counters.integrity());
              families.duties(counters.duties());
              memory(families, counters.memory());
            });
    member.features().forEach(feature -> feature.addTo(families));
    timings.addTo(families);
    families.oddCounter(
        "etcd_server_health_success",
        "Total number of successful /health checks.",
        health.healthy());
    families.oddCounter(
        "etcd_server_health_failures",
        "Total number of failed /health checks.",
        health.unhealthy());
    families.calls(calls);
    families.refusedConnections(Admission.ofProcess());
    families.certificates(certificates.get());
    ProcessFigures.addTo(families);
    return families.list();
  }

  private static void identity(MetricFamilies families, MemberCounters counters) {
    families.info(
        "etcd_server_id",
        "The ID of this member.",
        "server_id",
        Long.toHexString(counters.memberId()));
    families.info(
        "etcd_cluster_version",
        "The etcd API version of the cluster.",
        "cluster_version",
        counters.clusterVersion());
    families.gauge(
        "holdfast_cluster_feature_level",
        "The feature level that all members support, as recorded in the Raft log.",
        counters.featureLevel());
    families.gauge(
        "etcd_server_is_learner",
        "Whether this member is a learner (1) or not (0).",
        counters.isLearner());
  }

  private static void raft(MetricFamilies families, MemberCounters counters) {
    families.gauge(
        "etcd_server_has_leader",
        "Whether this member has a leader (1) or not (0).",
        counters.hasLeader());
    families.gauge(
        "etcd_server_is_leader",
        "Whether this member is the leader (1) or not (0).",
        counters.isLeader());
    families.counter(
        "etcd_server_leader_changes_seen_total",
        "Total number of leader changes seen by this member.",
        counters.leaderChangesTotal());
    families.gauge(
        "etcd_server_proposals_committed_total",
        "The highest Raft index known to be committed; exceeds the applied index while"
            + " this member lags.",
        counters.commitIndex());
    families.gauge(
        "etcd_server_proposals_applied_total",
        "The highest applied Raft index.",
        counters.appliedIndex());
    families.gauge(
        "etcd_server_proposals_pending",
        "Number of pending proposals.",
        counters.proposalsPending());
    families.counter(
        "etcd_server_proposals_failed_total",
        "Total number of proposals that were rejected or whose outcome is unknown.",
        counters.proposalsFailedTotal());
    families.gauge(
        "etcd_server_read_indexes_pending",
        "Number of linearizable reads waiting for the leader.",
        counters.readIndexesPending());
    families.counter(
        "etcd_server_read_indexes_failed_total",
        "Total number of linearizable reads that the leader did not confirm in time.",
        counters.readIndexesFailedTotal());
    families.counter(
        "etcd_server_slow_read_indexes_total",
        "Total number of linearizable reads that the leader did not confirm in time.",
        counters.readIndexesFailedTotal());
    families.counter(
        "etcd_server_heartbeat_send_failures_total",
        "Total number of times that this member, as leader, sent no heartbeat for two"
            + " intervals.",
        counters.heartbeatsLateTotal());
    families.gauge(
        "etcd_server_snapshot_apply_in_progress_total",
        "Whether a snapshot from the leader is being received or installed (1) or not (0).",
        counters.receivesSnapshot());
    families.counter(
        "etcd_network_snapshot_send_success_total",
        "Total number of snapshots sent to other members.",
        counters.snapshotsSentTotal());
    families.counter(
        "etcd_debugging_snap_installed_total",
        "Total number of snapshots installed from a leader.",
        counters.snapshotsInstalledTotal());
  }

  private static void store(MetricFamilies families, MemberCounters counters) {
    // Alerts compare any of these with the quota, or with one another to advise a defragmentation.
    for (String name :
        List.of(
            "etcd_mvcc_db_total_size_in_bytes",
            "etcd_debugging_mvcc_db_total_size_in_bytes",
            "etcd_mvcc_db_total_size_in_use_in_bytes")) {
      families.gauge(
          name,
          "Size of all records in bytes, as counted for the storage quota.",
          counters.databaseSizeBytes());
    }
    families.gauge(
        "holdfast_store_file_bytes",
        "Size of the store file, in bytes.",
        counters.storeFileBytes());
    families.gauge(
        "etcd_mvcc_db_open_read_transactions",
        "Number of open store snapshots and store syncs in progress.",
        counters.databaseReads());
    families.gauge(
        "etcd_server_quota_backend_bytes",
        "The storage quota in bytes, at which puts are rejected; negative if disabled.",
        counters.databaseQuotaBytes());
    families.gauge(
        "holdfast_disk_free_bytes",
        "Free space on the disk of the WAL and the store, in bytes.",
        counters.diskFreeBytes());
    families.gauge(
        "holdfast_disk_watermark_bytes",
        "Minimum free disk space in bytes; below it, puts are rejected.",
        counters.diskWatermarkBytes());
    families.alarms(counters.alarms());
    families.gauge("etcd_debugging_mvcc_keys_total", "Number of live keys.", counters.keys());
    families.gauge(
        "etcd_debugging_mvcc_current_revision",
        "The current revision of the store.",
        counters.revision());
    families.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "The revision of the last compaction.",
        counters.compactRevision());
    families.gauge(
        "etcd_disk_defrag_inflight",
        "Whether a defragmentation is in progress (1) or not (0).",
        counters.defragmenting());
    families.promotions(counters.promotions());
    families.gauge(
        "etcd_debugging_auth_revision",
        "The auth store revision, which increases with each change to users and roles.",
        counters.authRevision());
    watches(families, counters.watches());
    families.gauge("etcd_debugging_lease_live_total", "Number of leases.", counters.leases());
  }

  private static void watches(MetricFamilies families, WatchFigures watches) {
    families.gauge("etcd_debugging_mvcc_watcher_total", "Number of watchers.", watches.watchers());
    families.gauge(
        "etcd_debugging_mvcc_slow_watcher_total",
        "Number of watchers that lag behind.",
        watches.slowWatchers());
    families.gauge(
        "etcd_debugging_mvcc_watch_stream_total",
        "Number of open watch streams.",
        watches.streams());
    families.counter(
        "etcd_debugging_mvcc_events_total",
        "Total number of events sent to watchers.",
        watches.eventsSent());
    families.gauge(
        "etcd_debugging_mvcc_pending_events_total",
        "Number of events waiting to be sent in a batch.",
        watches.eventsWaiting());
  }

  private static void usage(MetricFamilies families, UsageCounters usage) {
    // Dashboards made for etcd before 3.5 ask for the second names.
    for (String prefix : List.of("etcd_mvcc_", "etcd_debugging_mvcc_")) {
      families.counter(
          prefix + "range_total",
          "Total number of range reads on this member, including those in transactions.",
          usage.ranges());
      families.counter(
          prefix + "put_total",
          "Total number of puts applied, including those in transactions.",
          usage.puts());
      families.counter(
          prefix + "delete_total",
          "Total number of range deletes applied, including those in transactions.",
          usage.deletes());
      families.counter(
          prefix + "txn_total",
          "Total number of transactions with more than one operation.",
          usage.txns());
    }
    families.counter(
        "etcd_debugging_mvcc_db_compaction_keys_total",
        "Total number of records removed by compaction.",
        usage.compacted());
    families.gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "Total size of the keys and values put, in bytes.",
        usage.putBytes());
    families.counter(
        "etcd_debugging_lease_granted_total",
        "Total number of leases granted.",
        usage.leasesGranted());
    families.counter(
        "etcd_debugging_lease_renewed_total",
        "Total number of lease renewals by this member as leader.",
        usage.leasesRenewed());
    families.counter(
        "etcd_debugging_lease_revoked_total",
        "Total number of leases that expired or were revoked.",
        usage.leasesRevoked());
    families.counter(
        "etcd_debugging_server_lease_expired_total",
        "Total number of leases expired by this member as leader.",
        usage.leasesExpired());
    TimesToLive granted = usage.timesToLive();
    families.histogram(
        "etcd_debugging_lease_ttl_total",
        "TTLs of granted leases, in seconds.",
        TimesToLive.boundsSeconds(),
        granted.cumulativeCounts(),
        granted.sumSeconds());
  }

  private static void project(MetricFamilies families, MemberCounters counters) {
    families.counter(
        "etcd_server_commits_total",
        "Number of Raft entries known to be committed.",
        counters.commitIndex());
    families.gauge(
        "etcd_server_leader_commits_index",
        "The commit index last received from the leader.",
        counters.commitIndex());
    families.gauge(
        "etcd_server_apply_commits_index",
        "The highest applied Raft index.",
        counters.appliedIndex());
  }

  private static void memory(MetricFamilies families, MemoryCounters counters) {
    families.gauge(
        "holdfast_memory_budget_bytes",
        "Memory budget for requests, responses and watch events, in bytes.",
        counters.budgetBytes());
    families.gauge(
        "holdfast_memory_reserved_bytes",
        "Memory currently reserved by requests, responses and watch events, in bytes.",
        counters.reservedBytes());
    families.counter(
        "holdfast_memory_refusals_total",
        "Total number of requests and watches rejected for lack of memory.",
        counters.refusalsTotal());
    families.counter(
        "holdfast_slow_clients_dropped_total",
        "Total number of streams and connections closed because the client stalled under"
            + " memory pressure.",
        counters.dropsTotal());
    families.gauge(
        "holdfast_memory_index_bytes",
        "Estimated heap usage of the key index and leases, in bytes.",
        counters.indexBytes());
    families.gauge(
        "holdfast_memory_index_limit_bytes",
        "Heap usage of the key index and leases at which puts and lease grants are"
            + " rejected, in bytes.",
        counters.indexBytesMax());
  }

  private static void integrity(MetricFamilies families, IntegrityCounters counters) {
    families.counter(
        "holdfast_damage_found_total",
        "Total number of times that data corruption was detected.",
        counters.damageFoundTotal());
    families.counter(
        "holdfast_hash_comparisons_total",
        "Total number of corruption checks in which this member, as leader, compared all"
            + " members' hashes.",
        counters.comparisonsTotal());
    families.counter(
        "holdfast_hash_comparisons_incomplete_total",
        "Total number of corruption checks in which a member could not be compared.",
        counters.incompleteComparisonsTotal());
    families.counter(
        "holdfast_hash_mismatches_total",
        "Total number of hash mismatches found between members.",
        counters.mismatchesTotal());
    families.counter(
        "holdfast_scrub_bytes_total",
        "Total number of bytes verified by the background scrub.",
        counters.scrubbedBytesTotal());
    families.counter(
        "holdfast_scrub_passes_total",
        "Total number of completed scrub passes.",
        counters.scrubPassesTotal());
    families.gauge(
        "holdfast_scrub_progress_ratio",
        "Progress of the current scrub pass, from 0 to 1; 0 between passes.",
        counters.scrubProgress());
    families.gauge(
        "holdfast_member_repairing",
        "Whether this member is recovering a lost WAL from its peers (1) or not (0).",
        counters.repairing());
  }
}
