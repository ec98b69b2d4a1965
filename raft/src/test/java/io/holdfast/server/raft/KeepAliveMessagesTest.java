package io.holdfast.server.raft;

import static io.holdfast.server.raft.ReturnedProposalsTest.core;
import static io.holdfast.server.raft.ReturnedProposalsTest.leader;
import static io.holdfast.server.raft.ReturnedProposalsTest.receive;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader applies entry 2 for a long time, and has not seen member 3 acknowledge it. */
@Tag("unit")
class KeepAliveMessagesTest {
  private static final byte[] COMMAND = {7};

  private final RaftCore leader = leader();
  private final long term = leader.status().term();
  private final Entry first = new Entry(1, term, EntryType.NORMAL, new byte[0]);

  @BeforeEach
  void commitWithoutTheThirdMember() {
    receive(leader, new AppendEntriesResponse(3, 1, term, 1, false, 0, 0));
    leader.step(leader.step(new Input.Propose(List.of(COMMAND))).persisted().orElseThrow());
    receive(leader, new AppendEntriesResponse(2, 1, term, 2, false, 0, 0));
    assertEquals(2, leader.status().commitIndex());
  }

  @Test
  void aFollowerThatHasTheEntryCommitsItMeanwhile() {
    assertEquals(2, commitIndexWith(List.of(first, new Entry(2, term, EntryType.NORMAL, COMMAND))));
  }

  @Test
  void aFollowerThatLacksTheEntryCommitsNothing() {
    assertEquals(0, commitIndexWith(List.of(first)));
  }

  private long commitIndexWith(List<Entry> log) {
    RaftCore follower = core(3);
    receive(follower, new AppendEntries(1, 3, term, 0, 0, log, 0));
    leader.keepAliveMessages().stream()
        .filter(message -> message.to() == 3)
        .forEach(message -> receive(follower, message));
    return follower.status().commitIndex();
  }
}
