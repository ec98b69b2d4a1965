package io.holdfast.server.member;

import io.holdfast.server.backend.Backend;
import io.holdfast.server.lease.LeaseTotals;
import io.holdfast.server.member.duty.Duties;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.StoreTotals;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.service.IntegrityCounters;
import io.holdfast.server.service.MemberCounters;
import io.holdfast.server.service.TimesToLive;
import io.holdfast.server.service.UsageCounters;

/** Collects a member's figures for metrics from its parts. */
final class MemberFigures {
  private MemberFigures() {}

  static MemberCounters of(Replica replica, UseCases useCases, Duties duties) {
    MemberContext context = replica.context();
    RaftStatus raft = context.node().status();
    MvccStore store = context.store();
    Backend backend = context.applier().backend();
    // Before the commit index, which it is not to exceed.
    long appliedIndex = context.applier().appliedIndex();
    return new MemberCounters(
        raft.memberId(),
        context.isLearner(),
        useCases.maintenance().clusterVersion(),
        context.applier().members().featureLevel().number(),
        raft.hasLeader(),
        raft.isLeader(),
        context.node().counters().leaderChangesTotal(),
        commitIndex(replica),
        appliedIndex,
        replica.commands().pendingCount(),
        replica.commands().failedTotal(),
        context.node().readsPending(),
        context.node().counters().readsFailedTotal(),
        context.node().counters().heartbeatsLateTotal(),
        context.node().counters().snapshotsSentTotal(),
        context.node().counters().snapshotsInstalledTotal(),
        replica.peers().incomingSnapshot().isPresent(),
        backend.logicalBytes(),
        backend.sizeBytes(),
        backend.openReads(),
        context.config().shownQuotaBytes(),
        store.currentRevision(),
        store.compactRevision(),
        useCases.maintenance().isDefragmenting(),
        useCases.memberships().promotions().counters(),
        context.applier().auth().revision(),
        store.keyCount(),
        replica.watches().figures(),
        replica.lessor().leaseCount(),
        replica.commands().space().diskFreeBytes(),
        replica.commands().space().diskWatermarkBytes(),
        context.applier().alarms().all(),
        replica.peers().figures(),
        usage(store.totals(), replica.lessor().totals()),
        new IntegrityCounters(
            replica.damage().foundTotal(),
            duties.comparison().comparison().roundsTotal(),
            duties.comparison().comparison().incompleteRoundsTotal(),
            duties.comparison().comparison().mismatchesTotal(),
            duties.scrubber().bytesTotal(),
            duties.scrubber().passesTotal(),
            duties.scrubber().progress(),
            raft.repairing()),
        duties.counters(),
        replica.heap().counters());
  }

  /** What a leader has told may be far above what this member has: the difference is its lag. */
  private static long commitIndex(Replica replica) {
    long told =
        Math.max(
            replica.context().node().counters().committedByLeader(),
            replica.peers().incomingSnapshot().orElse(0));
    return Math.max(replica.context().node().status().commitIndex(), told);
  }

  private static UsageCounters usage(StoreTotals store, LeaseTotals leases) {
    return new UsageCounters(
        store.ranges(),
        store.puts(),
        store.putBytes(),
        store.deletes(),
        store.txns(),
        store.compacted(),
        leases.granted(),
        leases.renewed(),
        leases.revoked(),
        leases.expired(),
        new TimesToLive(leases.grantedByTtl(), leases.grantedTtlSeconds()));
  }
}
