package io.holdfast.server.transport.message;

import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import io.holdfast.server.raft.message.CommitNotice;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.raft.message.ForwardRefused;
import io.holdfast.server.raft.message.Heartbeat;
import io.holdfast.server.raft.message.HeartbeatResponse;
import io.holdfast.server.raft.message.InstallSnapshot;
import io.holdfast.server.raft.message.MessageVisitor;
import io.holdfast.server.raft.message.ReadIndex;
import io.holdfast.server.raft.message.ReadIndexResponse;
import io.holdfast.server.raft.message.RepairPoint;
import io.holdfast.server.raft.message.RequestPreVote;
import io.holdfast.server.raft.message.RequestPreVoteResponse;
import io.holdfast.server.raft.message.RequestRepair;
import io.holdfast.server.raft.message.RequestVote;
import io.holdfast.server.raft.message.RequestVoteResponse;
import io.holdfast.server.raft.message.TimeoutNow;
import java.util.List;

/** Gives the fields of a message away, and says under which number they stand in a frame. */
final class MessageBody implements MessageVisitor<MessageNumber> {
  private final MessageFields fields;

  MessageBody(MessageFields fields) {
    this.fields = fields;
  }

  @Override
  public MessageNumber visit(AppendEntries append) {
    fields.number(1, append.prevLogIndex());
    fields.number(2, append.prevLogTerm());
    fields.number(3, append.leaderCommit());
    List<Entry> entries = append.entries();
    for (int i = 0; i < entries.size(); i++) {
      fields.entry(4, entries.get(i));
    }
    return MessageNumber.APPEND;
  }

  @Override
  public MessageNumber visit(AppendEntriesResponse response) {
    fields.number(1, response.index());
    fields.flag(2, response.rejected());
    fields.number(3, response.hintIndex());
    fields.number(4, response.hintTerm());
    return MessageNumber.APPENDED;
  }

  @Override
  public MessageNumber visit(Heartbeat heartbeat) {
    fields.number(1, heartbeat.leaderCommit());
    fields.fixed(2, heartbeat.readContext());
    fields.number(3, heartbeat.sentNanos());
    fields.number(4, heartbeat.promiseMillis());
    return MessageNumber.HEARTBEAT;
  }

  @Override
  public MessageNumber visit(HeartbeatResponse response) {
    fields.fixed(2, response.readContext());
    fields.number(3, response.promisedNanos());
    return MessageNumber.HEARTBEAT_RESPONSE;
  }

  @Override
  public MessageNumber visit(CommitNotice notice) {
    fields.number(1, notice.leaderCommit());
    return MessageNumber.COMMIT_NOTICE;
  }

  @Override
  public MessageNumber visit(ReadIndex read) {
    fields.fixed(1, read.requestId());
    return MessageNumber.READ_INDEX;
  }

  @Override
  public MessageNumber visit(ReadIndexResponse read) {
    fields.fixed(1, read.requestId());
    fields.number(2, read.index());
    return MessageNumber.READ_INDEX_RESPONSE;
  }

  @Override
  public MessageNumber visit(ForwardPropose forward) {
    fields.fixed(1, forward.incarnation());
    fields.number(2, forward.sequence());
    List<byte[]> commands = forward.commands();
    for (int i = 0; i < commands.size(); i++) {
      fields.bytes(3, commands.get(i));
    }
    return MessageNumber.FORWARD;
  }

  @Override
  public MessageNumber visit(ForwardRefused refused) {
    fields.fixed(1, refused.incarnation());
    fields.number(2, refused.sequence());
    return MessageNumber.FORWARD_REFUSED;
  }

  @Override
  public MessageNumber visit(RequestPreVote vote) {
    fields.number(1, vote.lastLogIndex());
    fields.number(2, vote.lastLogTerm());
    return MessageNumber.REQUEST_PRE_VOTE;
  }

  @Override
  public MessageNumber visit(RequestPreVoteResponse response) {
    fields.flag(1, response.granted());
    return MessageNumber.REQUEST_PRE_VOTE_RESPONSE;
  }

  @Override
  public MessageNumber visit(RequestVote vote) {
    fields.number(1, vote.lastLogIndex());
    fields.number(2, vote.lastLogTerm());
    fields.flag(3, vote.leadershipTransfer());
    return MessageNumber.REQUEST_VOTE;
  }

  @Override
  public MessageNumber visit(RequestVoteResponse response) {
    fields.flag(1, response.granted());
    return MessageNumber.REQUEST_VOTE_RESPONSE;
  }

  @Override
  public MessageNumber visit(TimeoutNow message) {
    return MessageNumber.TIMEOUT_NOW;
  }

  @Override
  public MessageNumber visit(RequestRepair request) {
    fields.fixed(1, request.attempt());
    fields.number(2, request.lastIndex());
    return MessageNumber.REQUEST_REPAIR;
  }

  @Override
  public MessageNumber visit(RepairPoint point) {
    fields.fixed(1, point.attempt());
    fields.number(2, point.index());
    return MessageNumber.REPAIR_POINT;
  }

  /** Goes with the state, over a stream of its own. */
  @Override
  public MessageNumber visit(InstallSnapshot snapshot) {
    throw new IllegalArgumentException("a snapshot travels in no frame");
  }
}
