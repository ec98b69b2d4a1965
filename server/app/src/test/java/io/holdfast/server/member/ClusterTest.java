package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.ClusterMember;
import io.holdfast.server.service.GrantedLease;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.LeaseTimeToLive;
import io.holdfast.server.service.Response;
import io.holdfast.server.transport.PeerFigures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members in one process, over loopback, with real logs and stores. */
@Tag("unit")
@Tag("slow")
class ClusterTest {
  @TempDir Path directory;

  /**
   * Adding a member needs connections that have stood for a while, also right after an election.
   */
  @Test
  void followersConnectToEachOtherWithoutTraffic() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_560)) {
      Member follower = cluster.member((cluster.awaitLeader() + 1) % TestCluster.SIZE);
      TestCluster.awaitTrue(
          "both peers",
          () -> follower.counters().peers().stream().filter(PeerFigures::connected).count() == 2);
    }
  }

  @Test
  void aNewLeaderAddsAMemberAtOnce() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_565)) {
      int leader = cluster.awaitLeader();
      Member heir = cluster.member((leader + 1) % TestCluster.SIZE);
      TestCluster.awaitTrue(
          "both peers",
          () -> heir.counters().peers().stream().filter(PeerFigures::connected).count() == 2);
      // Only connections older than five seconds count as healthy.
      Thread.sleep(5_200);

      await(cluster.member(leader).maintenance().moveLeader(heir.memberId()));
      await(heir.cluster().memberAdd(List.of("http://127.0.0.1:31569"), false));

      assertEquals(4, await(heir.cluster().memberList(false)).body().size());
    }
  }

  @Test
  void replicatesAndAnswersEverywhere() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_100)) {
      Response<CommandResult.Put> put = cluster.put(0, "a", "1");
      assertEquals("1", cluster.get(1, "a"));
      cluster.put(1, "a", "2");
      assertEquals("2", cluster.get(2, "a"));
      cluster.put(2, "a", "3");
      assertEquals("3", cluster.get(0, "a"));
      assertEquals(put.header().clusterId(), cluster.member(1).clusterId());
    }
  }

  @Test
  void goesOnWithoutItsLeaderAndTakesItBack() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_110)) {
      cluster.put(0, "before", "1");
      int leader = cluster.awaitLeader();
      int survivor = (leader + 1) % TestCluster.SIZE;
      cluster.stopMember(leader);
      cluster.put(survivor, "without", "2");
      assertEquals("1", cluster.get(survivor, "before"));
      cluster.startMember(leader);
      cluster.awaitJoined();
      assertEquals("2", cluster.get(leader, "without"));
      cluster.put(leader, "after", "3");
      assertEquals("3", cluster.get(survivor, "after"));
    }
  }

  @Test
  void handsTheLeadershipOverWhenItsLeaderStops() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_120)) {
      int leader = cluster.awaitLeader();
      int survivor = (leader + 1) % TestCluster.SIZE;
      long term = cluster.member(survivor).maintenance().status().header().raftTerm();
      cluster.stopMember(leader);
      int next = cluster.awaitLeader();
      assertTrue(next != leader);
      assertEquals(term + 1, cluster.member(survivor).maintenance().status().header().raftTerm());
    }
  }

  @Test
  void followersForwardKeepAlivesAndTimes() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_130)) {
      int follower = (cluster.awaitLeader() + 1) % TestCluster.SIZE;
      LeaseService leases = cluster.member(follower).leases();
      GrantedLease lease = TestCluster.await(leases.grant(0, 100)).body();
      assertEquals(100, lease.ttlSeconds());
      TestCluster.await(
          cluster
              .member(follower)
              .keyValues()
              .put(
                  new Command.Put(
                      Key.of("leased"),
                      TestCluster.bytes("x"),
                      lease.leaseId(),
                      false,
                      false,
                      false)));
      assertEquals(100, TestCluster.await(leases.keepAlive(lease.leaseId())).body());
      assertEquals(0, TestCluster.await(leases.keepAlive(lease.leaseId() + 1)).body());
      LeaseTimeToLive times = TestCluster.await(leases.timeToLive(lease.leaseId(), true)).body();
      assertEquals(100, times.grantedSeconds());
      assertTrue(times.remainingSeconds() > 90);
      assertEquals(1, times.keys().size());
      assertEquals(-1, TestCluster.await(leases.timeToLive(77, false)).body().remainingSeconds());
      TestCluster.await(leases.revoke(lease.leaseId()));
      assertEquals("(none)", cluster.get(follower, "leased"));
    }
  }

  @Test
  void showsEveryMembersClientUrls() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_140)) {
      for (int i = 0; i < TestCluster.SIZE; i++) {
        List<ClusterMember> members =
            TestCluster.await(cluster.member(i).cluster().memberList(true)).body();
        assertEquals(
            List.of("m0", "m1", "m2"), members.stream().map(ClusterMember::name).sorted().toList());
        assertTrue(members.stream().noneMatch(member -> member.clientUrls().isEmpty()));
      }
    }
  }

  @Test
  void movesItsLeader() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_150)) {
      int leader = cluster.awaitLeader();
      int target = (leader + 1) % TestCluster.SIZE;
      TestCluster.await(
          cluster.member(leader).maintenance().moveLeader(cluster.member(target).memberId()));
      assertEquals(target, cluster.awaitLeader());
      StoreException refusal =
          assertThrows(
              StoreException.class,
              () ->
                  TestCluster.await(
                      cluster
                          .member(leader)
                          .maintenance()
                          .moveLeader(cluster.member(leader).memberId())));
      assertEquals(EtcdError.NOT_LEADER, refusal.error());
    }
  }

  @Test
  void sendsItsStateToAMemberThatWasAwayForLong() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(
            directory, 31_160, builder -> builder.snapshotCount(100).snapshotCatchupEntries(10))) {
      int away = (cluster.awaitLeader() + 1) % TestCluster.SIZE;
      int leader = cluster.awaitLeader();
      GrantedLease lease = TestCluster.await(cluster.member(leader).leases().grant(0, 1000)).body();
      long installed = 0;
      // The log is cut behind the leader's back: how far, when the member returns, is up to the
      // disk.
      for (int absence = 0; absence < 10 && installed == 0; absence++) {
        cluster.stopMember(away);
        cluster.putMany(leader, 1000, 300);
        cluster.startMember(away);
        cluster.awaitJoined();
        assertEquals("value999", cluster.get(away, "key99"));
        installed = cluster.member(away).counters().snapshotsInstalledTotal();
      }
      assertEquals(1, installed);
      TestCluster.awaitTrue(
          "equal revisions",
          () ->
              cluster.member(away).counters().revision()
                  == cluster.member(leader).counters().revision());
      assertEquals(
          TestCluster.await(cluster.member(leader).maintenance().hashKv(0)).body().hash(),
          TestCluster.await(cluster.member(away).maintenance().hashKv(0)).body().hash());
      assertEquals(
          List.of(lease.leaseId()),
          TestCluster.await(cluster.member(away).leases().leases()).body());

      cluster.put(away, "after", "the snapshot");
      cluster.stopMember(away);
      cluster.startMember(away);
      cluster.awaitJoined();
      assertEquals("the snapshot", cluster.get(away, "after"));
      assertEquals("value999", cluster.get(away, "key99"));
      assertEquals(0, cluster.member(away).counters().snapshotsInstalledTotal());
    }
  }

  @Test
  void nobodyFoundsAnotherClusterBesideOneThatRuns() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_170)) {
      cluster.stopMember(2);
      MemberConfig elsewhere = anotherCluster(cluster);
      assertRefused(elsewhere, "which is already running: to join it, start it with");
      assertFalse(Files.exists(elsewhere.dataDirectory()), "nothing was written");
    }
  }

  @Test
  void aMemberOfAClusterThatNeverCameAboutIsToldSo() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_190)) {
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.stopMember(i);
      }
      MemberConfig elsewhere = anotherCluster(cluster);
      try (Member member = Member.start(elsewhere)) {
        cluster.startMember(0);
        cluster.startMember(1);
        cluster.put(0, "a", "1");
        assertEquals(0, member.health().leaderId());
        assertTrue(member.counters().appliedIndex() <= 1, "nothing but its own founding");
      }
      assertRefused(elsewhere, "to join that one, delete " + elsewhere.dataDirectory());
      cluster.startMember(2);
      cluster.awaitJoined();
      assertEquals("1", cluster.get(2, "a"));
    }
  }

  private MemberConfig anotherCluster(TestCluster cluster) {
    return cluster
        .config(2, directory.resolve("fresh"))
        .initialClusterToken("another-token")
        .build();
  }

  private static void assertRefused(MemberConfig config, String why) {
    StartupException refusal = assertThrows(StartupException.class, () -> Member.start(config));
    assertTrue(refusal.getMessage().contains(why), refusal.getMessage());
  }

  @Test
  void saysWhichAddressIsInUse() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_180)) {
      Path other = directory.resolve("other");
      MemberConfig same = cluster.config(1, other).build();
      StartupException refusal = assertThrows(StartupException.class, () -> Member.start(same));
      assertTrue(
          refusal.getMessage().startsWith("address 127.0.0.1:31181 is in use"),
          refusal.getMessage());
      assertTrue(refusal.getMessage().contains("--listen-peer-urls"), refusal.getMessage());
      assertFalse(Files.exists(other), "nothing was written");
    }
  }
}
