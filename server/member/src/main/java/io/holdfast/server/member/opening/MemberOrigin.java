package io.holdfast.server.member.opening;

import io.holdfast.server.apply.Membership;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.EtcdFiles;
import io.holdfast.server.error.DamagedStorageException;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.Discovery;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.wal.VoteFile;
import io.holdfast.server.wal.Wal;
import io.holdfast.server.wal.WalIdentity;
import java.io.IOException;
import java.util.Optional;

/**
 * How a member comes to be: it goes on with what its data directory says, founds a cluster, or
 * joins one. Decided before anything is written. A data directory that has begun wins over every
 * flag about the cluster, as with etcd.
 */
public sealed interface MemberOrigin {
  MemberIdentity identity();

  /** Goes on. */
  record Restart(MemberIdentity identity) implements MemberOrigin {}

  /** Founds a cluster together with others, or alone. */
  record Founder(InitialCluster founding) implements MemberOrigin {
    @Override
    public MemberIdentity identity() {
      return founding.identity();
    }
  }

  /**
   * Joins a cluster.
   *
   * @param known its members, as another one told; to reach them until the log has come
   */
  record Joiner(MemberIdentity identity, Membership known) implements MemberOrigin {}

  /**
   * Looks at the data directory, the flags and the other members.
   *
   * @throws StartupException when they do not fit together; nothing was written
   */
  static MemberOrigin of(MemberConfig config, MemberEnvironment environment) {
    refuseDataOfEtcd(config, environment.disk());
    Optional<MemberIdentity> found =
        keptIdentity(config, environment)
            .map(kept -> new MemberIdentity(kept.clusterId(), kept.memberId()));
    if (config.statefulSet().isPresent() && !ForcedCluster.isDue(config, environment.disk())) {
      return new PodOrigin(config, environment, config.statefulSet().get()).decide(found);
    }
    if (found.isPresent()) {
      return new Restart(found.get());
    }
    Optional<String> undiscovered = config.discovery().flatMap(Discovery::failure);
    if (undiscovered.isPresent()) {
      throw new StartupException(undiscovered.get());
    }
    if (!config.foundsCluster()) {
      environment.checkPeerAddresses(ConfigRules.peerAddresses(config));
      return new ExistingCluster(config, environment).begin();
    }
    InitialCluster founding = InitialCluster.of(config);
    if (!founding.isAlone()) {
      environment.checkPeerAddresses(ConfigRules.peerAddresses(config));
      new ClusterCheck(config, environment).checkFounding(founding);
    }
    BootstrapMarker.requireAbsent(config, environment.disk());
    // Only a new cluster is refused for unusable credentials. An existing one must keep serving.
    config.archive().ifPresent(archive -> archive.open(environment.disk()));
    return new Founder(founding);
  }

  /**
   * What to do with a log that was created and holds nothing: the process ended in its first
   * moments, or, joining, before the leader had sent it anything.
   */
  static MemberOrigin again(
      MemberIdentity identity, MemberConfig config, MemberEnvironment environment, Restored blank) {
    if (config.foundsCluster() && !blank.repairing()) {
      InitialCluster founding = InitialCluster.of(config);
      if (founding.identity().equals(identity)) {
        return new Founder(founding);
      }
    }
    return new Joiner(identity, new ExistingCluster(config, environment).knownTo(identity));
  }

  /** Whether nothing was ever written into log and store but whose they are, perhaps a vote. */
  static boolean isBlank(Restored found) {
    return found.snapshot().isNone() && found.entries().isEmpty() && found.appliedIndex() == 0;
  }

  /** Whether the log is of a cluster that has had a leader: more is in it than the founding. */
  static boolean hasHadLeader(Restored found) {
    return found.entries().size() > 1 || !found.snapshot().isNone();
  }

  /** Whether the data directory holds a member. */
  static boolean hasData(MemberConfig config, MemberEnvironment environment) {
    refuseDataOfEtcd(config, environment.disk());
    return keptIdentity(config, environment).isPresent();
  }

  /** Whose data the directory holds, even if the log is lost or cannot be read. */
  static Optional<WalIdentity> keptIdentity(MemberConfig config, MemberEnvironment environment) {
    Optional<WalIdentity> voter =
        VoteFile.identity(environment.disk(), DataDirectory.votesOf(config));
    try {
      Optional<WalIdentity> writer =
          Wal.identity(DataDirectory.walOf(config), environment.walOptions());
      return writer.isPresent() ? writer : voter;
    } catch (DamagedStorageException e) {
      if (voter.isPresent()) {
        return voter;
      }
      throw e;
    }
  }

  /**
   * Writes what the member's log begins with.
   *
   * @param blank what was found there; a joining member may vote before it has an entry
   */
  default Restored begin(Wal wal, Restored blank) {
    if (this instanceof Founder founder) {
      Restored first = founder.founding().firstState();
      wal.append(Optional.of(first.hardState()), first.entries());
      wal.sync();
      return first;
    }
    return blank;
  }

  private static void refuseDataOfEtcd(MemberConfig config, Disk disk) {
    try {
      if (EtcdFiles.hasLog(disk, DataDirectory.walOf(config))
          || EtcdFiles.isStore(disk, DataDirectory.storeOf(config))) {
        throw new StartupException(
            config.dataDirectory()
                + " is an etcd data directory, which must be migrated first: stop that etcd, run"
                + " `holdfast snapshot restore "
                + config.dataDirectory()
                + " --data-dir NEW`, and start with --data-dir NEW; see"
                + " docs/migrate/etcd.md");
      }
    } catch (IOException e) {
      throw new StartupException(
          "cannot read "
              + config.dataDirectory()
              + " ("
              + e
              + "): check its permissions and the disk",
          e);
    }
  }
}
