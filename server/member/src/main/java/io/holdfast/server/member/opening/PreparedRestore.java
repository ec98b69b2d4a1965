package io.holdfast.server.member.opening;

import com.google.common.hash.Hashing;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.reserved.ReadOnlyIds;
import io.holdfast.server.transport.Availability;
import io.holdfast.server.transport.CandidatePort;
import io.holdfast.server.transport.MemberInquiry.Answer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A restore that {@code holdfast cluster restore} has prepared, by writing a folder that the
 * operator copies to each host; see ADR 94.
 *
 * <p>The same folder may be copied to an empty host again, which would repeat the restore. There
 * are two safeguards. The restore expires after an hour. And in each restore, every member
 * generates a new member ID and waits for the IDs of all others, so a repetition creates a
 * different cluster with higher revisions.
 *
 * <p>A new ID consists of random bits (highest), a hash of the member's settings, and the time when
 * it was generated (lowest). The cluster ID and the increase of the revision are derived from the
 * IDs alone, so all members arrive at the same ones.
 */
public final class PreparedRestore {
  private static final System.Logger LOGGER = System.getLogger(PreparedRestore.class.getName());
  private static final Pattern TOKEN = Pattern.compile("[0-9a-f-]{36}(?:-(\\d{1,12}))?");

  /**
   * How long a prepared restore is valid, and also how far a host's clock may be behind the one
   * that prepared it.
   */
  private static final Duration VALIDITY = Duration.ofHours(1);

  /**
   * How much the restored cluster's first revision grows for each millisecond between preparing a
   * restore and running it.
   *
   * <p>The rate is higher than any cluster's write rate. So if the same restore is run again, it
   * starts above the revisions that the first run has reached. The rate is also low enough that a
   * restore that is prepared later starts at a higher revision still.
   */
  private static final long REVISIONS_PER_MILLI = 100;

  /** What the members add if they start when the restore is prepared. */
  static final long USUAL_REVISIONS = VALIDITY.toMillis() * REVISIONS_PER_MILLI;

  private static final int TIME_BITS = 23;
  private static final int HASH_BITS = 30;
  private static final long TIME_MASK = (1L << TIME_BITS) - 1;
  private static final long HASH_MASK = ((1L << HASH_BITS) - 1) << TIME_BITS;
  private static final long ASK_MILLIS_MAX = 3_000;
  private static final long PAUSE_MILLIS = 300;

  private final BootstrapOptions.Backup backup;
  private final MemberConfig config;
  private final MemberEnvironment environment;
  private final Disk disk;
  private final InitialCluster configured;
  private final WaitLog waiting = new WaitLog(LOGGER, "the restore is waiting for all members: ");

  /**
   * The new member ID that each other member has generated for this restore, as reported when it
   * was last asked. Members that have not reported one are absent.
   */
  private final Map<MemberRecord, Long> candidates = new LinkedHashMap<>();

  private final Map<String, String> missing = new LinkedHashMap<>();

  /** The errors of the members that did not respond, by URL. */
  private final Map<String, String> silent = new LinkedHashMap<>();

  /** The result of a restore: the new cluster, and the amount added to the backup's revision. */
  record Outcome(InitialCluster cluster, long revisionBump) {}

  private PreparedRestore(
      BootstrapOptions.Backup backup, MemberConfig config, MemberEnvironment environment) {
    this.backup = backup;
    this.config = config;
    this.environment = environment;
    this.disk = environment.disk();
    this.configured = InitialCluster.of(config);
  }

  /** Returns the {@code --initial-cluster-token} of a restore that is prepared now. */
  public static String newToken(Instant now) {
    return UUID.randomUUID() + "-" + now.getEpochSecond();
  }

  /**
   * Returns the name of the backup file in the directory that the operator copies to each host. The
   * name includes the restore's {@code --initial-cluster-token}. So if that directory is copied
   * only in part, the token cannot end up being used with another backup.
   */
  public static String fileName(String token) {
    return "restore-" + token + ".db";
  }

  /**
   * Returns the restore that {@code holdfast cluster restore} has prepared. Returns empty if the
   * restore flags were set by hand; the backup is then restored with exactly the configured
   * members.
   */
  static Optional<PreparedRestore> of(
      BootstrapOptions.Backup backup, MemberConfig config, MemberEnvironment environment) {
    String token = config.initialClusterToken();
    return TOKEN.matcher(token).matches() && backup.file().endsWith(fileName(token))
        ? Optional.of(new PreparedRestore(backup, config, environment))
        : Optional.empty();
  }

  /**
   * Runs the checks with which {@link #await} begins, such as whether the restore has expired.
   * Writes nothing.
   *
   * @return the restored cluster, if it is known without waiting for the other members
   */
  Optional<Outcome> check() throws IOException {
    Optional<Outcome> decided = ask();
    EtcdPeers.refuse(silent);
    if (decided.isEmpty() && drawnId().isEmpty()) {
      requireRecent(preparedAt());
    }
    return decided;
  }

  /**
   * Blocks until all members have reported their new IDs, or one of them has started the restored
   * cluster.
   */
  Outcome await() throws IOException {
    Optional<Outcome> decided = check();
    return decided.isPresent() ? decided.get() : awaitOthers();
  }

  private Outcome awaitOthers() throws IOException {
    Optional<Long> drawn = drawnId();
    long id = drawn.isPresent() ? drawn.get() : draw(preparedAt());
    keep(id);
    if (configured.isAlone()) {
      return outcome(id, List.of(withId(configured.founders().get(0), id)));
    }
    try (CandidatePort port =
        new CandidatePort(ConfigRules.peerAddresses(config), environment.peerSecurity(), id)) {
      while (true) {
        Optional<Outcome> decided = ask();
        if (decided.isPresent()) {
          return decided.get();
        }
        if (missing.isEmpty()) {
          return outcome(
              id,
              configured.founders().stream()
                  .map(one -> withId(one, candidates.getOrDefault(one, id)))
                  .toList());
        }
        waiting.log(
            missing
                + ". Copy the latest folders, and start them. To restore fewer members, name them in"
                + " `holdfast cluster restore BACKUP MEMBER...`",
            environment.clock().nanoTime());
        environment.pause(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartupException("interrupted while waiting for the other members", e);
    }
  }

  /**
   * Asks every other member once for its state. Returns the restored cluster if one of them has
   * already started it, or if the operator has created the {@code .confirmed} file beside the
   * backup.
   */
  private Optional<Outcome> ask() throws IOException {
    candidates.clear();
    missing.clear();
    silent.clear();
    List<Outcome> started = new ArrayList<>();
    for (MemberRecord other : configured.founders()) {
      Optional<Answer> answer = isOwn(other) ? Optional.empty() : inquire(other);
      if (answer.isEmpty()) {
        continue;
      }
      if (answer.get().availability() != Availability.EMPTY) {
        started.add(startedBy(other, answer.get()));
      } else if (isDrawnBy(other.memberId(), answer.get().candidateId())) {
        candidates.put(other, answer.get().candidateId());
      } else {
        missing.put(other.name(), "it has the folder of another restore");
      }
    }
    return started.isEmpty() && disk.exists(beside(".confirmed"))
        ? Optional.of(asConfigured())
        : started.stream().findFirst();
  }

  private Optional<Answer> inquire(MemberRecord other) {
    for (String url : other.peerUrls()) {
      try {
        Answer answer = environment.inquire(url, ASK_MILLIS_MAX);
        missing.remove(other.name());
        return Optional.of(answer);
      } catch (IOException e) {
        silent.put(url, String.valueOf(e.getMessage()));
        missing.put(other.name(), silent.get(url));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the restored cluster that another member has already started. Throws if that member
   * runs a different cluster, or if this member has run in it before.
   */
  private Outcome startedBy(MemberRecord other, Answer answer) {
    Optional<MemberRecord> self =
        answer.members().stream()
            .filter(member -> isOwn(member) && member.clientUrls().isEmpty())
            .findFirst();
    if (self.isPresent()) {
      long id = self.get().memberId();
      // Rebuild the initial member list, from which the cluster ID is derived. Take only the new
      // IDs from the response: its records also have names and client URLs, which the initial list
      // lacks.
      List<MemberRecord> founders = new ArrayList<>();
      for (MemberRecord planned : configured.founders()) {
        answer.members().stream()
            .filter(member -> !Collections.disjoint(member.peerUrls(), planned.peerUrls()))
            .forEach(member -> founders.add(withId(planned, member.memberId())));
      }
      Outcome outcome =
          id == configured.identity().memberId() ? asConfigured() : outcome(id, founders);
      if (outcome.cluster().identity().clusterId() == answer.clusterId()
          && (id == configured.identity().memberId() || isOwnId(id))) {
        return outcome;
      }
    }
    throw new StartupException(
        "cannot restore "
            + backup.file()
            + ", because "
            + other.name()
            + " is already running in cluster "
            + Long.toHexString(answer.clusterId())
            + ". If that is the restored cluster, this member has lost its data: run `holdfast"
            + " cluster replace "
            + config.name()
            + "`, and copy its folder again. If it is the previous cluster, stop its members, and"
            + " move their data away. To keep that cluster, run `holdfast cluster restore --cancel`");
  }

  private Outcome asConfigured() {
    return new Outcome(configured, backup.revisionBump());
  }

  private Outcome outcome(long ownId, List<MemberRecord> founders) {
    long millis = founders.stream().mapToLong(one -> one.memberId() & TIME_MASK).max().orElse(0);
    return new Outcome(
        InitialCluster.of(ownId, founders), backup.revisionBump() + millis * REVISIONS_PER_MILLI);
  }

  private boolean isOwn(MemberRecord member) {
    return !Collections.disjoint(member.peerUrls(), config.initialAdvertisePeerUrls());
  }

  /**
   * Whether this member can have generated a member ID for this restore. Such an ID contains a hash
   * of the member's restore settings.
   */
  boolean isOwnId(long id) {
    return isDrawnBy(configured.identity().memberId(), id);
  }

  private boolean isDrawnBy(long configuredId, long id) {
    return (id & HASH_MASK) == hash(configuredId);
  }

  /**
   * Returns a hash of a member's restore settings, which becomes part of its new ID. The inputs are
   * the revision bump, and the cluster ID and member ID that the configuration yields. Those two
   * IDs are derived from the backup and the peer URLs, so the hash covers these as well.
   */
  private long hash(long configuredId) {
    return HASH_MASK
        & Hashing.sha256()
            .newHasher()
            .putLong(configured.identity().clusterId())
            .putLong(configuredId)
            .putLong(backup.revisionBump())
            .hash()
            .asLong();
  }

  private static MemberRecord withId(MemberRecord member, long id) {
    return new MemberRecord(id, member.name(), member.peerUrls(), List.of(), false);
  }

  private long draw(Instant preparedAt) {
    long millis = Duration.between(preparedAt.minus(VALIDITY), now()).toMillis();
    long time = Math.max(1, Math.min(millis, 2 * VALIDITY.toMillis()));
    long id =
        (environment.random().nextLong() << (TIME_BITS + HASH_BITS))
            | hash(configured.identity().memberId())
            | time;
    return ReadOnlyIds.includes(id) ? draw(preparedAt) : id;
  }

  private void requireRecent(Instant preparedAt) {
    if (now().isAfter(preparedAt.plus(VALIDITY))) {
      throw new StartupException(
          "cannot restore "
              + backup.file()
              + ", because it was prepared more than an hour ago, at "
              + preparedAt.truncatedTo(ChronoUnit.SECONDS)
              + ", and may have been restored before. If other members have data, start them, and"
              + " run `holdfast cluster replace "
              + config.name()
              + "`. Otherwise run `holdfast cluster restore` with the newest backup. Then copy the"
              + " folders again. Only if this restore has never run, create "
              + beside(".confirmed")
              + " instead, and start the member");
    }
  }

  /**
   * Returns when the restore was prepared, from {@code --initial-cluster-token}. An earlier release
   * put no time in the token, but chose the restored revision from the clock, so the time is then
   * derived from that revision.
   */
  private Instant preparedAt() throws IOException {
    Matcher token = TOKEN.matcher(config.initialClusterToken());
    if (token.matches() && token.group(1) != null) {
      return Instant.ofEpochSecond(Long.parseLong(token.group(1)));
    }
    long revision = BackupStatus.of(disk, backup.file(), bytes -> {}).hashKv().hashRevision();
    return RestoredRevision.timeOf(revision + backup.revisionBump());
  }

  private Instant now() {
    return Instant.ofEpochMilli(environment.wallMillis());
  }

  /**
   * Returns the saved ID that this member has announced to the others, which must survive a
   * restart.
   */
  private Optional<Long> drawnId() throws IOException {
    if (!disk.exists(beside(".id"))) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(beside(".id"), Disk.Mode.READ)) {
      ByteBuffer id = ByteBuffer.allocate(Long.BYTES);
      return file.read(id, 0) == Long.BYTES ? Optional.of(id.getLong(0)) : Optional.empty();
    }
  }

  private void keep(long id) throws IOException {
    Path part = beside(".id.part");
    if (disk.exists(part)) {
      disk.delete(part);
    }
    try (DiskFile file = disk.open(part, Disk.Mode.CREATE)) {
      file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, id), 0);
      file.sync();
    }
    disk.rename(part, beside(".id"));
    disk.syncDirectory(part.getParent());
  }

  private Path beside(String suffix) {
    return Path.of(backup.file() + suffix);
  }
}
