package io.holdfast.server.member;

import static io.holdfast.server.transport.Availability.EMPTY;
import static io.holdfast.server.transport.Availability.READY;
import static io.holdfast.server.transport.Availability.STOPPING;
import static io.holdfast.server.transport.Availability.STOP_PENDING;
import static io.holdfast.server.transport.Availability.UNKNOWN;
import static io.holdfast.server.transport.Availability.UNREADY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.node.port.Clock;
import io.holdfast.server.service.HealthFacts;
import io.holdfast.server.transport.Availability;
import io.holdfast.server.transport.PeerSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When pod 2 may stop, with scripted peers and simulated time. */
@Tag("unit")
class StopGuardTest {
  private static final int OWN = 2;
  private static final long WATCHED_NANOS = TimeUnit.MINUTES.toNanos(5);

  private StatefulSet.Scale scale = name -> 3;
  private List<Integer> voters = List.of(0, 1, 2);
  private boolean led = true;
  private boolean removed;
  private long nanos;

  /** What a pod reports; null if it is unreachable. */
  private IntFunction<Availability> reports = pod -> READY;

  private final StatefulSet pods =
      StatefulSet.ofPod(
              "db-2",
              MemberUrl.parse("http://db-2.peers:2380"),
              3,
              true,
              set -> scale.replicas(set))
          .orElseThrow();

  private final StopGuard guard =
      new StopGuard(
          MemberConfig.builder("db-2", Path.of("unused")).build(),
          new SimulatedTime(),
          OWN + 1,
          () -> new HealthFacts(true, 0, led ? 1 : 0, true, false, false, false),
          new ScriptedCluster());

  @Test
  void itStopsAtOnceWhenTheOthersAreReadyOrOfAnEarlierRelease() {
    reports = pod -> pod == 0 ? READY : UNKNOWN;
    assertTrue(stops());
    assertEquals(0, nanos);
    assertEquals(STOPPING, guard.availability());
  }

  @Test
  void itWaitsWhileAnotherMemberIsDown() {
    for (Availability down : new Availability[] {null, EMPTY, UNREADY, STOPPING}) {
      reports = pod -> pod == 0 ? down : READY;
      assertFalse(stops(), "with " + down);
      assertEquals(STOP_PENDING, guard.availability());
    }
    reports = pod -> READY;
    assertTrue(stops());
  }

  @Test
  void itWaitsEvenIfFiveMembersWouldKeepTheirQuorum() {
    scale = name -> 5;
    voters = List.of(0, 1, 2, 3, 4);
    reports = pod -> pod == 4 ? null : READY;
    assertFalse(stops());
  }

  @Test
  void itWithdrawsWhenAnotherMemberDecidesAtTheSameTime() {
    reports = pod -> pod == 0 && guard.availability() == STOPPING ? STOPPING : READY;
    assertFalse(stops());
  }

  @Test
  void ofTwoWaitingMembersOneStops() {
    reports = pod -> pod == 0 ? STOP_PENDING : READY;
    assertTrue(stops());
  }

  @Test
  void itWaitsForThePodThatIsReplacingItsMember() {
    voters = List.of(1, 2);
    assertFalse(stops());
  }

  @Test
  void aSoleVoterDoesNotWaitForPodsThatMayNeverJoin() {
    voters = List.of(OWN);
    assertTrue(stops());
  }

  @Test
  void scalingToZeroStopsItAtOnce() {
    scale = name -> 0;
    reports = pod -> null;
    assertTrue(stops());
    assertEquals(0, nanos);
  }

  @Test
  void anUninstallStopsItEvenWithAMemberDown() {
    scale =
        name -> {
          throw new IOException("HTTP status 403");
        };
    reports = pod -> pod == 0 ? null : READY;
    assertFalse(stops());
    reports = pod -> pod == 0 ? null : STOP_PENDING;
    assertTrue(stops());
  }

  @Test
  void withoutALeaderItStopsAfterTenElectionTimeouts() {
    led = false;
    reports = pod -> null;
    assertTrue(stops());
    assertEquals(10, TimeUnit.NANOSECONDS.toSeconds(nanos));
  }

  @Test
  void aSurplusPodWaitsForItsRemovalEvenWithoutALeader() {
    scale = name -> 1;
    assertFalse(stops());
    led = false;
    assertFalse(stops());
    removed = true;
    assertTrue(stops());
  }

  @Test
  void aRemainingPodWaitsUntilTheSurplusOnesAreRemoved() {
    voters = IntStream.range(0, 5).boxed().toList();
    assertFalse(stops());
    voters = List.of(0, 1, 2);
    assertTrue(stops());
  }

  private boolean stops() {
    nanos = 0;
    try {
      guard.await(pods);
      return true;
    } catch (InterruptedException stillWaiting) {
      return false;
    }
  }

  private final class SimulatedTime extends MachineEnvironment {
    SimulatedTime() {
      super(PeerSecurity.plaintext());
    }

    @Override
    public Clock clock() {
      return () -> nanos;
    }

    @Override
    public void pause(long millis) throws InterruptedException {
      nanos += TimeUnit.MILLISECONDS.toNanos(millis);
      if (nanos > WATCHED_NANOS) {
        throw new InterruptedException();
      }
    }
  }

  private final class ScriptedCluster implements StopGuard.Cluster {
    @Override
    public Membership membership() {
      return Membership.founding(
          voters.stream()
              .map(pod -> MemberRecord.added(pod + 1L, List.of(pods.peerUrl(pod)), false))
              .toList());
    }

    @Override
    public boolean hasRemovedThisMember() {
      return removed;
    }

    @Override
    public CompletionStage<Availability> availabilityOf(long memberId) {
      Availability reported = reports.apply((int) memberId - 1);
      return reported == null
          ? CompletableFuture.failedStage(new IOException("unreachable"))
          : CompletableFuture.completedStage(reported);
    }
  }
}
