package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.duty.Duties;
import io.holdfast.server.member.opening.OpenedStorage;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.UseCases;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.node.RaftNode;
import io.holdfast.server.transport.Availability;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose loop stands still in the middle of a turn, while two others go on. */
@Tag("unit")
@Timeout(120)
class PausedLeaderTest {
  private static final int FIRST_PORT = 26_740;
  private static final long LEASE = 7;
  private static final Duration TTL = Duration.ofMinutes(4);

  @TempDir Path directory;

  private final AtomicLong pausedNanos = new AtomicLong();

  /** It finds the lease expired before it reads that it is deposed, and proposes after that. */
  @Test
  void itsSuccessorIsNotAskedToRevokeALeaseThatExpiredInThePause() throws Exception {
    try (TestCluster others = TestCluster.prepare(directory, FIRST_PORT);
        Resources resources = new Resources()) {
      Replica paused = start(others, resources);
      RaftNode node = paused.context().node();
      others.startMember(1);
      others.startMember(2);
      others.awaitJoined();
      awaitTrue(
          "its leadership",
          () -> {
            // Whichever of the two does not lead refuses.
            others.member(1).maintenance().moveLeader(node.status().memberId());
            others.member(2).maintenance().moveLeader(node.status().memberId());
            return node.status().isLeader();
          });
      await(paused.commands().propose(new Command.LeaseGrant(LEASE, TTL.toSeconds())));

      CompletableFuture<Void> resumed = new CompletableFuture<>();
      node.execute(resumed::join);
      try {
        others.put(others.awaitLeader(), "during", "the pause");
        pausedNanos.set(TTL.multipliedBy(2).toNanos());
      } finally {
        resumed.complete(null);
      }

      awaitTrue("its successor", () -> !node.status().isLeader() && node.status().hasLeader());
      Command after = Command.Put.of(Key.of("after"), bytes("the pause"));
      await(paused.commands().execute(Caller.CLUSTER, after, done -> done));
      assertTrue(paused.lessor().exists(LEASE));
    }
  }

  /** The first member, without its duties and with its node in reach. */
  private Replica start(TestCluster cluster, Resources resources) {
    OpenedStorage storage =
        OpenedStorage.open(cluster.config(0).build(), Environments.aheadBy(pausedNanos), resources);
    Replica replica = new Replica(storage, resources);
    UseCases useCases = new UseCases(replica, Optional.empty(), List.of(), resources);
    Duties duties = new Duties(replica, useCases, resources);
    replica.start(new AnswersToPeers(replica, useCases, duties, () -> Availability.READY));
    resources.<AutoCloseable>opened(replica.context().node()::stop);
    return replica;
  }
}
