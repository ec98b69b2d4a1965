package io.holdfast.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.membership.ConfChange;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.AppendEntriesResponse;
import io.holdfast.server.raft.message.Heartbeat;
import io.holdfast.server.raft.message.HeartbeatResponse;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.ReadIndex;
import io.holdfast.server.raft.message.ReadIndexResponse;
import io.holdfast.server.raft.message.RequestPreVote;
import io.holdfast.server.raft.message.RequestPreVoteResponse;
import io.holdfast.server.raft.message.RequestVote;
import io.holdfast.server.raft.message.RequestVoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a leader's lease rests on: promises of a quorum, and how followers keep them. */
@Tag("unit")
class LeaderLeaseTest {
  private static final long MILLI = 1_000_000;
  private static final long TICK = 100 * MILLI;

  /** Nine tenths of the promise that members with these settings ask for. */
  private static final long LEASE = 630 * MILLI;

  private final List<Message> sent = new ArrayList<>();
  private final List<Long> placed = new ArrayList<>();

  @Test
  void beginsWhenTheHeartbeatWasSent() {
    RaftCore leader = leader(5);
    Heartbeat heartbeat = heartbeat(leader, 1_000 * MILLI);
    assertEquals(1_000 * MILLI, heartbeat.sentNanos());
    assertEquals(700, heartbeat.promiseMillis());
    step(leader, new Input.At(1_500 * MILLI, new Input.Receive(promise(2, heartbeat))));
    assertEquals(0, leader.status().leaseEndNanos(), "two of five are no quorum");
    step(leader, new Input.At(1_500 * MILLI, new Input.Receive(promise(3, heartbeat))));
    assertEquals(1_000 * MILLI + LEASE, leader.status().leaseEndNanos());
    assertTrue(leader.status().answersReads(1_000 * MILLI + LEASE - 1));
    assertFalse(leader.status().answersReads(1_000 * MILLI + LEASE));
  }

  @Test
  void answersQuestionsOnlyWhileItHolds() {
    RaftCore leader = leased(5, 1_000 * MILLI);
    step(leader, new Input.At(1_100 * MILLI, new Input.ReadIndex(7)));
    assertEquals(List.of(7L), placed);
    sent.clear();
    Input question = new Input.Receive(new ReadIndex(2, 1, 2, 8));
    step(leader, new Input.At(1_100 * MILLI, question));
    assertEquals(List.of(new ReadIndexResponse(1, 2, 2, 8, 2)), sent);
    sent.clear();
    step(leader, new Input.At(1_000 * MILLI + LEASE, question));
    step(leader, question);
    assertEquals(0, sentOf(ReadIndexResponse.class).size(), "too late, or at no time");
    assertTrue(sentOf(Heartbeat.class).size() > 0, "the others are asked");
  }

  @Test
  void needsAnEntryOfItsOwnTerm() {
    RaftCore leader = elected(3);
    Heartbeat heartbeat = heartbeat(leader, 1_000 * MILLI);
    step(leader, new Input.Receive(promise(2, heartbeat)));
    assertEquals(0, leader.status().leaseEndNanos());
    step(leader, new Input.Receive(new AppendEntriesResponse(2, 1, 2, 2, false, 0, 0)));
    assertEquals(1_000 * MILLI + LEASE, leader.status().leaseEndNanos());
  }

  @Test
  void membersThatPromiseNothingDoNotCount() {
    RaftCore leader = leader(3);
    heartbeat(leader, 1_000 * MILLI);
    step(leader, new Input.Receive(new HeartbeatResponse(2, 1, 2, 0)));
    assertEquals(0, leader.status().leaseEndNanos());
  }

  @Test
  void aTransferEndsItForTheTerm() {
    RaftCore leader = leased(3, 1_000 * MILLI);
    step(leader, new Input.TransferLeader(3));
    assertEquals(0, leader.status().leaseEndNanos());
    for (int i = 0; i < 9; i++) {
      heartbeat(leader, 2_000 * MILLI);
      step(leader, new Input.Receive(new HeartbeatResponse(2, 1, 2, 0, 2_000 * MILLI)));
    }
    heartbeat(leader, 2_000 * MILLI);
    assertEquals(0, leader.status().transferTarget(), "given up");
    assertTrue(leader.status().isLeader());
    assertEquals(0, heartbeat(leader, 3_000 * MILLI).promiseMillis());
    step(leader, new Input.Receive(new HeartbeatResponse(2, 1, 2, 0, 3_000 * MILLI)));
    assertEquals(0, leader.status().leaseEndNanos());
  }

  @Test
  void newVotersHaveToPromiseToo() {
    RaftCore leader = leased(3, 1_000 * MILLI);
    ConfChange.Step added = new ConfChange.Step(ConfChange.Kind.ADD_VOTER, 4);
    step(leader, new Input.ChangeConfig(new ConfChange(List.of(added), new byte[0])));
    assertEquals(4, leader.status().confState().voters().size());
    assertEquals(0, leader.status().leaseEndNanos(), "two of four are no quorum");
    step(leader, new Input.Receive(new HeartbeatResponse(4, 1, 2, 0, 900 * MILLI)));
    assertEquals(900 * MILLI + LEASE, leader.status().leaseEndNanos());
  }

  @Test
  void aLeaderWithoutAVoteHasNone() {
    RaftCore leader = leased(3, 1_000 * MILLI);
    ConfChange.Step removed = new ConfChange.Step(ConfChange.Kind.REMOVE, 1);
    step(leader, new Input.ChangeConfig(new ConfChange(List.of(removed), new byte[0])));
    step(leader, new Input.Receive(new HeartbeatResponse(2, 1, 2, 0, 1_000 * MILLI)));
    step(leader, new Input.Receive(new HeartbeatResponse(3, 1, 2, 0, 1_000 * MILLI)));
    assertEquals(0, leader.status().leaseEndNanos());
  }

  @Test
  void aPromiseOutlivesTheNewsThatTheLeaderIsGone() {
    RaftCore follower = promised();
    step(follower, new Input.Gone(1));
    assertEquals(0, follower.status().leaderId());
    assertKept(follower, 10);
  }

  /** Another member's candidacy has come to nothing, but its term has got about. */
  @Test
  void aPromiseOutlivesItsTerm() {
    RaftCore follower = promised();
    step(follower, new Input.Receive(new HeartbeatResponse(3, 2, 3, 0)));
    assertEquals(3, follower.status().term());
    assertKept(follower, 10);
  }

  @Test
  void aRestartedMemberKeepsWhatItMayHavePromised() {
    RaftCore follower = promised();
    assertEquals(2, follower.status().term());
    List<Entry> log = new ArrayList<>(Bootstrap.founding(voters(3), new byte[0]).entries());
    log.add(new Entry(2, 2, EntryType.NORMAL, new byte[0]));
    Restored found = Bootstrap.founding(voters(3), new byte[0]);
    Restored restored = new Restored(new HardState(2, 0, 1), found.snapshot(), log, 0);
    assertKept(new RaftCore(config(2), restored), 10);
  }

  @Test
  void whoAsksTooEarlyIsAnsweredWhenThePromiseEnds() {
    RaftCore follower = promised();
    step(follower, new Input.Gone(1));
    step(follower, new Input.Receive(new RequestPreVote(3, 2, 3, 2, 2)));
    for (int i = 0; i < 9; i++) {
      step(follower, Input.Tick.INSTANCE);
    }
    assertEquals(List.of(), sentOf(RequestPreVoteResponse.class));
    step(follower, Input.Tick.INSTANCE);
    assertTrue(sentOf(RequestPreVoteResponse.class).get(0).granted());
  }

  @Test
  void afterATransferPromisesDoNotCount() {
    RaftCore follower = promised();
    step(follower, new Input.Receive(new RequestVote(3, 2, 3, 2, 2, true)));
    assertTrue(sentOf(RequestVoteResponse.class).get(0).granted());
  }

  @Test
  void foundersMayVoteAtOnce() {
    RaftCore founder = new RaftCore(config(2), Bootstrap.founding(voters(3), new byte[0]));
    step(founder, new Input.Receive(new RequestVote(3, 2, 2, 2, 2, false)));
    assertTrue(sentOf(RequestVoteResponse.class).get(0).granted());
  }

  @Test
  void promisesOnlyWhatARestartWouldKeep() {
    RaftCore follower = new RaftCore(config(2), Bootstrap.founding(voters(3), new byte[0]));
    assertEquals(0, promisedFor(follower, 700), "nothing of the leader's term is durable");
    follow(follower);
    assertEquals(0, promisedFor(follower, 701), "longer than any restart waits");
    assertEquals(5, promisedFor(follower, 700));
  }

  private long promisedFor(RaftCore follower, long millis) {
    sent.clear();
    step(follower, new Input.Receive(new Heartbeat(1, 2, 2, 0, 0, 5, millis)));
    return sentOf(HeartbeatResponse.class).get(0).promisedNanos();
  }

  /** No vote before so many ticks, neither for others nor for itself; then one. */
  private void assertKept(RaftCore follower, int ticks) {
    RequestVote request = new RequestVote(3, 2, follower.status().term(), 9, 2, false);
    RequestVote later = new RequestVote(3, 2, follower.status().term() + 1, 9, 2, false);
    sent.clear();
    for (int i = 0; i < ticks; i++) {
      step(follower, new Input.Receive(request));
      step(follower, new Input.Receive(later));
      assertEquals(0, sentOf(RequestVoteResponse.class).stream().filter(a -> a.granted()).count());
      assertEquals(Role.FOLLOWER, follower.status().role(), "after " + i + " ticks");
      if (i < ticks - 1) {
        step(follower, Input.Tick.INSTANCE);
      }
    }
    step(follower, Input.Tick.INSTANCE);
    step(follower, new Input.Receive(later));
    assertTrue(sentOf(RequestVoteResponse.class).stream().anyMatch(RequestVoteResponse::granted));
  }

  /** A follower of member 1 in term 2 that has promised it its vote just now. */
  private RaftCore promised() {
    RaftCore follower = new RaftCore(config(2), Bootstrap.founding(voters(3), new byte[0]));
    follow(follower);
    assertEquals(5, promisedFor(follower, 700));
    return follower;
  }

  private void follow(RaftCore follower) {
    Entry first = new Entry(2, 2, EntryType.NORMAL, new byte[0]);
    step(follower, new Input.Receive(new AppendEntries(1, 2, 2, 1, 1, List.of(first), 1)));
  }

  private Heartbeat heartbeat(RaftCore leader, long nanos) {
    sent.clear();
    step(leader, new Input.At(nanos, Input.Tick.INSTANCE));
    return sentOf(Heartbeat.class).get(0);
  }

  private static HeartbeatResponse promise(long from, Heartbeat heartbeat) {
    return new HeartbeatResponse(from, 1, heartbeat.term(), 0, heartbeat.sentNanos());
  }

  private RaftCore leased(int voters, long nanos) {
    RaftCore leader = leader(voters);
    Heartbeat heartbeat = heartbeat(leader, nanos);
    for (long other = 2; other <= 1 + voters / 2; other++) {
      step(leader, new Input.Receive(promise(other, heartbeat)));
    }
    assertEquals(nanos + LEASE, leader.status().leaseEndNanos());
    return leader;
  }

  /** Member 1 leads in term 2 and has committed its first entry, at index 2. */
  private RaftCore leader(int voters) {
    RaftCore core = elected(voters);
    for (long other = 2; other <= voters; other++) {
      step(core, new Input.Receive(new AppendEntriesResponse(other, 1, 2, 2, false, 0, 0)));
    }
    assertEquals(2, core.status().appliedIndex());
    return core;
  }

  private RaftCore elected(int voters) {
    RaftCore core = new RaftCore(config(1), Bootstrap.founding(voters(voters), new byte[0]));
    for (int i = 0; i < 10; i++) {
      step(core, Input.Tick.INSTANCE);
    }
    for (long other = 2; other <= voters; other++) {
      step(core, new Input.Receive(new RequestPreVoteResponse(other, 1, 2, true)));
    }
    for (long other = 2; other <= voters; other++) {
      step(core, new Input.Receive(new RequestVoteResponse(other, 1, 2, true)));
    }
    assertTrue(core.status().isLeader());
    return core;
  }

  /** Steps the core with a disk and a state machine that take no time. */
  private void step(RaftCore core, Input input) {
    Ready ready = core.step(input);
    ready.messages().forEach(outgoing -> sent.add(outgoing.message()));
    ready.readStates().forEach(read -> placed.add(read.requestId()));
    Optional<Input.Persisted> persisted = ready.persisted();
    persisted.ifPresent(one -> step(core, one));
    if (!ready.committedEntries().isEmpty()) {
      List<Entry> entries = ready.committedEntries();
      step(core, new Input.Applied(entries.get(entries.size() - 1).index()));
    }
  }

  private <M extends Message> List<M> sentOf(Class<M> type) {
    return sent.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static List<Long> voters(int count) {
    List<Long> ids = new ArrayList<>();
    for (long id = 1; id <= count; id++) {
      ids.add(id);
    }
    return ids;
  }

  private static RaftConfig config(long id) {
    return RaftConfig.defaults(id, bound -> 0).withPromises(TICK, true);
  }
}
