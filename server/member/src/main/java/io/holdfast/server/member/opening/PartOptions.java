package io.holdfast.server.member.opening;

import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.node.NodeOptions;
import io.holdfast.server.raft.RaftConfig;
import io.holdfast.server.wal.BatchListener;
import io.holdfast.server.wal.WalOptions;
import io.holdfast.server.watch.WatchHubOptions;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** What a member's configuration means to its parts. */
public final class PartOptions {
  private static final MemoryPlan MEMORY = MemoryPlan.ofProcess();

  private PartOptions() {}

  static WalOptions walOptions(WalOptions usual, DiskSpace space, BatchListener listener) {
    return usual
        .withDisk(space.disk())
        .withListener(listener)
        .withSegmentBytesMax(Math.min(usual.segmentBytesMax(), space.walPlan().segmentBytesMax()));
  }

  public static NodeOptions nodeOptions(NodeOptions usual, MemberConfig config, DiskSpace space) {
    return usual.toBuilder()
        .snapshotBytes(
            Math.min(
                Math.min(usual.snapshotBytes(), MEMORY.logBytes()), space.walPlan().logBytesMax()))
        .tickNanos(TimeUnit.MILLISECONDS.toNanos(config.heartbeatIntervalMillis()))
        .snapshots(config.snapshotCount(), config.snapshotCatchupEntries())
        .readTimeoutNanos(config.requestTimeoutNanos())
        .build();
  }

  public static RaftConfig raftConfig(
      MemberConfig config, MemberIdentity identity, SplittableRandom random) {
    RaftConfig defaults =
        RaftConfig.defaults(identity.memberId(), random::nextInt)
            .withTicks(config.electionTimeoutMillis() / config.heartbeatIntervalMillis(), 1);
    return new RaftConfig(
        defaults.memberId(),
        defaults.electionTimeoutTicks(),
        defaults.heartbeatTicks(),
        defaults.inflightMessagesMax(),
        Math.max(MEMORY.inflightBytes(), defaults.appendBytesMax()),
        defaults.appendBytesMax(),
        Math.max(MEMORY.uncommittedBytes(), 4L * config.maxRequestBytes()),
        defaults.pendingReadsMax(),
        config.preVote(),
        defaults.checkQuorum(),
        defaults.random());
  }

  public static WatchHubOptions watchOptions(MemberConfig config) {
    WatchHubOptions defaults = WatchHubOptions.defaults();
    return new WatchHubOptions(
        defaults.catchUpBytesMax(),
        defaults.recentBytesMax(),
        TimeUnit.MILLISECONDS.toNanos(config.watchProgressNotifyIntervalMillis()),
        MEMORY.watcherBytes());
  }
}
