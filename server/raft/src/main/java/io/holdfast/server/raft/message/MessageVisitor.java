package io.holdfast.server.raft.message;

/**
 * A treatment of every type of message. Who treats all of them implements this, so that a new type
 * does not compile until it has its place there.
 *
 * @param <R> what comes of it
 */
public interface MessageVisitor<R> {
  R visit(RequestPreVote message);

  R visit(RequestPreVoteResponse message);

  R visit(RequestVote message);

  R visit(RequestVoteResponse message);

  R visit(AppendEntries message);

  R visit(AppendEntriesResponse message);

  R visit(Heartbeat message);

  R visit(HeartbeatResponse message);

  R visit(CommitNotice message);

  R visit(InstallSnapshot message);

  R visit(ReadIndex message);

  R visit(ReadIndexResponse message);

  R visit(ForwardPropose message);

  R visit(ForwardRefused message);

  R visit(TimeoutNow message);

  R visit(RequestRepair message);

  R visit(RepairPoint message);
}
