package io.holdfast.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A team uses the recommended set-up. Each method is a step on the same {@link Journey}. A step
 * writes the values that it expects, so it can also run alone, and it may leave processes stopped.
 */
@Tag("process")
@Tag("journey")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class JourneyIT {
  private static final Predicate<String> RESTART_REQUIRED =
      Pattern.compile("restart required.* workers").asPredicate();

  @TempDir static Path folder;
  private static Journey journey;

  @BeforeAll
  static void setUp() throws IOException {
    journey = new Journey(folder);
    journey.setUp();
  }

  @BeforeEach
  void reset() {
    journey.reset();
  }

  @AfterAll
  static void close() {
    journey.close();
  }

  @Order(10)
  @ParameterizedTest
  @EnumSource
  void anApplicationStartsWithTheDefaultsOfItsFile(Example example) {
    assertEquals("hello", journey.instance(example).get("/greeting"));
    assertEquals("2", journey.instance(example).get("/workers"));
  }

  @Order(15)
  @Test
  void aRolloutOfTheSharedLayerReachesBothApplications() {
    for (Example example : Example.values()) {
      journey.instance(example).awaitLog("published the schema");
    }
    String create = "holdfast draft create common --application platform --profile prod --set ";
    journey.editor.assertRefused(create + "times=twice", "times must be");
    journey.editor.run(create + "greeting=shared");
    String plan = journey.approver.run("holdfast draft diff common 2>&1");
    journey.approveAndStart("common", "--stages 1,100% --bake 1s --wait");
    for (Example example : Example.values()) {
      assertTrue(plan.contains(example.application), plan);
      journey.instance(example).awaitResponse("/greeting", "shared");
      String shown =
          journey.editor.run(
              "holdfast config show " + example.application + " --profile prod 2>&1");
      assertTrue(shown.contains("config/platform,prod/") && !shown.contains("warning"), shown);
      assertTrue(
          journey.editor.run("holdfast config history " + example.application).contains("common"));
    }
    journey.root.assertRefused(
        "holdfast application delete platform --yes", "shared layer of orders, shop");
    journey.editor.run(
        "holdfast draft create none --application platform --profile prod --unset greeting");
    journey.approveAndStart("none");
    for (Example example : Example.values()) {
      journey.instance(example).awaitResponse("/greeting", "hello");
    }
  }

  @Order(17)
  @Test
  void aFurtherSharedLayerIsProposedAndApprovedInTheConsole() throws IOException {
    journey.root.run(
        "holdfast application create extras; holdfast put config/extras/colour teal; holdfast application share extras orders");
    journey.visit("shared-layers", Journey.PASSWORD);
    journey.editor.assertRefused("holdfast application use orders platform", "waits for approval");
    journey.approver.run("holdfast application use orders platform --approve");
  }

  @Order(20)
  @ParameterizedTest
  @EnumSource
  void aValueOfTheWrongTypeIsRefused(Example example) {
    journey.instance(example).awaitLog("published the schema");
    journey.editor.assertRefused(
        "holdfast draft create typo --profile prod --set times=twice --application "
            + example.application,
        "times must be");
  }

  @Order(30)
  @ParameterizedTest
  @EnumSource
  void productionChangesOnlyWithApproval(Example example) {
    journey.editor.assertRefused(
        "holdfast put config/" + example.application + ",prod/greeting unseen", "approv");
    String draft = journey.propose(example, "greeting=ahoy");
    journey.editor.assertRefused("holdfast rollout start " + draft, "approv");

    journey.approveAndStart(draft, "--stages 100% --bake 1s --wait");

    journey.instance(example).awaitResponse("/greeting", "ahoy");
  }

  @Order(35)
  @Test
  void aValueThatFailsRequestsIsRolledBackWhileHealthStaysUp() {
    new ErrorSteps(journey).rollOutAValueThatFailsRequests();
  }

  @Order(40)
  @ParameterizedTest
  @EnumSource
  void anApplicationPassesItsOwnTests(Example example) {
    // The tests expect the greeting of the file, even with the profile and credentials of
    // production.
    journey.approveAndStart(journey.propose(example, "greeting=stored"));
    journey.instance(example).awaitResponse("/greeting", "stored");
    String output =
        journey
            .application(example)
            .runOwnTests("-Dquarkus.test.profile=prod", "-Dspring.profiles.active=prod");
    assertTrue(output.contains("Holdfast config source is off: this is a test"), output);
    assertFalse(output.contains("Holdfast config source: store"), output);
  }

  @Order(50)
  @Test
  void aChangeIsProposedAndApprovedInTheConsole() throws IOException {
    for (Example example : Example.values()) {
      journey.instance(example).awaitLog("published the schema");
    }
    String draft = journey.propose(Example.SPRING, "workers=3");
    journey.approve(draft);
    journey.visit("journey", Journey.PASSWORD, "welcome", draft);
    journey.editor.run("holdfast draft delete " + draft);
    for (Example example : Example.values()) {
      journey.instance(example).awaitResponse("/greeting", "welcome");
    }
  }

  @Order(53)
  @Test
  void theApproverFollowsTheLinkOfAPromotion() throws Exception {
    new TeamSteps(journey).promoteAndFollowTheLink();
  }

  @Order(56)
  @Test
  void webhooksJobsAndCallsContinueAlthoughTheLeaderIsKilled() throws Throwable {
    new CoordinationSteps(journey).tickDuring(new TeamSteps(journey)::killTheLeaderDuringChanges);
  }

  @Order(58)
  @Test
  void aJobLosesNoTickAndDoublesNoneThroughADeploymentAndFrozenMembers() {
    new JobSteps(journey).tickThroughADeploymentAndFrozenMembers();
  }

  @Order(60)
  @ParameterizedTest
  @EnumSource
  void aConstructorParameterChangesWithARestart(Example example) {
    Instance instance = journey.instance(example);
    String before = instance.get("/workers");
    journey.approveAndStart(journey.propose(example, "workers=8"));
    instance.await("ask for a restart", () -> instance.log().lines().anyMatch(RESTART_REQUIRED));
    assertEquals(before, instance.get("/workers"));

    instance.stop();
    instance.start();
    instance.awaitReady();

    assertEquals("8", instance.get("/workers"));
  }

  @Order(70)
  @Test
  void applicationsRunAndRestartDuringAnOutageAndFollowChangesAfterIt() throws Throwable {
    changeGreetings("before");
    new CoordinationSteps(journey)
        .callDuring(
            () -> {
              journey.members.forEach(Member::kill);
              long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
              List<Instance> restarted =
                  Stream.of(Example.values()).map(JourneyIT::restartWithoutTheStore).toList();
              TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
              journey.startMembers();
              changeGreetings("after");
              restarted.forEach(one -> one.awaitResponse("/greeting", "after"));
            });
  }

  /** Uses a further instance, because callers cannot learn that the first one has stopped. */
  private static Instance restartWithoutTheStore(Example example) {
    journey.instance(example).awaitLog("unreachable");
    journey.instance(example).awaitReady();
    assertEquals("before", journey.instance(example).get("/greeting"));
    Instance further = journey.application(example).addInstance();
    further.startWith();
    further.awaitReady();
    further.stop();
    further.startWith();
    further.awaitReady();
    assertEquals("before", further.get("/greeting"));
    return further;
  }

  @Order(80)
  @Test
  void aRestartGetsTheCurrentValuesWhileAMemberIsDown() {
    for (Example example : Example.values()) {
      journey.instance(example).stop();
      journey.approveAndStart(journey.propose(example, "workers=5"));
    }
    journey.members.get(0).stop();
    for (Example example : Example.values()) {
      journey.instance(example).start();
      journey.instance(example).awaitReady();
      assertEquals("5", journey.instance(example).get("/workers"));
    }
  }

  @Order(900)
  @ParameterizedTest
  @EnumSource
  void aRolloutRestartsTheInstancesAFailedStartReachesOnlyOneAndOnCallUndoesIt(Example example) {
    Supervisor supervisor = new Supervisor(journey.application(example));
    List<String> before = supervisor.responses("/workers");
    String good = journey.propose(example, "workers=12");
    // A report that an earlier step has left behind would count as a missing instance.
    journey.editor.run(
        "until [ \"$(holdfast rollout status %s | grep ' waiting' | cut -c 1-3 | xargs)\" = 'sup sup sup' ]; do sleep 1; done"
            .formatted(good));
    String options = "--restart --stages 1,100% --bake 1s";
    assertEquals(
        List.of(75, 75, 75),
        supervisor.during(
            () -> {
              journey.approveAndStart(good, options);
              journey.editor.run("holdfast rollout status --wait " + good);
            }));
    assertEquals(List.of("12", "12", "12"), supervisor.responses("/workers"));
    Instant completed = Instant.now();

    String bad = journey.propose(example, "workers=0");
    assertEquals(
        List.of(75, 1),
        supervisor.during(
            () -> {
              journey.approveAndStart(bad, options);
              assertEquals(
                  7, journey.editor.attempt("holdfast rollout status --wait " + bad).exitCode());
            }));
    assertEquals(List.of("12", "12", "12"), supervisor.responses("/workers"));

    new OnCallSteps(journey).undo(completed, good, supervisor);
    assertEquals(before, supervisor.responses("/workers"));
  }

  private static void changeGreetings(String greeting) {
    for (Example example : Example.values()) {
      journey.approveAndStart(journey.propose(example, "greeting=" + greeting));
      journey.instance(example).awaitResponse("/greeting", greeting);
    }
  }
}
