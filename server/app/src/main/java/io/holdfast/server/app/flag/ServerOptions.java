package io.holdfast.server.app.flag;

import io.holdfast.server.console.ConsoleSso;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.AuditOptions;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.AutoCompaction;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.Discovery;
import io.holdfast.server.member.config.IntegrityOptions;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.rest.http.AccessControl;
import io.holdfast.server.tls.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one start of a member was asked for, typed and checked against itself. Nothing here has
 * written to the disk, or used the network except for {@code --discovery-srv}.
 *
 * @param walDir where the log lies, when not inside the data directory
 * @param initialCluster peer URLs of every member by name; of importance only to a member without
 *     data
 * @param discovery present when they come from DNS
 * @param clusterIsNew whether a member without data founds the cluster, or joins one
 * @param encryptionKeys where the keys of encrypted values come from
 * @param clientTls how https URLs of clients are protected; empty when there is none
 * @param peerTls the same for members
 * @param warnings one line for each flag that was given and does nothing
 */
public record ServerOptions(
    String name,
    Path dataDir,
    Optional<Path> walDir,
    List<MemberUrl> listenClientUrls,
    List<MemberUrl> listenClientHttpUrls,
    List<MemberUrl> advertiseClientUrls,
    List<MemberUrl> listenPeerUrls,
    List<MemberUrl> initialAdvertisePeerUrls,
    List<MemberUrl> listenMetricsUrls,
    Map<String, List<MemberUrl>> initialCluster,
    Optional<Discovery> discovery,
    boolean clusterIsNew,
    String initialClusterToken,
    Reconfiguration reconfiguration,
    Raft raft,
    Limits limits,
    IntegrityOptions integrity,
    AuthOptions auth,
    Optional<KeySource> encryptionKeys,
    Optional<TlsOptions> clientTls,
    Optional<TlsOptions> peerTls,
    Pages pages,
    Logging logging,
    Optional<BackupSchedule> backupSchedule,
    Optional<ArchiveOptions> archive,
    BootstrapOptions bootstrap,
    boolean forceNewCluster,
    String reportedEtcdVersion,
    List<String> warnings) {

  /** What changes of the membership are held to. */
  public record Reconfiguration(
      boolean strictCheck,
      int learnersMax,
      boolean autoPromoteLearners,
      Duration replaceDeadMembersAfter,
      Optional<StatefulSet> statefulSet) {}

  /** The pace of the member's Raft. */
  public record Raft(
      int heartbeatIntervalMillis,
      int electionTimeoutMillis,
      long snapshotCountEntries,
      long snapshotCatchupEntries,
      boolean preVote,
      boolean leaderLeaseReads) {}

  /** What clients may ask for at most. */
  public record Limits(
      int maxRequestBytes,
      int maxTxnOps,
      long quotaBackendBytes,
      AutoCompaction autoCompaction,
      long maxConcurrentStreams,
      Duration keepaliveMinTime,
      Duration keepaliveInterval,
      Duration keepaliveTimeout,
      Duration watchProgressNotifyInterval) {}

  /** What is served over HTTP, and to whom. */
  public record Pages(
      AccessControl access,
      boolean jsonGateway,
      boolean certificateAuth,
      Optional<ConsoleSso.Client> consoleClient) {}

  /**
   * Where messages go and how they look.
   *
   * @param rotation how the file among the outputs is set aside; empty when it only grows
   * @param slowApply a command that takes longer to execute is worth a warning
   * @param slowRequest a call that takes longer is
   * @param audit where it is written who did what, if it is
   */
  public record Logging(
      String level,
      String format,
      List<String> outputs,
      Optional<LogRotation> rotation,
      Duration slowApply,
      Duration slowRequest,
      Optional<AuditOptions> audit) {}
}
