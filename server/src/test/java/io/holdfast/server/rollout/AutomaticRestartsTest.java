package io.holdfast.server.rollout;

import static io.holdfast.server.rollout.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.server.schema.SchemaStore;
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

/** What a member adds to the simulated machine: its keys, and the exclusion of other rollouts. */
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
    reports.await("more", false, any -> answerChecks().equals(List.of("a")));
    assertEquals(1, requests().size());
  }

  @Test
  void anAbortedRolloutExcludesOthersUntilItsReplacementIsReady() {
    reports.offerExit("b");
    rollouts.create(Teams.draft("shared", "config/application/workers", "4"));
    rollouts.startAndRestart("more", PLAN, false);
    reports.await("more", false, any -> answerChecks().equals(List.of("a")));
    store.connection().delete(reports.keyOf("a"));
    rollouts.abort("more", "");

    assertEquals(
        Optional.of("a ready replacement of pod-a"),
        rollouts.get("more").orElseThrow().findings().waitingFor());
    assertRefused("the same instances", () -> rollouts.startAndRestart("shared", PLAN, true));
    assertRefused("the same instances", () -> rollouts.start("shared", PLAN));
    assertRefused("still restarting", () -> rollouts.startAndRestart("more", PLAN, true));
    assertRefused("still restarting", () -> rollouts.delete("more"));

    reports.offerExit("c");
    reports.await(
        "more", false, now -> answerChecks().isEmpty() && now.findings().waitingFor().isEmpty());
    assertEquals(List.of(), requests());
    rollouts.start("shared", PLAN);
    assertRefused("the same instances", () -> rollouts.startAndRestart("more", PLAN, false));
  }

  /** Returns the instances that are asked to exit. */
  private List<String> answerChecks() {
    List<RestartRequest> all = requests();
    for (RestartRequest request : all) {
      assertEquals(Optional.empty(), Assignment.parse(request.key(), request.value()));
      if (!request.isExit()) {
        reports.answerCheck(request);
      }
    }
    return all.stream().filter(RestartRequest::isExit).map(RestartRequest::instance).toList();
  }

  private List<RestartRequest> requests() {
    return store.connection().range(KeyRange.prefix(Assignment.PREFIX)).keyValues().stream()
        .flatMap(pair -> RestartRequest.parse(pair.key().asUtf8(), pair.value().asUtf8()).stream())
        .toList();
  }
}
