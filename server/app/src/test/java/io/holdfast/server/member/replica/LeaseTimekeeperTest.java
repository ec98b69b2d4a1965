package io.holdfast.server.member.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.Command;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.lease.LeaseCheckpoint;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.raft.Role;
import io.holdfast.server.raft.membership.ConfState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader proposes by itself, and for how long that is wanted. */
@Tag("unit")
class LeaseTimekeeperTest {
  private static final int SELF = 1;
  private static final int OTHER = 2;
  private static final long LEASE = 7;
  private static final long LAST_INDEX = 20;

  @TempDir Path directory;
  private final List<Proposed> proposed = new ArrayList<>();
  private Backend backend;
  private Lessor lessor;
  private LeaseTimekeeper timekeeper;
  private long appliedIndex = LAST_INDEX;
  private long now = 1_000_000;

  private record Proposed(Command command, BooleanSupplier wanted) {}

  @BeforeEach
  void open() {
    BackendOptions options = BackendOptions.defaults();
    Path file = directory.resolve("store");
    backend = Backend.open(file, options);
    lessor =
        new Lessor(backend.bucket(Applier.LEASE_BUCKET), LessorOptions.forElectionTimeout(1000));
    timekeeper =
        new LeaseTimekeeper(
            lessor, 1000, (command, wanted) -> proposed.add(new Proposed(command, wanted)));
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @Test
  void aLeaderProposesTheEndOfALeaseThatRanOut() {
    lead(2);
    lessor.grant(LEASE, 30, now);
    passSeconds(31);
    assertEquals(List.of(new Command.LeaseRevoke(LEASE)), commands());
    assertTrue(proposed.get(0).wanted().getAsBoolean());
  }

  @Test
  void aNewLeaderEndsNoLeaseBeforeItHasAppliedTheLogThatMayRenewIt() {
    lessor.grant(LEASE, 1000, now);
    lessor.checkpoint(new LeaseCheckpoint(LEASE, 2), now);
    appliedIndex = LAST_INDEX - 1;
    lead(2);
    passSeconds(5);
    lessor.checkpoint(new LeaseCheckpoint(LEASE, 0), now);
    appliedIndex = LAST_INDEX;
    passSeconds(5);
    assertEquals(List.of(), commands());
    passSeconds(1000);
    assertEquals(List.of(new Command.LeaseRevoke(LEASE)), commands());
  }

  @Test
  void aFollowerProposesNothing() {
    lessor.grant(LEASE, 30, now);
    passSeconds(100);
    assertEquals(List.of(), commands());
  }

  @Test
  void whatADeposedLeaderFoundDueIsNotWantedAnyMore() {
    lead(2);
    lessor.grant(LEASE, 30, now);
    passSeconds(31);
    become(status(Role.FOLLOWER, OTHER, 3));
    assertFalse(proposed.get(0).wanted().getAsBoolean());
  }

  @Test
  void notEvenWhenItLeadsAgainAsItHasGivenTheLeaseItsTimeAgain() {
    lead(2);
    lessor.grant(LEASE, 30, now);
    passSeconds(31);
    become(status(Role.FOLLOWER, OTHER, 3));
    lead(4);
    assertFalse(proposed.get(0).wanted().getAsBoolean());
    passSeconds(5);
    assertEquals(1, proposed.size(), "the lease has all its time again");
  }

  @Test
  void checkpointsOfADeposedLeaderAreNotWantedEither() {
    lead(2);
    lessor.grant(LEASE, 10_000, now);
    passSeconds(1_000);
    assertTrue(commands().get(0) instanceof Command.LeaseCheckpoints, "" + commands());
    assertTrue(proposed.get(0).wanted().getAsBoolean());
    become(status(Role.FOLLOWER, OTHER, 3));
    assertFalse(proposed.get(0).wanted().getAsBoolean());
  }

  @Test
  void theGracePeriodBeginsWithALeadershipAndWithTheLossOfAMember() {
    lessor.grant(LEASE, 30, now);
    lead(2);
    assertTrue(lessor.graceNanos(now) > 0);
    runForSeconds(20);
    timekeeper.membersCounted(2, now);
    timekeeper.membersCounted(3, now);
    assertEquals(0, lessor.graceNanos(now));
    timekeeper.membersCounted(2, now);
    assertTrue(lessor.graceNanos(now) > 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"locks/shop/8", "holdfast/coordination/config/shop,prod/locks/a/8"})
  void aReportOutlastsAPauseOfAllMembersAndALockDoesNot(String lock) {
    lead(2);
    lessor.grant(LEASE, 15, now);
    lessor.attach(Key.of("holdfast/instances/shop/7"), LEASE);
    lessor.grant(LEASE + 1, 15, now);
    lessor.attach(Key.of(lock), LEASE + 1);
    timekeeper.membersCounted(3, now);
    passSeconds(600);
    timekeeper.membersCounted(2, now);
    runForSeconds(19);
    assertEquals(Set.of(new Command.LeaseRevoke(LEASE + 1)), Set.copyOf(commands()));
    runForSeconds(2);
    assertTrue(commands().contains(new Command.LeaseRevoke(LEASE)));
  }

  private void runForSeconds(int seconds) {
    for (int second = 0; second < seconds; second++) {
      passSeconds(1);
    }
  }

  private List<Command> commands() {
    return proposed.stream().map(Proposed::command).toList();
  }

  private void lead(long term) {
    become(status(Role.LEADER, SELF, term));
  }

  private void become(RaftStatus next) {
    timekeeper.statusChanged(next, now);
  }

  private void passSeconds(long seconds) {
    now += TimeUnit.SECONDS.toNanos(seconds);
    timekeeper.ticked(now, appliedIndex);
  }

  private static RaftStatus status(Role role, long leaderId, long term) {
    return new RaftStatus(
        SELF, role, leaderId, term, 0, 0, 0, 1, LAST_INDEX, 0, ConfState.NONE, 0, false, 0);
  }
}
