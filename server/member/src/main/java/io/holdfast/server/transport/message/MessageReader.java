package io.holdfast.server.transport.message;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import io.holdfast.server.raft.message.CommitNotice;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.raft.message.ForwardRefused;
import io.holdfast.server.raft.message.Heartbeat;
import io.holdfast.server.raft.message.HeartbeatResponse;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.ReadIndex;
import io.holdfast.server.raft.message.ReadIndexResponse;
import io.holdfast.server.raft.message.RepairPoint;
import io.holdfast.server.raft.message.RequestPreVote;
import io.holdfast.server.raft.message.RequestPreVoteResponse;
import io.holdfast.server.raft.message.RequestRepair;
import io.holdfast.server.raft.message.RequestVote;
import io.holdfast.server.raft.message.RequestVoteResponse;
import io.holdfast.server.raft.message.TimeoutNow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads the bodies of messages. Fields that are not known are skipped, as protobuf wants it. */
final class MessageReader {
  private static final int MEMBERSHIP_CHANGE = 1;

  private MessageReader() {}

  /** How an entry's type is told. */
  static int numberOf(EntryType type) {
    return type == EntryType.CONFIG_CHANGE ? MEMBERSHIP_CHANGE : 0;
  }

  static Message read(CodedInputStream in, MessageNumber number, long from, long to, long term)
      throws IOException {
    if (number == MessageNumber.APPEND) {
      return readAppend(in, from, to, term);
    } else if (number == MessageNumber.FORWARD) {
      return readForward(in, from, to, term);
    }
    long first = 0;
    long second = 0;
    long third = 0;
    long fourth = 0;
    int tag;
    while ((tag = in.readTag()) != 0) {
      long value;
      switch (WireFormat.getTagWireType(tag)) {
        case WireFormat.WIRETYPE_VARINT -> value = in.readUInt64();
        case WireFormat.WIRETYPE_FIXED64 -> value = in.readFixed64();
        default -> {
          in.skipField(tag);
          continue;
        }
      }
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> first = value;
        case 2 -> second = value;
        case 3 -> third = value;
        case 4 -> fourth = value;
        default -> {}
      }
    }
    return switch (number) {
      case APPENDED -> new AppendEntriesResponse(from, to, term, first, second != 0, third, fourth);
      case HEARTBEAT -> new Heartbeat(from, to, term, first, second, third, fourth);
      case HEARTBEAT_RESPONSE -> new HeartbeatResponse(from, to, term, second, third);
      case READ_INDEX -> new ReadIndex(from, to, term, first);
      case READ_INDEX_RESPONSE -> new ReadIndexResponse(from, to, term, first, second);
      case REQUEST_PRE_VOTE -> new RequestPreVote(from, to, term, first, second);
      case REQUEST_PRE_VOTE_RESPONSE -> new RequestPreVoteResponse(from, to, term, first != 0);
      case REQUEST_VOTE -> new RequestVote(from, to, term, first, second, third != 0);
      case REQUEST_VOTE_RESPONSE -> new RequestVoteResponse(from, to, term, first != 0);
      case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
      case REQUEST_REPAIR -> new RequestRepair(from, to, term, first, second);
      case REPAIR_POINT -> new RepairPoint(from, to, term, first, second);
      case FORWARD_REFUSED -> new ForwardRefused(from, to, term, first, second);
      case COMMIT_NOTICE -> new CommitNotice(from, to, term, first);
      case APPEND, FORWARD -> throw new IllegalStateException("read elsewhere");
    };
  }

  private static AppendEntries readAppend(CodedInputStream in, long from, long to, long term)
      throws IOException {
    long prevLogIndex = 0;
    long prevLogTerm = 0;
    long leaderCommit = 0;
    List<Entry> entries = new ArrayList<>();
    int tag;
    while ((tag = in.readTag()) != 0) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> prevLogIndex = in.readUInt64();
        case 2 -> prevLogTerm = in.readUInt64();
        case 3 -> leaderCommit = in.readUInt64();
        case 4 -> {
          int limit = in.pushLimit(in.readRawVarint32());
          entries.add(readEntry(in));
          in.popLimit(limit);
        }
        default -> in.skipField(tag);
      }
    }
    return new AppendEntries(from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit);
  }

  private static Entry readEntry(CodedInputStream in) throws IOException {
    long index = 0;
    long term = 0;
    EntryType type = EntryType.NORMAL;
    byte[] data = {};
    int tag;
    while ((tag = in.readTag()) != 0) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> index = in.readUInt64();
        case 2 -> term = in.readUInt64();
        case 3 ->
            type =
                in.readUInt32() == MEMBERSHIP_CHANGE ? EntryType.CONFIG_CHANGE : EntryType.NORMAL;
        case 4 -> data = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    return new Entry(index, term, type, data);
  }

  private static ForwardPropose readForward(CodedInputStream in, long from, long to, long term)
      throws IOException {
    long incarnation = 0;
    long sequence = 0;
    List<byte[]> commands = new ArrayList<>();
    int tag;
    while ((tag = in.readTag()) != 0) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> incarnation = in.readFixed64();
        case 2 -> sequence = in.readUInt64();
        case 3 -> commands.add(in.readByteArray());
        default -> in.skipField(tag);
      }
    }
    return new ForwardPropose(from, to, term, incarnation, sequence, commands);
  }
}
