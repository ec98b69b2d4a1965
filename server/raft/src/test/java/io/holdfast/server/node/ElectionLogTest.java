package io.holdfast.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.raft.HardState;
import io.holdfast.server.raft.Input;
import io.holdfast.server.raft.RaftConfig;
import io.holdfast.server.raft.RaftCore;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.raft.Role;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfState;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.RequestPreVoteResponse;
import io.holdfast.server.raft.message.RequestVote;
import io.holdfast.server.raft.message.RequestVoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ElectionLogTest {
  private static final long SELF = 0xa1;
  private static final long OTHER = 0xf000_0000_0000_00b2L;
  private static final long THIRD = 0xc3;

  private final List<String> lines = new ArrayList<>();
  private final AtomicLong now = new AtomicLong();
  private final ElectionLog log = new ElectionLog(now::get, lines::add);
  private final RaftCore core =
      new RaftCore(
          RaftConfig.defaults(SELF, bound -> 0),
          new Restored(
              HardState.INITIAL,
              SnapshotMetadata.initial(ConfState.ofVoters(List.of(SELF, OTHER, THIRD))),
              List.of(),
              0));

  @Test
  void aLeadershipIsLoggedFromItsCauseToItsEnd() {
    hear(OTHER, 1);
    tickUntil(Role.PRE_CANDIDATE);
    receive(new RequestPreVoteResponse(THIRD, SELF, 2, true));
    receive(new RequestVoteResponse(THIRD, SELF, 2, true));
    tickUntil(Role.FOLLOWER);
    assertEquals(
        List.of(
            "member a1 follows leader f0000000000000b2 at term 1",
            "member a1 lost leader f0000000000000b2 of term 1: no heartbeat within the election timeout",
            "member a1 started a pre-vote at term 1: no heartbeat within the election timeout",
            "member a1 started an election at term 2: a quorum granted its pre-vote",
            "member a1 became leader at term 2",
            "member a1 stepped down as leader of term 2: no quorum responded within the election timeout"),
        lines);
  }

  @Test
  void aTransferAndAnExitAreToldApart() {
    hear(OTHER, 1);
    lines.clear();
    receive(new RequestVote(THIRD, SELF, 2, 0, 0, true));
    hear(THIRD, 2);
    step(new Input.Gone(THIRD));
    assertEquals(
        List.of(
            "member a1 lost leader f0000000000000b2 of term 1: the leadership is transferred to member c3",
            "member a1 voted for c3 at term 2",
            "member a1 follows leader c3 at term 2",
            "member a1 lost leader c3 of term 2: the leader's process has exited"),
        lines);
  }

  @Test
  void aFlappingLinkLogsFewLinesAndHidesNeitherItsEndNorANewLeader() {
    for (int i = 0; i < 1000; i++) {
      hear(OTHER, 1);
      tickUntil(Role.PRE_CANDIDATE);
    }
    assertEquals(21, lines.size());
    hear(THIRD, 2);
    assertEquals("member a1 follows leader c3 at term 2", lines.get(lines.size() - 1));
    step(new Input.Gone(THIRD));
    lines.clear();
    log.ticked(now.addAndGet(TimeUnit.MINUTES.toNanos(1)));
    assertEquals(1, lines.size());
    assertTrue(lines.get(0).startsWith("member a1 lost leader c3 of term 2"), lines.get(0));
  }

  private void hear(long leader, long term) {
    receive(new AppendEntries(leader, SELF, term, 0, 0, List.of(), 0));
  }

  private void tickUntil(Role role) {
    for (int i = 0; i < 100 && core.status().role() != role; i++) {
      step(Input.Tick.INSTANCE);
    }
  }

  private void receive(Message message) {
    step(new Input.Receive(message));
  }

  private void step(Input input) {
    RaftStatus before = core.status();
    log.stepped(input, before, core.step(input));
  }
}
