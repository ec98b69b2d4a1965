package io.holdfast.server.member.opening;

import com.google.common.collect.Lists;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.backupfile.archive.ChainReplay;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.HardState;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfChange;
import io.holdfast.server.raft.membership.ConfState;
import io.holdfast.server.raft.membership.LoggedConfChange;
import io.holdfast.server.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Makes a member the only one of its cluster, though nobody else agrees: the operator's way out
 * when a majority is lost for good.
 *
 * <p>One entry that says so is added behind all others, and the whole log is applied. That may
 * include entries that no majority ever had. It is better to keep them than to drop them, as etcd
 * does: whether an entry was acknowledged is not known here, and one that was must not be lost.
 * Cluster and member keep their ids; the ids of the others are never used again.
 *
 * <p>The others may have had later writes, so the store is then treated like a restored backup. No
 * entry describes that, so the log starts again behind it, and new members get a snapshot.
 */
public final class ForcedCluster {
  private static final System.Logger LOGGER = System.getLogger(ForcedCluster.class.getName());

  private static final int ENTRIES_PER_COMMIT = 1_000;

  /** This empty file in the data directory shows that the flag has had its effect. */
  private static final String MARKER = "member/forced";

  private ForcedCluster() {}

  /** Whether this start forces a new cluster. A flag that stays set does so only once. */
  static boolean isDue(MemberConfig config, Disk disk) {
    try {
      return config.forceNewCluster() && !disk.exists(marker(config));
    } catch (IOException e) {
      throw unusable(config, e);
    }
  }

  /** Lets the flag act again after a start without it, or logs why it does not act. */
  static void skip(MemberConfig config, Disk disk) {
    try {
      if (config.forceNewCluster()) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "ignoring --force-new-cluster, which has already acted on this member. If the quorum is"
                + " lost again, delete "
                + marker(config)
                + " and restart the member");
      } else if (disk.exists(marker(config))) {
        disk.delete(marker(config));
        disk.syncDirectory(marker(config).getParent());
      }
    } catch (IOException e) {
      throw unusable(config, e);
    }
  }

  private static Path marker(MemberConfig config) {
    return config.dataDirectory().resolve(MARKER);
  }

  private static StartupException unusable(MemberConfig config, IOException e) {
    return new StartupException("cannot use " + marker(config) + " (" + e + "): check the disk", e);
  }

  /**
   * @throws StartupException when there is no data to keep: nothing was written
   */
  public static void check(MemberOrigin beginning, MemberConfig config) {
    if (!(beginning instanceof MemberOrigin.Restart)) {
      throw new StartupException(
          "--force-new-cluster requires the data of an existing member, but "
              + config.dataDirectory()
              + " holds none: use that member's --data-dir, or remove the flag");
    }
  }

  /**
   * Makes the member the only one, durably. After a crash, the next start does it again.
   *
   * @param applied the membership that the store shows
   * @throws StartupException when the log was lost: it cannot tell what others have of it
   */
  static RecoveredState force(
      StorageOpening.Opened files,
      Restored found,
      MemberIdentity self,
      Membership applied,
      MemberConfig config,
      MemberEnvironment environment) {
    if (found.repairing()) {
      throw new StartupException(
          "--force-new-cluster requires a complete WAL, but this member's was corrupt and"
              + " is quarantined: use another member, or restore a backup");
    }
    ConfState alone = ConfState.ofVoters(List.of(self.memberId()));
    Entry entry = founding(found, alone, ownRecord(self, applied, config));
    Wal wal = files.wal();
    HardState committed = new HardState(entry.term(), found.hardState().vote(), entry.index());
    wal.append(Optional.of(committed), List.of(entry));
    wal.sync();

    MvccStore store = files.store();
    Applier applier = ChainReplay.applier(files.storeFile().backend(), store, config.encryption());
    for (List<Entry> entries : Lists.partition(found.entries(), ENTRIES_PER_COMMIT)) {
      applier.apply(entries);
      applier.commit();
    }
    applier.apply(List.of(entry));
    StaleAssignments.delete(store);
    // No watcher is to hear of that revision.
    store.takeCommitted();
    store.bumpAndCompact(
        RestoredRevision.beyond(
            store.currentRevision(), Instant.ofEpochMilli(environment.wallMillis())));
    applier.commit();
    applier.sync();

    SnapshotMetadata state = new SnapshotMetadata(entry.index(), entry.term(), alone);
    wal.snapshotInstalled(state);
    wal.append(Optional.of(committed), List.of());
    wal.sync();
    try {
      environment.disk().open(marker(config), Disk.Mode.CREATE).close();
      environment.disk().syncDirectory(marker(config).getParent());
    } catch (IOException e) {
      throw unusable(config, e);
    }
    LOGGER.log(
        System.Logger.Level.WARNING,
        "--force-new-cluster: member "
            + Long.toHexString(self.memberId())
            + " is the only member of its cluster as of revision "
            + store.currentRevision()
            + "; removed: "
            + others(latest(found), self.memberId()));
    return new RecoveredState(
        new Restored(committed, state, List.of(), entry.index(), false),
        applier.members().membership());
  }

  private static MemberRecord ownRecord(
      MemberIdentity self, Membership applied, MemberConfig config) {
    return applied
        .find(self.memberId())
        .map(
            record ->
                new MemberRecord(
                    record.memberId(),
                    record.name(),
                    record.peerUrls(),
                    record.clientUrls(),
                    false))
        .orElseGet(
            () ->
                new MemberRecord(
                    self.memberId(),
                    config.name(),
                    config.initialAdvertisePeerUrls(),
                    List.of(),
                    false));
  }

  private static Entry founding(Restored found, ConfState alone, MemberRecord own) {
    byte[] context =
        new CommandCodec().encode(Command.Founding.REQUEST_ID, new Command.Founding(List.of(own)));
    long last =
        found.entries().isEmpty()
            ? found.snapshot().index()
            : found.entries().get(found.entries().size() - 1).index();
    return new Entry(
        last + 1,
        Math.max(1, found.hardState().term()),
        EntryType.CONFIG_CHANGE,
        new LoggedConfChange(new ConfChange(List.of(), context), alone).encode());
  }

  /** The membership of the last change in the log, whether it is committed or not. */
  private static ConfState latest(Restored found) {
    for (int i = found.entries().size() - 1; i >= 0; i--) {
      Entry entry = found.entries().get(i);
      if (entry.type() == EntryType.CONFIG_CHANGE) {
        return LoggedConfChange.decode(entry.data()).confState();
      }
    }
    return found.snapshot().confState();
  }

  private static List<String> others(ConfState conf, long self) {
    SortedSet<Long> ids = new TreeSet<>(conf.voters());
    ids.addAll(conf.votersOutgoing());
    ids.addAll(conf.learners());
    ids.addAll(conf.learnersNext());
    ids.remove(self);
    return ids.stream().map(Long::toHexString).toList();
  }
}
