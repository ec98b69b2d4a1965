package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reverts, and restarts without a change, bring the stored values to the instances. */
@Tag("unit")
@Timeout(240)
class UndoRestartsTest {
  private static final String LAYER = "config/shop/";
  private static final String KEY = LAYER + "workers";
  private static final String WAITS = "'restartRequired':['workers'],";
  private static final Plan AT_ONCE = new Plan("", Duration.ZERO, Duration.ZERO);

  @TempDir private Path directory;
  private Teams teams;
  private Connection root;
  private Reports reports;
  private Rollouts ann;

  @BeforeEach
  void start() throws Exception {
    teams = new Teams(directory);
    root = teams.as("root");
    reports = new Reports(root, "shop");
    ann = teams.add("ann", LAYER);
  }

  @AfterEach
  void stop() throws Exception {
    teams.close();
  }

  @Test
  void aRevertRestartsTheInstancesAgainOnceItIsApproved() {
    rollOutWithRestarts();
    teams.protect(LAYER);
    Rollout draft = ann.revert("more", false);
    assertEquals(Rollout.State.DRAFT, draft.state());
    assertEquals(List.of(), reports.restartRequests());

    teams.add("bob", LAYER).approve(draft.name(), draft.draft().id());
    ann.start(draft.name(), AT_ONCE);
    assertEquals(List.of("a", "b"), replaceAll(draft.name()));
    assertEquals(List.of(), awaiting(draft.name()));
  }

  @Test
  void aRepeatedRevertKeepsItsDraftAndPublishesItOnceItIsApproved() {
    rollOutWithRestarts();
    teams.protect(LAYER);
    Rollout draft = ann.revert("more", false);
    Rollout repeated = ann.revert("more", false);
    assertEquals(Rollout.State.DRAFT, repeated.state());
    assertEquals(draft.draft().id(), repeated.draft().id());

    teams.add("bob", LAYER).approve(draft.name(), draft.draft().id());
    assertEquals(Rollout.State.COMPLETED, ann.revert("more", false).state());
    assertEquals(List.of("a", "b"), replaceAll(draft.name()));
  }

  @Test
  void anApprovalDoesNotCoverARevertWithOtherOptionsOrValues() {
    rollOutWithRestarts();
    Rollouts bob = teams.add("bob", LAYER);
    teams.protect(LAYER);
    Rollout draft = ann.revert("more", false);
    bob.approve(draft.name(), draft.draft().id());
    Rollout other = ann.revertWithoutRestarts("more", false);
    assertEquals(Rollout.State.DRAFT, other.state());

    bob.approve(other.name(), other.draft().id());
    ann.create(Teams.draft("edit", KEY, "77"));
    Reviewing.approve(bob, "edit");
    ann.start("edit", AT_ONCE);
    assertEquals(Rollout.State.DRAFT, ann.revertWithoutRestarts("more", true).state());
    assertEquals("77", root.get(KEY).orElseThrow().value().asUtf8());
  }

  @Test
  void aRevertWithoutRestartsNamesTheInstancesAndARequestRestartsThem() {
    rollOutWithRestarts();
    assertFalse(ann.revertWithoutRestarts("more", false).findings().restarting());
    assertEquals(List.of("pod-a", "pod-b"), awaiting("revert-more"));
    assertEquals(2, ann.list(LAYER).get(0).findings().awaitingRestart().count());

    assertEquals(List.of("a", "b"), replaceAll(restart(Duration.ZERO)));
    assertEquals(List.of(), awaiting("revert-more"));
  }

  @Test
  void aRolloutNamesItsRevertWhileThatIsInEffect() {
    ann.create(Teams.draft("more", KEY, "8"));
    ann.start("more", AT_ONCE);
    assertEquals(Optional.empty(), ann.get("more").orElseThrow().findings().revertedBy());
    ann.revert("more", false);
    assertEquals(Optional.of("revert-more"), ann.get("more").orElseThrow().findings().revertedBy());

    ann.revert("revert-more", false);
    assertEquals(Optional.empty(), ann.get("more").orElseThrow().findings().revertedBy());
    teams.protect(LAYER);
    assertEquals(Rollout.State.DRAFT, ann.revert("more", false).state());
    assertEquals(Optional.empty(), ann.get("more").orElseThrow().findings().revertedBy());
  }

  @Test
  void anInstanceThatIsStillStartingHasNotConfirmedARevert() {
    ann.create(Teams.draft("more", KEY, "8"));
    ann.start("more", AT_ONCE);
    ann.revert("more", false);
    long revision = root.put("other", "").revision();
    reports.offerExit("a", revision, "'startRevision':1,");
    reports.offerExit("b", revision, "'startRevision':" + revision + ",");
    assertEquals(1, ann.get("revert-more").orElseThrow().findings().unconfirmed());
    reports.offerExit("a", revision, "'startRevision':1,'states':{},");
    assertEquals(0, ann.get("revert-more").orElseThrow().findings().unconfirmed());
  }

  @Test
  void aRequestRestartsOnlyTheInstancesThatWaitAndNeedsNoApproval() {
    long revision = root.put(KEY, "8").revision();
    teams.protect(LAYER);
    reports.offerExit("a", revision, "");
    reports.offerExit("b", revision, WAITS + "'rejected':[{'target':'pool','reason':'no'}],");
    assertEquals(Optional.empty(), ann.restart(LAYER, Duration.ZERO, false));

    reports.offerExit("c", revision, WAITS);
    reports.offerExit("d", revision - 1, "");
    reports.offerExit("e", revision, "'startFallback':['workers'],");
    Rollouts other = teams.add("eve", "config/shop,dev/");
    assertRefused("permission denied", () -> other.restart(LAYER, Duration.ZERO, false));
    assertEquals(Optional.empty(), other.restart("config/shop,dev/", Duration.ZERO, false));

    String name = restart(Duration.ZERO);
    assertEquals(name, restart(Duration.ZERO));
    assertRefused("nothing to revert", () -> ann.revert(name, false));
    assertEquals(List.of(), ann.diff(name, false));
    assertEquals(List.of("c", "d", "e"), replaceAll(name));
  }

  @Test
  void aDraftWithoutRestartsSaysWhichInstancesWait() {
    ann.create(Teams.draft("more", KEY, "8"));
    ann.start("more", AT_ONCE);
    reports.offerExit("a", 1, WAITS);
    assertEquals(List.of("pod-a"), awaiting("more"));
    assertRefused("--allow-downtime", () -> restart(Duration.ZERO));
    assertEquals(
        List.of("a"), replaceAll(ann.restart(LAYER, Duration.ZERO, true).orElseThrow().name()));
    assertEquals(List.of(), awaiting("more"));
  }

  @Test
  void theRestartsStopAtTheFirstInstanceThatDoesNotComeBack() {
    List.of("a", "b", "c").forEach(id -> reports.offerExit(id, 1, WAITS));
    String name = restart(Duration.ofSeconds(4));
    reports.await(name, false, any -> reports.answerChecks().equals(List.of("a")));
    root.delete(reports.keyOf("a"));
    Rollout ended = reports.await(name, false, now -> !now.findings().restarting());
    assertEquals(
        Optional.of(
            "no further instance is restarted: timed out after 4 s of waiting for a ready replacement of pod-a"),
        ended.run().orElseThrow().reason());
    assertEquals(List.of("pod-b", "pod-c"), awaiting(name));
  }

  @Test
  void anAbortStopsTheRestartsOfARevertAfterTheCurrentOne() {
    rollOutWithRestarts();
    String name = ann.revert("more", false).name();
    reports.await(name, false, any -> reports.answerChecks().equals(List.of("a")));
    assertTrue(ann.abort(name, "").findings().restarting());
    assertEquals(List.of("a"), replaceAll(name));
    assertEquals(List.of("pod-b"), awaiting(name));
  }

  @Test
  void everyListSaysThatInstancesWaitEvenAfterALaterRollout() {
    rollOutWithRestarts();
    ann.revertWithoutRestarts("more", false);
    assertEquals(2, awaitingInList(ann.list(""), "revert-more"));
    publish("later", LAYER + "color");
    assertEquals(2, awaitingInList(ann.list(""), "revert-more"));
    assertEquals(2, awaitingInList(ann.list(LAYER), "revert-more"));
    assertEquals(0, awaitingInList(ann.list(LAYER), "later"));
  }

  @Test
  void aRolloutIsMarkedOnlyForItsOwnPropertyWhileItsValueIsStored() {
    publish("before-start", KEY);
    reports.offerExit("a");
    publish("live", LAYER + "color");
    publish("more", KEY);
    publish("latest", LAYER + "size");
    reports.offerExit("a", 1, WAITS);
    List<Rollout> all = ann.list("");
    assertEquals(
        List.of(0, 0, 1, 0),
        Stream.of("before-start", "live", "more", "latest")
            .map(name -> awaitingInList(all, name))
            .toList());
  }

  @Test
  void aLaterRestartDoesNotTakeTheMarkFromTheLatestChange() {
    reports.offerExit("a", 1, WAITS);
    publish("other", KEY);
    ann.abort(ann.restart(LAYER, Duration.ZERO, true).orElseThrow().name(), "");
    assertEquals(1, awaitingInList(ann.list(LAYER), "other"));
  }

  @Test
  void anApplicationsListSaysThatInstancesWaitForASharedLayer() {
    Rollouts admin = Administration.of(root).rollouts();
    reports.offerExit("a", 1, WAITS);
    admin.create(Teams.draft("shared", "config/application/workers", "4"));
    admin.start("shared", AT_ONCE);
    assertEquals(1, awaitingInList(admin.listReaching(LAYER), "shared"));
  }

  @Test
  void restartsDoNotEvictARollout() {
    publish("more", KEY);
    for (int round = 0; round < 22; round++) {
      reports.offerExit("a" + round, 1, WAITS);
      String name = ann.restart(LAYER, Duration.ZERO, true).orElseThrow().name();
      root.delete(reports.keyOf("a" + round));
      reports.await(name, false, now -> !now.findings().restarting());
    }
    assertEquals(Rollout.State.COMPLETED, ann.revert("more", false).state());
    assertEquals(5, ann.list(LAYER).stream().filter(one -> one.draft().keys() == 0).count());
  }

  @Test
  void aRevertRestartsTheInstancesThatWereStartingAtThatMoment() {
    rollOutWithRestarts();
    long before = reports.startWithoutId("c");
    String name = ann.revert("more", false).name();
    reports.offerExit("c");
    reports.offerExit("d", before, "'startRevision':" + before + ",");
    long after = root.put("other", "").revision();
    reports.offerExit("e", after, "'startRevision':" + after + ",");
    assertEquals(List.of("a", "b", "c", "d"), replaceAll(name));
    assertEquals(List.of(), awaiting(name));
  }

  @Test
  void anInstanceWhoseStartOutlastsTheRestartsIsNamedAndARequestRestartsIt() {
    rollOutWithRestarts();
    reports.startWithoutId("c");
    String name = ann.revert("more", false).name();
    assertEquals(List.of("a", "b"), replaceAll(name));
    assertEquals(List.of("pod-c"), awaiting(name));

    reports.offerExit("c", root.put("other", "").revision(), "");
    for (String id : List.of("a2", "b2")) {
      reports.offerExit(id, root.put("other", "").revision(), "");
    }
    assertEquals(List.of("c"), replaceAll(restart(Duration.ZERO)));
    assertEquals(List.of(), awaiting(name));
  }

  private void publish(String name, String key) {
    ann.create(Teams.draft(name, key, name));
    ann.start(name, AT_ONCE);
  }

  private static int awaitingInList(List<Rollout> list, String name) {
    return list.stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow()
        .findings()
        .awaitingRestart()
        .count();
  }

  /** Leaves the instances a and b, which do not know that they have read the property only once. */
  private void rollOutWithRestarts() {
    reports.offerExit("a");
    reports.offerExit("b");
    ann.create(Teams.draft("more", KEY, "8"));
    ann.startAndRestart(
        "more", Plan.staged("100%", Duration.ZERO).withRestart(Duration.ZERO), false);
    ann.promote("more");
    assertEquals(List.of("pod-a", "pod-b"), awaiting("more"));
    reports.await("more", false, now -> !now.findings().restarting());
  }

  private String restart(Duration timeout) {
    return ann.restart(LAYER, timeout, false).orElseThrow().name();
  }

  private List<String> awaiting(String name) {
    return ann.get(name).orElseThrow().findings().awaitingRestart().names();
  }

  /**
   * Acts as the instances and their supervisor until the end, and returns those that have exited.
   */
  private List<String> replaceAll(String name) {
    List<String> exited = new ArrayList<>();
    reports.await(
        name,
        false,
        now -> {
          for (String id : reports.answerChecks()) {
            if (!exited.contains(id)) {
              exited.add(id);
              root.delete(reports.keyOf(id));
              reports.offerExit(id + "2");
            }
          }
          return !now.findings().restarting();
        });
    return exited;
  }
}
