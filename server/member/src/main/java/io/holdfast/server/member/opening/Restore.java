package io.holdfast.server.member.opening;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.MemberDirectory;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendFailure;
import io.holdfast.server.backend.BackendLoader;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.backend.CorruptRecordException;
import io.holdfast.server.backupfile.BackupReader;
import io.holdfast.server.backupfile.EtcdReader;
import io.holdfast.server.backupfile.SavedState;
import io.holdfast.server.backupfile.etcd.EtcdLog;
import io.holdfast.server.backupfile.etcd.EtcdReplay;
import io.holdfast.server.crypto.RequiredKeys;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StorageFailure;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RestoreMarks;
import io.holdfast.server.raft.HardState;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.wal.Wal;
import io.holdfast.server.wal.WalIdentity;
import io.holdfast.server.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Makes the data directory of a member of a new cluster out of a backup, or of what an etcd has.
 * The keys with their history, leases, users and roles are the file's; cluster, members and their
 * ids are new, so that nobody of the old cluster can ever talk to the new one. The log begins
 * behind the state, at index 1 of term 1: every member that is restored from the same file begins
 * the same.
 *
 * <p>By default the revision is raised to a {@link RestoredRevision}, which depends on the clock.
 * Several members therefore only note theirs, and take the first leader's before they accept
 * clients.
 *
 * <p>All is built beside its final place and gets its name at the very end, when every file and
 * directory is durable: an interrupted restore leaves no data directory that a member would open,
 * and can simply be repeated.
 */
public final class Restore {
  private static final long FIRST_INDEX = 1;
  private static final long FIRST_TERM = 1;
  private static final String BUILDING = "member.restoring";

  /** What belongs to the old cluster and not to its data. */
  private static final Set<String> LEFT_OUT = Set.of(MemberDirectory.BUCKET, Applier.ALARM_BUCKET);

  /** Nobody leads here, and so no lease ends. */
  private static final LessorOptions LESSOR = LessorOptions.forElectionTimeout(1_000);

  private final Disk disk;
  private final Plan plan;
  private final LongConsumer progress;
  private final RequiredKeys encryptionKeys = new RequiredKeys();

  private InitialCluster founding;

  /** Whether no member has the name and the peer address of one in the backup. */
  private boolean copy;

  private boolean hasWebhooks;

  /**
   * What is to be made.
   *
   * @param backup the file
   * @param member name, directories, peer URLs, first members and token of the new member, as its
   *     flags will say them
   * @param revisionBump by how much the revision grows; 0 for not at all. The history below a
   *     raised revision is compacted
   * @param hashSkipped whether the SHA-256 at the file's end may be wrong or missing
   * @param etcdLog where the log of the etcd lies whose store it is, if not beside that
   * @param highestKnown if present, the revision also grows to a {@link RestoredRevision}, with
   *     this as the highest revision that is known apart from the backup
   */
  public record Plan(
      Path backup,
      MemberConfig member,
      long revisionBump,
      boolean hashSkipped,
      Optional<Path> etcdLog,
      OptionalLong highestKnown) {
    public Plan(Path backup, MemberConfig member, long revisionBump, boolean hashSkipped) {
      this(backup, member, revisionBump, hashSkipped, Optional.empty(), OptionalLong.empty());
    }

    /** Whether several members each compute a revision, so that they must agree on one. */
    public boolean needsAgreement() {
      return highestKnown.isPresent() && member.initialCluster().size() > 1;
    }
  }

  /**
   * What was made.
   *
   * @param revision of the new store; several members may agree on another one
   * @param alarms those that stand in it from the beginning
   * @param webhooksDisabled whether it is a copy of a store that has had webhooks
   */
  public record Result(
      BackupReader.Contents contents,
      long clusterId,
      long memberId,
      long revision,
      long keyCount,
      List<Alarm> alarms,
      boolean webhooksDisabled) {}

  /**
   * @param progress told the bytes of the backup that were read
   */
  public Restore(Disk disk, Plan plan, LongConsumer progress) {
    this.disk = disk;
    this.plan = plan;
    this.progress = progress;
  }

  /**
   * Restores.
   *
   * @throws StartupException when the configuration contradicts itself, or there is something at
   *     the target already: nothing was changed
   * @throws IOException when the backup is damaged (naming the part) or of a later format, or files
   *     cannot be written: nothing is left
   */
  public Result run() throws IOException {
    // A member that does not take part in the agreement would have other revisions. With other IDs,
    // it cannot join.
    String suffix = plan.needsAgreement() ? "-agreed" : "";
    return run(InitialCluster.of(plan.member(), plan.member().initialClusterToken() + suffix));
  }

  /** Like {@link #run()}, for members that have drawn their IDs. */
  Result run(InitialCluster cluster) throws IOException {
    founding = cluster;
    Path target = plan.member().dataDirectory().toAbsolutePath().normalize();
    Optional<Path> walTarget =
        plan.member().walDirectory().map(path -> path.toAbsolutePath().normalize());
    checkTarget(disk, plan.member());
    boolean targetMade = create(target);
    boolean walMade = walTarget.isPresent() && create(walTarget.get());
    Path building = target.resolve(BUILDING);
    Path wal = walTarget.orElse(building.resolve("wal"));
    try {
      removeTree(building);
      disk.createDirectory(building);
      disk.createDirectory(building.resolve("snap"));
      if (walTarget.isEmpty()) {
        disk.createDirectory(wal);
      }
      Result result = fill(building.resolve("snap").resolve("db"));
      writeLog(wal);
      RestoredMarker.create(disk, building);
      disk.syncDirectory(building.resolve("snap"));
      disk.syncDirectory(wal);
      disk.syncDirectory(building);
      disk.rename(building, target.resolve("member"));
      disk.syncDirectory(target);
      return result;
    } catch (IOException | RuntimeException | StorageFailure e) {
      undo(building, wal, walMade ? walTarget : Optional.empty(), target, targetMade, e);
      if (e instanceof BackendFailure || e instanceof StorageFailure) {
        throw new IOException(e.getMessage(), e);
      }
      throw e;
    }
  }

  /** Returns the keys that the restored member needs, after {@link #run}. */
  public RequiredKeys encryptionKeys() {
    return encryptionKeys;
  }

  private Result fill(Path file) throws IOException {
    SavedState saved = SavedState.of(disk, plan.backup(), plan.hashSkipped(), progress);
    if (plan.etcdLog().isEmpty() && saved instanceof EtcdReader etcd && etcd.isWithoutItsLog()) {
      throw new IOException(
          "this etcd's WAL, which may have later changes, is not in its data directory:"
              + " pass its --wal-dir as --etcd-wal-dir");
    }
    Set<String> leftOut = saved instanceof BackupReader ? LEFT_OUT : Set.of();
    RestoreSummary state = new RestoreSummary();
    Set<String> names = new HashSet<>();
    BackupReader.Contents contents;
    Optional<EtcdLog> log;
    long first;
    try (BackgroundLoading loader =
        new BackgroundLoading(BackendLoader.create(disk, file, BackendOptions.defaults()))) {
      contents =
          saved.read(
              record -> {
                if (!leftOut.contains(record.bucket())) {
                  state.learn(record);
                  encryptionKeys.learn(record.bucket(), record.key(), record.value());
                  loader.add(record);
                } else if (MemberDirectory.isLevel(record)) {
                  loader.keepLevel(record);
                } else {
                  MemberDirectory.memberIn(record)
                      .ifPresent(one -> names.addAll(names(one.name(), one.peerUrls())));
                }
              });
      log =
          saved instanceof EtcdReader etcd
              ? etcd.laterChanges(contents, plan.etcdLog())
              : Optional.empty();
      hasWebhooks = state.hasWebhooks();
      checkForCopy(names, contents.about().clusterId());
      first = bumped(state.revision(), contents);
      loader.finish(
          founding.membership(),
          marks -> {
            if (log.isEmpty() && !state.hasAssignments()) {
              mark(marks, state.revision(), first);
            }
          },
          FIRST_INDEX,
          FIRST_TERM);
    } catch (IllegalArgumentException e) {
      throw new IOException("its state is invalid: " + e.getMessage(), e);
    }
    try {
      if (state.hasLostLeases()) {
        dropLostLeases(file);
      }
      if (log.isPresent()) {
        replay(log.get(), file);
      }
      return log.isPresent() || state.hasAssignments()
          ? reopened(file, contents)
          : result(contents, first, state.keyCount(), state.alarms());
    } catch (CorruptRecordException e) {
      throw new IOException("its state failed verification: " + e.getMessage(), e);
    }
  }

  private void checkForCopy(Set<String> originalNames, long originalId) {
    copy =
        plan.member().initialCluster().entrySet().stream()
            .allMatch(
                one -> Collections.disjoint(originalNames, names(one.getKey(), one.getValue())));
    if (copy && founding.identity().clusterId() == originalId) {
      // With the original's ID, a copy would extend and expire the original's WAL archive.
      founding = InitialCluster.of(plan.member(), plan.member().initialClusterToken() + "-copy");
    }
  }

  /** A member's name alone is not enough: pods have the same one in every namespace. */
  private static List<String> names(String member, List<String> peerUrls) {
    return peerUrls.stream().map(url -> member + "@" + url.replaceAll("^\\w+://|/$", "")).toList();
  }

  /** Opens the store, which takes memory and time for all of its keys. */
  private Result reopened(Path file, BackupReader.Contents contents) throws IOException {
    try (Backend backend = Backend.open(disk, file, BackendOptions.defaults())) {
      MvccStore store = MvccStore.open(backend, MvccOptions.defaults());
      StaleAssignments.delete(store);
      long first = bumped(store.currentRevision(), contents);
      mark(new RestoreMarks(backend.bucket(MvccStore.BUCKET)), store.currentRevision(), first);
      backend.commit(FIRST_INDEX, FIRST_TERM);
      backend.sync();
      List<Alarm> alarms = new AlarmBook(backend.bucket(Applier.ALARM_BUCKET)).all();
      return result(contents, first, store.keyCount(), alarms);
    }
  }

  /** Records the restore of a revision, and raises it to the new cluster's first one. */
  private void mark(RestoreMarks marks, long restored, long first) {
    marks.restoredAt(restored);
    if (copy) {
      marks.copiedAt(restored);
    }
    if (plan.needsAgreement()) {
      marks.awaitBumpTo(first);
    } else if (first > restored) {
      marks.bumpTo(first);
    }
  }

  private Result result(
      BackupReader.Contents contents, long revision, long keyCount, List<Alarm> alarms)
      throws IOException {
    if (plan.needsAgreement() && alarms.stream().anyMatch(one -> one.type() == AlarmType.CORRUPT)) {
      throw new IOException(
          "it has a CORRUPT alarm, under which several members cannot agree on a revision: run"
              + " `etcdctl alarm disarm` and save it again");
    }
    MemberIdentity identity = founding.identity();
    return new Result(
        contents,
        identity.clusterId(),
        identity.memberId(),
        revision,
        keyCount,
        alarms,
        copy && hasWebhooks);
  }

  /** Some old stores of etcd have keys whose leases are no more. */
  private void dropLostLeases(Path file) {
    try (Backend backend = Backend.open(disk, file, BackendOptions.defaults())) {
      MvccStore store = MvccStore.open(backend, MvccOptions.defaults());
      store.dropUnknownLeases(backend, leasesOf(backend)::exists);
      backend.commit(FIRST_INDEX, FIRST_TERM);
      backend.sync();
    }
  }

  /** Makes the changes that only etcd's log has. */
  private void replay(EtcdLog log, Path file) throws IOException {
    try (Backend backend = Backend.open(disk, file, BackendOptions.defaults())) {
      MvccStore store = MvccStore.open(backend, MvccOptions.defaults());
      new EtcdReplay(backend, store, leasesOf(backend)).run(log);
      backend.sync();
    } catch (IOException e) {
      throw new IOException(e.getMessage() + ": " + EtcdReader.ADVICE, e);
    }
  }

  private static Lessor leasesOf(Backend backend) {
    return new Lessor(backend.bucket(Applier.LEASE_BUCKET), LESSOR);
  }

  private long bumped(long revision, BackupReader.Contents contents) throws IOException {
    long bump = plan.revisionBump();
    if (bump > Long.MAX_VALUE / 2 - revision) {
      throw new StartupException(
          "--bump-revision "
              + bump
              + " leaves no revisions above "
              + revision
              + ": use a smaller number");
    }
    if (plan.highestKnown().isEmpty()) {
      return revision + bump;
    }
    Instant now = Instant.now();
    Instant created = RestoredRevision.timeOf(contents.about(), plan.backup());
    long known =
        Math.max(plan.highestKnown().getAsLong(), RestoredRevision.aged(revision, created, now));
    return Math.max(known + bump, RestoredRevision.beyond(known, now));
  }

  private void writeLog(Path directory) {
    MemberIdentity identity = founding.identity();
    WalIdentity self = new WalIdentity(identity.memberId(), identity.clusterId());
    try (Wal wal = Wal.open(directory, WalOptions.defaults().withDisk(disk), self).wal()) {
      wal.snapshotInstalled(
          new SnapshotMetadata(FIRST_INDEX, FIRST_TERM, founding.membership().confState()));
      wal.append(Optional.of(new HardState(FIRST_TERM, 0, FIRST_INDEX)), List.of());
      wal.sync();
    }
  }

  /**
   * Refuses what {@link #run} would refuse before it reads the backup.
   *
   * @throws StartupException when the configuration contradicts itself, or a directory is in use
   */
  public static void checkTarget(Disk disk, MemberConfig member) {
    InitialCluster.checkInitialCluster(member);
    requireUnused(
        disk, "--data-dir", member.dataDirectory().toAbsolutePath().normalize(), Set.of(BUILDING));
    member
        .walDirectory()
        .ifPresent(
            wal -> requireUnused(disk, "--wal-dir", wal.toAbsolutePath().normalize(), Set.of()));
  }

  private static void requireUnused(Disk disk, String flag, Path directory, Set<String> leftovers) {
    try {
      if (disk.exists(directory) && !leftovers.containsAll(disk.list(directory))) {
        throw new StartupException(
            flag
                + " "
                + directory
                + " is not empty: nothing was changed; use a directory that does not exist yet, or"
                + " move this one away");
      }
    } catch (IOException e) {
      throw new StartupException(
          flag + " " + directory + " cannot be used (" + e + "): nothing was changed", e);
    }
  }

  private boolean create(Path directory) throws IOException {
    if (disk.exists(directory)) {
      return false;
    }
    Path parent = directory.getParent();
    if (!disk.exists(parent)) {
      create(parent);
    }
    disk.createDirectory(directory);
    disk.syncDirectory(parent);
    return true;
  }

  private void undo(
      Path building,
      Path wal,
      Optional<Path> walMade,
      Path target,
      boolean targetMade,
      Throwable reason) {
    try {
      if (!wal.startsWith(building)) {
        deleteFiles(wal);
      }
      removeTree(building);
      for (Path made : walMade.stream().toList()) {
        disk.delete(made);
      }
      if (targetMade) {
        disk.delete(target);
      }
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }

  /** Removes what a restore builds; it has no deeper directories. */
  private void removeTree(Path building) throws IOException {
    if (!disk.exists(building)) {
      return;
    }
    RestoredMarker.delete(disk, building);
    for (String name : disk.list(building)) {
      deleteFiles(building.resolve(name));
      disk.delete(building.resolve(name));
    }
    disk.delete(building);
  }

  private void deleteFiles(Path directory) throws IOException {
    if (disk.exists(directory)) {
      for (String name : disk.list(directory)) {
        disk.delete(directory.resolve(name));
      }
    }
  }
}
