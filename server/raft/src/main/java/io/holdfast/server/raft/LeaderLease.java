package io.holdfast.server.raft;

/**
 * The time for which a leader knows that nobody else leads (thesis, 6.4.1), so that it answers
 * reads without asking anybody.
 *
 * <p>With its heartbeats it asks for a {@link VotePromise}. The lease is a quorum's promises,
 * counted from the moment the heartbeats were sent, which is before any follower began to count;
 * and it is a tenth shorter than they are, as a follower's clock may run faster than the leader's.
 * Members that know of no such promises do not answer the question, and do not count.
 *
 * <p>The quorum is one of the membership in force. Another leader is elected by a quorum of that
 * membership or of the one before, and each of those shares a member with it.
 */
final class LeaderLease {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** What is left of a promise when the follower's clock is faster by a tenth. */
  private static final long PERCENT_LEFT = 90;

  private final CoreState member;

  /** Whether this leader has none any more in its term. */
  private boolean over;

  LeaderLease(CoreState member) {
    this.member = member;
  }

  /** A term of this leader begins. */
  void begin() {
    over = false;
    look();
  }

  /**
   * Another member is asked to stand for election, whatever the others have promised. It may hear
   * of that late, so there is no lease before the next term.
   */
  void handOver() {
    over |= member.rules.endsLeaseWithTransfer();
  }

  /** Without a vote in the membership in force this leader is no part of any quorum. */
  void look() {
    over |= !member.peers.quorum().contains(member.id);
  }

  /** For how long followers are to promise their votes; 0 = not at all. */
  long promiseMillis() {
    if (!member.config.leaderLease() || over || member.nanos == 0) {
      return 0;
    }
    return Math.max(0, lengthMillis());
  }

  /** A follower with the same settings is free again when its election timeout ends. */
  private long lengthMillis() {
    long ticks = (long) member.config.electionTimeoutTicks() - VotePromise.SPARE_TICKS;
    return Math.min(VotePromise.MILLIS_MAX, ticks * member.config.tickNanos() / NANOS_PER_MILLI);
  }

  /** When the lease ends, by the clock of {@link Input.At}; 0 = there is none. */
  long endNanos() {
    if (!member.config.leaderLease() || !member.isLeader() || over || !member.mayServeReads()) {
      return 0;
    }
    long since = member.peers.promisedSince();
    // Who votes alone needs nobody's promise, and no lease.
    return since == 0 || since == Long.MAX_VALUE
        ? 0
        : since + lengthMillis() * NANOS_PER_MILLI / 100 * PERCENT_LEFT;
  }

  /** Whether it holds at the time that came with the input. */
  boolean holds() {
    return member.nanos > 0 && member.nanos < endNanos();
  }
}
