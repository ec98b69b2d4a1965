package io.holdfast.server.app;

import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.AuditOptions;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.ops.WorkTimings;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Opens a member on a thread of its own, beside the boot of the framework: both take about as long,
 * and neither needs the other.
 */
final class MemberStart {
  private final CompletableFuture<Member> member = new CompletableFuture<>();

  private MemberStart() {}

  /** Begins; returns at once. */
  static MemberStart begin(ServerOptions options, TlsSetup tls, WorkTimings timings) {
    MemberStart start = new MemberStart();
    Thread thread =
        new Thread(() -> start.run(() -> configOf(options, timings), tls), "holdfast-start");
    thread.setDaemon(true);
    thread.start();
    return start;
  }

  private void run(Supplier<MemberConfig> config, TlsSetup tls) {
    try {
      MemberConfig settings = config.get();
      Member started = Member.start(settings, tls.peerSecurity());
      member.complete(started);
      RootReset.run(started, settings.dataDirectory());
    } catch (RuntimeException | Error failure) {
      member.completeExceptionally(failure);
    }
  }

  /**
   * Waits until the member has recovered.
   *
   * @throws io.holdfast.server.error.StartupException when it cannot start
   */
  Member await() {
    try {
      return member.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      throw failed;
    }
  }

  /** Nobody is going to serve clients: waits for the member, if there is one, and closes it. */
  void abandon() {
    member
        .handle(
            (started, failure) -> {
              if (started != null) {
                started.close();
              }
              return failure;
            })
        .join();
  }

  /** Adds what a dry run must not have: whatever writes past its disk, or changes the cluster. */
  private static MemberConfig configOf(ServerOptions options, WorkTimings timings) {
    MemberConfig.Builder config = settingsOf(options).timings(timings);
    options.logging().audit().ifPresent(file -> config.option(AuditOptions.class, file));
    options.reconfiguration().statefulSet().ifPresent(config::statefulSet);
    return config.build();
  }

  /** What a start shares with the dry run of {@code holdfast doctor}, which must change nothing. */
  static MemberConfig.Builder settingsOf(ServerOptions options) {
    SortedMap<String, List<String>> cluster = new TreeMap<>();
    options.initialCluster().forEach((name, urls) -> cluster.put(name, texts(urls)));
    ServerOptions.Raft raft = options.raft();
    ServerOptions.Limits limits = options.limits();
    MemberConfig.Builder config =
        MemberConfig.builder(options.name(), options.dataDir())
            .listenPeerUrls(texts(options.listenPeerUrls()))
            .initialAdvertisePeerUrls(texts(options.initialAdvertisePeerUrls()))
            .advertiseClientUrls(texts(options.advertiseClientUrls()))
            .initialCluster(cluster)
            .foundsCluster(options.clusterIsNew())
            .initialClusterToken(options.initialClusterToken())
            .strictReconfigCheck(options.reconfiguration().strictCheck())
            .maxLearners(options.reconfiguration().learnersMax())
            .autoPromoteLearners(options.reconfiguration().autoPromoteLearners())
            .replaceDeadMembersAfter(options.reconfiguration().replaceDeadMembersAfter())
            .heartbeatIntervalMillis(raft.heartbeatIntervalMillis())
            .electionTimeoutMillis(raft.electionTimeoutMillis())
            .snapshotCount(raft.snapshotCountEntries())
            .snapshotCatchupEntries(raft.snapshotCatchupEntries())
            .preVote(raft.preVote())
            .leaderLeaseReads(raft.leaderLeaseReads())
            .maxTxnOps(limits.maxTxnOps())
            .quotaBackendBytes(limits.quotaBackendBytes())
            .autoCompaction(limits.autoCompaction())
            .maxRequestBytes(limits.maxRequestBytes())
            .watchProgressNotifyIntervalMillis(limits.watchProgressNotifyInterval().toMillis())
            .integrity(options.integrity())
            .auth(options.auth())
            .option(BootstrapOptions.class, options.bootstrap())
            .reportedVersion(options.reportedEtcdVersion())
            .product(Versions.product())
            .forceNewCluster(options.forceNewCluster());
    // doctor runs with these too. A setting that lets a start add or remove members, wait for them
    // or delete files belongs in configOf, or doctor would do the same.
    options.archive().ifPresent(config::archive);
    options.discovery().ifPresent(config::discovery);
    options.walDir().ifPresent(config::walDirectory);
    options.backupSchedule().ifPresent(config::backupSchedule);
    options.encryptionKeys().map(KeyRing::open).ifPresent(config::encryptionKeys);
    return config;
  }

  private static List<String> texts(List<MemberUrl> urls) {
    return urls.stream().map(MemberUrl::toString).toList();
  }
}
