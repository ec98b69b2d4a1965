package io.holdfast.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import io.holdfast.server.raft.message.Heartbeat;
import io.holdfast.server.raft.message.HeartbeatResponse;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.RequestPreVoteResponse;
import io.holdfast.server.raft.message.RequestVoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whom a leader asks whether it still leads, when reads come. */
@Tag("unit")
class ReadRoundTest {
  private final List<Message> sent = new ArrayList<>();
  private final List<Long> placed = new ArrayList<>();

  @Test
  void asksNoMoreMembersThanAQuorumNeeds() {
    assertEquals(1, askedBy(leader(3), 1).size());
    assertEquals(2, askedBy(leader(5), 1).size());
  }

  @Test
  void theAnswersOfThoseAreEnough() {
    RaftCore leader = leader(5);
    for (long asked : askedBy(leader, 7)) {
      assertEquals(List.of(), placed);
      answer(leader, asked);
    }
    assertEquals(List.of(7L), placed);
  }

  @Test
  void asksAllWhenAnAnswerIsLate() {
    RaftCore leader = leader(5);
    askedBy(leader, 1);
    assertEquals(Set.of(2L, 3L, 4L, 5L), asked(leader, Input.ReadsLate.INSTANCE));
  }

  @Test
  void nobodyIsAskedWhenNothingWaits() {
    assertEquals(Set.of(), asked(leader(3), Input.ReadsLate.INSTANCE));
  }

  @Test
  void turnsToThoseWhoAnswerInTime() {
    RaftCore leader = leader(3);
    long slow = askedBy(leader, 1).iterator().next();
    long quick = slow == 2 ? 3 : 2;
    asked(leader, Input.ReadsLate.INSTANCE);
    answer(leader, quick);
    answer(leader, slow);
    assertEquals(List.of(1L), placed);
    assertEquals(Set.of(quick), askedBy(leader, 2));
  }

  private Set<Long> askedBy(RaftCore leader, long requestId) {
    return asked(leader, new Input.ReadIndex(requestId));
  }

  /** Who gets a heartbeat in this step. */
  private Set<Long> asked(RaftCore leader, Input input) {
    sent.clear();
    step(leader, input);
    Set<Long> asked = new TreeSet<>();
    sent.stream().filter(Heartbeat.class::isInstance).forEach(one -> asked.add(one.to()));
    return asked;
  }

  /** A member confirms the newest round it was asked about. */
  private void answer(RaftCore leader, long from) {
    long context =
        sent.stream()
            .filter(Heartbeat.class::isInstance)
            .mapToLong(one -> ((Heartbeat) one).readContext())
            .max()
            .orElseThrow();
    step(leader, new Input.Receive(new HeartbeatResponse(from, 1, 2, context)));
  }

  /** Member 1 leads in term 2 and has committed its first entry. */
  private RaftCore leader(int voters) {
    List<Long> ids = LongStream.rangeClosed(1, voters).boxed().toList();
    RaftCore core =
        new RaftCore(RaftConfig.defaults(1, bound -> 0), Bootstrap.founding(ids, new byte[0]));
    for (int i = 0; i < 10; i++) {
      step(core, Input.Tick.INSTANCE);
    }
    for (long other = 2; other <= voters; other++) {
      step(core, new Input.Receive(new RequestPreVoteResponse(other, 1, 2, true)));
    }
    for (long other = 2; other <= voters; other++) {
      step(core, new Input.Receive(new RequestVoteResponse(other, 1, 2, true)));
    }
    for (long other = 2; other <= voters; other++) {
      step(core, new Input.Receive(new AppendEntriesResponse(other, 1, 2, 2, false, 0, 0)));
    }
    assertTrue(core.status().isLeader());
    return core;
  }

  /** Steps the core with a disk and a state machine that take no time. */
  private void step(RaftCore core, Input input) {
    Ready ready = core.step(input);
    ready.messages().forEach(outgoing -> sent.add(outgoing.message()));
    ready.readStates().forEach(read -> placed.add(read.requestId()));
    ready.persisted().ifPresent(persisted -> step(core, persisted));
    List<Entry> committed = ready.committedEntries();
    if (!committed.isEmpty()) {
      step(core, new Input.Applied(committed.get(committed.size() - 1).index()));
    }
  }
}
