package io.holdfast.server.backup;

import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.raft.log.Entry;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the time up to which this member is certain to have applied everything that was committed.
 * A member that is partitioned, paused or far behind applies entries late, so the WAL archive must
 * not timestamp them with that member's current time.
 */
final class LeaderContact {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long DELAY_MILLIS_MIN = 5000;
  private static final int DELAY_ELECTION_TIMEOUTS = 5;

  private record Moment(long nanos, long wallMillis) {}

  private final MemberContext member;
  private final long delayNanosMax;
  private volatile Optional<Moment> confirmed = Optional.empty();
  private volatile boolean asking;

  /**
   * When this member was last seen not to be the leader. If it leads now, all entries of its term
   * were created after this time.
   */
  private volatile long followedNanos;

  LeaderContact(MemberContext member) {
    this.member = member;
    this.delayNanosMax = delayNanosMax(member);
    this.followedNanos = member.nanoTime();
  }

  /**
   * Returns the maximum time, in nanoseconds, by which this member may lag behind the cluster and
   * still count as up to date. Only then may the WAL archive use the member's current time as the
   * timestamp of a log entry or base snapshot.
   */
  static long delayNanosMax(MemberContext member) {
    long timeouts = (long) DELAY_ELECTION_TIMEOUTS * member.config().electionTimeoutMillis();
    return TimeUnit.MILLISECONDS.toNanos(Math.max(DELAY_MILLIS_MIN, timeouts));
  }

  /**
   * Requests a read index from the leader about once a second. Must be called from one thread only.
   */
  void tick() {
    long beforeStatus = member.nanoTime();
    if (!member.node().status().isLeader()) {
      followedNanos = beforeStatus;
    }
    if (asking || !member.node().status().hasLeader() || isConfirmedWithin(PERIOD_NANOS)) {
      return;
    }
    asking = true;
    Moment now = new Moment(member.nanoTime(), member.environment().wallMillis());
    member
        .node()
        .readIndex()
        .whenComplete(
            (index, failure) -> {
              if (failure == null) {
                confirmed = Optional.of(now);
              }
              asking = false;
            });
  }

  /** Whether this member is at most a few seconds behind the cluster. */
  boolean isRecent() {
    return isAlone() || isConfirmedWithin(delayNanosMax);
  }

  /**
   * Returns whether an entry that is being applied was committed at most a few seconds ago. Read
   * the clock for the entry's timestamp before this call, so that a process pause in between makes
   * the result false.
   */
  boolean isOnTime(Entry entry) {
    RaftStatus status = member.node().status();
    boolean ownOfNewLeader =
        status.isLeader()
            && entry.term() == status.term()
            && member.nanoTime() - followedNanos < delayNanosMax;
    return ownOfNewLeader || isRecent();
  }

  /**
   * Returns the wall-clock time up to which this member has all committed entries, or 0 if unknown.
   */
  long completeUntilMillis() {
    long nowMillis = member.environment().wallMillis();
    return isAlone() ? nowMillis : confirmed.map(Moment::wallMillis).orElse(0L);
  }

  private boolean isAlone() {
    RaftStatus status = member.node().status();
    return status.isLeader()
        && !status.confState().isJoint()
        && status.confState().voters().size() == 1
        && status.confState().learners().isEmpty();
  }

  private boolean isConfirmedWithin(long nanos) {
    return confirmed.filter(moment -> member.nanoTime() - moment.nanos() < nanos).isPresent();
  }
}
