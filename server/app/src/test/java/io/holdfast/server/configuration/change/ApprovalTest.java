package io.holdfast.server.configuration.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Privilege;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.audit.AuditLog;
import io.holdfast.server.audit.AuditQuery;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.logfile.LogRotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** An author cannot approve their own draft, or avoid the approval. */
@Tag("unit")
@Timeout(120)
class ApprovalTest {
  private static final String SHOP = "config/shop/";
  private static final String REQUIRED = "approval required";
  private static final Map<String, Connection> CONNECTIONS = new HashMap<>();

  @TempDir static Path directory;
  private static AuditLog audit;
  private static SchemaStore store;

  @BeforeAll
  static void start() throws Exception {
    audit =
        AuditLog.open(
            directory.resolve("audit.log"),
            new LogRotation(1 << 20, 0, Duration.ZERO, false, false));
    store = new SchemaStore(directory.resolve("data"), audit);
    store.put(SHOP + "kept", "1");
    addUser("author", "");
    addUser("reviewer", "config/");
    addUser("colleague", "config/");
    addUser("oncall", "config/");
    addUser("stranger", "config/other/");
    addUser("root", "none/");
    Administration all = Administration.of(store.connection());
    all.roles().extensions().grantPrivileges("oncall", Set.of(Privilege.EMERGENCY_WRITE));
    all.users().grantRole("author", "reviewer");
    all.users().enableAuthentication();
    rollouts("root").requireApproval(new ApprovalRule(SHOP, Optional.of("reviewer")));
  }

  private static void addUser(String name, String prefix) {
    Administration all = Administration.of(store.connection());
    all.users().add(name, name.toCharArray());
    all.roles().add(name);
    all.roles().grantPermission(name, Permission.readWrite(KeyRange.prefix(prefix)));
    all.users().grantRole(name, name);
  }

  @AfterAll
  static void stop() throws Exception {
    CONNECTIONS.values().forEach(Connection::close);
    store.close();
    audit.close();
  }

  /** A name that ends with an exclamation mark asks for emergency writes. */
  private static Connection as(String user) {
    return CONNECTIONS.computeIfAbsent(
        user, name -> store.connect(name.replace("!", ""), "&emergency=" + name.endsWith("!")));
  }

  private static Rollouts rollouts(String user) {
    return Administration.of(as(user)).rollouts();
  }

  private static Rollout draft(String user, String name, String value) {
    return rollouts(user)
        .create(new Draft(name, SHOP, "", List.of(KeyChange.put(SHOP + name, value)), true));
  }

  private static void assertDenied(String text, Executable call) {
    HoldfastException refused = assertThrows(HoldfastException.class, call);
    assertEquals(ErrorState.PERMISSION_DENIED, refused.errorState(), refused.getMessage());
    assertTrue(refused.getMessage().contains(text), refused.getMessage());
  }

  @Test
  void everyDirectWriteIsRefusedEvenForRoot() {
    PutRequest put = PutRequest.of(SHOP + "kept", "2");
    TxnRequest hidden =
        new TxnRequest(List.of(Compare.missing(put.key())), List.of(), List.of(TxnRequest.of(put)));
    for (String user : List.of("author", "root")) {
      Connection own = as(user);
      for (Executable write :
          List.<Executable>of(
              () -> own.put(put),
              () -> own.put("config/shop,prod/kept", "2"),
              () -> own.put(SHOP + "kept\0content-type", "application/yaml"),
              () -> own.txn(TxnRequest.of(hidden)),
              () -> own.delete(DeleteRequest.of(KeyRange.single(SHOP + "kept"))),
              () -> own.delete(DeleteRequest.of(KeyRange.prefix(""))),
              () -> rollouts(user).apply(List.of(KeyChange.delete(SHOP + "kept"))))) {
        assertDenied(REQUIRED, write);
      }
      assertDenied("reserved key", () -> own.put(RolloutKeys.RECORDS + "forged", "{}"));
      assertDenied(
          "reserved key", () -> own.delete(DeleteRequest.of(KeyRange.prefix("holdfast/"))));
      own.put("config/shopping/free", "1");
    }
    assertDenied("permission denied", () -> rollouts("author").removeApproval(SHOP));
    assertEquals("1", as("root").get(SHOP + "kept").orElseThrow().value().asUtf8());
  }

  @Test
  void onlyRootMayRewriteAValueAsItIs() {
    PutRequest rewrite =
        PutRequest.of(Bytes.utf8(SHOP + "kept"), Bytes.EMPTY).keepingValue().keepingLease();
    assertDenied(REQUIRED, () -> as("author").put(rewrite));
    as("root").put(rewrite);
  }

  @Test
  void anApprovalIsAnotherReviewersAndHoldsForOneVersion() {
    Rollout first = draft("author", "a", "1");
    assertTrue(first.draft().needsApproval());
    assertDenied(REQUIRED, () -> rollouts("author").start("a", Plan.AT_ONCE));
    assertDenied("their own draft", () -> rollouts("author").approve("a", ""));
    assertDenied("needs the role reviewer", () -> rollouts("colleague").approve("a", ""));
    assertDenied("permission denied", () -> rollouts("stranger").approve("a", ""));
    rollouts("reviewer").approve("a", first.draft().id());

    Rollout second = draft("author", "a", "2");
    assertDenied(REQUIRED, () -> rollouts("author").start("a", Plan.AT_ONCE));
    assertEquals(
        ErrorState.WRONG_STATE,
        assertThrows(
                HoldfastException.class,
                () -> rollouts("reviewer").approve("a", first.draft().id()))
            .errorState());
    rollouts("reviewer").approve("a", second.draft().id());
    rollouts("author").start("a", Plan.AT_ONCE);
    assertEquals("2", as("root").get(SHOP + "a").orElseThrow().value().asUtf8());

    assertEquals(Rollout.State.DRAFT, rollouts("author").revert("a", false).state());
    assertTrue(as("root").get(SHOP + "a").isPresent());
  }

  @Test
  void aTenantsDefaultTtlGivesNoLeaseToRevoke() {
    Administration root = Administration.of(as("root"));
    root.tenants()
        .set(
            new Tenant(
                "ttl",
                Bytes.utf8("config/ttl/"),
                "author",
                TenantQuotas.NONE,
                Duration.ofHours(1)));
    as("author").put("config/ttl/a", "1");
    root.rollouts().requireApproval(new ApprovalRule("config/ttl/", Optional.empty()));
    long lease = as("author").get("config/ttl/a").orElseThrow().leaseId();
    assertDenied(REQUIRED, () -> Administration.of(as("author")).leases().revoke(lease));
  }

  @Test
  void aRuleAlsoHoldsForARolloutThatIsInProgress() {
    Reports reports = new Reports(as("root"), "late");
    reports.announce("1");
    Rollouts author = rollouts("author");
    author.create(Draft.of("late", "config/late/", "", KeyChange.put("config/late/a", "1")));
    author.start("late", new Plan("1", Duration.ZERO, Duration.ofHours(1)));
    rollouts("root").requireApproval(new ApprovalRule("config/late/", Optional.empty()));
    assertDenied(REQUIRED, () -> author.promote("late"));
    Rollout ended = reports.await("late", true, one -> !one.state().isActive());
    assertEquals(Rollout.State.ROLLED_BACK, ended.state());
  }

  @Test
  void rootCannotApproveItsOwnDraft() {
    draft("root", "b", "1");
    assertDenied("their own draft", () -> rollouts("root").approve("b", ""));
  }

  @Test
  void aDraftForAWiderTargetNeedsTheApprovalToo() {
    rollouts("author").create(Draft.of("wide", "config/", "", KeyChange.put(SHOP + "w", "1")));
    assertDenied(REQUIRED, () -> rollouts("author").start("wide", Plan.AT_ONCE));
  }

  @Test
  void aStrangerSeesAndChangesNothing() {
    String id = draft("author", "c", "1").draft().id();
    Rollouts stranger = rollouts("stranger");
    assertEquals(List.of(), stranger.list(""));
    stranger.create(
        new Draft("c", "config/other/", "", List.of(KeyChange.put("config/other/a", "1")), true));
    stranger.delete("c");
    assertEquals(id, rollouts("author").get("c").orElseThrow().draft().id());
    assertEquals(List.of(), stranger.overlay(id).changes());
    assertEquals(List.of(), stranger.approvalRules());
    for (Executable call :
        List.<Executable>of(
            () -> stranger.get("c"),
            () -> stranger.diff("c", true),
            () -> stranger.delete("c"),
            () -> stranger.abort("c", ""),
            () -> draft("stranger", "d", "1"))) {
      assertDenied("permission denied", call);
    }
  }

  @Test
  void anEmergencyNeedsThePrivilegeAndIsAudited() {
    draft("oncall", "e", "1");
    assertDenied("emergency-write", () -> as("author!").put(SHOP + "e2", "1"));
    assertDenied("emergency-write", () -> rollouts("author!").start("e", Plan.AT_ONCE));
    assertDenied(REQUIRED, () -> as("oncall").put(SHOP + "e2", "1"));
    as("oncall!").put(SHOP + "e2", "1");
    rollouts("oncall!").start("e", Plan.AT_ONCE);
    AuditQuery query =
        new AuditQuery(
            Optional.of(io.holdfast.server.mvcc.KeyRange.prefix(SHOP + "e")),
            "oncall",
            0,
            Long.MAX_VALUE,
            false,
            0,
            100);
    assertEquals(
        List.of(
            "KV/Put holdfast: approval required", "KV/Put+emergency ", "Rollouts/Start+emergency "),
        audit.read(query).records().stream()
            .map(line -> line.origin().call() + " " + line.refusal())
            .toList());
  }
}
