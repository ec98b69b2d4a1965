package io.holdfast.server.configuration.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.configuration.check.SchemaStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Drafts and rollouts on a real member; each test has an application of its own. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class RolloutsTest {
  private static final Plan HELD = new Plan("1,100%", Duration.ofHours(1), Duration.ofHours(1));

  @TempDir static Path directory;
  private static SchemaStore member;
  private static Connection store;
  private static Rollouts rollouts;

  private String name;
  private String target;
  private Reports reports;

  @BeforeAll
  static void start() throws Exception {
    member = new SchemaStore(directory);
    store = member.connection();
    rollouts = Administration.of(store).rollouts();
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @BeforeEach
  void createDraft(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
    target = "config/" + name + "/";
    reports = new Reports(store, name);
    store.put(target + "size", "10");
    store.put(target + "old", "x");
    rollouts.create(
        Draft.of(
            name,
            target,
            "",
            KeyChange.put(target + "size", "20"),
            KeyChange.delete(target + "old")));
    List.of("a", "b", "c", "d").forEach(reports::announce);
  }

  private List<KeyValue> pairs() {
    return store.range(RangeRequest.of(KeyRange.prefix(target))).keyValues();
  }

  private List<String> values() {
    return pairs().stream().map(pair -> pair.value().asUtf8()).toList();
  }

  private Assignment bakeOnOne() {
    rollouts.start(name, HELD);
    reports.await(name, true, one -> one.run().orElseThrow().phase() == Rollout.Phase.BAKING);
    assertEquals(1, reports.assignments().size());
    return reports.assignments().get(0);
  }

  private String reasonOfRollback() {
    Rollout ended = reports.await(name, false, one -> !one.state().isActive());
    assertEquals(Rollout.State.ROLLED_BACK, ended.state());
    assertEquals(List.of(), reports.assignments());
    return ended.run().orElseThrow().reason().orElseThrow();
  }

  private static void assertRefused(ErrorState state, String text, Executable call) {
    HoldfastException refused = assertThrows(HoldfastException.class, call);
    assertEquals(state, refused.errorState(), refused.getMessage());
    assertTrue(refused.getMessage().contains(text), refused.getMessage());
  }

  @Test
  void theLastStageWritesTheKeysAndARevertOutlastsCompaction() {
    String id = rollouts.start(name, Plan.staged("1,pod=c,100%", Duration.ZERO)).draft().id();
    assertEquals(List.of("x", "10"), values());
    assertEquals(
        List.of(KeyChange.delete(target + "old"), KeyChange.put(target + "size", "20")),
        rollouts.overlay(id).changes());
    Rollout ended = reports.await(name, true, one -> !one.state().isActive());
    assertEquals(Rollout.State.COMPLETED, ended.state(), ended::toString);
    assertEquals(4, ended.run().orElseThrow().chosen());
    assertEquals(List.of("20"), values());
    assertEquals(List.of(), reports.assignments());
    long revision = pairs().get(0).modRevision();
    assertEquals(new Rollouts.Overlay(List.of(), OptionalLong.of(revision)), rollouts.overlay(id));

    Administration.of(store).maintenance().compact(revision);
    store.put(target + "size", "30");
    assertRefused(ErrorState.WRONG_STATE, "size changed after", () -> rollouts.revert(name, false));
    assertEquals(Rollout.State.COMPLETED, rollouts.revert(name, true).state());
    assertEquals(List.of("x", "10"), values());
  }

  @Test
  void aFailureRollsBackEvenDuringAPause() {
    Assignment canary = bakeOnOne();
    assertEquals(Rollout.State.PAUSED, rollouts.pause(name).state());
    reports.answer(canary, "database is down");
    assertEquals(
        "stage 1 (1): instance pod-" + canary.instance() + ": database is down",
        reasonOfRollback());
    assertEquals(List.of("x", "10"), values());
    assertNotEquals(canary.run(), bakeOnOne().run());
  }

  @Test
  void aVanishedInstanceRollsBack() {
    String canary = bakeOnOne().instance();
    store.delete(DeleteRequest.of(KeyRange.single(reports.keyOf(canary))));
    assertEquals(
        "stage 1 (1): 1 of 1 selected instances stopped or lost their lease: pod-" + canary,
        reasonOfRollback());
  }

  @Test
  void theStartChoosesTheFirstStageAndSpreadsItsReports() {
    Rollout started =
        rollouts.start(name, new Plan("3,100%", Duration.ofHours(1), Duration.ofHours(1)));
    assertEquals(Rollout.Phase.CHOOSING, started.run().orElseThrow().phase());
    assertEquals(
        List.of(9, 9, 9), reports.assignments().stream().map(Assignment::spreadMillis).toList());
  }

  @Test
  void unaffectedInstancesOfOneStageAreNoReasonToPublishAtOnce() {
    rollouts.start(name, Plan.staged("pod=a,100%", Duration.ZERO));
    reports.answerUnaffected(reports.assignments().get(0));
    assertEquals(
        "stage 1 (pod=a): it changes no property of this stage's instances; select other labels",
        reasonOfRollback());
  }

  @Test
  void aSilentInstanceRollsBack() {
    rollouts.start(name, new Plan("1", Duration.ZERO, Duration.ofSeconds(1)));
    assertTrue(reasonOfRollback().contains("no report within 1 s from pod-"));
  }

  @Test
  void aDirectWriteEndsTheRolloutAndShowsAsAConflict() {
    bakeOnOne();
    store.put(target + "size", "11");
    assertEquals(target + "size changed during the rollout", reasonOfRollback());
    assertEquals(
        List.of(false, true), rollouts.diff(name, false).stream().map(KeyDiff::conflict).toList());
    assertRefused(ErrorState.WRONG_STATE, "draft conflict", () -> rollouts.start(name, HELD));
    store.put(target + "size", "10");
    assertEquals(Rollout.State.COMPLETED, rollouts.start(name, Plan.AT_ONCE).state());
  }

  @Test
  void anApplicationHasOneRolloutAtATime() {
    bakeOnOne();
    rollouts.create(Draft.of("second", target, "", KeyChange.put(target + "other", "1")));
    assertRefused(ErrorState.WRONG_STATE, "one staged", () -> rollouts.start("second", HELD));
    assertRefused(ErrorState.WRONG_STATE, "abort it first", () -> rollouts.delete(name));
    assertEquals(
        Optional.of("promoted in stage 1"), rollouts.promote(name).run().orElseThrow().reason());
    assertEquals(List.of("20"), values());
    rollouts.start("second", HELD);
    assertEquals(
        Optional.of("aborted: no"), rollouts.abort("second", "no").run().orElseThrow().reason());
  }

  @Test
  void withoutAnInstanceItDoesNotStart() {
    Plan elsewhere = Plan.staged("1,pod=z", Duration.ZERO);
    assertRefused(ErrorState.WRONG_STATE, "labels pod=z", () -> rollouts.start(name, elsewhere));
    String profile = "config/" + name + ",prod/";
    rollouts.create(Draft.of("profile", target, "", KeyChange.put(profile + "size", "1")));
    assertRefused(ErrorState.WRONG_STATE, "no instance", () -> rollouts.start("profile", HELD));
  }

  @Test
  void schemasAreCheckedAtCreationAndAgainAtTheEnd() {
    rollouts.start(name, new Plan("1", Duration.ZERO, Duration.ofHours(1)));
    member.set(target + "size", "{\"type\":\"integer\",\"maximum\":15}");
    assertRefused(
        ErrorState.SCHEMA_VIOLATION,
        "size",
        () -> rollouts.create(Draft.of("x", target, "", KeyChange.put(target + "size", "16"))));
    reports.await(name, true, one -> !one.state().isActive());
    assertTrue(reasonOfRollback().contains("schema violation"));
  }

  @Test
  void aDiffMasksSecrets() {
    rollouts.create(Draft.of("secret", target, "", KeyChange.put(target + "db/password", "p")));
    assertEquals(Bytes.EMPTY, rollouts.diff("secret", false).get(0).after().orElseThrow().bytes());
    assertEquals("p", rollouts.diff("secret", true).get(0).after().orElseThrow().bytes().asUtf8());
  }

  @Test
  void keysOfOtherApplicationsAreRefused() {
    for (String key : List.of("config/" + name + "2/a", "config/" + name + ",prod", target)) {
      assertRefused(
          ErrorState.INVALID_ARGUMENT,
          "is not a key under",
          () -> rollouts.create(Draft.of("other", target, "", KeyChange.put(key, "1"))));
    }
  }

  @Test
  void onlyTheLatestEndedRolloutsAreKept() {
    for (int i = 0; i < 23; i++) {
      rollouts.create(Draft.of("kept" + i, target, "", KeyChange.put(target + "n", "" + i)));
      rollouts.start("kept" + i, Plan.AT_ONCE);
    }
    assertEquals(Optional.empty(), rollouts.get("kept1"));
    assertTrue(rollouts.get("kept2").isPresent() && rollouts.get(name).isPresent());
  }

  @Test
  void tenThousandKeysAndEightMebibytesChangeInOneRevision() {
    store.delete(DeleteRequest.of(KeyRange.prefix(target)));
    member.set(target, "{\"type\":\"string\"}");
    long applied = rollouts.apply(largest("a")).revision();
    assertEquals(List.of(applied), revisions());

    rollouts.create(new Draft("largest", target, "", largest("b"), false));
    assertEquals(Rollouts.KEYS_MAX, rollouts.diff("largest", false).size());
    rollouts.start("largest", Plan.AT_ONCE);
    assertEquals(1, revisions().size());
    assertTrue(store.get(target + "19999").orElseThrow().value().asUtf8().startsWith("b"));

    List<KeyChange> stale =
        largest("c").stream().map(one -> one.ifUnchangedSince(applied)).toList();
    assertEquals(100, rollouts.apply(stale).conflicts().size());
    assertTrue(store.get(target + "10000").orElseThrow().value().asUtf8().startsWith("b"));
  }

  private List<KeyChange> largest(String letter) {
    String value = letter.repeat(Rollouts.BYTES_MAX / Rollouts.KEYS_MAX - target.length() - 5);
    return IntStream.range(10_000, 20_000).mapToObj(i -> KeyChange.put(target + i, value)).toList();
  }

  private List<Long> revisions() {
    List<KeyValue> keys =
        store.stream(RangeRequest.of(KeyRange.prefix(target)).keysOnly()).toList();
    assertEquals(Rollouts.KEYS_MAX, keys.size());
    return keys.stream().map(KeyValue::modRevision).distinct().toList();
  }
}
