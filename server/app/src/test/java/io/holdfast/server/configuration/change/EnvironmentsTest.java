package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static io.holdfast.server.configuration.change.Teams.draft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.input.ApplicationGrant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names, locks, history and limits belong to one application and environment. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class EnvironmentsTest {

  @TempDir static Path directory;
  private static Teams teams;
  private static Rollouts root;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    root = teams.root().rollouts();
  }

  @AfterAll
  static void stop() throws IOException {
    teams.close();
  }

  @Test
  void anInstanceReportsOnlyForItsOwnProfiles() {
    teams.add("tester");
    new ApplicationGrant(ApplicationGrant.Kind.INSTANCE, "config/", "till", List.of("dev"))
        .permissions()
        .keySet()
        .forEach(
            prefix ->
                teams
                    .root()
                    .roles()
                    .grantPermission("tester", Permission.readWrite(KeyRange.prefix(prefix))));
    String folder = "holdfast/instances/till/";
    String report = "{\"id\":\"1\",\"prefixes\":[\"config/till,prod/\"]}";
    for (String other : List.of("1", "@prod@1", "@dev,prod@1")) {
      assertRefused("permission denied", () -> teams.as("tester").put(folder + other, report));
    }
    for (String own : List.of("@dev@1", "@dev@/1", "@dev@,prod@1")) {
      teams.as("tester").put(folder + own, report);
    }
    root.create(draft("till", "config/till,prod/size", "1"));
    assertRefused("no instance can be selected", () -> root.start("till", Teams.WAITING));
    teams.as("root").put(folder + "@eu,prod@1", report);
    root.start("till", Teams.WAITING);
    assertEquals(1, root.get("till").orElseThrow().instances().size());
  }

  @Test
  void teamsUseTheSameNames() {
    Rollouts ann = teams.add("ann", "config/a/");
    Rollouts bob = teams.add("bob", "config/b/");
    ann.create(draft("x", "config/a/size", "1"));
    bob.create(draft("revert-x", "config/b/other", "2"));
    ann.start("x", Plan.AT_ONCE);
    assertEquals("revert-x", ann.revert("x", false).name());
    assertEquals(Optional.empty(), teams.as("ann").get("config/a/size"));
    assertEquals(Rollout.State.DRAFT, bob.get("revert-x").orElseThrow().state());

    assertRefused("permission denied", () -> bob.get("x"));
    assertEquals(Optional.empty(), bob.get("x@b"));
    String id = bob.create(draft("x", "config/b/size", "2")).draft().id();
    assertEquals(id, bob.get("x").orElseThrow().draft().id());
    assertRefused("x@a or x@b", () -> root.delete("x"));
    assertEquals(id, root.get("x@b").orElseThrow().draft().id());
    assertEquals(id, root.get("x@" + id).orElseThrow().draft().id());
    assertEquals(Optional.empty(), ann.get("x@b"));
    assertEquals(id, root.start("x", Plan.AT_ONCE).draft().id());

    ann.delete("x");
    assertRefused("is in use", () -> bob.create(draft("x", "config/b/size", "3")));
    bob.create(new Draft("x", "config/b/", "", List.of(KeyChange.put("config/b/size", "3")), true));
    assertEquals(List.of("x", "revert-x"), bob.list("").stream().map(Rollout::name).toList());
  }

  @Test
  void aNameMeansTheDraftThatTheCallerMayChange() {
    Rollouts own = teams.add("own", "config/own,prod/");
    teams
        .root()
        .roles()
        .grantPermission("own", Permission.read(KeyRange.prefix("config/application/")));
    String id = own.create(draft("both", "config/own,prod/size", "1")).draft().id();
    root.create(draft("both", "config/application/unused", "1"));

    assertEquals(id, own.start("both", Plan.AT_ONCE).draft().id());
  }

  @Test
  void aRevertKeepsAnUnrelatedDraftWithItsName() {
    root.create(draft("go", "config/kept/size", "1"));
    root.start("go", Plan.AT_ONCE);
    String id = root.create(draft("revert-go", "config/kept/other", "1")).draft().id();

    assertEquals(Rollout.State.COMPLETED, root.revert("go", false).state());

    assertEquals(id, root.get("revert-go").orElseThrow().draft().id());
  }

  @Test
  void longNamesHaveDifferentReverts() {
    List<String> reverts = new ArrayList<>();
    for (String end : List.of("1", "2")) {
      String name = "n".repeat(99) + end;
      root.create(draft(name, "config/long/" + end, "1"));
      root.start(name, Plan.AT_ONCE);
      reverts.add(root.revert(name, false).name());
    }
    assertNotEquals(reverts.get(0), reverts.get(1));
  }

  private static void announce(String application, String id, String profile) {
    String report =
        "{'id':'%s','prefixes':['config/%s,%s/','config/%s/']}"
            .formatted(id, application, profile, application);
    teams.as("root").put("holdfast/instances/" + application + "/" + id, report.replace('\'', '"'));
  }

  @Test
  void environmentsRollOutSideBySide() {
    announce("c", "1", "dev");
    announce("c", "2", "prod");
    root.create(draft("dev", "config/c,dev/size", "1"));
    root.create(draft("prod", "config/c,prod/size", "1"));
    root.create(draft("base", "config/c/size", "1"));
    root.create(draft("second", "config/c,prod/other", "1"));
    root.start("dev", Teams.WAITING);
    root.start("prod", Teams.WAITING);
    root.abort("dev", "");
    assertRefused("one staged rollout", () -> root.start("second", Teams.WAITING));
    assertRefused("one staged rollout", () -> root.start("base", Teams.WAITING));
    root.promote("prod");
    assertEquals(Rollout.State.RUNNING, root.start("base", Teams.WAITING).state());
  }

  @Test
  void anInstanceAbortsOnlyWhatReachesItsEnvironment() {
    announce("d", "1", "prod");
    root.create(draft("guarded", "config/d,prod/size", "1"));
    root.start("guarded", Teams.WAITING);
    Rollouts dev = teams.add("dev", "holdfast/instances/d/", "config/d/", "config/d,dev/");
    assertRefused("permission denied", () -> dev.abort("guarded", ""));
    assertEquals(
        Rollout.State.ROLLED_BACK,
        teams.add("alerts", "holdfast/instances/d/").abort("guarded", "").state());
  }

  @Test
  void eachEnvironmentKeepsItsHistory() {
    for (int i = 0; i < 25; i++) {
      root.create(draft("e" + i, i == 0 ? "config/e,prod/size" : "config/e,dev/size", "v" + i));
      root.start("e" + i, Plan.AT_ONCE);
    }
    assertTrue(root.get("e0").isPresent());
    assertFalse(root.get("e1").isPresent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"root", "copier"})
  void aMirrorCopiesReservedKeysWithoutTheirEffect(String user, @TempDir Path other)
      throws Exception {
    String layer = "config/" + user + "/";
    announce(user, "1", "prod");
    root.create(draft(user, layer + "size", "1"));
    root.start(user, Teams.WAITING);
    teams.protect(layer);
    try (Teams copy = new Teams(other)) {
      copy.add("copier", "");
      for (KeyValue pair : teams.as("root").range(KeyRange.prefix("")).keyValues()) {
        copy.as(user).put(pair.key(), pair.value());
      }
      copy.as(user)
          .txn(
              TxnRequest.of(
                  PutRequest.of(layer + "size", "1"),
                  DeleteRequest.of(KeyRange.single(RolloutKeys.ACTIVE + layer))));
      assertEquals(List.of(), copy.root().rollouts().approvalRules());
      assertEquals(List.of(), new Reports(copy.as("root"), user).assignments());
      assertEquals(
          Optional.of(Rollout.State.DRAFT).filter(any -> user.equals("root")),
          copy.root().rollouts().get(user).map(Rollout::state));
    }
  }
}
