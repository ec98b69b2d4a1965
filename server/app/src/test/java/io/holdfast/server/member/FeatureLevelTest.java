package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.MemberDirectory;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.AuthService;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster may use follows from its log, not from who is reachable. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class FeatureLevelTest {
  private static final Caller NOBODY = Caller.ANONYMOUS;

  @TempDir Path directory;

  @Test
  void anIncludedRoleHoldsWhenOnlyAQuorumReturns() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_510)) {
      AuthService auth = cluster.member(0).auth();
      await(auth.userAdd(NOBODY, "root", "", true));
      await(auth.userGrantRole(NOBODY, "root", "root"));
      await(auth.userAdd(NOBODY, "alice", "", true));
      includeARole(auth);
      Permission all = new Permission(KeyRange.prefix(bytes("k")), AccessKind.READ_WRITE);
      await(auth.roleGrantPermission(NOBODY, "inner", all));
      await(auth.userGrantRole(NOBODY, "alice", "outer"));
      await(auth.enable(NOBODY));
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.stopMember(i);
      }
      cluster.startMember(0);
      cluster.startMember(1);
      cluster.awaitJoined();
      Member member = cluster.member(1);
      Caller alice = member.auth().certified("alice");
      Command.Put put = Command.Put.of(Key.of("k"), bytes("v"));
      assertEquals(2, await(member.keyValues().as(alice).put(put)).header().revision());
      assertEquals(FeatureLevel.LATEST, level(member));
    }
  }

  @Test
  void twoOfThreeNewMembersHaveEveryFeature() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(directory, 31_520)) {
      cluster.startMember(0);
      cluster.startMember(1);
      cluster.awaitLeader();
      includeARole(cluster.member(1).auth());
      assertEquals(FeatureLevel.LATEST, level(cluster.member(1)));
      await(cluster.member(1).auth().userAdd(NOBODY, "ada", "ｓｅｃｒｅｔ", false));
    }
  }

  @Test
  void aMemberBelowTheFloorIsNoPartOfAQuorumUntilItIsUpgraded() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(directory, 31_530)) {
      cluster.startMember(0);
      cluster.startMember(2, Environments.atLevel(FeatureLevel.PRECONDITIONS));
      assertThrows(StoreException.class, () -> cluster.get(2, "k"));
      assertEquals(0, cluster.member(0).health().leaderId());
      cluster.startMember(1);
      await(cluster.member(0).joined());
      cluster.put(0, "k", "meanwhile");
      assertEquals(0, cluster.member(2).health().leaderId());
      cluster.stopMember(2);
      cluster.startMember(2);
      await(cluster.member(2).joined());
      assertEquals("meanwhile", cluster.get(2, "k"));
    }
  }

  @Test
  void rolesAreUpdatedOnlyOnceAllMembersAreUpgraded() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(directory, 31_535)) {
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.startMember(i, Environments.atLevel(FeatureLevel.FLOOR));
      }
      cluster.awaitJoined();
      AuthService auth = cluster.member(0).auth();
      await(auth.userAdd(NOBODY, "ada", "", true));
      Executable update =
          () -> await(auth.userUpdateRoles(NOBODY, "ada", List.of(), List.of("root")));
      assertEquals(
          EtcdError.UPGRADE_UNFINISHED, assertThrows(StoreException.class, update).error());
    }
  }

  /** An earlier release applies the record without effect, and leaves it out of its snapshots. */
  @Test
  void aMemberThatLacksTheRecordGetsItAtItsStart() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(
            directory, 31_830, config -> config.snapshotCount(20).snapshotCatchupEntries(5))) {
      int follower = (cluster.awaitLeader() + 1) % TestCluster.SIZE;
      Member member = cluster.member(follower);
      awaitTrue("a level", () -> level(member) == FeatureLevel.LATEST);
      CompletableFuture.runAsync(() -> removeRecord(member), member.context().node()::execute)
          .get();
      cluster.putMany(follower, 50, 1);
      member.context().node().makeRecoveryPoint();
      awaitTrue(
          "a log without the record", () -> member.context().node().status().firstIndex() > 20);
      cluster.stopMember(follower);
      cluster.startMember(follower);
      awaitTrue("the level again", () -> level(cluster.member(follower)) == FeatureLevel.LATEST);
    }
  }

  private static void removeRecord(Member member) {
    member.context().applier().backend().bucket(MemberDirectory.BUCKET).remove(new byte[] {'f'});
  }

  private static void includeARole(AuthService auth) throws Exception {
    await(auth.roleAdd(NOBODY, "inner"));
    await(auth.roleAdd(NOBODY, "outer"));
    await(auth.roleInclude(NOBODY, "outer", "inner"));
  }

  static FeatureLevel level(Member member) {
    return member.context().applier().members().featureLevel();
  }
}
