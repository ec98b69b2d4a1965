package io.holdfast.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.raft.message.AppendEntriesResponse;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.raft.message.HeartbeatResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader with one fast follower and one slow one, under large writes. */
@Tag("unit")
class FollowerPacingTest {
  private static final long FAST = 2;
  private static final long SLOW = 3;
  private static final int ENTRIES_IN_LIMIT = 8;
  private static final String LARGE =
      "x".repeat((int) (FollowerPacing.LAG_BYTES_MAX / ENTRIES_IN_LIMIT));

  private final NodeHarness leader = new NodeHarness(List.of(NodeHarness.SELF, FAST, SLOW));

  /** Brings the slow follower just beyond the limit. */
  @BeforeEach
  void lag() throws InterruptedException {
    leader.start();
    leader.settle();
    ClusterNodeTest.elect(leader);
    acknowledge(SLOW, 1);
    for (int i = 0; i < ENTRIES_IN_LIMIT; i++) {
      commit(LARGE);
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    leader.close();
  }

  @Test
  void proposalsWaitUntilTheSlowFollowerIsWithinTheLimit() throws InterruptedException {
    long last = lastIndex();
    leader.propose("own");
    leader.node.receive(forwarded(1, "first"));
    leader.node.receive(forwarded(2, "second"));
    pass(1);
    assertEquals(last, lastIndex());

    acknowledge(SLOW, 2);
    leader.await("the held proposals", () -> leader.log.syncedIndex() == last + 3);
    acknowledge(FAST, last + 3);
    leader.awaitApplied("own");
    assertEquals(
        List.of("first", "second", "own"),
        leader.state.commands().stream().filter(command -> !command.equals(LARGE)).toList());
  }

  @Test
  void theLogKeepsWhatAPacedFollowerNeeds() throws InterruptedException {
    leader.node.makeRecoveryPoint();
    leader.await("the truncation", () -> leader.node.status().firstIndex() > 1);
    assertEquals(2, leader.node.status().firstIndex());
  }

  @Test
  void aFollowerThatMakesNoProgressDelaysWritesOnlyOnce() throws InterruptedException {
    pass(TimeUnit.NANOSECONDS.toMillis(FollowerPacing.HOLD_NANOS_MAX) / 100 + 1);
    commit(LARGE);
    commit(LARGE);
  }

  @Test
  void anUnreachableFollowerDelaysNothing() throws InterruptedException {
    leader.node.unreachable(SLOW);
    commit(LARGE);
  }

  /** The clock stands still meanwhile, so this fails if the proposal is held. */
  private void commit(String command) throws InterruptedException {
    long index = lastIndex() + 1;
    leader.propose(command);
    leader.await("entry " + index, () -> leader.log.syncedIndex() == index);
    acknowledge(FAST, index);
    leader.await("its commit", () -> leader.state.appliedIndex() == index);
  }

  /** Both followers keep answering heartbeats. */
  private void pass(long ticks) throws InterruptedException {
    for (long i = 0; i < ticks; i++) {
      leader.tick();
      leader.node.receive(new HeartbeatResponse(FAST, NodeHarness.SELF, 1, 0, 0));
      leader.node.receive(new HeartbeatResponse(SLOW, NodeHarness.SELF, 1, 0, 0));
      leader.settle();
    }
  }

  private void acknowledge(long follower, long index) throws InterruptedException {
    leader.node.receive(
        new AppendEntriesResponse(follower, NodeHarness.SELF, 1, index, false, 0, 0));
    leader.settle();
  }

  private long lastIndex() {
    return leader.node.status().lastIndex();
  }

  private static ForwardPropose forwarded(long sequence, String command) {
    return new ForwardPropose(
        FAST, NodeHarness.SELF, 1, 7, sequence, List.of(command.getBytes(StandardCharsets.UTF_8)));
  }
}
