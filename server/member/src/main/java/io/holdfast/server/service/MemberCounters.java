package io.holdfast.server.service;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.memory.MemoryCounters;
import io.holdfast.server.transport.PeerFigures;
import io.holdfast.server.watch.WatchFigures;
import java.util.List;

/**
 * A member's figures for metrics, as of one moment. Totals count from the member's start.
 *
 * @param memberId this member's id
 * @param isLearner whether this member has no vote
 * @param clusterVersion major and minor of the etcd API that all members serve
 * @param featureLevel the feature level that this member has applied; 0 until one is recorded
 * @param hasLeader whether a leader is known
 * @param isLeader whether this member leads
 * @param leaderChangesTotal how often the known leader changed to another one
 * @param commitIndex the highest index known to be committed in the cluster: where this member
 *     lags, it is above what the member has
 * @param appliedIndex the highest index that is applied
 * @param proposalsPending proposals of this member that wait for their outcome
 * @param proposalsFailedTotal proposals that were refused or whose outcome was not learned in time
 * @param readIndexesPending linearizable reads that wait for the leader's confirmation
 * @param readIndexesFailedTotal linearizable reads that were not confirmed in time
 * @param heartbeatsLateTotal times that this member, as the leader, let two heartbeat intervals
 *     pass without any
 * @param snapshotsSentTotal snapshots that were sent to peers
 * @param snapshotsInstalledTotal snapshots of a leader that were installed here
 * @param receivesSnapshot whether a snapshot of a leader is being received or installed
 * @param databaseSizeBytes what all records take: the size that the quota is for
 * @param storeFileBytes the length of the store's file
 * @param databaseReads snapshots of the store that are open, and syncs of it under way
 * @param databaseQuotaBytes the size at which puts are refused; negative when unlimited
 * @param revision the store's revision
 * @param compactRevision the revision below which history is gone
 * @param defragmenting whether a defragmentation is under way
 * @param promotions what became of promotions of learners
 * @param authRevision counts the changes of users and roles, from 1
 * @param keys the number of live keys
 * @param watches watchers, and what they are sent
 * @param leases the number of leases
 * @param diskFreeBytes what can still be written to the disk of log and store, of the fuller one
 * @param diskWatermarkBytes what must stay free there; with less, what takes space is refused
 * @param alarms the standing alarms as this member knows them
 * @param peers one for each other member this one has a connection to, or tries to have
 * @param usage what the store was used for
 * @param integrity what was found out about the member's data
 * @param duties what the member does by itself
 * @param memory the memory budget and the key index
 */
public record MemberCounters(
    long memberId,
    boolean isLearner,
    String clusterVersion,
    int featureLevel,
    boolean hasLeader,
    boolean isLeader,
    long leaderChangesTotal,
    long commitIndex,
    long appliedIndex,
    long proposalsPending,
    long proposalsFailedTotal,
    long readIndexesPending,
    long readIndexesFailedTotal,
    long heartbeatsLateTotal,
    long snapshotsSentTotal,
    long snapshotsInstalledTotal,
    boolean receivesSnapshot,
    long databaseSizeBytes,
    long storeFileBytes,
    long databaseReads,
    long databaseQuotaBytes,
    long revision,
    long compactRevision,
    boolean defragmenting,
    PromotionCounters promotions,
    long authRevision,
    long keys,
    WatchFigures watches,
    long leases,
    long diskFreeBytes,
    long diskWatermarkBytes,
    List<Alarm> alarms,
    List<PeerFigures> peers,
    UsageCounters usage,
    IntegrityCounters integrity,
    List<DutyCounters> duties,
    MemoryCounters memory) {}
