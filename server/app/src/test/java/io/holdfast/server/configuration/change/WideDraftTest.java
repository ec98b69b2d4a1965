package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.WAITING;
import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan.Application;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A draft of {@code config/} itself belongs to the applications that it changes. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class WideDraftTest {
  private static Teams teams;
  private static Rollouts root;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    teams = new Teams(directory);
    root = teams.root().rollouts();
  }

  @AfterAll
  static void stop() throws IOException {
    teams.close();
  }

  private static void create(String name, String one, String other) {
    root.create(
        Draft.of(
            name,
            "config/",
            "",
            KeyChange.put("config/" + one + "/a", "1"),
            KeyChange.put("config/" + other + "/b", "2")));
  }

  private static Reports running(String application) {
    Reports reports = new Reports(teams.as("root"), application);
    reports.announce(HexFormat.of().formatHex(application.getBytes(UTF_8)));
    return reports;
  }

  private static List<String> names(List<Rollout> rollouts) {
    return rollouts.stream().map(Rollout::name).toList();
  }

  @Test
  void aTeamSeesAndApprovesItsPart() {
    Rollouts team = teams.add("ann", "config/shop/", "config/shop,");
    Rollouts stranger = teams.add("bob", "config/other/");
    teams.protect("config/shop,prod/");
    create("both", "shop,prod", "vault");
    assertEquals(List.of("both"), names(team.list("")));
    assertEquals(List.of(), stranger.list(""));
    assertEquals(
        List.of("shop"),
        team.plan("both", Options.DEFAULT).applications().stream()
            .map(Application::application)
            .toList());
    String seen =
        team.get("both")
            + " "
            + team.diff("both", true)
            + Administration.of(teams.as("ann")).previews().ofDraft("both", Options.DEFAULT);
    assertFalse(seen.contains("vault"), seen);
    Reviewing.approve(team, "both");
    assertEquals(Rollout.State.COMPLETED, root.start("both", Plan.AT_ONCE).state());
  }

  @Test
  void itsStagesTakeTheInstancesOfItsApplications() {
    Rollouts team = teams.add("cat", "config/cart/");
    Reports cart = running("cart");
    Reports mail = running("mail");
    Reports unrelated = running("unrelated");
    create("staged", "cart", "mail");
    root.start("staged", new Plan("100%", Duration.ZERO, Duration.ofHours(1)));
    assertEquals(
        List.of(1, 1, 0),
        List.of(
            cart.assignments().size(), mail.assignments().size(), unrelated.assignments().size()));
    team.create(Teams.draft("own", "config/cart/c", "3"));
    assertRefused("one staged rollout at a time", () -> team.start("own", WAITING));
    mail.answer(mail.assignments().get(0), "broken");
    String reason =
        mail.await("staged", false, one -> !one.state().isActive())
            .run()
            .orElseThrow()
            .reason()
            .orElseThrow();
    assertTrue(reason.contains("instance pod-"), reason);
    assertFalse(team.get("staged").toString().contains("broken"));
    assertEquals(List.of(), cart.assignments());
  }

  @Test
  void itRestartsTheInstancesOfItsApplications() {
    running("web");
    running("job");
    create("restarting", "web", "job");
    root.start(
        "restarting",
        new Plan("100%", Duration.ZERO, Duration.ofHours(1)).withRestart(Duration.ofHours(1)));
    Rollout waiting = root.get("restarting").orElseThrow();
    assertEquals(2, waiting.instanceCount());
    assertEquals(2, waiting.findings().restartCandidates().count());
    root.abort("restarting", "");
  }

  @Test
  void anApplicationWithItsOwnPrefixKeepsItsDraft() {
    teams
        .as("root")
        .put("holdfast/instances/tool/1", "{\"id\":\"t1\",\"prefixes\":[\"apps/tool/\"]}");
    root.create(
        Draft.of("nested", "apps/tool/", "", KeyChange.put("apps/tool/config/db/host", "h")));
    assertEquals(
        List.of("tool"),
        root.plan("nested", Options.DEFAULT).applications().stream()
            .map(Application::application)
            .toList());
  }
}
