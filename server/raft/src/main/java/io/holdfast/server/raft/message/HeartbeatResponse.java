package io.holdfast.server.raft.message;

/**
 * @param readContext as in the heartbeat it answers
 * @param promisedNanos the heartbeat's {@code sentNanos}, where the sender promises what that asks
 *     for; 0 = it promises nothing
 */
public record HeartbeatResponse(long from, long to, long term, long readContext, long promisedNanos)
    implements Message {
  /** One that promises nothing. */
  public HeartbeatResponse(long from, long to, long term, long readContext) {
    this(from, to, term, readContext, 0);
  }

  @Override
  public <R> R accept(MessageVisitor<R> visitor) {
    return visitor.visit(this);
  }
}
