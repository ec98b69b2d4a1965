package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.plan.PlanText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reviewer sees the properties that change, as far as they may read them, and can reject. */
@Tag("unit")
@Timeout(120)
class ReviewTest {
  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts ann;
  private static Rollouts bob;
  private static Rollouts dev;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    ann = teams.add("ann", "config/");
    bob = teams.add("bob", "config/");
    dev = teams.add("dev", "config/shop,dev/");
    for (String layer : List.of("shop/", "application/", "application,dev/")) {
      teams
          .root()
          .roles()
          .grantPermission("dev", Permission.read(KeyRange.prefix("config/" + layer)));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  private static String planOfDev(String key, String value) {
    return PlanText.of(
        Administration.of(teams.as("dev"))
            .schemas()
            .plan(
                List.of(KeyChange.put("config/" + key, value)), Options.DEFAULT.withReveal(true)));
  }

  @Test
  void aPlanDoesNotDependOnWhatTheCallerMayNotRead() {
    teams.as("root").put("config/shop/size", "1");
    teams.as("root").put("config/shop/%prod.label", "${hidden}");
    List<String> keys =
        List.of("shop,dev/size", "shop/size", "shop,prod/size", "application/hidden", "bnk/size");
    List<String> before = keys.stream().map(key -> planOfDev(key, "2")).toList();
    for (String key :
        List.of(
            "shop,prod/size", "shop,prod/hidden", "shop,eu/size", "application,us/a", "bank/a")) {
      teams.as("root").put("config/" + key, "unreadable");
    }
    assertEquals(before, keys.stream().map(key -> planOfDev(key, "2")).toList());
    assertEquals(
        "shop in dev:\n  ~ size: 1 -> 2  (config/shop/size -> config/shop,dev/size)\n",
        before.get(0));
    assertTrue(before.get(1).contains("note: values in config/shop,prod/ that you may not read"));
    assertTrue(before.get(2).startsWith("No known property changes.\nnote: changes to keys in"));
    assertTrue(before.get(3).contains("may reach further applications"), before.get(3));
  }

  @Test
  void aDraftShowsItsPlanUntilItsRevisionIsCompacted() {
    teams.as("ann").put("config/orders/base.yaml", "threads: 4\nname: a");
    teams.as("ann").put("config/orders/application.yaml", "threads: 8");
    ann.create(Teams.draft("rename", "config/orders/base.yaml", "threads: 4\nname: b"));
    String planned = PlanText.of(bob.plan("rename", Options.DEFAULT));
    assertTrue(
        planned.contains("~ name: a -> b") && planned.contains("~ threads: 8 -> 4"), planned);
    assertRefused("permission denied", () -> dev.plan("rename", Options.DEFAULT));
    ann.start("rename", Plan.AT_ONCE);
    long later = teams.as("ann").put("config/orders/threads", "16").revision();
    assertEquals(planned, PlanText.of(bob.plan("rename", Options.DEFAULT)));
    teams.root().maintenance().compact(later);
    assertTrue(PlanText.of(bob.plan("rename", Options.DEFAULT)).contains("was compacted"));
  }

  @Test
  void aRejectedDraftStartsOnlyOnceItIsApprovedOrReplaced() {
    String id = ann.create(Teams.draft("pool", "config/till/pool", "20")).draft().id();
    bob.approve("pool", id);
    assertRefused("their own draft", () -> ann.reject("pool", id, "no"));
    assertRefused("permission denied", () -> dev.reject("pool", id, "no"));
    assertRefused("needs a message", () -> bob.reject("pool", id, " "));
    assertRefused("replaced", () -> bob.reject("pool", "0".repeat(32), "no"));
    bob.reject("pool", id, "too many");

    Rollout.Content rejected = ann.list("config/till/").get(0).draft();
    assertEquals(
        Optional.of("bob: too many"),
        rejected.rejection().map(one -> one.user() + ": " + one.message()));
    // That is all that a member of an earlier release sees.
    assertEquals(Optional.empty(), rejected.approver());
    assertTrue(ann.get("pool").orElseThrow().draft().needsApproval());
    assertRefused("rejected by bob: too many", () -> ann.start("pool", Plan.AT_ONCE));
    assertFalse(bob.approve("pool", id).draft().rejection().isPresent());
    assertEquals(Rollout.State.COMPLETED, ann.start("pool", Plan.AT_ONCE).state());
    assertRefused("only a draft", () -> bob.reject("pool", id, "late"));

    ann.create(Teams.draft("size", "config/till/size", "20"));
    bob.reject("size", "", "too large");
    ann.create(
        new Draft(
            "size", "config/till/", "", List.of(KeyChange.put("config/till/size", "2")), true));
    assertEquals(Rollout.State.COMPLETED, ann.start("size", Plan.AT_ONCE).state());
  }
}
