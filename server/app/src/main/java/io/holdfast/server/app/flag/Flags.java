package io.holdfast.server.app.flag;

import io.holdfast.server.app.flag.Flag.Group;
import io.holdfast.server.app.flag.Flag.Support;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The one table of the server's flags. Names, meanings and defaults are etcd's, so that its command
 * lines, unit files and manifests work unchanged; what etcd knows and this server does not do is
 * here too, with the reason. Parsing, the help, the {@code ETCD_} variables,
 * docs/reference/flags.md and the check of the Kubernetes manifests all read this table.
 */
public final class Flags {
  private static final Map<String, Flag> TABLE = new LinkedHashMap<>();

  private static final FlagType TEXT = new FlagType.Text("text");
  private static final FlagType PATH = new FlagType.Text("path");
  private static final FlagType BOOL = new FlagType.Bool();
  private static final FlagType TIME = new FlagType.Time();
  private static final FlagType URLS = new FlagType.Urls();
  private static final FlagType COUNT = new FlagType.Whole(0, Long.MAX_VALUE, "number");
  private static final long UINT32_MAX = 4_294_967_295L;

  public static final Flag NAME =
      used(
          Group.MEMBER,
          "name",
          TEXT,
          "default",
          "Name of this member: one word, unique in the cluster.");
  public static final Flag DATA_DIR =
      used(
          Group.MEMBER,
          "data-dir",
          PATH,
          "${name}.holdfast",
          "Path of the data directory. It is created with mode 0700 if it does not exist.");
  public static final Flag WAL_DIR =
      used(
          Group.MEMBER,
          "wal-dir",
          PATH,
          "",
          "Separate directory for the write-ahead log (WAL), for example on a dedicated disk.");
  public static final Flag LISTEN_CLIENT_URLS =
      used(
          Group.MEMBER,
          "listen-client-urls",
          URLS,
          "http://localhost:2379",
          "URLs to listen on for client traffic. gRPC, the JSON gateway and the health"
              + " endpoints share one port. Use https:// for TLS, and unix://path or"
              + " unixs://path for Unix sockets.");
  public static final Flag LISTEN_CLIENT_HTTP_URLS =
      used(
          Group.MEMBER,
          "listen-client-http-urls",
          URLS,
          "",
          "URLs to listen on for HTTP clients only. If set, --listen-client-urls no"
              + " longer serves HTTP.");
  public static final Flag ADVERTISE_CLIENT_URLS =
      used(
          Group.MEMBER,
          "advertise-client-urls",
          URLS,
          "http://localhost:2379",
          "Client URLs that this member advertises. Required if --listen-client-urls is set.");
  public static final Flag LISTEN_PEER_URLS =
      used(
          Group.MEMBER,
          "listen-peer-urls",
          URLS,
          "http://localhost:2380",
          "URLs to listen on for peer traffic. Use unix://path or unixs://path for Unix"
              + " sockets.");
  public static final Flag LISTEN_METRICS_URLS =
      used(
          Group.MEMBER,
          "listen-metrics-urls",
          URLS,
          "",
          "Additional URLs that serve only /metrics and the health endpoints, for"
              + " probes and scrapers.");
  public static final Flag HEARTBEAT_INTERVAL =
      used(
          Group.MEMBER,
          "heartbeat-interval",
          new FlagType.Whole(1, 60_000, "ms"),
          "100",
          "Interval between Raft heartbeats, in milliseconds. Set it to about the"
              + " round-trip time between members.");
  public static final Flag ELECTION_TIMEOUT =
      used(
          Group.MEMBER,
          "election-timeout",
          new FlagType.Whole(1, 50_000, "ms"),
          "1000",
          "Time without a heartbeat after which a follower starts an election, in"
              + " milliseconds. At least five heartbeat intervals.");
  public static final Flag SNAPSHOT_COUNT =
      used(
          Group.MEMBER,
          "snapshot-count",
          new FlagType.Whole(1, Long.MAX_VALUE, "entries"),
          "10000",
          "Number of applied entries between two Raft snapshots.");
  public static final Flag SNAPSHOT_CATCHUP_ENTRIES =
      used(
          Group.MEMBER,
          "snapshot-catchup-entries",
          COUNT,
          "5000",
          "Number of entries kept after a snapshot, so that a slow follower can catch"
              + " up without a snapshot transfer.");
  public static final Flag PRE_VOTE =
      used(
          Group.MEMBER,
          "pre-vote",
          BOOL,
          "true",
          "Use Raft pre-vote, so that a member that rejoins after a partition does not"
              + " disrupt the leader.");
  public static final Flag LEADER_LEASE_READS =
      used(
          Group.MEMBER,
          "leader-lease-reads",
          BOOL,
          "false",
          "As leader, serve linearizable reads from a leader lease, which saves a round"
              + " trip to the followers. Set it on all members. It is safe only if no clock"
              + " ever stops (suspended hosts, paused VMs) or runs 10% faster than another.");
  public static final Flag BACKUP_INTERVAL =
      used(
          Group.MEMBER,
          "backup-interval",
          TIME,
          "0s",
          "Interval between scheduled backups to --backup-dir. 0 disables them.");
  public static final Flag BACKUP_DIR =
      used(
          Group.MEMBER,
          "backup-dir",
          PATH,
          "",
          "Directory for scheduled backups, created if it does not exist. Use a"
              + " different disk than for the data directory.");
  public static final Flag BACKUP_KEEP =
      used(
          Group.MEMBER,
          "backup-keep",
          new FlagType.Whole(1, 100_000, "number"),
          "7",
          "Number of scheduled backups to keep. Only backups that passed verification count.");
  public static final Flag CONFIG_FILE =
      used(
          Group.MEMBER,
          "config-file",
          PATH,
          "",
          "YAML configuration file with flag names as keys. If set, other flags and"
              + " ETCD_ variables are ignored. In its values, ${config-dir} is the file's directory.");

  public static final Flag INITIAL_ADVERTISE_PEER_URLS =
      used(
          Group.CLUSTER,
          "initial-advertise-peer-urls",
          URLS,
          "http://localhost:2380",
          "Peer URLs that this member advertises to the rest of the cluster.");
  public static final Flag INITIAL_CLUSTER =
      used(
          Group.CLUSTER,
          "initial-cluster",
          new FlagType.Text("name=url,..."),
          "",
          "Names and peer URLs of all members, for bootstrapping. Defaults to this"
              + " member alone. Ignored once the member has data.");
  public static final Flag DISCOVERY_SRV =
      used(
          Group.CLUSTER,
          "discovery-srv",
          new FlagType.Text("domain"),
          "",
          "Domain whose DNS SRV records list the members, in place of --initial-cluster.");
  public static final Flag DISCOVERY_SRV_NAME =
      used(
          Group.CLUSTER,
          "discovery-srv-name",
          TEXT,
          "",
          "Suffix of the SRV service names, for several clusters in one domain.");
  public static final Flag INITIAL_CLUSTER_STATE =
      used(
          Group.CLUSTER,
          "initial-cluster-state",
          new FlagType.Choice(List.of("new", "existing")),
          "new",
          "Whether to bootstrap a new cluster or join an existing one. Ignored once the"
              + " member has data.");
  public static final Flag INITIAL_CLUSTER_TOKEN =
      used(
          Group.CLUSTER,
          "initial-cluster-token",
          TEXT,
          "etcd-cluster",
          "Token from which the cluster ID is derived. It distinguishes clusters that"
              + " use the same URLs.");
  public static final Flag STRICT_RECONFIG_CHECK =
      used(
          Group.CLUSTER,
          "strict-reconfig-check",
          BOOL,
          "true",
          "Reject membership changes that could cause quorum loss.");
  public static final Flag MAX_LEARNERS =
      used(
          Group.CLUSTER,
          "max-learners",
          new FlagType.Whole(0, 1_000, "number"),
          "1",
          "Maximum number of learners, not counting read-only members. The leader's"
              + " value applies.");
  public static final Flag AUTO_PROMOTE_LEARNERS =
      used(
          Group.CLUSTER,
          "auto-promote-learners",
          BOOL,
          "false",
          "As leader, promote learners to voting members once they have caught up.");
  public static final Flag REPLACE_DEAD_MEMBERS_AFTER =
      used(
          Group.CLUSTER,
          "replace-dead-members-after",
          TIME,
          "0s",
          "As leader, remove a voting member that has been unreachable for this long,"
              + " if a learner can replace it. 0s disables replacement.");
  public static final Flag KUBERNETES_MEMBERSHIP =
      used(
          Group.CLUSTER,
          "kubernetes-membership",
          BOOL,
          "false",
          "Manage the membership as a pod of a StatefulSet: join under a new ID if the volume is"
              + " empty, follow the number of replicas, and on SIGTERM wait until the other"
              + " members are ready.");
  public static final Flag KUBERNETES_CREDENTIALS_DIR =
      used(
          Group.CLUSTER,
          "kubernetes-credentials-dir",
          PATH,
          "/var/run/secrets/kubernetes.io/serviceaccount",
          "Directory with the token, ca.crt and namespace of the service account that reads the"
              + " StatefulSet's number of replicas.");

  public static final Flag FORCE_NEW_CLUSTER =
      used(
          Group.CLUSTER,
          "force-new-cluster",
          BOOL,
          "false",
          "Keep this member's data, remove all other members and start as a"
              + " single-member cluster. For disaster recovery; it acts once, even if it stays set.");

  public static final Flag AUTH_TOKEN =
      used(
          Group.SECURITY,
          "auth-token",
          new FlagType.Text("simple|jwt,..."),
          "simple",
          "Type of authentication token: simple, or JWT in the form"
              + " jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m,audience=NAME.");
  public static final Flag AUTH_TOKEN_TTL =
      used(
          Group.SECURITY,
          "auth-token-ttl",
          new FlagType.Whole(1, 31_536_000, "seconds"),
          "300",
          "Time after its last use at which a simple token expires, in seconds.");
  public static final Flag BCRYPT_COST =
      used(
          Group.SECURITY,
          "bcrypt-cost",
          new FlagType.Whole(4, 31, "number"),
          "10",
          "Cost factor of bcrypt password hashing. Each increment doubles the work.");
  public static final Flag PASSWORD_MIN_LENGTH =
      used(
          Group.SECURITY,
          "password-min-length",
          new FlagType.Whole(0, 72, "number"),
          "0",
          "Minimum length of new passwords, in characters. Existing passwords stay valid.");
  public static final Flag OIDC_ISSUER_URL =
      used(
          Group.SECURITY,
          "oidc-issuer-url",
          new FlagType.Text("url"),
          "",
          "URL of the OpenID Connect (OIDC) issuer for single sign-on (SSO). It must"
              + " match the issuer in the tokens.");
  public static final Flag OIDC_CLIENT_ID =
      used(
          Group.SECURITY,
          "oidc-client-id",
          TEXT,
          "",
          "OIDC client ID that tokens must have as their audience.");
  public static final Flag OIDC_GROUP_ROLES =
      used(
          Group.SECURITY,
          "oidc-group-roles",
          new FlagType.Text("group=role,..."),
          "",
          "Mapping from OIDC groups to roles. Unmapped groups grant nothing. Write a group with"
              + " commas or equals signs in double quotes.");
  public static final Flag OIDC_GROUPS_CLAIM =
      used(
          Group.SECURITY,
          "oidc-groups-claim",
          TEXT,
          "groups",
          "OIDC claim that lists the user's groups. Use dots for a nested claim, as in"
              + " realm_access.roles.");
  public static final Flag OIDC_USERNAME_CLAIM =
      used(
          Group.SECURITY,
          "oidc-username-claim",
          TEXT,
          "sub",
          "OIDC claim that holds the user name, such as email.");
  public static final Flag OIDC_USERNAME_PREFIX =
      used(
          Group.SECURITY,
          "oidc-username-prefix",
          TEXT,
          "oidc:",
          "Prefix for OIDC user names, so that they cannot collide with local users.");
  public static final Flag OIDC_CA_FILE =
      used(
          Group.SECURITY,
          "oidc-ca-file",
          PATH,
          "",
          "CA certificates that verify the OIDC issuer. Defaults to the JVM's trust store.");
  public static final Flag OIDC_TOKEN_FILE =
      used(
          Group.SECURITY,
          "oidc-token-file",
          PATH,
          "",
          "File with a bearer token for fetching the OIDC issuer's keys, which a Kubernetes API"
              + " server requires. Read again for each fetch.");
  public static final Flag OIDC_ISSUERS =
      used(
          Group.SECURITY,
          "oidc-issuers",
          new FlagType.Text("list"),
          "",
          "Further OIDC issuers, as a YAML or JSON list. Each entry has the settings above without"
              + " oidc-, and its own username-prefix.");
  public static final Flag OIDC_CONSOLE_CLIENT_ID =
      used(
          Group.SECURITY,
          "oidc-console-client-id",
          TEXT,
          "",
          "Enables single sign-on in the web console, with this public OIDC client. It can be the"
              + " same as --oidc-client-id.");
  public static final Flag OIDC_CONSOLE_SCOPES =
      used(
          Group.SECURITY,
          "oidc-console-scopes",
          new FlagType.Text("scope,..."),
          "profile,email",
          "Scopes that the web console requests in addition to openid. Some providers need"
              + " offline_access for token renewal, or groups.");
  public static final Flag ENCRYPTION_KEY_FILE =
      used(
          Group.SECURITY,
          "encryption-key-file",
          PATH,
          "",
          "File with the keys for encryption at rest, one per line. The first key"
              + " encrypts new values. Select the prefixes to encrypt with \"holdfast"
              + " encryption\".");
  public static final Flag ENCRYPTION_KEY_COMMAND =
      used(
          Group.SECURITY,
          "encryption-key-command",
          TEXT,
          "",
          "Shell command that prints the encryption keys, as an alternative to"
              + " --encryption-key-file.");

  public static final Flag CORS =
      used(
          Group.SECURITY,
          "cors",
          new FlagType.Text("origin,..."),
          "*",
          "Origins that browsers may call from (CORS), as https://host:port. With the default, *,"
              + " cross-origin POST requests are still rejected.");
  public static final Flag PUBLIC_URLS =
      used(
          Group.SECURITY,
          "public-urls",
          new FlagType.Text("url,..."),
          "",
          "URLs at which browsers reach this member through a reverse proxy. Requests from their"
              + " origins are not treated as cross-origin.");
  public static final Flag REST_CERT_AUTH =
      used(
          Group.SECURITY,
          "rest-cert-auth",
          BOOL,
          "false",
          "Authenticate REST API requests that have no Authorization header as the user named by"
              + " the client certificate. Requires --client-cert-auth. Do not use it behind a proxy"
              + " that presents a user's certificate.");
  public static final Flag HOST_WHITELIST =
      used(
          Group.SECURITY,
          "host-whitelist",
          new FlagType.Text("host,..."),
          "",
          "Host names, without port, that HTTP requests may use besides the member's own while it"
              + " allows access without authentication. * allows all.");
  public static final Flag ENABLE_GRPC_GATEWAY =
      used(
          Group.MEMBER,
          "enable-grpc-gateway",
          BOOL,
          "true",
          "Serve the etcd API as JSON under /v3 (the gRPC gateway).");

  public static final Flag MAX_REQUEST_BYTES =
      used(
          Group.LIMITS,
          "max-request-bytes",
          new FlagType.Whole(1, 1_073_741_824, "bytes"),
          "1572864",
          "Maximum size of a client request, in bytes.");
  public static final Flag MAX_TXN_OPS =
      used(
          Group.LIMITS,
          "max-txn-ops",
          new FlagType.Whole(1, 1_000_000, "number"),
          "128",
          "Maximum number of operations in each list of a transaction.");
  public static final Flag QUOTA_BACKEND_BYTES =
      used(
          Group.LIMITS,
          "quota-backend-bytes",
          new FlagType.Whole(Long.MIN_VALUE, Long.MAX_VALUE, "bytes"),
          "0",
          "Storage quota: the size of all records at which the NOSPACE alarm is raised."
              + " 0 means 2 GiB; a negative value disables the quota.");
  public static final Flag AUTO_COMPACTION_MODE =
      used(
          Group.LIMITS,
          "auto-compaction-mode",
          new FlagType.Choice(List.of("periodic", "revision")),
          "periodic",
          "Unit of --auto-compaction-retention: time (periodic) or revisions (revision).");
  public static final Flag AUTO_COMPACTION_RETENTION =
      used(
          Group.LIMITS,
          "auto-compaction-retention",
          TEXT,
          "",
          "History that auto-compaction keeps: a duration such as 5m or 24 (hours) in"
              + " periodic mode, otherwise a number of revisions. 0 disables auto-compaction. By"
              + " default, the oldest revisions are compacted when the store is nearly full.");
  public static final Flag MAX_CONCURRENT_STREAMS =
      used(
          Group.LIMITS,
          "max-concurrent-streams",
          new FlagType.Whole(1, UINT32_MAX, "number"),
          String.valueOf(UINT32_MAX),
          "Maximum number of concurrent streams per client connection.");
  public static final Flag GRPC_KEEPALIVE_MIN_TIME =
      used(
          Group.LIMITS,
          "grpc-keepalive-min-time",
          TIME,
          "5s",
          "Minimum interval between client keepalive pings. A client that pings more"
              + " often is disconnected.");
  public static final Flag GRPC_KEEPALIVE_INTERVAL =
      used(
          Group.LIMITS,
          "grpc-keepalive-interval",
          TIME,
          "2h",
          "Interval between keepalive pings to an idle client. 0 disables them.");
  public static final Flag GRPC_KEEPALIVE_TIMEOUT =
      used(
          Group.LIMITS,
          "grpc-keepalive-timeout",
          TIME,
          "20s",
          "Time to wait for the response to a keepalive ping before closing the connection.");
  public static final Flag WATCH_PROGRESS_NOTIFY_INTERVAL =
      used(
          Group.LIMITS,
          "watch-progress-notify-interval",
          TIME,
          "10m",
          "Interval between progress notifications to idle watchers that requested"
              + " them. At least 100ms.");
  public static final Flag CORRUPT_CHECK_TIME =
      used(
          Group.LIMITS,
          "corrupt-check-time",
          TIME,
          "10m",
          "Interval between corruption checks, in which the leader compares the"
              + " members' data. 0s disables them.");
  public static final Flag COMPACT_HASH_CHECK_ENABLED =
      used(
          Group.LIMITS,
          "compact-hash-check-enabled",
          BOOL,
          "true",
          "As leader, compare the members' data after compactions to detect corruption.");
  public static final Flag COMPACT_HASH_CHECK_TIME =
      used(
          Group.LIMITS,
          "compact-hash-check-time",
          TIME,
          "1m",
          "Interval at which the leader looks for a new compaction to check. At least 100ms.");
  public static final Flag INITIAL_CORRUPT_CHECK =
      used(
          Group.LIMITS,
          "initial-corrupt-check",
          BOOL,
          "false",
          "Check this member's data against its peers for corruption before it becomes ready.");
  public static final Flag SCRUB_BYTES_PER_SECOND =
      used(
          Group.LIMITS,
          "scrub-bytes-per-second",
          new FlagType.Whole(0, 1L << 40, "bytes"),
          "4194304",
          "Read rate of the background scrub that checks files for corruption. 0"
              + " disables scrubbing.");
  public static final Flag SCRUB_INTERVAL =
      used(
          Group.LIMITS,
          "scrub-interval",
          TIME,
          "1h",
          "Pause between two scrub passes over all files. At least 1s.");

  public static final Flag LOG_LEVEL =
      used(
          Group.OBSERVE,
          "log-level",
          new FlagType.Choice(
              List.of("debug", "info", "warn", "error", "panic", "fatal"),
              Map.of("warning", "warn", "dpanic", "panic")),
          "info",
          "Minimum level of the messages in the server log.");
  public static final Flag LOG_FORMAT =
      used(
          Group.OBSERVE,
          "log-format",
          new FlagType.Choice(List.of("json", "console")),
          "json",
          "Format of the server log: one JSON object per line (level, ts, caller, msg),"
              + " or plain text.");
  public static final Flag LOG_OUTPUTS =
      used(
          Group.OBSERVE,
          "log-outputs",
          new FlagType.Text("output,..."),
          "default",
          "Destinations of the server log: stderr (the default), stdout, or files to append to.");
  public static final Flag ENABLE_LOG_ROTATION =
      used(
          Group.OBSERVE,
          "enable-log-rotation",
          new FlagType.Bool(),
          "false",
          "Rotate the server log file. One of --log-outputs must be a file.");
  public static final Flag LOG_ROTATION_CONFIG_JSON =
      used(
          Group.OBSERVE,
          "log-rotation-config-json",
          new FlagType.Text("json"),
          "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false,"
              + " \"compress\": false}",
          "Log rotation settings: maxsize in megabytes, maxage in days, maxbackups in"
              + " files. 0 for maxage or maxbackups means no limit.");
  public static final Flag AUDIT_LOG =
      used(
          Group.OBSERVE,
          "audit-log",
          PATH,
          "",
          "Path of the audit log, which records changes and denied requests as JSON"
              + " lines. Auditing is disabled if unset.");
  public static final Flag AUDIT_LOG_ROTATION_CONFIG_JSON =
      used(
          Group.OBSERVE,
          "audit-log-rotation-config-json",
          new FlagType.Text("json"),
          "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 10, \"localtime\": false,"
              + " \"compress\": true}",
          "Rotation settings of the audit log, in the format of --log-rotation-config-json.");
  public static final Flag WARNING_APPLY_DURATION =
      used(
          Group.OBSERVE,
          "warning-apply-duration",
          TIME,
          "100ms",
          "Log a warning if applying a request takes longer than this. At most one"
              + " warning per second.");
  public static final Flag WARNING_UNARY_REQUEST_DURATION =
      used(
          Group.OBSERVE,
          "warning-unary-request-duration",
          TIME,
          "300ms",
          "Log a warning if a unary request takes longer than this. Requests that wait"
              + " for a lock are exempt.");
  public static final Flag REPORTED_ETCD_VERSION =
      used(
          Group.OBSERVE,
          "reported-etcd-version",
          new FlagType.Text("3.x.y"),
          "3.6.0",
          "etcd version reported to clients, which use it to select features.");

  static {
    ArchiveFlags.addTo(TABLE);
    BootstrapFlags.addTo(TABLE);
    TlsFlags.addTo(TABLE);
    InertFlags.addTo(TABLE);
  }

  private Flags() {}

  /** Every row, in the order of the help. */
  public static List<Flag> all() {
    List<Flag> rows = new ArrayList<>(TABLE.values());
    rows.sort((a, b) -> a.group().compareTo(b.group()));
    return Collections.unmodifiableList(rows);
  }

  /** The row of a flag's name without dashes. */
  public static Optional<Flag> find(String name) {
    return Optional.ofNullable(TABLE.get(name));
  }

  private static Flag used(
      Group group, String name, FlagType type, String defaultValue, String text) {
    Flag flag = new Flag(name, group, type, defaultValue, Support.USED, text);
    TABLE.put(name, flag);
    return flag;
  }
}
