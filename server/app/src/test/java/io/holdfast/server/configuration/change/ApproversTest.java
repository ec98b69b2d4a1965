package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.WaitingDrafts;
import io.holdfast.server.configuration.check.LayerList;
import io.holdfast.server.member.TestCluster;
import io.holdfast.server.member.replica.ClientWork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An approver needs permission on what the rules protect, and on nothing else. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ApproversTest {
  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts ann;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    ann = teams.add("ann", "config/");
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  /** Protects prod, and adds a user with the application's name who approves it. */
  private static Rollouts approverOf(String application) {
    String prod = "config/" + application + ",prod/";
    Rollouts approver = teams.add(application, prod);
    teams
        .root()
        .roles()
        .grantPermission(
            application, Permission.read(KeyRange.prefix("config/" + application + "/")));
    teams.root().rollouts().requireApproval(new ApprovalRule(prod, Optional.of(application)));
    return approver;
  }

  /** Each change is a key after the application's name, an equals sign and a value. */
  private static void propose(String name, String application, String... changes) {
    List<KeyChange> all =
        Arrays.stream(changes)
            .map(one -> one.split("=", 2))
            .map(one -> KeyChange.put("config/" + application + one[0], one[1]))
            .toList();
    ann.create(new Draft(name, "config/" + application + "/", "", all, false));
  }

  @Test
  void theApproverOfProdApprovesAndRejectsWithoutSeeingDev() {
    Rollouts bob = approverOf("orders");
    propose("both", "orders", ",prod/pool=20", ",dev/pool=unseen", ",dev/a.yaml=b: unseen");
    assertTrue(bob.reject("both", "", "too many").draft().rejection().isPresent());
    assertEquals(Optional.of("orders"), Reviewing.approve(bob, "both").draft().approver());
    assertFalse(bob.get("both").orElseThrow().draft().needsApproval());
    assertEquals(1, bob.diff("both", true).size());
    String plan = bob.plan("both", Options.DEFAULT.withReveal(true)).toString();
    assertTrue(plan.contains("20") && !plan.contains("unseen"), plan);
    assertRefused("permission denied", () -> bob.start("both", Plan.AT_ONCE));
    assertEquals(Rollout.State.COMPLETED, ann.start("both", Plan.AT_ONCE).state());
  }

  @Test
  void aLayerThatReachesWhatIsProtectedIsNamed() {
    Rollouts bob = approverOf("till");
    teams.protect("config/till,eu/");
    propose("base", "till", ",prod/a=1", "/inherited=1", ",dev/a=1");
    assertRefused("permission on config/till/)", () -> bob.approve("base", ""));
    propose("eu", "till", ",prod/a=1", ",eu/a=1", ",dev/a=1");
    assertRefused("permission on config/till,eu/)", () -> bob.reject("eu", "", "no"));
    propose("entry", "till", ",prod/a=1", ",dev/x.properties=%prod.b=2");
    assertRefused("permission on config/till,dev/)", () -> bob.approve("entry", ""));
  }

  @Test
  void draftsAreCountedWhileTheyWaitForApproval() throws Exception {
    Rollouts bob = approverOf("counted");
    propose("first", "counted", ",prod/a=1");
    propose("second", "counted", ",prod/b=1", ",dev/b=1");
    propose("unprotected", "counted", ",dev/c=1");
    awaitWaiting(2);
    bob.reject("first", "", "no");
    Reviewing.approve(bob, "second");
    awaitWaiting(0);
    teams.root().users().revokeRole("counted", "counted");
    awaitWaiting(1);
    teams.root().rollouts().removeApproval("config/counted,prod/");
    awaitWaiting(0);
  }

  private static void awaitWaiting(long count) throws Exception {
    WaitingDrafts waiting = teams.extensions().get(RolloutUseCases.class).waiting();
    TestCluster.awaitTrue(
        count + " waiting drafts",
        () ->
            waiting.byRule().entrySet().stream()
                    .filter(one -> one.getKey().prefix().equals("config/counted,prod/"))
                    .mapToLong(Map.Entry::getValue)
                    .sum()
                == count);
  }

  @Test
  void layersAreListedAsFarAsTheyMayBeRead() {
    teams.add("listed", "config/listed/");
    teams.as("root").put("config/listed/a", "1");
    teams.as("ann").put("config/listed/b", "1");
    teams.as("ann").put("config/listed,dev/a", "1");
    teams.as("ann").put("config/listed,gone/a", "1");
    teams.as("root").delete("config/listed,gone/a");
    assertEquals(List.of("config/listed/ [ann]"), layersOf("listed", Optional.empty()));
    assertEquals(
        List.of(
            "config/listed,dev/ [ann]",
            "config/listed,gone/ [root] empty",
            "config/listed/ [ann, root]"),
        layersOf("ann", Optional.of("listed")));
  }

  /** Reads one layer per page. */
  private static List<String> layersOf(String user, Optional<String> application) {
    Caller caller = new Caller.SignedIn(user, 0);
    LayerList.Source source = teams.extensions().get(ResourceServices.class).layers();
    List<String> found = new ArrayList<>();
    for (String next = ""; next != null; ) {
      String after = next;
      LayerList.LayerPage page =
          teams
              .extensions()
              .get(ClientWork.class)
              .run(
                  caller,
                  () -> false,
                  store -> source.open(store, caller).page(Optional.empty(), application, after, 1))
              .toCompletableFuture()
              .join();
      for (LayerList.ListedLayer one : page.layers()) {
        found.add(
            one.layer()
                + " "
                + one.changes().stream().map(LayerList.LayerChange::by).toList()
                + (one.empty() ? " empty" : ""));
      }
      next = page.after();
    }
    return found;
  }

  @Test
  void withoutARuleAReviewerNeedsAllLayers() {
    Rollouts bob = teams.add("free", "config/free,prod/");
    propose("free", "free", ",prod/a=1", ",dev/a=1");
    assertRefused("permission on config/free,dev/)", () -> bob.reject("free", "", "no"));
  }

  @Test
  void anApprovalDoesNotExtendToALayerThatIsProtectedLater() {
    Rollouts bob = approverOf("late");
    propose("waiting", "late", ",prod/a=1", ",dev/a=1");
    propose("running", "late", ",prod/b=1", ",dev/b=1");
    Reviewing.approve(bob, "waiting");
    Reviewing.approve(bob, "running");
    teams
        .as("root")
        .put(
            "holdfast/instances/late/1",
            "{\"id\":\"1\",\"instance\":\"late-1\",\"prefixes\":[\"config/late,dev/\"]}");
    ann.start("running", Teams.WAITING);
    teams.protect("config/late,dev/");
    assertRefused("no longer counts", () -> ann.start("waiting", Plan.AT_ONCE));
    assertRefused("no longer counts", () -> ann.promote("running"));
  }
}
