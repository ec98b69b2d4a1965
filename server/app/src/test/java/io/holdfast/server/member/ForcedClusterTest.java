package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The way out when a majority is lost: one member goes on alone with all its data. */
@Tag("unit")
@Tag("slow")
class ForcedClusterTest {
  @TempDir Path directory;

  @Test
  void theSurvivorKeepsItsDataAndIdsAndGoesOnAlone() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 26_640)) {
      cluster.putMany(cluster.awaitLeader(), 200, 20);
      cluster.put(0, "last", "acknowledged");
      long memberId = cluster.member(0).memberId();
      long clusterId = cluster.member(0).clusterId();
      long revision = cluster.member(0).counters().revision();
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.stopMember(i);
      }
      try (Member alone = Member.start(cluster.config(0).forceNewCluster(true).build())) {
        await(alone.joined());
        assertEquals(memberId, alone.memberId());
        assertEquals(clusterId, alone.clusterId());
        assertEquals(1, await(alone.cluster().memberList(true)).body().size());
        assertEquals(revision, alone.context().store().restoredRevision());
        assertTrue(alone.counters().compactRevision() >= revision + 1_000_000_000);
        assertTrue(alone.health().leaderId() == memberId);
      }
      // Told once more, and without the flag: nothing changes.
      for (boolean forced : new boolean[] {true, false}) {
        try (Member alone = Member.start(cluster.config(0).forceNewCluster(forced).build())) {
          await(alone.joined());
          assertEquals(1, await(alone.cluster().memberList(true)).body().size());
        }
      }
      // The others can go on as they were, but never with the one that left them.
      cluster.startMember(0);
      cluster.startMember(1);
      await(cluster.member(0).joined());
      cluster.put(0, "after", "the disaster");
      assertEquals("acknowledged", cluster.get(0, "last"));
      assertEquals(0, cluster.member(1).health().leaderId());
    }
  }

  @Test
  void aFlagThatStaysSetActsOnce() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 26_640)) {
      cluster.put(0, "before", "the disaster");
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.stopMember(i);
      }
      MemberConfig.Builder forced = cluster.config(0).forceNewCluster(true);
      long revision;
      try (Member alone = Member.start(forced.build())) {
        await(alone.joined());
        revision = alone.counters().revision();
        List<String> urls = cluster.config(1).build().initialAdvertisePeerUrls();
        await(alone.cluster().memberAdd(urls, true));
      }
      try (Member again = Member.start(forced.build())) {
        await(again.joined());
        assertEquals(2, await(again.cluster().memberList(true)).body().size());
        try (Member added = Member.start(joining(cluster))) {
          await(added.joined());
          assertEquals(revision, added.counters().revision());
          assertEquals(again.context().store().hashKv(0), added.context().store().hashKv(0));
        }
      }
      Files.delete(forced.build().dataDirectory().resolve("member/forced"));
      try (Member alone = Member.start(forced.build())) {
        await(alone.joined());
        assertEquals(1, await(alone.cluster().memberList(true)).body().size());
        revision = alone.counters().revision();
      }
      Member.start(cluster.config(0).build()).close();
      try (Member alone = Member.start(forced.build())) {
        assertTrue(alone.counters().revision() > revision, "a start without the flag resets it");
      }
    }
  }

  private MemberConfig joining(TestCluster cluster) {
    MemberConfig.Builder config = cluster.config(1, directory.resolve("added"));
    SortedMap<String, List<String>> members = new TreeMap<>(config.build().initialCluster());
    members.remove("m2");
    return config.initialCluster(members).foundsCluster(false).build();
  }

  @Test
  void aRemovedMemberWithTheLastCopyStartsAtTheFirstAttempt() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 26_640)) {
      int last = 0;
      cluster.put(last, "last", "copy");
      cluster.stopMember(last);
      Path store = cluster.config(last).build().dataDirectory().resolve("member/snap/db");
      byte[] beforeRemoval = Files.readAllBytes(store);
      cluster.startMember(last);
      Member removed = cluster.member(last);
      await(removed.joined());
      Member leader = cluster.member(cluster.awaitLeader());
      await(leader.maintenance().moveLeader(removed.memberId()));
      awaitTrue("the removal", () -> tryToRemove(removed, removed));
      String advice = await(removed.removed()).getMessage();
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.stopMember(i);
      }
      // As after a crash, only the WAL has the removal, so it is applied again.
      Files.write(store, beforeRemoval);
      try (Member alone = Member.start(cluster.config(last).forceNewCluster(true).build())) {
        await(alone.joined());
        assertEquals(1, await(alone.cluster().memberList(true)).body().size());
        assertFalse(alone.removed().toCompletableFuture().isDone());
      }
      cluster.startMember(last);
      await(cluster.member(last).joined());
      assertEquals("copy", cluster.get(last, "last"));
      assertFalse(cluster.member(last).removed().toCompletableFuture().isDone());
      assertFalse(advice.contains("delete"), advice);
    }
  }

  @Test
  void theAlarmOfARemovedMemberLeavesWithIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 26_640)) {
      int leader = cluster.awaitLeader();
      Member staying = cluster.member(leader);
      Member full = cluster.member((leader + 1) % TestCluster.SIZE);
      Alarm alarm = new Alarm(AlarmType.NO_SPACE, full.memberId());
      await(staying.maintenance().setAlarm(Caller.ANONYMOUS, alarm, true));
      awaitTrue("the removal", () -> tryToRemove(staying, full));
      awaitTrue("no alarm", () -> staying.maintenance().knownAlarms().isEmpty());
      cluster.put(leader, "after", "the removal");
    }
  }

  /** A cluster refuses this until its members have been connected for a while. */
  private static boolean tryToRemove(Member asked, Member leaving) {
    return asked
        .cluster()
        .memberRemove(leaving.memberId())
        .handle((members, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }

  @Test
  void withoutDataThereIsNothingToForce() {
    Path empty = directory.resolve("empty");
    StartupException refused =
        assertThrows(
            StartupException.class,
            () -> Member.start(MemberConfig.builder("m", empty).forceNewCluster(true).build()));
    assertTrue(refused.getMessage().contains("--force-new-cluster"), refused.getMessage());
    assertFalse(Files.exists(empty));
  }
}
