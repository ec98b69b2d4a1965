package io.holdfast.server.member.opening;

import io.holdfast.server.apply.Membership;
import io.holdfast.server.error.MemberRemovedException;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.raft.log.EntryType;

/**
 * From where a member goes on.
 *
 * @param restored what its core starts with
 * @param known the members as far as this one knows them
 */
public record RecoveredState(Restored restored, Membership known) {

  /**
   * Takes the starting point from the files, and writes what a log begins with, or the forced
   * membership, where that is due.
   *
   * @param stored the membership that the store holds
   * @throws MemberRemovedException when this member was removed from its cluster
   * @throws StartupException when the member cannot start from what the files hold
   */
  public static RecoveredState of(
      MemberOrigin beginning,
      MemberFiles files,
      Membership stored,
      MemberConfig config,
      MemberEnvironment environment) {
    MemberIdentity identity = beginning.identity();
    Restored restored = files.storage().restored();
    Membership known = stored;
    boolean forced = ForcedCluster.isDue(config, environment.disk());
    if (beginning instanceof MemberOrigin.Restart && !forced) {
      new ClusterCheck(config, environment).checkRestart(identity, restored, known);
    }
    if (MemberOrigin.isBlank(restored)) {
      MemberOrigin first =
          beginning instanceof MemberOrigin.Restart
              ? MemberOrigin.again(identity, config, environment, restored)
              : beginning;
      restored = first.begin(files.storage().wal(), restored);
      known = first instanceof MemberOrigin.Joiner joiner ? joiner.known() : known;
    }
    refuseWithoutMembership(restored, known, files.directory());
    if (forced) {
      return ForcedCluster.force(files.storage(), restored, identity, known, config, environment);
    }
    ForcedCluster.skip(config, environment.disk());
    if (known.isRemoved(identity.memberId())) {
      throw new MemberRemovedException(identity.memberId(), config.dataDirectory().toString());
    }
    return new RecoveredState(restored, known);
  }

  /** A directory of a version that kept the membership in its flags alone. */
  private static void refuseWithoutMembership(
      Restored restored, Membership known, DataDirectory directory) {
    boolean begun = restored.appliedIndex() > 0 || !restored.entries().isEmpty();
    boolean foundedInLog =
        !restored.entries().isEmpty()
            && restored.entries().get(0).type() == EntryType.CONFIG_CHANGE;
    if (begun && known.isEmpty() && !foundedInLog) {
      throw new StartupException(
          "the data in "
              + directory.store()
              + " lists no members: it has an older, unsupported format; start with an empty"
              + " --data-dir");
    }
  }
}
