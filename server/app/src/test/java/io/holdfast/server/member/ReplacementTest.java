package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.turns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who gets a vote without being asked for, among real members. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class ReplacementTest {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  @TempDir Path directory;

  @Test
  void aDeadVoterStaysUntilALearnerCanTakeItsPlace() throws Exception {
    try (GrowingCluster cluster =
        GrowingCluster.start(
            directory,
            26_710,
            config -> config.strictReconfigCheck(false).replaceDeadMembersAfter(PATIENCE))) {
      cluster.grow(1, false);
      cluster.grow(2, false);
      Member reader = addReadOnly(cluster, 3);
      long deadId = cluster.id(0);
      cluster.stop(0);
      cluster.leader();
      long spareId = cluster.add(4, true).memberId();
      awaitTurns(cluster, "replacement", 25);
      assertEquals(Set.of(deadId, cluster.id(1), cluster.id(2)), reader.voterIds());

      Member spare = cluster.join(4);
      await(spare.joined());
      awaitTrue("the spare's promotion", () -> !spare.cluster().isLearner());
      assertEquals(Set.of(spareId, cluster.id(1), cluster.id(2)), spare.voterIds());
      assertEquals(List.of("m1", "m2", "m3", "m4"), cluster.names());
      cluster.stop(1);
      cluster.leader();
      cluster.put(4, "k", "after a second failure");
      assertEquals("after a second failure", cluster.get(3, "k", false));
    }
  }

  /** As when the host of a whole cluster is frozen: nobody was listening meanwhile. */
  @Test
  void aPauseOfTheLeaderDoesNotCountAsAVotersSilence() throws Exception {
    try (GrowingCluster cluster =
        GrowingCluster.start(
            directory,
            26_730,
            config ->
                config.strictReconfigCheck(false).replaceDeadMembersAfter(Duration.ofHours(1)))) {
      AtomicLong pausedNanos = new AtomicLong();
      cluster.stop(0);
      Member leader = cluster.start(0, cluster.config(0), Environments.aheadBy(pausedNanos));
      await(leader.joined());
      cluster.grow(1, false);
      long silentId = cluster.grow(2, false).memberId();
      cluster.grow(3, true);
      await(cluster.member(cluster.leader()).maintenance().moveLeader(leader.memberId()));
      cluster.stop(2);
      awaitTurns(cluster, "replacement", 25);

      pausedNanos.set(Duration.ofHours(2).toNanos());
      awaitTurns(cluster, "replacement", 10);
      assertTrue(leader.voterIds().contains(silentId));
    }
  }

  @Test
  void aReadOnlyMemberIsNeverPromoted() throws Exception {
    try (GrowingCluster cluster =
        GrowingCluster.start(directory, 26_720, config -> config.autoPromoteLearners(true))) {
      addReadOnly(cluster, 1);
      cluster.stop(1);
      Member reader = cluster.restart(1);
      await(reader.joined());
      assertEquals(
          EtcdError.MEMBER_IS_READ_ONLY,
          assertThrows(
                  StoreException.class,
                  () -> await(reader.cluster().memberPromote(reader.memberId())))
              .error());
      cluster.add(2, true);
      Member learner = cluster.join(2);
      awaitTrue("a plain learner's vote", () -> reader.voterIds().contains(learner.memberId()));
      assertTrue(reader.cluster().isReadOnly());
      assertEquals(0, turns(cluster.member(0), "replacement"), "off unless asked for");
    }
  }

  private static Member addReadOnly(GrowingCluster cluster, int number) throws Exception {
    await(cluster.any().cluster().memberAddReadOnly(List.of(cluster.url(number))));
    Member reader = cluster.join(number);
    await(reader.joined());
    return reader;
  }

  private static void awaitTurns(GrowingCluster cluster, String duty, int more) throws Exception {
    LongSupplier all = () -> cluster.running().stream().mapToLong(one -> turns(one, duty)).sum();
    long before = all.getAsLong();
    awaitTrue("turns of " + duty, () -> all.getAsLong() >= before + more);
  }
}
