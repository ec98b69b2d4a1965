package io.holdfast.server.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.etcdserverpb.CompactionRequest;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backup.ScheduledBackups;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.IntegrityOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.port.FreePort;
import io.holdfast.server.service.Backup;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import io.prometheus.client.Collector;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brings about what each metric is made for, and sees it move. A metric that has no such condition
 * here, nor a test elsewhere that is named here, fails the test.
 */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class MovingMetricsTest {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(40);

  /** So much that the system maps it anew. */
  private static final int MEMORY_BYTES = 64 << 20;

  /** A test or row that shows a metric move, by its file and its name there. */
  private record Shown(String file, String name) {}

  private static final String TESTS = "server/app/src/test/java/io/holdfast/server/";
  private static final String ROWS = "integration-tests/everyday/";
  private static final Shown QUOTA =
      new Shown(ROWS + "figures.sh", "and puts are refused at 100 %");
  private static final Shown SNAPSHOT =
      new Shown(ROWS + "figures.sh", "a new member shows that it is loading a snapshot");
  private static final Shown PROMOTION =
      new Shown(TESTS + "member/MembershipChangeTest.java", "promotions.successes()");
  private static final Shown DAMAGE =
      new Shown(
          TESTS + "member/CorruptionClusterTest.java", "theScrubberFindsDamageAndTheOthersGoOn");

  private static final Shown ROLLOUT =
      new Shown(TESTS + "member/RolloutClusterTest.java", "everyMemberCountsThem");

  private static final Shown PROTECTION =
      new Shown(TESTS + "app/RestoredClusterTest.java", "holdfast_encryption_keys_used");

  private static final Shown FULL_INDEX =
      new Shown(
          TESTS + "member/replica/HeapUseTest.java",
          "aFullIndexRefusesPutsUntilKeysAreDeletedAndCompacted");

  private static final Map<String, Shown> ELSEWHERE =
      Map.ofEntries(
          Map.entry("etcd_server_health_success", QUOTA),
          Map.entry("etcd_server_health_failures", QUOTA),
          Map.entry("etcd_server_snapshot_apply_in_progress_total", SNAPSHOT),
          Map.entry("etcd_debugging_snap_installed_total", SNAPSHOT),
          Map.entry("etcd_network_snapshot_send_success_total", SNAPSHOT),
          Map.entry("etcd_server_is_learner", SNAPSHOT),
          Map.entry("etcd_server_learner_promote_successes", PROMOTION),
          Map.entry("etcd_server_learner_promote_failures", PROMOTION),
          Map.entry("holdfast_auth_enabled", PROTECTION),
          Map.entry("holdfast_encryption_all_values", PROTECTION),
          Map.entry("holdfast_encryption_keys_used", PROTECTION),
          Map.entry("holdfast_drafts", ROLLOUT),
          Map.entry(
              "holdfast_webhook_failing",
              new Shown(
                  TESTS + "cli/gitops/WebhookTest.java", "aFailingReceiverGetsEverythingLater")),
          Map.entry(
              "holdfast_webhook_disabled",
              new Shown(TESTS + "cli/gitops/WebhookTest.java", "aReceiverThatIsGoneDisables")),
          Map.entry(
              "holdfast_webhook_waiting_messages",
              new Shown(TESTS + "cli/gitops/WebhookTest.java", "aMessageThatFailsBlocksNoOther")),
          Map.entry(
              "holdfast_webhook_dropped_messages_total",
              new Shown(TESTS + "cli/gitops/WebhookTest.java", "refusedMessagesBeyondTheLimit")),
          Map.entry(
              "holdfast_start_fallback",
              new Shown(
                  TESTS + "configuration/change/StartsTest.java",
                  "aFallbackIsShownUntilTheCurrentValuesStart")),
          Map.entry(
              "holdfast_drafts_awaiting_approval",
              new Shown(
                  TESTS + "configuration/change/ApproversTest.java",
                  "draftsAreCountedWhileTheyWait")),
          Map.entry("holdfast_rollouts_running", ROLLOUT),
          Map.entry("holdfast_rollouts_paused", ROLLOUT),
          Map.entry(
              "holdfast_deadlines_overdue",
              new Shown(
                  TESTS + "configuration/change/DeadlineTest.java",
                  "aRefusedRestoreIsReportedAndRetried")),
          Map.entry("holdfast_rollout_last_rollback_timestamp_seconds", ROLLOUT),
          Map.entry(
              "holdfast_emergency_writes_total",
              new Shown(ROWS + "files.sh", "holdfast_emergency_writes_total")),
          Map.entry("holdfast_damage_found_total", DAMAGE),
          Map.entry("holdfast_memory_budget_bytes", FULL_INDEX),
          Map.entry("holdfast_memory_refusals_total", FULL_INDEX),
          Map.entry(
              "etcd_debugging_mvcc_pending_events_total",
              new Shown(
                  "server/store/src/test/java/io/holdfast/server/watch/WatchHubTest.java",
                  "eventsAreCountedOncePerWatcherAndWhileTheyWait")),
          Map.entry(
              "etcd_disk_defrag_inflight",
              new Shown(TESTS + "member/MemberTimingsTest.java", "told.wasDefragmenting")),
          Map.entry(
              "holdfast_hash_mismatches_total",
              new Shown(TESTS + "member/CorruptionClusterTest.java", "mismatchesTotal()")),
          Map.entry(
              "holdfast_hash_comparisons_incomplete_total",
              new Shown(TESTS + "member/duty/HashComparisonTest.java", "incompleteRoundsTotal")),
          Map.entry(
              "holdfast_member_repairing",
              new Shown(
                  "integration-tests/scenarios/src/test/java/io/holdfast/scenarios/faults/DamagedFilesIT.java",
                  "holdfast_member_repairing")),
          Map.entry(
              "holdfast_connections_refused_total",
              new Shown(ROWS + "limits.sh", "500 idle gRPC connections, clients are refused")),
          Map.entry(
              "holdfast_certificate_expiry_timestamp_seconds",
              new Shown(ROWS + "settings.sh", "holdfast_certificate_expiry_timestamp_seconds")),
          Map.entry(
              "etcd_server_heartbeat_send_failures_total",
              new Shown(
                  "server/raft/src/test/java/io/holdfast/server/node/ClusterNodeTest.java",
                  "heartbeatsLateTotal")));

  /** What is decided before a process starts. */
  private static final List<String> OF_PROCESS =
      List.of(
          "holdfast_memory_index_limit_bytes",
          "process_start_time_seconds",
          "process_max_fds",
          "os_fd_limit",
          "process_virtual_memory_max_bytes");

  private interface Condition {
    void bringAbout() throws Exception;
  }

  /** One of two members, with its page of metrics. */
  private static final class Observed {
    private final ObservedMember source = new ObservedMember();
    private final MemberMetrics metrics = new MemberMetrics(source);
    private Member member;
  }

  private final TreeSet<String> moved = new TreeSet<>();
  private final Observed first = new Observed();
  private final Observed second = new Observed();
  private final WorkTimings timings = new WorkTimings();
  private final SortedMap<String, List<String>> urls = new TreeMap<>();

  @TempDir Path directory;

  @Test
  void eachMetricMovesWhenItShould() throws Exception {
    urls.put("m1", List.of(freeUrl()));
    urls.put("m2", List.of(freeUrl()));
    first.metrics.timings(timings);
    try {
      members();
      try (ClientApi api = api();
          ClientListener listener =
              ClientListener.start(
                  ListenerOptions.defaults(
                      List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))),
                  api.services(),
                  List.of(api.calls()),
                  api::memory)) {
        calls((InetSocketAddress) listener.addresses().get(0));
      }
      leases();
      memory();
      watches();
      maintenance();
      backups();
      lossOfTheOther();
    } finally {
      for (Observed observed : List.of(first, second)) {
        if (observed.member != null) {
          observed.member.close();
        }
      }
    }
    TreeSet<String> unshown = new TreeSet<>(figures().keySet());
    assertTrue(unshown.containsAll(ELSEWHERE.keySet()), "no longer exported, but listed here");
    unshown.removeAll(moved);
    unshown.removeAll(ELSEWHERE.keySet());
    unshown.removeAll(OF_PROCESS);
    assertEquals(new TreeSet<String>(), unshown, "metrics without a condition that moves them");
  }

  @Test
  void whatIsShownElsewhereIsThere() throws IOException {
    for (Shown shown : ELSEWHERE.values()) {
      String text = Files.readString(Path.of("../..").resolve(shown.file()));
      assertTrue(text.contains(shown.name()), shown::toString);
    }
  }

  private void members() throws Exception {
    moves(
        "two members begin",
        () -> {
          first.metrics.versions("1.2.3", "0a1b2c3d", "3.6.0");
          start(first, "m1");
          start(second, "m2");
          await(first.member.joined());
          await(second.member.joined());
        },
        "holdfast_version",
        "holdfast_build_info",
        "etcd_server_version",
        "etcd_cluster_version",
        "holdfast_cluster_feature_level",
        "etcd_server_id",
        "etcd_server_has_leader",
        "etcd_server_leader_changes_seen_total",
        "etcd_server_quota_backend_bytes",
        "etcd_network_known_peers",
        "etcd_network_active_peers",
        "etcd_network_peer_sent_bytes_total",
        "etcd_network_peer_received_bytes_total",
        "etcd_network_peer_round_trip_time_seconds",
        "holdfast_disk_free_bytes",
        "holdfast_disk_watermark_bytes",
        "holdfast_store_file_bytes",
        "holdfast_hash_comparisons_total",
        "holdfast_scrub_bytes_total",
        "holdfast_scrub_passes_total",
        "holdfast_scrub_progress_ratio",
        "process_cpu_seconds_total",
        "process_network_receive_bytes_total",
        "process_network_transmit_bytes_total",
        "process_open_fds",
        "os_fd_used");
    moves(
        "members that are left to themselves",
        () -> {},
        "holdfast_duty_turns_total",
        "holdfast_duty_seconds_total");
    CompletableFuture<ByteBuffer> memory = new CompletableFuture<>();
    moves(
        "memory that is taken",
        () -> memory.complete(ByteBuffer.allocateDirect(MEMORY_BYTES)),
        "process_resident_memory_bytes",
        "process_virtual_memory_bytes");
    assertEquals(MEMORY_BYTES, memory.join().capacity());
    Observed follower = first.member.counters().isLeader() ? second : first;
    Observed leader = follower == first ? second : first;
    moves(
        "the leadership is handed over",
        () -> await(leader.member.maintenance().moveLeader(follower.member.memberId())),
        "etcd_server_is_leader");
  }

  private void calls(InetSocketAddress address) throws Exception {
    ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    KVGrpc.KVBlockingStub client = KVGrpc.newBlockingStub(channel);
    ByteString key = ByteString.copyFromUtf8("k");
    PutRequest put = PutRequest.newBuilder().setKey(key).setValue(key).build();
    RangeRequest range = RangeRequest.newBuilder().setKey(key).build();
    moves(
        "a put",
        () -> client.put(put),
        "etcd_mvcc_put_total",
        "etcd_debugging_mvcc_put_total",
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "etcd_debugging_mvcc_keys_total",
        "etcd_debugging_mvcc_current_revision",
        "etcd_mvcc_db_total_size_in_bytes",
        "etcd_debugging_mvcc_db_total_size_in_bytes",
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "etcd_disk_wal_fsync_duration_seconds",
        "etcd_wal_fsync_duration_seconds",
        "etcd_disk_wal_write_duration_seconds",
        "etcd_disk_wal_write_bytes_total",
        "etcd_server_apply_duration_seconds",
        "etcd_server_request_duration_seconds",
        "etcd_server_proposals_committed_total",
        "etcd_server_proposals_applied_total",
        "etcd_server_commits_total",
        "etcd_server_leader_commits_index",
        "etcd_server_apply_commits_index",
        "etcd_server_client_requests_total",
        "etcd_network_client_grpc_received_bytes_total",
        "etcd_network_client_grpc_sent_bytes_total",
        "grpc_server_started_total",
        "grpc_server_handled_total",
        "grpc_server_handling_seconds",
        "grpc_server_msg_received_total",
        "grpc_server_msg_sent_total");
    moves(
        "a read",
        () -> client.range(range),
        "etcd_server_range_duration_seconds",
        "etcd_mvcc_range_total",
        "etcd_debugging_mvcc_range_total");
    moves(
        "a transaction",
        () ->
            client.txn(
                TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                    .addSuccess(RequestOp.newBuilder().setRequestRange(range))
                    .build()),
        "etcd_mvcc_txn_total",
        "etcd_debugging_mvcc_txn_total");
    moves(
        "a deletion",
        () -> client.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build()),
        "etcd_mvcc_delete_total",
        "etcd_debugging_mvcc_delete_total");
    moves(
        "a compaction",
        () ->
            client.compact(CompactionRequest.newBuilder().setRevision(4).setPhysical(true).build()),
        "etcd_debugging_mvcc_compact_revision",
        "etcd_debugging_mvcc_db_compaction_keys_total",
        "etcd_debugging_mvcc_db_compaction_last",
        "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
        "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
        "etcd_disk_backend_commit_duration_seconds");
    timings.warnAfter(Duration.ZERO);
    moves("a command that takes too long", () -> client.put(put), "etcd_server_slow_apply_total");
    channel.shutdownNow();
  }

  private void leases() throws Exception {
    moves(
        "a lease that is granted",
        () -> await(first.member.leases().grant(7, 600)),
        "etcd_debugging_lease_granted_total",
        "etcd_debugging_lease_ttl_total",
        "etcd_debugging_lease_live_total");
    moves(
        "one that is kept alive",
        () -> await(first.member.leases().keepAlive(7)),
        "etcd_debugging_lease_renewed_total");
    moves(
        "one that is revoked",
        () -> await(first.member.leases().revoke(7)),
        "etcd_debugging_lease_revoked_total");
    moves(
        "one that runs out",
        () -> await(first.member.leases().grant(8, 1)),
        "etcd_debugging_server_lease_expired_total");
  }

  private void memory() throws Exception {
    moves("a new key", () -> put("indexed"), "holdfast_memory_index_bytes");
    try (Reservation stalled = first.member.memory().open()) {
      moves(
          "a client that holds the whole budget",
          () -> {
            stalled.add(first.member.memory().limitBytes());
          },
          "holdfast_memory_reserved_bytes");
      moves(
          "that client stalls",
          () -> stalled.awaitClient(stalled::close),
          "holdfast_slow_clients_dropped_total");
    }
  }

  private void watches() throws Exception {
    AtomicBoolean reads = new AtomicBoolean(true);
    CompletableFuture<WatchStream> stream = new CompletableFuture<>();
    moves(
        "a watch",
        () -> {
          stream.complete(first.member.watches().open(new Reader(reads::get)));
          stream.join().create(WatchRequest.of(KeyRange.all(), 0));
        },
        "etcd_debugging_mvcc_watcher_total",
        "etcd_debugging_mvcc_watch_stream_total");
    moves("a change that is watched", () -> put("watched"), "etcd_debugging_mvcc_events_total");
    reads.set(false);
    moves(
        "a watcher that does not read",
        () -> put("unread"),
        "etcd_debugging_mvcc_slow_watcher_total");
    stream.join().close();
  }

  private record Reader(BooleanSupplier reads) implements WatchSink {
    @Override
    public boolean isReady() {
      return reads.getAsBoolean();
    }

    @Override
    public void deliver(WatchMessage message) {}
  }

  private void maintenance() throws Exception {
    moves(
        "a defragmentation",
        () -> await(first.member.maintenance().defragment()),
        "etcd_disk_backend_defrag_duration_seconds");
    moves(
        "a hash of everything",
        () -> await(first.member.maintenance().hash()),
        "etcd_mvcc_hash_duration_seconds");
    moves(
        "a hash of the history",
        () -> await(first.member.maintenance().hashKv(0)),
        "etcd_mvcc_hash_rev_duration_seconds");
    CompletableFuture<Backup> backup = new CompletableFuture<>();
    moves(
        "a backup that is open",
        () -> backup.complete(await(first.member.maintenance().backup())),
        "etcd_mvcc_db_open_read_transactions");
    moves(
        "its end",
        () -> {
          backup.join().writeTo(OutputStream.nullOutputStream());
          backup.join().close();
        },
        "etcd_disk_backend_snapshot_duration_seconds");
    Alarm alarm = new Alarm(AlarmType.NO_SPACE, first.member.memberId());
    moves(
        "an alarm",
        () -> await(first.member.maintenance().setAlarm(Caller.ANONYMOUS, alarm, true)),
        "etcd_debugging_server_alarms");
    await(first.member.maintenance().setAlarm(Caller.ANONYMOUS, alarm, false));
    moves(
        "a new user",
        () -> await(first.member.auth().userAdd(Caller.ANONYMOUS, "u", "", true)),
        "etcd_debugging_auth_revision");
  }

  private void backups() throws Exception {
    Path target = directory.resolve("backups");
    moves(
        "a scheduled backup",
        () -> {},
        "holdfast_backup_success_total",
        "holdfast_backup_last_success_timestamp_seconds");
    assertTrue(first.member.extensions().get(ScheduledBackups.class).counters().kept() > 0);
    moved.addAll(List.of("holdfast_backup_last_size_bytes", "holdfast_backup_kept"));
    moves(
        "a target that is gone",
        () -> {
          Files.move(target, directory.resolve("moved"));
          Files.createFile(target);
        },
        "holdfast_backup_failures_total");
  }

  private void lossOfTheOther() throws Exception {
    moves(
        "the loss of the other voter, a put and a read",
        () -> {
          second.member.close();
          first.member.keyValues().put(Command.Put.of(Key.of("lost"), new byte[1]));
          first.member.keyValues().range(RangeQuery.of(KeyRange.all()), false);
        },
        "etcd_network_disconnected_peers_total",
        "etcd_network_peer_sent_failures_total",
        "etcd_server_proposals_pending",
        "etcd_server_proposals_failed_total",
        "etcd_server_read_indexes_pending",
        "etcd_server_read_indexes_failed_total",
        "etcd_server_slow_read_indexes_total");
  }

  /** Fails unless each of the metrics has another value at some moment than before. */
  private void moves(String what, Condition condition, String... names) throws Exception {
    Map<String, String> before = figures();
    condition.bringAbout();
    TreeSet<String> still = new TreeSet<>(List.of(names));
    if (!Files.exists(Path.of("/proc/self/status"))) {
      still.removeIf(
          name -> name.matches("process_(network_.*|.*_memory_bytes|open_fds)|os_fd_used"));
    }
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (!still.isEmpty()) {
      Map<String, String> now = figures();
      still.removeIf(name -> !Objects.equals(before.get(name), now.get(name)));
      assertTrue(System.nanoTime() - end < 0, () -> what + " does not move " + still);
    }
    moved.addAll(List.of(names));
  }

  /** What both pages show, by the metric's name. */
  private Map<String, String> figures() {
    Map<String, String> figures = new HashMap<>();
    for (Observed observed : List.of(first, second)) {
      for (Collector.MetricFamilySamples family : observed.metrics.collect()) {
        String name = family.name + (family.type == Collector.Type.COUNTER ? "_total" : "");
        figures.merge(name, family.samples.toString(), String::concat);
      }
    }
    return figures;
  }

  private void start(Observed observed, String name) {
    MemberConfig config =
        MemberConfig.builder(name, directory.resolve(name))
            .initialCluster(urls)
            .listenPeerUrls(urls.get(name))
            .initialAdvertisePeerUrls(urls.get(name))
            .heartbeatIntervalMillis(50)
            .electionTimeoutMillis(500)
            .integrity(
                IntegrityOptions.defaults().withCorruptCheckMillis(500).withScrubbing(1 << 20, 200))
            .backupSchedule(new BackupSchedule(directory.resolve("backups"), 1000, 2))
            .timings(timings)
            .build();
    observed.member = Member.start(config);
    Member member = observed.member;
    observed.source.observe(
        member::health, member::counters, member.extensions().all(MetricSource.class));
  }

  private ClientApi api() {
    Member member = first.member;
    return new ClientApi(
        new ClientApi.UseCases(
            member.keyValues(),
            member.leases(),
            member.watches(),
            member.cluster(),
            member.maintenance(),
            member.locks(),
            member.elections(),
            member.auth(),
            member.extensions(),
            member::health),
        new ClientApi.Options(1 << 20, 500),
        first.metrics.calls(),
        SlowWork.unlimited());
  }

  private void put(String key) throws Exception {
    await(first.member.keyValues().put(Command.Put.of(Key.of(key), new byte[1])));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + FreePort.next();
  }
}
