package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Previews;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.member.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An approval is for what the approver saw. Each test has a root of its own, with the application
 * {@code shop} and a rule for its profile {@code prod}.
 */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ApprovedEffectTest {
  private static final String ENDED = "the approval by bob has ended";
  private static final String OVERRIDE = "shop/limit=50 shop,prod/limit=100";
  private static final AtomicInteger ROOTS = new AtomicInteger();

  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts ann;
  private static Rollouts bob;
  private static Connection editor;

  private String root;
  private String name;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    ann = teams.add("ann", "t");
    bob = teams.add("bob", "t");
    editor = teams.as("ann");
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  @BeforeEach
  void chooseRoot() {
    name = "t" + ROOTS.incrementAndGet();
    root = name + "/config/";
  }

  /** Each word is a key below the root with its value, or alone for a deletion. */
  private List<KeyChange> changes(String words) {
    return Arrays.stream(words.split(" ", -1))
        .map(word -> (root + word).split("=", 2))
        .map(
            one ->
                one.length == 1
                    ? KeyChange.delete(one[0])
                    : KeyChange.put(one[0], one[1].replace(';', '\n')))
        .toList();
  }

  /** Writes directly. In the shared layer it skips the approval, which most values there need. */
  private void write(String words) {
    for (KeyChange change : changes(words)) {
      Connection writer =
          change.key().toString().contains("/application") ? teams.inEmergency() : editor;
      change
          .value()
          .ifPresentOrElse(
              value -> writer.put(change.key(), value.bytes()), () -> writer.delete(change.key()));
    }
  }

  /** Returns the draft's ID. */
  private String propose(String stored, String drafted) {
    write(stored);
    teams.protect(root + "shop,prod/");
    return create(name, "shop/", drafted);
  }

  private String create(String title, String target, String drafted) {
    return ann.create(new Draft(title, root + target, "", changes(drafted), false)).draft().id();
  }

  private static Previews previews() {
    return Administration.of(editor).previews();
  }

  private Rollout status() {
    return bob.get(name).orElseThrow();
  }

  private void runInstance() {
    String report =
        "{'format':1,'id':'a%s','prefixes':['%2$sshop,prod/','%2$sshop/','%2$sapplication/']}"
            .formatted(name.substring(1), root);
    teams.as("root").put(RolloutKeys.INSTANCES + "shop/" + name, report.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        OVERRIDE + " | shop,prod/limit | shop/limit=999999",
        OVERRIDE + " application/limit=999999 | shop,prod/limit | shop/limit",
        "application/limit=50 shop,prod/limit=100 | shop,prod/limit | application/limit=999999",
        "application/limit=50 shop,prod/limit=100 | shop,prod/limit | application,prod/limit=9",
        "shop/a.properties=limit=50 shop,prod/limit=1 | shop,prod/limit | shop/a.properties=limit=9",
        "shop/a.properties=limit=50 shop,prod/limit=1 | shop,prod/limit | shop/b.properties=limit=9",
        "application/host=a | shop,prod/url=${host} | application/host=b",
        "application/other=a | shop,prod/url=${host:a} | application/host=b",
        "application/host=${a} application/a=1 | shop,prod/url=${host} | application/a=2",
        "application/my-host=a | shop,prod/url=${my-host} | application,prod/myHost=b",
        "application/url=a | shop,prod/host=b | application/url=${host}",
        "application/l[0]=a shop,prod/l[0]=b | shop,prod/l[0] | application/l[1]=c"
      })
  void aChangeOfTheEffectEndsTheApproval(String stored, String drafted, String written) {
    bob.approve(name, propose(stored, drafted));
    write(written);

    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
    assertTrue(status().draft().needsApproval());
    assertEquals(Optional.empty(), status().draft().approver());
    assertEquals(Optional.empty(), ann.list(root + "shop/").get(0).draft().approver());
    bob.approve(name, status().draft().id());
    assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        OVERRIDE + " | shop,prod/limit | shop,dev/limit=1 shop,qa/limit=2 other/limit=3",
        OVERRIDE + " | shop,prod/limit | application/limit=1 application/pool=${size}",
        OVERRIDE + " | shop,prod/limit | shop/limit=999999 shop/limit=50",
        OVERRIDE + " | shop,prod/limit=80 | shop/limit=999999",
        OVERRIDE + " | shop,prod/limit shop,dev/url=${limit} | shop,dev/limit=1",
        "application/a.properties=a=1;b=1 | shop,prod/c=${a} | application/a.properties=a=1;b=2"
      })
  void aChangeOfSomethingElseLeavesItValid(String stored, String drafted, String written) {
    bob.approve(name, propose(stored, drafted));
    write(written);
    assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
  }

  @Test
  void theIdThatWasReviewedStandsForTheEffect() {
    String created = propose(OVERRIDE, "shop,prod/limit");
    assertEquals(created, status().draft().id());
    write("shop/limit=999999");
    assertRefused("review it again", () -> bob.approve(name, created));

    String changed = status().draft().id();
    assertTrue(bob.plan(name + "@" + created, Options.DEFAULT).toString().contains(changed));
    assertFalse(bob.plan(name + "@" + changed, Options.DEFAULT).toString().contains(changed));
    write("shop/limit=7");
    assertRefused("review it again", () -> bob.approve(name + "@" + changed, ""));
    assertNotEquals(changed, status().draft().id());
    Reviewing.approve(bob, name);
    assertEquals(Rollout.State.COMPLETED, ann.start(name + "@" + created, Plan.AT_ONCE).state());
  }

  @Test
  void aWriteDuringTheStagesRollsBackFirst() {
    bob.approve(name, propose(OVERRIDE, "shop,prod/limit"));
    runInstance();
    ann.start(name, Teams.WAITING);
    write("shop,dev/limit=1 application/limit=2");
    assertEquals(Rollout.State.RUNNING, status().state());

    write("shop/limit=999999");
    assertEquals(Rollout.State.ROLLED_BACK, status().state());
    Connection all = teams.as("root");
    assertTrue(
        all.get(RolloutKeys.RECORDS + name).orElseThrow().modRevision()
            < all.get(root + "shop/limit").orElseThrow().modRevision());
    assertRefused(ENDED, () -> ann.start(name, Teams.WAITING));
  }

  @Test
  void aWriteThatIsNotAppliedLeavesTheRolloutRunning() {
    bob.approve(name, propose(OVERRIDE, "shop,prod/limit"));
    runInstance();
    ann.start(name, Teams.WAITING);
    PutRequest seed = PutRequest.of(root + "shop/limit", "9");
    assertFalse(
        editor
            .txn(new TxnRequest(List.of(Compare.missing(seed.key())), List.of(seed), List.of()))
            .succeeded());
    RangeRequest future = RangeRequest.of(KeyRange.single(seed.key())).atRevision(1L << 40);
    assertRefused(
        "future revision",
        () -> editor.txn(new TxnRequest(List.of(), List.of(seed, future), List.of())));
    assertRefused("lease not found", () -> editor.put(seed.withLease(1234)));
    String preview =
        previews().preview(List.of(changes("shop/limit=9")), Preview.Options.DEFAULT).toString();
    assertTrue(preview.contains("this rolls back the approved rollout " + name), preview);
    assertEquals(Rollout.State.RUNNING, status().state());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"shop,prod/limit | shop/limit", "shop,prod/url=${host} | application/host"})
  void aLeaseIsPartOfTheEffect(String drafted, String leased) {
    bob.approve(name, propose(OVERRIDE + " application/host=50", drafted));
    try (Lease lease = editor.lease(Duration.ofHours(1), (reason, deadline) -> {})) {
      teams.inEmergency().put(PutRequest.of(root + leased, "50").withLease(lease.id()));
      assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
      String plan = bob.plan(name, Options.DEFAULT).toString();
      assertTrue(plan.contains("depends on a key with a lease"), plan);

      Reviewing.approve(bob, name);
      write("application/a.properties=other=1");
      assertFalse(status().draft().needsApproval());
      write("application/a.properties=limit=999999;host=999999");
      assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
      write(leased);
    }
  }

  @Test
  void anApproverCannotChooseTheEffectOfAnotherUsersDraft() {
    propose(OVERRIDE, "shop,prod/limit");
    teams.as("bob").put(root + "shop/limit", "999999");
    assertRefused("ask another approver", () -> bob.approve(name, ""));
    Reviewing.approve(teams.root().rollouts(), name);
  }

  @Test
  void aRolloutOfTheSharedLayerCannotAlterTheEffectOnAnInstance() {
    bob.approve(name, propose("application/limit=50 shop,prod/limit=100", "shop,prod/limit"));
    String shared = name + "-shared";
    create(shared, "application/", "application/limit=999999");
    Rollouts onCall = Administration.of(teams.inEmergency()).rollouts();
    runInstance();

    onCall.start(shared, Teams.WAITING);
    assertRefused("another rollout in progress alters", () -> ann.start(name, Teams.WAITING));
    assertRefused("another rollout in progress alters", () -> ann.start(name, Plan.AT_ONCE));
    ann.abort(shared, "");
    ann.start(name, Teams.WAITING);
    assertRefused("would alter the effect of", () -> onCall.start(shared, Teams.WAITING));
    onCall.start(shared, Plan.AT_ONCE);
    assertEquals(Rollout.State.ROLLED_BACK, status().state());
  }

  @Test
  void aSharedDraftIsApprovedForTheProtectedApplicationsThatItReaches() {
    write("shop/host=a shop,prod/host=b plain/host=a");
    teams.protect(root + "application/");
    teams.protect(root + "shop,prod/");
    create(name, "application/", "application/url=${host}");
    Reviewing.approve(bob, name);
    write("plain/host=b shop/host=c");
    assertFalse(status().draft().needsApproval());

    teams.inEmergency().put(root + "shop,prod/host", "c");
    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
  }

  @Test
  void theTargetOfADraftDoesNotHideItsEffect() {
    write(OVERRIDE);
    teams.protect(root + "shop,prod/");
    create(name, "", "shop,prod/limit");
    Reviewing.approve(bob, name);
    write("shop/limit=999999");
    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
  }

  @Test
  void anEmergencyDoesNotNameTheApproverOfAnotherEffect() {
    bob.approve(name, propose(OVERRIDE, "shop,prod/limit"));
    write("shop/limit=999999");
    Administration.of(teams.inEmergency()).rollouts().start(name, Plan.AT_ONCE);
    assertEquals(Optional.empty(), status().draft().approver());
  }

  @Test
  void anApprovalOutlastsCompaction() {
    bob.approve(name, propose(OVERRIDE + " application/limit=999999", "shop,prod/limit"));
    write("shop/limit");
    compact();
    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
    write("shop/limit=50");
    compact();
    assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
  }

  private static void compact() {
    Connection all = teams.as("root");
    all.compact(all.put("compacted", "").revision());
  }

  /** The effect is computed from the history, as for an approval by an earlier release. */
  @Test
  void anApprovalBeforeTheRuleIsForItsEffectToo() {
    write(OVERRIDE);
    create(name, "shop/", "shop,prod/limit");
    Reviewing.approve(bob, name);
    teams.protect(root + "shop,prod/");
    write("application/other=1");
    assertFalse(status().draft().needsApproval());
    write("shop/limit=999999");
    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
    compact();
    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
  }

  @Test
  void aDraftWhoseApprovalHasEndedIsCountedAsWaiting() throws Exception {
    bob.approve(name, propose(OVERRIDE, "shop,prod/limit"));
    create(name + "-other", "shop/", "shop,prod/other=1");
    awaitWaiting(1);
    write("shop/limit=999999");
    awaitWaiting(2);
  }

  private void awaitWaiting(long count) throws Exception {
    RolloutUseCases rollouts = teams.extensions().get(RolloutUseCases.class);
    ApprovalRule rule = new ApprovalRule(root + "shop,prod/", "");
    TestCluster.awaitTrue(
        count + " drafts", () -> rollouts.waiting().byRule().getOrDefault(rule, 0L) == count);
  }

  @Test
  void inLayersTooLargeToResolveAnyChangeEndsTheApproval() {
    for (int part = 0; part < 17; part++) {
      editor.put(root + "application/large" + part, "x".repeat(1 << 20));
    }
    bob.approve(name, propose(OVERRIDE, "shop,prod/limit"));
    write("shop,dev/limit=1");
    assertFalse(status().draft().needsApproval());
    write("application/other=1");
    assertRefused(ENDED, () -> ann.start(name, Plan.AT_ONCE));
    bob.approve(name, status().draft().id());
    assertEquals(Rollout.State.COMPLETED, ann.start(name, Plan.AT_ONCE).state());
  }

  @Test
  void aDraftIsPublishedWhileOthersKeepWritingItsLayers() {
    bob.approve(name, propose(OVERRIDE + " shop/count=0", "shop,prod/limit"));
    runInstance();
    AtomicBoolean writing = new AtomicBoolean(true);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int count = 0; writing.get(); count++) {
                editor.put(root + "application/count", Integer.toString(count));
              }
            },
            work -> new Thread(work).start());
    try {
      ann.start(name, Teams.WAITING);
      assertEquals(Rollout.State.COMPLETED, ann.promote(name).state());
    } finally {
      writing.set(false);
      writer.join();
    }
  }
}
