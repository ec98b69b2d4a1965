package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.token.SigningMethod;
import io.holdfast.server.token.TestIssuer;
import io.holdfast.server.token.TestKeys;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jose4j.keys.EllipticCurves;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A revoked token is rejected by every member, whatever its kind. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class SignOutClusterTest {
  private static final String PASSWORD = "a password";
  private static final AuthOptions SIMPLE = new AuthOptions(300, 4, Optional.empty());

  @TempDir Path directory;

  @Test
  void aSimpleTokenEndsEvenThroughAMemberThatHasForgottenIt() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(directory, 31_200, config -> config.auth(SIMPLE))) {
      enable(cluster);
      String kept = signIn(cluster);
      String first = signIn(cluster);
      signOutWhileWatching(cluster, first, kept);
      assertRejected(cluster, first.replace(".", ".0"));
      await(signOut(cluster, 2, first));

      String second = signIn(cluster);
      await(cluster.member(2).auth().catchUp());
      cluster.stopMember(2);
      cluster.startMember(2);
      cluster.awaitJoined();
      assertRejected(cluster, first);
      refused(EtcdError.INVALID_AUTH_TOKEN, () -> cluster.member(2).auth().recognize(second));
      await(put(cluster, 0, second));
      await(signOut(cluster, 2, second));
      assertRejected(cluster, second);
      await(put(cluster, 0, kept));
    }
  }

  @Test
  void signedAndExternalTokensStayRevokedAfterARestartAndASnapshot() throws Exception {
    try (TestIssuer issuer = new TestIssuer()) {
      AuthOptions options =
          new AuthOptions(
              300,
              4,
              0,
              Optional.of(TestKeys.options(directory, SigningMethod.ES256)),
              List.of(issuer.options()));
      try (TestCluster cluster =
          TestCluster.start(
              directory,
              31_205,
              config -> config.auth(options).snapshotCount(20).snapshotCatchupEntries(5))) {
        enable(cluster);
        String signed = signIn(cluster);
        String kept = signIn(cluster);
        String external = issuer.token("ann", "admins");
        String keptExternal = issuer.token("ann", "admins", "team");
        awaitIssuer(cluster, keptExternal);
        await(put(cluster, 0, withOtherSignature(signed)));
        await(put(cluster, 0, withOtherSignature(external)));
        signOutWhileWatching(cluster, external, keptExternal);
        refused(
            EtcdError.AUTHENTICATION_FAILED,
            () -> await(cluster.member(0).auth().authenticate("ann", external)));

        int missing = (cluster.awaitLeader() + 1) % TestCluster.SIZE;
        int other = (missing + 1) % TestCluster.SIZE;
        cluster.stopMember(missing);
        await(signOut(cluster, other, signed));
        truncateLogs(cluster, other, kept);
        cluster.startMember(missing);
        cluster.awaitJoined();
        cluster.stopMember(other);
        cluster.startMember(other);
        cluster.awaitJoined();

        awaitIssuer(cluster, keptExternal);
        for (String token : List.of(signed, external)) {
          assertRejected(cluster, token);
          assertRejected(cluster, withOtherSignature(token));
        }
        await(put(cluster, missing, kept));
        refused(EtcdError.INVALID_AUTH_TOKEN, () -> await(signOut(cluster, 0, kept + "x")));
      }
    }
  }

  @Test
  void itWaitsForTheUpgradeAndHoldsOnAMemberThatLags() throws Exception {
    try (TestCluster cluster =
        TestCluster.prepare(directory, 31_210, config -> config.auth(SIMPLE))) {
      cluster.startMember(2, Environments.atLevel(FeatureLevel.FLOOR));
      cluster.startMember(0);
      cluster.awaitLeader();
      await(cluster.member(0).auth().roleAdd(Caller.ANONYMOUS, "any"));
      cluster.startMember(1);
      cluster.awaitJoined();
      enable(cluster);
      String token = signIn(cluster);
      refused(EtcdError.NOT_CAPABLE, () -> await(signOut(cluster, 0, token)));

      AtomicBoolean deaf = new AtomicBoolean();
      cluster.stopMember(2);
      cluster.awaitLeader();
      cluster.startMember(2, Environments.losingMessagesWhile(deaf));
      cluster.awaitJoined();
      awaitTrue(
          "the level",
          () -> FeatureLevelTest.level(cluster.member(0)).includes(FeatureLevel.ACCESS_UPDATES));
      String later = signIn(cluster);
      await(cluster.member(2).auth().catchUp());
      await(put(cluster, 2, later));
      deaf.set(true);
      await(signOut(cluster, 0, later));
      CompletionStage<?> write = put(cluster, 2, later);
      deaf.set(false);
      assertThrows(StoreException.class, () -> await(write));
      await(cluster.member(0).auth().catchUp());
      assertEquals(2, cluster.member(0).context().applier().store().currentRevision());
    }
  }

  /** Signs out on one member, while both tokens have a watch on another. */
  private static void signOutWhileWatching(TestCluster cluster, String token, String kept)
      throws Exception {
    await(cluster.member(1).auth().catchUp());
    Sink ended = watch(cluster.member(1), token);
    Sink lasting = watch(cluster.member(1), kept);
    await(put(cluster, 1, token));
    awaitTrue("an event", () -> ended.has(WatchMessage.Events.class));
    awaitTrue("an event", () -> lasting.has(WatchMessage.Events.class));

    await(signOut(cluster, 0, token));

    assertRejected(cluster, token);
    lasting.messages.clear();
    await(put(cluster, 1, kept));
    awaitTrue("a later event", () -> lasting.has(WatchMessage.Events.class));
    assertTrue(ended.has(WatchMessage.Ended.class), ended.messages::toString);
    assertFalse(lasting.has(WatchMessage.Ended.class));
  }

  private static Sink watch(Member member, String token) {
    Sink sink = new Sink();
    member
        .watches()
        .open(() -> member.auth().recognize(token), sink)
        .create(WatchRequest.of(KeyRange.single(bytes("k")), 0));
    return sink;
  }

  private static void truncateLogs(TestCluster cluster, int number, String token) throws Exception {
    long index = cluster.member(number).context().applier().appliedIndex();
    for (int i = 0; i < 50; i++) {
      await(put(cluster, number, token));
    }
    for (int i = 0; i < TestCluster.SIZE; i++) {
      if (cluster.isRunning(i)) {
        Member member = cluster.member(i);
        member.context().node().makeRecoveryPoint();
        awaitTrue("a shorter log", () -> member.context().node().status().firstIndex() > index);
      }
    }
  }

  /** Waits until all members have the issuer's keys, so that a rejection has no other cause. */
  private static void awaitIssuer(TestCluster cluster, String token) throws Exception {
    for (int i = 0; i < TestCluster.SIZE; i++) {
      await(cluster.member(i).auth().catchUp());
      await(put(cluster, i, token));
    }
  }

  /** If (r, s) is a valid ECDSA signature, so is (r, -s). */
  private static String withOtherSignature(String token) {
    int start = token.lastIndexOf('.') + 1;
    byte[] signature = Base64.getUrlDecoder().decode(token.substring(start));
    BigInteger s = new BigInteger(1, Arrays.copyOfRange(signature, 32, 64));
    byte[] negated = EllipticCurves.P256.getOrder().subtract(s).setBit(256).toByteArray();
    System.arraycopy(negated, 1, signature, 32, 32);
    return token.substring(0, start)
        + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
  }

  private static void enable(TestCluster cluster) throws Exception {
    AuthService auth = cluster.member(0).auth();
    await(auth.userAdd(Caller.ANONYMOUS, "root", PASSWORD, false));
    await(auth.userGrantRole(Caller.ANONYMOUS, "root", "root"));
    await(auth.enable(Caller.ANONYMOUS));
  }

  private static String signIn(TestCluster cluster) throws Exception {
    return await(cluster.member(0).auth().authenticate("root", PASSWORD)).body();
  }

  private static CompletionStage<Void> signOut(TestCluster cluster, int number, String token) {
    return cluster.member(number).auth().signOut(token, Origin.UNKNOWN);
  }

  private static CompletionStage<?> put(TestCluster cluster, int number, String token) {
    Member member = cluster.member(number);
    return member
        .keyValues()
        .as(member.auth().recognize(token))
        .put(Command.Put.of(Key.of("k"), bytes("v")));
  }

  private static void assertRejected(TestCluster cluster, String token) throws Exception {
    for (int i = 0; i < TestCluster.SIZE; i++) {
      AuthService auth = cluster.member(i).auth();
      await(auth.catchUp());
      refused(EtcdError.INVALID_AUTH_TOKEN, () -> auth.recognize(token));
    }
  }

  private static void refused(EtcdError error, Executable action) {
    assertEquals(error, assertThrows(StoreException.class, action).error());
  }

  private static final class Sink implements WatchSink {
    final List<WatchMessage> messages = new CopyOnWriteArrayList<>();

    boolean has(Class<? extends WatchMessage> type) {
      return messages.stream().anyMatch(type::isInstance);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void deliver(WatchMessage message) {
      messages.add(message);
    }
  }
}
