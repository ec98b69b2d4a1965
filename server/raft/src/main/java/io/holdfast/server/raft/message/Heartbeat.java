package io.holdfast.server.raft.message;

/**
 * The leader is alive.
 *
 * @param leaderCommit the commit index, as far as the receiver's log is known to reach
 * @param readContext the newest round of reads that waits for a majority; 0 = none
 * @param sentNanos not after it was sent, by the leader's clock; 0 = not told
 * @param promiseMillis for how long the receiver is asked to elect nobody else; 0 = it is not
 */
public record Heartbeat(
    long from,
    long to,
    long term,
    long leaderCommit,
    long readContext,
    long sentNanos,
    long promiseMillis)
    implements Message {
  /** One that asks for no promise. */
  public Heartbeat(long from, long to, long term, long leaderCommit, long readContext) {
    this(from, to, term, leaderCommit, readContext, 0, 0);
  }

  @Override
  public <R> R accept(MessageVisitor<R> visitor) {
    return visitor.visit(this);
  }
}
