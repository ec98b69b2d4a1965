package io.holdfast.server.app;

import io.holdfast.driver.shared.internal.DurationText;
import io.holdfast.server.app.flag.ArchiveFlags;
import io.holdfast.server.app.flag.BootstrapFlags;
import io.holdfast.server.app.flag.DnsBootstrap;
import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.TlsFlags;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.app.kubernetes.ScaleReader;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.input.NamedUrls;
import io.holdfast.server.member.config.AutoCompaction;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.IntegrityOptions;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.rest.http.AccessControl;
import io.holdfast.server.tls.TlsOptions;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns flags' values into {@link ServerOptions} and refuses what does not fit together. */
public final class ServerOptionsReader {
  private static final int HEARTBEATS_PER_ELECTION_MIN = 5;
  private static final int ELECTIONS_BEFORE_REPLACEMENT_MIN = 10;
  private static final Duration BACKUP_INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration SCRUB_INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d{1,18}");
  private static final Pattern VERSION = Pattern.compile("3\\.\\d{1,3}\\.\\d{1,3}");
  private static final Pattern ORIGIN = Pattern.compile("https?://[^/?#@,\\s]+");
  private static final Pattern PUBLIC_URL =
      Pattern.compile(
          "(https?://(?:[a-z0-9._-]+|\\[[0-9a-f:]+])(?::[1-9]\\d{0,4})?)(?:/[^?#\\s]*)?");
  private static final String DATA_DIR_SUFFIX = ".holdfast";

  private final FlagValues values;
  private final List<String> warnings = new ArrayList<>();

  private ServerOptionsReader(FlagValues values) {
    this.values = values;
  }

  /**
   * @throws UsageException with one line that says which flag is unusable and how to mend it
   */
  public static ServerOptions read(FlagValues values) {
    return new ServerOptionsReader(values).read();
  }

  private ServerOptions read() {
    String name = name();
    List<MemberUrl> listenPeer = required(Flags.LISTEN_PEER_URLS);
    List<MemberUrl> advertisePeer = advertisePeerUrls(listenPeer);
    TlsOptionsReader tls = new TlsOptionsReader(values, this::path);
    Flag listenClient = flagThatAsksForClientTls();
    Optional<TlsOptions> clientTls =
        tls.read(TlsFlags.CLIENTS, listenClient, values.urls(listenClient));
    Optional<TlsOptions> peerTls =
        tls.read(TlsFlags.PEERS, Flags.LISTEN_PEER_URLS, uniform(listenPeer));
    AuthOptionsReader auth = new AuthOptionsReader(values, this::path);
    LoggingOptionsReader logging = new LoggingOptionsReader(values, this::path);
    boolean trustsOwnCa = peerTls.flatMap(TlsOptions::trustedCa).isPresent();
    Optional<DnsBootstrap> dns =
        DnsBootstrap.read(values, name, advertisePeer, trustsOwnCa, warnings);
    return new ServerOptions(
        name,
        dataDir(name),
        optionalPath(Flags.WAL_DIR),
        required(Flags.LISTEN_CLIENT_URLS),
        values.urls(Flags.LISTEN_CLIENT_HTTP_URLS),
        advertiseClientUrls(),
        listenPeer,
        dns.map(DnsBootstrap::advertised).orElse(advertisePeer),
        values.urls(Flags.LISTEN_METRICS_URLS),
        dns.map(DnsBootstrap::members).orElseGet(() -> initialCluster(name, advertisePeer)),
        dns.map(DnsBootstrap::discovery),
        values.text(Flags.INITIAL_CLUSTER_STATE).equals("new"),
        values.text(Flags.INITIAL_CLUSTER_TOKEN),
        new ServerOptions.Reconfiguration(
            values.bool(Flags.STRICT_RECONFIG_CHECK),
            (int) values.whole(Flags.MAX_LEARNERS),
            values.bool(Flags.AUTO_PROMOTE_LEARNERS),
            replaceDeadMembersAfter(),
            statefulSet(name, advertisePeer)),
        raft(),
        limits(),
        integrity(),
        auth.read(),
        encryptionKeys(),
        clientTls,
        peerTls,
        new ServerOptions.Pages(
            accessControl(),
            values.bool(Flags.ENABLE_GRPC_GATEWAY),
            restCertAuth(),
            auth.consoleClient()),
        logging.read(),
        backupSchedule(),
        ArchiveFlags.read(values),
        BootstrapFlags.read(values, dataDir(name), this::optionalPath),
        values.bool(Flags.FORCE_NEW_CLUSTER),
        reportedEtcdVersion(),
        Stream.of(values.warnings(), warnings, tls.warnings(), auth.warnings(), logging.warnings())
            .flatMap(List::stream)
            .toList());
  }

  private Duration replaceDeadMembersAfter() {
    Flag flag = Flags.REPLACE_DEAD_MEMBERS_AFTER;
    Duration silence = values.duration(flag);
    if (silence.isZero()) {
      return silence;
    }
    if (silence.toMillis()
        < ELECTIONS_BEFORE_REPLACEMENT_MIN * values.whole(Flags.ELECTION_TIMEOUT)) {
      throw values.unusable(
          flag,
          "must be at least ten times --election-timeout, and longer than a reboot takes,"
              + " for example 30m");
    }
    if (values.bool(Flags.AUTO_PROMOTE_LEARNERS)) {
      throw values.unusable(flag, "requires a standby learner: remove --auto-promote-learners");
    }
    return silence;
  }

  private Optional<StatefulSet> statefulSet(String name, List<MemberUrl> advertisePeer) {
    if (!values.bool(Flags.KUBERNETES_MEMBERSHIP)) {
      return Optional.empty();
    }
    Flag credentials = Flags.KUBERNETES_CREDENTIALS_DIR;
    Optional<StatefulSet> pods =
        StatefulSet.ofPod(
            name,
            advertisePeer.get(0),
            values.text(Flags.INITIAL_CLUSTER).isEmpty()
                ? 0
                : initialCluster(name, advertisePeer).size(),
            values.text(Flags.INITIAL_CLUSTER_STATE).equals("new"),
            new ScaleReader(path(credentials, values.text(credentials)), System.getenv()));
    if (pods.isEmpty() || advertisePeer.size() > 1) {
      throw values.unusable(
          Flags.KUBERNETES_MEMBERSHIP,
          "requires the pod's name as --name, and one URL with the pod's DNS name as"
              + " --initial-advertise-peer-urls, for example holdfast-0 and"
              + " http://holdfast-0.holdfast-peers:2380");
    }
    return pods;
  }

  private Optional<KeySource> encryptionKeys() {
    String command = values.text(Flags.ENCRYPTION_KEY_COMMAND);
    Optional<Path> file = optionalPath(Flags.ENCRYPTION_KEY_FILE);
    if (file.isPresent() && !command.isBlank()) {
      throw values.unusable(Flags.ENCRYPTION_KEY_COMMAND, "specify a file or a command, not both");
    }
    return command.isBlank()
        ? file.map(KeySource.KeyFile::new)
        : Optional.of(new KeySource.KeyCommand(command));
  }

  /**
   * Clients and scrapers share one certificate. Returns the first of their flags with a TLS URL, or
   * {@code --listen-client-urls} if none has one.
   */
  private Flag flagThatAsksForClientTls() {
    return Stream.of(
            Flags.LISTEN_CLIENT_URLS, Flags.LISTEN_CLIENT_HTTP_URLS, Flags.LISTEN_METRICS_URLS)
        .filter(flag -> values.urls(flag).stream().anyMatch(MemberUrl::isSecure))
        .findFirst()
        .orElse(Flags.LISTEN_CLIENT_URLS);
  }

  /** One server listens on all peer URLs, so they have to be of one kind. */
  private List<MemberUrl> uniform(List<MemberUrl> listenPeer) {
    if (listenPeer.stream().map(MemberUrl::isSecure).distinct().count() > 1) {
      throw values.unusable(
          Flags.LISTEN_PEER_URLS, "use either https:// for all URLs or http:// for all");
    }
    if (listenPeer.stream().map(MemberUrl::isUnixSocket).distinct().count() > 1) {
      throw values.unusable(
          Flags.LISTEN_PEER_URLS, "use either Unix sockets or network addresses for all URLs");
    }
    return listenPeer;
  }

  private String name() {
    String name = values.text(Flags.NAME);
    if (name.isBlank() || name.indexOf('=') >= 0 || name.indexOf(',') >= 0) {
      throw values.unusable(Flags.NAME, "must be one word without commas or equals signs");
    }
    return name;
  }

  private Path dataDir(String name) {
    String given = values.isGiven(Flags.DATA_DIR) ? values.text(Flags.DATA_DIR) : "";
    return given.isEmpty() ? path(Flags.NAME, name + DATA_DIR_SUFFIX) : path(Flags.DATA_DIR, given);
  }

  private Optional<Path> optionalPath(Flag flag) {
    String given = values.text(flag);
    return given.isEmpty() ? Optional.empty() : Optional.of(path(flag, given));
  }

  private Path path(Flag flag, String text) {
    try {
      return Path.of(text).toAbsolutePath().normalize();
    } catch (InvalidPathException notAPath) {
      throw values.unusable(flag, "invalid path");
    }
  }

  private List<MemberUrl> required(Flag flag) {
    List<MemberUrl> urls = values.urls(flag);
    if (urls.isEmpty()) {
      throw values.unusable(flag, "specify at least one URL, for example " + flag.defaultValue());
    }
    return urls;
  }

  private List<MemberUrl> advertiseClientUrls() {
    boolean listens = values.isGiven(Flags.LISTEN_CLIENT_URLS);
    if (listens && !values.isGiven(Flags.ADVERTISE_CLIENT_URLS)) {
      throw new UsageException(
          "--advertise-client-urls is required when --listen-client-urls is given: set it"
              + " to the URLs at which clients reach this member");
    }
    return reachable(Flags.ADVERTISE_CLIENT_URLS);
  }

  /** Without the flag, what is listened on is advertised, if others can reach it by that name. */
  private List<MemberUrl> advertisePeerUrls(List<MemberUrl> listenPeer) {
    boolean own =
        values.isGiven(Flags.INITIAL_ADVERTISE_PEER_URLS)
            || !values.isGiven(Flags.LISTEN_PEER_URLS)
            || listenPeer.stream().anyMatch(url -> url.isWildcard() || url.port() == 0);
    return own ? reachable(Flags.INITIAL_ADVERTISE_PEER_URLS) : listenPeer;
  }

  private List<MemberUrl> reachable(Flag flag) {
    List<MemberUrl> urls = required(flag);
    for (MemberUrl url : urls) {
      if (url.port() == 0) {
        warnings.add(
            values.written(flag)
                + "="
                + url
                + ": port 0 cannot be connected to; advertise a fixed port");
      }
      if (url.isWildcard()) {
        warnings.add(
            values.written(flag)
                + "="
                + url
                + ": a wildcard address is not reachable from other hosts; advertise an address of"
                + " this host");
      }
    }
    return urls;
  }

  private Map<String, List<MemberUrl>> initialCluster(String name, List<MemberUrl> advertised) {
    String text = values.text(Flags.INITIAL_CLUSTER);
    if (text.isEmpty()) {
      return Map.of(name, advertised);
    }
    try {
      return Collections.unmodifiableMap(NamedUrls.parse(text));
    } catch (IllegalArgumentException unusable) {
      throw values.unusable(Flags.INITIAL_CLUSTER, unusable.getMessage());
    }
  }

  private ServerOptions.Raft raft() {
    int heartbeat = (int) values.whole(Flags.HEARTBEAT_INTERVAL);
    int election = (int) values.whole(Flags.ELECTION_TIMEOUT);
    if (election < HEARTBEATS_PER_ELECTION_MIN * heartbeat) {
      throw values.unusable(
          Flags.ELECTION_TIMEOUT,
          "must be at least five times --heartbeat-interval, "
              + HEARTBEATS_PER_ELECTION_MIN * heartbeat);
    }
    return new ServerOptions.Raft(
        heartbeat,
        election,
        values.whole(Flags.SNAPSHOT_COUNT),
        values.whole(Flags.SNAPSHOT_CATCHUP_ENTRIES),
        values.bool(Flags.PRE_VOTE),
        values.bool(Flags.LEADER_LEASE_READS));
  }

  private ServerOptions.Limits limits() {
    return new ServerOptions.Limits(
        (int) values.whole(Flags.MAX_REQUEST_BYTES),
        (int) values.whole(Flags.MAX_TXN_OPS),
        values.whole(Flags.QUOTA_BACKEND_BYTES),
        autoCompaction(),
        values.whole(Flags.MAX_CONCURRENT_STREAMS),
        values.duration(Flags.GRPC_KEEPALIVE_MIN_TIME),
        values.duration(Flags.GRPC_KEEPALIVE_INTERVAL),
        values.duration(Flags.GRPC_KEEPALIVE_TIMEOUT),
        values.duration(Flags.WATCH_PROGRESS_NOTIFY_INTERVAL));
  }

  private IntegrityOptions integrity() {
    Duration compactions = values.duration(Flags.COMPACT_HASH_CHECK_TIME);
    if (compactions.isZero()) {
      throw values.unusable(Flags.COMPACT_HASH_CHECK_TIME, "must be at least 100ms");
    }
    Duration scrubbing = values.duration(Flags.SCRUB_INTERVAL);
    if (scrubbing.compareTo(SCRUB_INTERVAL_MIN) < 0) {
      throw values.unusable(Flags.SCRUB_INTERVAL, "must be at least 1s");
    }
    return new IntegrityOptions(
        values.duration(Flags.CORRUPT_CHECK_TIME).toMillis(),
        values.bool(Flags.COMPACT_HASH_CHECK_ENABLED),
        compactions.toMillis(),
        values.bool(Flags.INITIAL_CORRUPT_CHECK),
        values.whole(Flags.SCRUB_BYTES_PER_SECOND),
        scrubbing.toMillis());
  }

  /** As etcd reads it: a bare number means hours when the mode is periodic. */
  private AutoCompaction autoCompaction() {
    Flag flag = Flags.AUTO_COMPACTION_RETENTION;
    String text = values.text(flag).strip();
    if (text.isEmpty()) {
      return new AutoCompaction.WhenFull();
    }
    boolean number = WHOLE_NUMBER.matcher(text).matches();
    if (values.text(Flags.AUTO_COMPACTION_MODE).equals("revision")) {
      long revisions = number ? Long.parseLong(text) : durationAsRevisions(flag, text);
      return revisions == 0 ? new AutoCompaction.Off() : new AutoCompaction.ByRevision(revisions);
    }
    Duration retention =
        DurationText.parse(number ? text + "h" : text)
            .orElseThrow(
                () ->
                    values.unusable(
                        flag, "expected a duration, for example 30m, or a number of hours"));
    return retention.isZero() ? new AutoCompaction.Off() : new AutoCompaction.Periodic(retention);
  }

  /** etcd takes the duration's nanoseconds for the number of revisions. */
  private long durationAsRevisions(Flag flag, String text) {
    String remedy = "for a duration, set --auto-compaction-mode=periodic";
    long revisions =
        DurationText.parse(text)
            .orElseThrow(() -> values.unusable(flag, "expected a number of revisions; " + remedy))
            .toNanos();
    warnings.add(
        "%s=%s is treated as %s revisions; %s"
            .formatted(values.written(flag), text, revisions, remedy));
    return revisions;
  }

  private Optional<BackupSchedule> backupSchedule() {
    Duration interval = values.duration(Flags.BACKUP_INTERVAL);
    Optional<Path> directory = optionalPath(Flags.BACKUP_DIR);
    if (interval.isZero() && directory.isEmpty()) {
      return Optional.empty();
    }
    if (interval.isZero()) {
      throw values.unusable(Flags.BACKUP_DIR, "requires --backup-interval, for example 1h");
    }
    if (interval.compareTo(BACKUP_INTERVAL_MIN) < 0) {
      throw values.unusable(Flags.BACKUP_INTERVAL, "must be at least 1s");
    }
    return Optional.of(
        new BackupSchedule(
            directory.orElseThrow(
                () -> values.unusable(Flags.BACKUP_INTERVAL, "requires --backup-dir")),
            interval.toMillis(),
            (int) values.whole(Flags.BACKUP_KEEP)));
  }

  private boolean restCertAuth() {
    boolean enabled = values.bool(Flags.REST_CERT_AUTH);
    if (enabled && !values.bool(TlsFlags.CLIENTS.clientCertAuth())) {
      throw values.unusable(Flags.REST_CERT_AUTH, "requires --client-cert-auth");
    }
    return enabled;
  }

  private AccessControl accessControl() {
    Set<String> origins = new LinkedHashSet<>();
    for (String origin : values.words(Flags.CORS)) {
      if (!origin.equals("*") && !ORIGIN.matcher(origin).matches()) {
        throw values.unusable(
            Flags.CORS, "expected origins such as https://console.example:443, or * for all");
      }
      origins.add(AccessControl.normal(origin));
    }
    Set<String> publicOrigins = publicOrigins();
    Set<String> hosts = new LinkedHashSet<>(values.words(Flags.HOST_WHITELIST));
    for (String origin : publicOrigins) {
      hosts.add(origin.substring(origin.indexOf("://") + 3, origin.lastIndexOf(':')));
    }
    Stream.of(
            Flags.LISTEN_CLIENT_URLS,
            Flags.LISTEN_CLIENT_HTTP_URLS,
            Flags.ADVERTISE_CLIENT_URLS,
            Flags.LISTEN_PEER_URLS,
            Flags.INITIAL_ADVERTISE_PEER_URLS)
        .flatMap(flag -> values.urls(flag).stream())
        .forEach(url -> hosts.add(url.host()));
    return new AccessControl(origins, hosts, publicOrigins);
  }

  private Set<String> publicOrigins() {
    Set<String> origins = new LinkedHashSet<>();
    for (String url : values.words(Flags.PUBLIC_URLS)) {
      // Browsers send the origin in lower case.
      Matcher parts = PUBLIC_URL.matcher(url.toLowerCase(Locale.ROOT));
      if (!parts.matches()) {
        throw values.unusable(
            Flags.PUBLIC_URLS,
            "expected URLs such as https://config.example/holdfast, with an ASCII host name and"
                + " without wildcards, a user or a query");
      }
      origins.add(AccessControl.normal(parts.group(1)));
    }
    return origins;
  }

  private String reportedEtcdVersion() {
    String version = values.text(Flags.REPORTED_ETCD_VERSION);
    if (!VERSION.matcher(version).matches()) {
      throw values.unusable(Flags.REPORTED_ETCD_VERSION, "expected a version such as 3.6.0");
    }
    return version;
  }
}
