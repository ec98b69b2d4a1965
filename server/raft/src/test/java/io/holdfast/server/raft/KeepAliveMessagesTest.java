package io.holdfast.server.raft;

import static io.holdfast.server.raft.ReturnedProposalsTest.core;
import static io.holdfast.server.raft.ReturnedProposalsTest.leader;
import static io.holdfast.server.raft.ReturnedProposalsTest.receive;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader applies entries for a long time, and member 3 is the last to acknowledge them. */
@Tag("unit")
class KeepAliveMessagesTest {
  private static final byte[] COMMAND = {7};

  private final RaftCore leader = leader();
  private final long term = leader.status().term();
  private final Entry first = new Entry(1, term, EntryType.NORMAL, new byte[0]);

  @BeforeEach
  void commitWithoutTheThirdMember() {
    receive(leader, new AppendEntriesResponse(3, 1, term, 1, false, 0, 0));
    commit(COMMAND);
    assertEquals(2, leader.status().commitIndex());
  }

  @Test
  void aFollowerThatHasTheEntryCommitsItMeanwhile() {
    assertEquals(2, commitIndexWith(List.of(first, entry(2))));
  }

  @Test
  void aFollowerThatLacksTheEntryCommitsNothing() {
    assertEquals(0, commitIndexWith(List.of(first)));
  }

  @Test
  void aNearFollowerGetsTheEntriesThatWereHeldBackOnce() {
    leader.step(new Input.Distance(3, true));
    commit(COMMAND);
    assertEquals(3, commitIndexWith(List.of(first, entry(2))));
    assertEquals(0, entriesForTheThirdMember());
  }

  @Test
  void aFollowerWithLaterEntriesInFlightLearnsTheCommitIndex() {
    propose(COMMAND);
    propose(COMMAND);
    receive(leader, new AppendEntriesResponse(3, 1, term, 3, false, 0, 0));
    assertEquals(3, commitIndexWith(List.of(first, entry(2), entry(3), entry(4))));
  }

  @Test
  void theLimitOnBytesInFlightApplies() {
    leader.step(new Input.Distance(3, true));
    byte[] mebibyte = new byte[1 << 20];
    for (int i = 0; i < 100; i++) {
      commit(mebibyte);
    }
    assertEquals(64, entriesForTheThirdMember());
    assertEquals(0, entriesForTheThirdMember());
  }

  private int entriesForTheThirdMember() {
    return leader.keepAliveMessages().stream()
        .filter(message -> message.to() == 3)
        .mapToInt(message -> message instanceof AppendEntries append ? append.entries().size() : 0)
        .sum();
  }

  private Entry entry(long index) {
    return new Entry(index, term, EntryType.NORMAL, COMMAND);
  }

  private void propose(byte[] command) {
    leader.step(leader.step(new Input.Propose(List.of(command))).persisted().orElseThrow());
  }

  private void commit(byte[] command) {
    propose(command);
    receive(
        leader, new AppendEntriesResponse(2, 1, term, leader.status().lastIndex(), false, 0, 0));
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
