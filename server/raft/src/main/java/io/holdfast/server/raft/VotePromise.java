package io.holdfast.server.raft;

/**
 * What a follower promises to a leader that asks for it with a heartbeat: to elect nobody else for
 * a while, whatever it hears. The leader's lease rests on it, see {@link LeaderLease}.
 *
 * <p>Every member keeps such promises, whatever it would ask for itself. Only leadership that the
 * leader itself gives away is exempt; that leader has no lease any more.
 *
 * <p>The promise is given in milliseconds and kept in ticks. Ticks come late, which makes it
 * longer, or make up for late ones: then two come at once, and the next one soon after. With three
 * ticks to spare it is never shorter than promised.
 *
 * <p>A restart forgets who was promised what. So a member that may have promised something begins
 * with the longest promise there is.
 */
final class VotePromise {
  /** Longer promises are not given. Members of all releases must agree on this. */
  static final int MILLIS_MAX = 700;

  static final int SPARE_TICKS = 3;

  /** A cluster's founders begin in this term, without a leader; the first one's is higher. */
  private static final long FOUNDING_TERM = 1;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final CoreState member;
  private int ticksLeft;

  /** For a member whose state is what recovery has found. */
  VotePromise(CoreState member) {
    this.member = member;
    if (member.config.tickNanos() > 0 && member.term > FOUNDING_TERM) {
      ticksLeft = member.rules.ticksBoundAfterStart(ticksFor(MILLIS_MAX));
    }
  }

  /**
   * Promises to elect nobody for a time from now on, if this member can keep that, even through a
   * restart: the leader's term must be durable.
   *
   * @return whether it is promised
   */
  boolean give(long millis) {
    RaftLog log = member.log;
    boolean outlivesRestart =
        member.term > FOUNDING_TERM && log.termAt(log.persistedIndex()) == member.term;
    if (member.config.tickNanos() == 0 || millis < 1 || millis > MILLIS_MAX || !outlivesRestart) {
      return false;
    }
    ticksLeft = Math.max(ticksLeft, ticksFor(millis));
    return true;
  }

  void tick() {
    ticksLeft = Math.max(0, ticksLeft - 1);
  }

  /** Ticks until this member may elect somebody. */
  int ticksLeft() {
    return ticksLeft;
  }

  /** Whether this member may elect nobody now, neither itself nor others. */
  boolean binds() {
    return member.rules.keepsPromise(ticksLeft > 0, member.leaderId != 0);
  }

  private int ticksFor(long millis) {
    long tick = member.config.tickNanos();
    return (int) ((millis * NANOS_PER_MILLI + tick - 1) / tick) + SPARE_TICKS;
  }
}
