package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.UploadRequest;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.app.AuthFlags;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.token.TestIssuer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The issuer and subject of a token identify the author of a draft, whatever name it gives. */
@Tag("unit")
@Timeout(120)
class OidcAuthorsTest {
  private static final String OWN = "their own draft";
  private static final List<Connection> CONNECTIONS = new ArrayList<>();

  @TempDir static Path directory;
  private static TestIssuer issuer;
  private static LiveMember member;
  private static Teams teams;

  @BeforeAll
  static void start() throws Exception {
    issuer = new TestIssuer();
    member =
        LiveMember.start(
            directory,
            AuthFlags.read(
                Map.of(
                    "bcrypt-cost", "4",
                    "oidc-issuer-url", issuer.address().toString(),
                    "oidc-client-id", "holdfast",
                    "oidc-username-claim", "email",
                    "oidc-groups-claim", "realm.groups",
                    "oidc-group-roles", "shop=shop,bank=bank")));
    teams = new Teams(new SchemaStore(member));
    for (String role : List.of("shop", "bank")) {
      teams.root().roles().add(role);
      KeyRange keys = KeyRange.prefix("config/" + role + "/");
      teams.root().roles().grantPermission(role, Permission.readWrite(keys));
    }
    teams.protect("config/shop/");
  }

  @AfterAll
  static void stop() throws Exception {
    CONNECTIONS.forEach(Connection::close);
    teams.close();
    issuer.close();
  }

  private static String token(String subject, String email, String group) throws JoseException {
    return issuer.token(subject, List.of(group), claims -> claims.setClaim("email", email));
  }

  private static Rollouts as(String subject, String email) throws JoseException {
    return as(subject, email, "shop");
  }

  private static Rollouts as(String subject, String email, String group) throws JoseException {
    Properties login = new Properties();
    login.setProperty("user", email);
    login.setProperty("password", token(subject, email, group));
    Connection connection =
        Drivers.connect(
            "etcd://" + teams.endpoint() + "?connectTimeout=60s&requestTimeout=60s", login);
    CONNECTIONS.add(connection);
    return Administration.of(connection).rollouts();
  }

  private static void draft(Rollouts author, String name) {
    author.create(Teams.draft(name, "config/shop/" + name, "1"));
  }

  @Test
  void theAuthorCannotReviewUnderAnotherName() throws Exception {
    Rollouts ann = as("1", "ann@example.com");
    draft(ann, "renamed");
    for (String email : List.of("Ann@example.com", "ann.miller@example.org")) {
      Rollouts renamed = as("1", email);
      assertRefused(OWN, () -> renamed.approve("renamed", ""));
      assertRefused(OWN, () -> renamed.reject("renamed", "", "no"));
    }
    Reviewing.approve(as("2", "bob@example.com"), "renamed");
    assertEquals(Rollout.State.COMPLETED, ann.start("renamed", Plan.AT_ONCE).state());
  }

  @Test
  void theAuthorIsStillKnownAfterAReview() throws Exception {
    draft(as("1", "ann@example.com"), "reviewed");
    Rollouts bob = as("2", "bob@example.com");
    Reviewing.approve(bob, "reviewed");
    bob.reject("reviewed", "", "no");
    Rollouts renamed = as("1", "ann.miller@example.org");
    assertRefused(OWN, () -> renamed.approve("reviewed", ""));
  }

  /** Some providers give a user another subject for each client, such as the console. */
  @Test
  void anotherSubjectWithTheAuthorsNameCannotApprove() throws Exception {
    draft(as("1", "ann@example.com"), "namesake");
    for (String email : List.of("ann@example.com", "ANN@example.com")) {
      Rollouts namesake = as("3", email);
      assertRefused(OWN, () -> namesake.approve("namesake", ""));
    }
  }

  @Test
  void aTokenWithoutASubjectIsComparedByNameInAnyCase() throws Exception {
    draft(as(null, "ann@example.com"), "unnamed");
    Rollouts capital = as(null, "Ann@example.com");
    assertRefused(OWN, () -> capital.approve("unnamed", ""));
    Reviewing.approve(as(null, "bob@example.com"), "unnamed");
  }

  /** A member below feature level 7 lets the author approve, and writes no subjects. */
  @Test
  void anApprovalWithoutSubjectsCountsUnlessItHasTheAuthorsName() throws Exception {
    Rollouts ann = as("1", "ann@example.com");
    for (String name : List.of("by-bob", "by-ann")) {
      draft(ann, name);
      Reviewing.approve(as("2", "bob@example.com"), name);
    }
    storeWithoutSubjects("by-bob", "bob@");
    storeWithoutSubjects("by-ann", "Ann@");
    assertEquals(Rollout.State.COMPLETED, ann.start("by-bob", Plan.AT_ONCE).state());
    assertRefused("no longer counts", () -> ann.start("by-ann", Plan.AT_ONCE));
  }

  private static void storeWithoutSubjects(String name, String approver) throws Exception {
    Key key = RolloutKeys.record(name);
    String record = teams.as("root").get(key.toString()).orElseThrow().value().asUtf8();
    // Such a member writes no deadline and no events either.
    String earlier =
        record
            .replaceAll("\"(deadline|events)\":", "\"no-$1\":")
            .replaceAll(",\"(authorSubject|subject)\":\"\\w*\"", "");
    assertNotEquals(record, earlier);
    member
        .served()
        .useCases()
        .keyValues()
        .as(Caller.CLUSTER)
        .writing(Set.of(Exemption.APPROVED), "", note -> {})
        .put(Command.Put.of(key, earlier.replace("bob@", approver).getBytes(UTF_8)))
        .toCompletableFuture()
        .get();
  }

  @Test
  void localUsersWhoseNamesDifferInCaseAreTwoUsers() {
    Rollouts lower = teams.add("kim", "config/shop/");
    draft(lower, "local");
    Reviewing.approve(teams.add("Kim", "config/shop/"), "local");
    assertEquals(Rollout.State.COMPLETED, lower.start("local", Plan.AT_ONCE).state());
  }

  @Test
  void onlyTheSubjectSeesItsDraftWithoutPermissionOnItsKeys() throws Exception {
    draft(as("4", "eve@example.com"), "private");
    Rollouts successor = as("5", "eve@example.com", "bank");
    assertEquals(List.of(), successor.list(""));
    assertRefused("permission denied", () -> successor.get("private"));
    Rollouts renamed = as("4", "eve.smith@example.com", "bank");
    assertEquals(List.of("private"), renamed.list("").stream().map(Rollout::name).toList());
  }

  @Test
  void anUploadBelongsToItsSubject() throws Exception {
    UploadRequest.Builder part =
        UploadRequest.newBuilder()
            .addChanges(KeyChange.newBuilder().setKey(ByteString.copyFromUtf8("config/shop/a")));
    long id = upload("1", "ann@example.com", part);
    part.setUploadId(id).setPart(1);
    String refusal =
        assertThrows(StatusRuntimeException.class, () -> upload("3", "ann@example.com", part))
            .getMessage();
    assertTrue(refusal.contains("the upload has expired"), refusal);
    assertEquals(id, upload("1", "Ann@example.com", part));
  }

  private static long upload(String subject, String email, UploadRequest.Builder part)
      throws JoseException {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token(subject, email, "shop"));
    return RolloutsGrpc.newBlockingStub(member.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .upload(part.build())
        .getUploadId();
  }
}
