package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollout.Names;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.server.cli.admin.RolloutCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Evidence, starting instances and scale-downs on a real member, with an application per test. */
@Tag("unit")
@Tag("slow")
@Timeout(180)
class StagesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String APPLIED = "'evidence':[{'property':'size','state':'applied'}]";
  private static final String UNREAD =
      "'evidence':[{'property':'size','state':'applied'},{'property':'szie','state':'unread'}]";
  private static final String OVERRIDDEN =
      "'evidence':[{'property':'max','state':'applied'},"
          + "{'property':'size','state':'overridden','detail':'EnvConfigSource'}]";

  @TempDir static Path directory;
  private static Teams teams;
  private static Connection store;
  private static Rollouts rollouts;

  private final Map<String, Lease> leases = new HashMap<>();
  private String name;
  private Reports reports;

  @BeforeAll
  static void start() throws Exception {
    teams = new Teams(directory);
    store = teams.as("root");
    rollouts = teams.root().rollouts();
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  @BeforeEach
  void createDraft(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
    reports = new Reports(store, name);
    rollouts.create(Teams.draft(name, "config/" + name + "/size", "20"));
  }

  @Test
  void aProfileThatNoChosenInstanceRunsWasNotTried() {
    String base = "config/" + name + "/";
    String prod = "config/" + name + ",prod/";
    reports.announce("a1");
    for (String key : List.of(prod + "size", base + "%prod.size", base + "application-prod.yaml")) {
      createWith(key);
      rollouts.start(name, plan("1").requiringTried());
      assertEquals(
          "not every change was tried: no selected instance reads %s; start an instance of its profile, or omit --require-tried"
              .formatted(key),
          reason(end(any -> APPLIED)));
    }

    createWith(prod + "size");
    String report = "{'format':1,'id':'b2','instance':'pod-b2','prefixes':['%s','%s']}";
    store.put(reports.keyOf("b2"), report.formatted(prod, base).replace('\'', '"'));
    rollouts.start(name, plan("pod=a1"));
    String reason = reason(end(any -> APPLIED));
    assertTrue(reason.endsWith("an instance of its profile, such as 100%"), reason);

    store.delete(reports.keyOf("b2"));
    rollouts.start(name, plan("1"));
    Rollout completed = end(any -> APPLIED);
    assertEquals(Rollout.State.COMPLETED, completed.state());
    assertEquals(List.of(prod + "size"), completed.findings().unread().names());
  }

  /** Replaces the draft by one that also has this key. */
  private void createWith(String key) {
    String base = "config/" + name + "/";
    rollouts.delete(name);
    rollouts.create(
        Draft.of(name, base, "", KeyChange.put(base + "size", "20"), KeyChange.put(key, "a: b")));
  }

  private static Plan plan(String stages) {
    return new Plan(stages, Duration.ZERO, HOUR);
  }

  private static Plan restart(String stages) {
    return plan(stages).withRestart(Duration.ZERO);
  }

  /** Meanwhile, the chosen instances report that they are ready, with these fields. */
  private Rollout await(Function<String, String> fields, Predicate<Rollout> wanted) {
    return reports.await(
        name,
        false,
        now -> {
          if (wanted.test(now)) {
            return true;
          }
          reports
              .assignments()
              .forEach(one -> reports.answerReady(one, "", fields.apply(one.instance())));
          return false;
        });
  }

  private Rollout end(Function<String, String> fields) {
    return await(fields, one -> !one.state().isActive());
  }

  private void bake() {
    await(any -> APPLIED, one -> one.run().orElseThrow().phase() == Rollout.Phase.BAKING);
  }

  private Rollout endInSilence() {
    return reports.await(name, false, one -> !one.state().isActive());
  }

  private static String reason(Rollout ended) {
    return ended.run().orElseThrow().reason().orElse("completed");
  }

  private List<String> chosen() {
    return reports.assignments().stream().map(Assignment::instance).toList();
  }

  private String waitingFor() {
    return rollouts.get(name).orElseThrow().findings().waitingFor().orElse("");
  }

  /** Returns once its place is free, or the rollout has ended. */
  private void stopInOrder(Assignment canary) {
    reports.answerReady(canary, "'stopping':true,", APPLIED);
    reports.await(name, false, any -> !chosen().contains(canary.instance()));
    store.delete(DeleteRequest.of(KeyRange.single(reports.keyOf(canary.instance()))));
    Optional.ofNullable(leases.remove(canary.instance())).ifPresent(Lease::close);
  }

  private Rollouts.Joining joining(String id, String profile) {
    Lease lease = leases.computeIfAbsent(id, any -> store.lease(HOUR, (why, deadline) -> {}));
    List<String> layers = List.of("config/" + name + "/", "config/" + name + "," + profile + "/");
    return new Rollouts.Joining(
        name, id, "pod-" + id, Map.of("pod", id), layers, List.of(profile), lease.id());
  }

  private boolean join(String id) {
    return !rollouts.join(joining(id, "prod")).assignments().isEmpty();
  }

  @Test
  void aRiseOfErrorsRollsBackAPausedRolloutAndLeavesNoRequest() {
    List.of("a", "b").forEach(id -> reports.announce(id, "{}"));
    reports.announce("c");
    rollouts.start(name, plan("pod=a@1h"));
    bake();
    rollouts.pause(name);
    Assignment canary = reports.assignments().get(0);
    String rising = "'rising':['" + canary.run() + "']";
    reports.answerReady(canary, "'errors':{" + rising + "},", APPLIED);
    reports.await(name, false, any -> !reports.errorRequests().isEmpty());
    List<ErrorRequest> requests = reports.errorRequests();
    assertEquals(List.of("a", "b"), requests.stream().map(ErrorRequest::instance).toList());

    Rollout ended =
        reports.await(
            name,
            false,
            now -> {
              for (ErrorRequest request : reports.errorRequests()) {
                String own = "'errors':{" + rising + "," + counts(request, 8, 20) + "},";
                reports.answerReady(canary, own, APPLIED);
                reports.announce("b", "{" + counts(request, 36, 0) + "}");
              }
              return !now.state().isActive();
            });
    assertEquals("stage 1 (pod=a): pod-a logged 160 errors in 40 s; the others 0", reason(ended));
    assertEquals(List.of(), reports.errorRequests());
  }

  @Test
  void aRolloutWithRestartsComparesAnInstanceWithItsPredecessor() {
    reports.announce("a", "{}");
    rollouts.start(name, restart("1@1h"));
    ErrorRequest first = reports.errorRequests().get(0);
    reports.announce("a", "{" + counts(first, 36, 1) + "}");
    reports.await(name, false, any -> reports.errorRequests().isEmpty());
    store.delete(reports.keyOf("a"));

    assertTrue(join("b"));
    Assignment canary = reports.assignments().get(0);
    String rising = "'errors':{'rising':['" + canary.run() + "'],";
    Rollout ended =
        reports.await(
            name,
            false,
            now -> {
              ErrorRequest request = reports.errorRequests().stream().findAny().orElse(first);
              reports.answerReady(canary, rising + counts(request, 12, 20) + "},", APPLIED);
              return !now.state().isActive();
            });
    assertEquals(
        "stage 1 (1): pod-b logged 240 errors in 60 s; 36 in the 180 s before", reason(ended));
  }

  private static String counts(ErrorRequest request, int intervals, int loggedEach) {
    return "'counts':[{'run':'%s','check':%d,'recent':{'logged':%s}}]"
        .formatted(request.run(), request.check(), Collections.nCopies(intervals, loggedEach));
  }

  @Test
  void aCanaryThatOverridesOnePropertyIsReplaced() {
    List.of("a", "b", "c").forEach(reports::announce);
    rollouts.start(name, plan("1@1h"));
    String first = chosen().get(0);
    Rollout baking =
        await(
            id -> id.equals(first) ? OVERRIDDEN : APPLIED,
            one -> one.run().orElseThrow().phase() == Rollout.Phase.BAKING);
    assertEquals(1, chosen().size());
    assertNotEquals(first, chosen().get(0));
    Names canary = new Names(1, List.of("pod-" + chosen().get(0)));
    assertEquals(
        List.of(new Rollout.Evidence("size", "applied", "", canary)), baking.findings().evidence());
  }

  @Test
  void anOverrideEverywhereIsNamedToThoseWhoMayReadTheLayers() {
    List.of("a", "b").forEach(reports::announce);
    rollouts.start(name, plan("1,100%"));
    Rollout ended = end(any -> OVERRIDDEN);
    assertTrue(
        reason(ended).contains("size is overridden (EnvConfigSource) on pod-"), reason(ended));
    assertEquals("overridden", ended.findings().evidence().get(0).state());

    // The instances also read the shared layer, whose properties can refer to the changed ones.
    Rollout hidden = teams.add("narrow", "config/" + name + "/").get(name).orElseThrow();
    assertEquals("stage 1 (1): not every change was tried", reason(hidden));
    assertEquals(List.of(), hidden.findings().evidence());
    Rollouts wide = teams.add("wide", "config/" + name + "/", "config/application/");
    assertEquals(ended.findings(), wide.get(name).orElseThrow().findings());
  }

  @Test
  void whatALargeReportOmitsAsAppliedCounts() {
    List.of("a", "b").forEach(reports::announce);
    rollouts.start(name, plan("2"));
    assertEquals(
        "completed",
        reason(end(id -> id.equals("a") ? OVERRIDDEN : "'evidence':[],'omitted':{'applied':2}")));
  }

  @Test
  void anUnreadPropertyIsNamedOrFailsOnRequest() {
    reports.announce("a");
    rollouts.start(name, plan("1").requiringTried());
    assertTrue(reason(end(any -> UNREAD)).contains("szie was not read on pod-a"));
    rollouts.start(name, plan("1").requiringTried());
    assertTrue(reason(end(any -> APPLIED + ",'omitted':{'unread':3}")).contains("3 properties"));
    rollouts.start(name, plan("1"));
    Rollout ended = end(any -> UNREAD);
    assertEquals("completed", reason(ended));
    assertEquals(new Names(1, List.of("szie")), ended.findings().unread());
    assertTrue(remarksOf("status", name).contains("were not applied: szie"));
    assertTrue(remarksOf("status", name).matches("(?s).*szie +unread +pod-a.*"));
  }

  /** What a command that succeeds prints on standard error. */
  private static String remarksOf(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(
        List.of(
            "--endpoints=" + teams.endpoint(),
            "--user=root:root",
            "--dial-timeout=60s",
            "--command-timeout=60s"));
    StringWriter err = new StringWriter();
    CommandLine command = new CommandLine(new RolloutCommand()).setErr(new PrintWriter(err, true));
    assertEquals(0, command.execute(words.toArray(String[]::new)), err::toString);
    return err.toString();
  }

  @Test
  void anEarlierLibraryCountsUnlessEvidenceIsRequired() {
    reports.announce("a");
    rollouts.start(name, plan("1").requiringTried());
    assertTrue(reason(end(any -> "'unaffected':false")).contains("report no evidence"));
    rollouts.start(name, plan("1"));
    Rollout ended = end(any -> "'unaffected':false");
    assertEquals("completed", reason(ended));
    assertEquals(new Names(1, List.of("pod-a")), ended.findings().withoutEvidence());
  }

  @Test
  void aCanaryThatStopsInOrderIsReplacedButNotForever() {
    List.of("a", "b", "c", "d", "e").forEach(reports::announce);
    rollouts.start(name, plan("1@1h"));
    for (int stops = 0; stops < 3; stops++) {
      bake();
      stopInOrder(reports.assignments().get(0));
      Rollout next =
          reports.await(name, false, one -> !one.state().isActive() || !chosen().isEmpty());
      assertEquals(Rollout.State.RUNNING, next.state(), reason(next));
      assertEquals(Duration.ZERO, next.run().orElseThrow().baked());
    }
    bake();
    stopInOrder(reports.assignments().get(0));
    assertTrue(reason(endInSilence()).contains("its instances keep stopping"));
  }

  @Test
  void aRollingRestartTakesThePlacesOfEachStage() {
    List.of("a", "b").forEach(reports::announce);
    rollouts.start(name, restart("1,100%"));
    assertEquals("1 instance to start; running without the change: pod-a, pod-b", waitingFor());
    assertEquals(List.of("pod-a", "pod-b"), restartCandidates());
    rollouts.pause(name);
    assertEquals(List.of(), restartCandidates());
    assertFalse(join("c"));
    rollouts.resume(name);
    assertEquals(List.of(true, true, false), List.of(join("c"), join("c"), join("d")));
    assertEquals("pod-c to become ready", waitingFor());
    assertEquals(List.of(), restartCandidates());
    await(any -> APPLIED, one -> one.run().orElseThrow().stage() == 1);

    // Surge pods join before the old ones stop, and the canary is replaced too.
    assertEquals(List.of(true, true, true), List.of(join("d"), join("e"), join("f")));
    stopInOrder(reports.assignments().get(0));
    store.delete(DeleteRequest.of(KeyRange.single(reports.keyOf("a"))));
    await(any -> APPLIED, any -> waitingFor().startsWith("1 instance to start"));
    store.delete(DeleteRequest.of(KeyRange.single(reports.keyOf("b"))));
    assertEquals("completed", reason(end(any -> APPLIED)));
    assertFalse(join("1"));
  }

  @Test
  void aStageWaitsForTheReplacementOfAStoppedInstance() {
    List.of("a", "b").forEach(reports::announce);
    rollouts.start(name, restart("100%"));
    store.delete(DeleteRequest.of(KeyRange.single(reports.keyOf("a"))));
    assertTrue(join("c"));
    store.delete(DeleteRequest.of(KeyRange.single(reports.keyOf("b"))));
    await(any -> APPLIED, any -> !waitingFor().contains("pod-c to become ready"));
    assertEquals("the replacement of 1 instance, or the start timeout", waitingFor());
    assertTrue(join("d"));
    assertEquals("completed", reason(end(any -> APPLIED)));
  }

  private List<String> restartCandidates() {
    return rollouts.get(name).orElseThrow().findings().restartCandidates().names();
  }

  @Test
  void anInstanceThatFailsToStartRollsBack() {
    assertEquals(
        "Waiting for 1 instance with pod=a to start.\n",
        remarksOf("start", name, "--restart", "--stages=pod=a"));
    assertEquals(List.of(false, true), List.of(join("b"), join("a")));
    leases.remove("a").close();
    assertTrue(reason(endInSilence()).endsWith("lost their lease: pod-a"));

    rollouts.start(name, plan("1").withRestart(Duration.ofSeconds(1)));
    assertTrue(join("b"));
    Rollout ended = endInSilence();
    assertTrue(reason(ended).endsWith("pod-b: it did not become ready within 1 s of its start"));
    assertEquals(new Names(1, List.of("pod-b")), ended.findings().stillRunning());
    assertEquals(Rollout.Health.PENDING, ended.instances().get(0).health());

    rollouts.start(name, restart("1"));
    assertTrue(join("c"));
    reports.answerReady(reports.assignments().get(0), "'starting':true,'stopping':true,", APPLIED);
    assertTrue(reason(endInSilence()).endsWith("pod-c: it stopped before it became ready"));
  }

  @Test
  void aJoinedInstanceThatOverridesEverythingGivesUpItsPlace() {
    reports.announce("a");
    rollouts.start(name, restart("1"));
    assertTrue(join("b"));
    await(any -> "'unaffected':true,'evidence':[]", one -> one.run().orElseThrow().chosen() == 0);
    assertTrue(join("c"));
    Rollout ended = end(any -> OVERRIDDEN);
    assertTrue(reason(ended).contains("size is overridden (EnvConfigSource) on pod-c"));
    assertEquals(new Names(1, List.of("pod-c")), ended.findings().stillRunning());
  }

  @Test
  void optionsThatCannotHaveAnEffectAreRefused() {
    assertRefused("add stages", () -> rollouts.start(name, restart("")));
    assertRefused("add stages", () -> rollouts.start(name, Plan.AT_ONCE.requiringTried()));
    assertRefused("one hour", () -> rollouts.start(name, plan("1").withRestart(HOUR.plus(HOUR))));
    assertRefused("hexadecimal", () -> join("a/b"));
  }

  @Test
  void onlyInstancesOfTheEnvironmentTakeItsPlaces() {
    String layer = "config/" + name + ",prod/";
    String folder = RolloutKeys.INSTANCES + name + "/";
    rollouts.create(Teams.draft("prod", layer + "size", "30"));
    long before = rollouts.join(joining("a", "prod")).revision();
    assertEquals(before, rollouts.join(joining("a", "prod")).revision());
    rollouts.start("prod", restart("1"));

    Rollouts staging = instance("staging", folder + "@staging@", "config/" + name + ",staging/");
    assertRefused("permission denied", () -> staging.join(joining("a", "prod")));
    assertEquals(Map.of(), staging.join(joining("a", "staging")).assignments());
    Rollouts namesake = instance("namesake", folder, "other/" + name + "/");
    assertEquals(Map.of(), namesake.join(joining("a", "prod")).assignments());

    Rollouts prod = instance("prod", folder + "@prod@", layer);
    store.put(PutRequest.of("foreign", "").withLease(joining("b", "prod").lease()));
    assertRefused("permission denied", () -> prod.join(joining("b", "prod")));
    assertEquals(1, prod.join(joining("a", "prod")).assignments().size());
    assertEquals(
        Optional.of(leases.get("a").id()),
        store
            .get(folder + "@prod@" + Long.toHexString(leases.get("a").id()))
            .map(report -> report.leaseId()));
  }

  private Rollouts instance(String user, String reportPrefix, String layer) {
    Rollouts own = teams.add(user, reportPrefix);
    for (String prefix : List.of(layer, Assignment.PREFIX + name + "/")) {
      teams.root().roles().grantPermission(user, Permission.read(KeyRange.prefix(prefix)));
    }
    return own;
  }
}
