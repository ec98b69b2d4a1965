package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.token.TestIssuer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** People whom another issuer names, and what the store lets them do. */
@Tag("unit")
@Timeout(120)
class OutsideUsersTest {
  @TempDir Path directory;
  private final Caller nobody = Caller.ANONYMOUS;
  private final AtomicLong ahead = new AtomicLong();
  private TestIssuer issuer;
  private Member member;

  @BeforeEach
  void start() throws Exception {
    issuer = new TestIssuer();
    member =
        Member.start(
            MemberConfig.builder("default", directory)
                .auth(new AuthOptions(300, 4, 0, Optional.empty(), List.of(issuer.options())))
                .build(),
            Environments.aheadBy(ahead));
    await(member.joined());
    await(member.auth().roleAdd(nobody, "shop"));
    await(
        member
            .auth()
            .roleGrantPermission(
                nobody, "shop", new Permission(KeyRange.prefix("shop/"), AccessKind.READ_WRITE)));
    await(member.auth().userAdd(nobody, "root", "geheim", false));
    await(member.auth().userGrantRole(nobody, "root", "root"));
    await(member.auth().enable(nobody));
    await(member.auth().catchUp());
  }

  @AfterEach
  void close() {
    member.close();
    issuer.close();
  }

  private Caller caller(String user, String... groups) throws Exception {
    return member.auth().recognize(issuer.token(user, groups));
  }

  private void put(Caller caller, String key) throws Exception {
    await(member.keyValues().as(caller).put(Command.Put.of(Key.of(key), bytes("1"))));
  }

  private void refused(Caller caller, String key) {
    assertEquals(
        EtcdError.PERMISSION_DENIED,
        assertThrows(StoreException.class, () -> put(caller, key)).error());
  }

  @Test
  void theyMayDoWhatTheirGroupsRolesMay() throws Exception {
    put(caller("ann", "team"), "shop/a");
    refused(caller("ann", "team"), "other");
    refused(caller("ann"), "shop/a");
    refused(caller("ann", "strangers"), "shop/a");
    put(caller("eve", "admins"), "other");
    await(member.auth().userAdd(caller("eve", "admins"), "new", "password", false));
    assertThrows(
        StoreException.class,
        () -> await(member.auth().userAdd(caller("ann", "team"), "more", "password", false)));
  }

  @Test
  void nobodyOutsideIsTakenForAUserOfTheStore() throws Exception {
    refused(caller("root"), "shop/a");
    await(member.auth().userAdd(caller("eve", "admins"), "oidc:ann", "", true));
    await(member.auth().userGrantRole(caller("eve", "admins"), "oidc:ann", "shop"));
    put(caller("ann"), "shop/a");
  }

  @Test
  void anIdleMemberFetchesTheKeysHourlyAndRetriesAFailure() throws Exception {
    NumericDate tomorrow = NumericDate.fromSeconds(NumericDate.now().getValue() + 86_400);
    String token = issuer.token("ann", List.of("team"), all -> all.setExpirationTime(tomorrow));
    member.auth().recognize(token);
    issuer.changeKey();
    issuer.status = 500;
    awaitFetchAfter(61);
    member.auth().recognize(token);

    issuer.status = 200;
    awaitFetchAfter(2);
    assertEquals(
        EtcdError.INVALID_AUTH_TOKEN,
        assertThrows(StoreException.class, () -> member.auth().recognize(token)).error());
  }

  private void awaitFetchAfter(long minutes) throws Exception {
    int before = issuer.requests.get();
    ahead.addAndGet(TimeUnit.MINUTES.toNanos(minutes));
    TestCluster.awaitTrue("the member asks the issuer", () -> issuer.requests.get() > before);
    await(member.issuer().orElseThrow().settled());
  }

  @Test
  void aRoleThatChangesCountsAtOnce() throws Exception {
    Caller ann = caller("ann", "team");
    await(
        member
            .auth()
            .roleRevokePermission(caller("eve", "admins"), "shop", KeyRange.prefix("shop/")));
    assertEquals(
        EtcdError.AUTH_REVISION_OLD,
        assertThrows(StoreException.class, () -> put(ann, "shop/a")).error());
    refused(caller("ann", "team"), "shop/a");
  }

  /** As clients do that know users and passwords only. */
  @Test
  void aTokenIsTakenForThePassword() throws Exception {
    String token = issuer.token("ann", "team");
    for (String name : List.of("ann", "oidc:ann")) {
      put(member.auth().recognize(await(member.auth().authenticate(name, token)).body()), "shop/a");
    }
    for (String name : List.of("root", "bob")) {
      assertEquals(
          EtcdError.AUTHENTICATION_FAILED,
          assertThrows(StoreException.class, () -> await(member.auth().authenticate(name, token)))
              .error());
    }
  }

  @Test
  void aTokenOfTheStoreIsStillGood() throws Exception {
    String token = await(member.auth().authenticate("root", "geheim")).body();
    put(member.auth().recognize(token), "other");
  }
}
