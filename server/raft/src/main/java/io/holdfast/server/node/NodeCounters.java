package io.holdfast.server.node;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Totals since the node's start; any thread may read. */
public final class NodeCounters {
  final LongAdder leaderChanges = new LongAdder();
  final LongAdder snapshotsSent = new LongAdder();
  final LongAdder snapshotsInstalled = new LongAdder();
  final LongAccumulator committedByLeader = new LongAccumulator(Math::max, 0);
  final LongAdder readsFailed = new LongAdder();
  final LongAdder heartbeatsLate = new LongAdder();

  /** How often a leader was learned that is not the one known before. */
  public long leaderChangesTotal() {
    return leaderChanges.sum();
  }

  public long snapshotsSentTotal() {
    return snapshotsSent.sum();
  }

  public long snapshotsInstalledTotal() {
    return snapshotsInstalled.sum();
  }

  /**
   * The highest commit index that a leader has told, also when this member does not have the
   * entries yet, or has not come to the message; 0 = none.
   */
  public long committedByLeader() {
    return committedByLeader.get();
  }

  /** Times that this member, as the leader, let two heartbeat intervals pass without any. */
  public long heartbeatsLateTotal() {
    return heartbeatsLate.sum();
  }

  /** Linearizable reads that nobody confirmed in time. */
  public long readsFailedTotal() {
    return readsFailed.sum();
  }
}
