package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.server.configuration.check.SchemaStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a member adds to the simulated machine: its keys, and the queue of other rollouts. */
@Tag("unit")
@Timeout(240)
class AutomaticRestartsTest {
  private static final Plan PLAN = Plan.staged("1,100%", Duration.ZERO).withRestart(Duration.ZERO);

  @TempDir private Path directory;
  private SchemaStore store;
  private Reports reports;
  private Rollouts rollouts;

  @BeforeEach
  void start() throws Exception {
    store = new SchemaStore(directory);
    reports = new Reports(store.connection(), "shop");
    rollouts = Administration.of(store.connection()).rollouts();
    rollouts.create(Teams.draft("more", "config/shop/workers", "8"));
    reports.offerExit("a");
  }

  @AfterEach
  void stop() throws Exception {
    store.close();
  }

  @Test
  void theOnlyInstanceThatCanConfirmReadinessNeedsAllowedDowntime() {
    reports.announce("b");
    assertRefused("--allow-downtime", () -> rollouts.startAndRestart("more", PLAN, false));
    rollouts.startAndRestart("more", PLAN, true);
    reports.await("more", false, any -> reports.answerChecks().equals(List.of("a")));
    assertEquals(1, reports.restartRequests().size());
  }

  @Test
  void anotherRolloutWaitsUntilTheReplacementOfAnAbortedOneIsReady() {
    rollouts.create(Teams.draft("shared", "config/application/workers", "4"));
    abortWhileReplacing();
    assertEquals(Optional.of("a ready replacement of pod-a"), waitingFor("more"));
    assertRefused("still restarting", () -> rollouts.delete("more"));

    assertEquals(Rollout.State.RUNNING, rollouts.startAndRestart("shared", PLAN, true).state());
    assertEquals(
        Optional.of("a rollout of another layer to finish its restarts"), waitingFor("shared"));
    assertEquals(0, rollouts.get("shared").orElseThrow().findings().restartCandidates().count());

    reports.offerExit("c");
    awaitExitFor("shared");
    assertEquals(Optional.empty(), waitingFor("more"));
  }

  @Test
  void anAbortedRolloutStartsAgainAfterItsOwnRestarts() {
    abortWhileReplacing();
    rollouts.startAndRestart("more", PLAN, true);
    assertWaitsForRemainingRestarts();
  }

  @Test
  void anAbortedRolloutIsReplacedAndStartsAfterItsOwnRestarts() {
    abortWhileReplacing();
    rollouts.create(
        new Draft(
            "more", "config/shop/", "", List.of(KeyChange.put("config/shop/workers", "6")), true));
    rollouts.startAndRestart("more", PLAN, true);
    assertWaitsForRemainingRestarts();
  }

  @Test
  void aRolloutWhoseInstancesAUserRestartsWaitsToo() {
    rollouts.create(Teams.draft("other", "config/shop/threads", "4"));
    abortWhileReplacing();
    rollouts.start("other", PLAN);
    assertEquals(Optional.of("more to finish its restarts"), waitingFor("other"));
    reports.offerExit("c");
    reports.await(
        "other",
        false,
        now -> reports.answerChecks().isEmpty() && now.findings().restartCandidates().count() == 2);
  }

  private void abortWhileReplacing() {
    reports.offerExit("b");
    rollouts.startAndRestart("more", PLAN, false);
    reports.await("more", false, any -> reports.answerChecks().equals(List.of("a")));
    store.connection().delete(reports.keyOf("a"));
    assertTrue(rollouts.abort("more", "").findings().restarting());
  }

  private void assertWaitsForRemainingRestarts() {
    String rest =
        rollouts.list("config/shop/").stream()
            .filter(one -> one.draft().keys() == 0)
            .findFirst()
            .orElseThrow()
            .name();
    assertEquals(Optional.of("a ready replacement of pod-a"), waitingFor(rest));
    assertEquals(Optional.of(rest + " to finish its restarts"), waitingFor("more"));
    reports.offerExit("c");
    awaitExitFor("more");
    assertEquals(Optional.empty(), waitingFor(rest));
  }

  private void awaitExitFor(String name) {
    reports.await(name, false, any -> reports.answerChecks().equals(List.of("b")));
    assertEquals(
        List.of(name),
        reports.restartRequests().stream().map(RestartRequest::name).distinct().toList());
  }

  private Optional<String> waitingFor(String name) {
    return rollouts.get(name).orElseThrow().findings().waitingFor();
  }
}
