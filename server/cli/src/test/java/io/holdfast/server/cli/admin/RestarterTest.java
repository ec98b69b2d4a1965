package io.holdfast.server.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollout.Health;
import io.holdfast.driver.rollout.Rollout.Instance;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Each status is written as "STATE CHOSEN NAME/ID/HEALTH ...", and lasts for ten seconds. */
@Tag("unit")
class RestarterTest {
  private static final String TWO = "RUNNING 0 a/1/WAITING b/2/WAITING";
  private static final int POLLS_EACH = 10;

  /** Each restart with the index of the status at that time, and the reason of an abort. */
  private final List<String> events = new ArrayList<>();

  private CompletableFuture<Integer> exit = CompletableFuture.completedFuture(0);
  private int polls;
  private boolean aborted;

  @Test
  void aStageWaitsUntilEachReplacementIsReadyUnderAnyName() {
    run(
        "RUNNING 0 7@a/1/WAITING b/2/WAITING c/3/WAITING",
        "RUNNING 0 b/2/WAITING c/3/WAITING",
        "RUNNING 1 7@a/4/PENDING b/2/WAITING c/3/WAITING",
        "RUNNING 1 7@a/4/HEALTHY b/2/WAITING c/3/WAITING",
        "RUNNING 2 7@a/4/HEALTHY x/5/HEALTHY b/2/WAITING c/3/WAITING",
        "RUNNING 2 7@a/4/HEALTHY x/5/HEALTHY c/3/WAITING",
        "COMPLETED 3 7@a/4/WAITING x/5/WAITING y/6/WAITING");
    assertEquals(List.of("a at 0", "b at 3", "c at 5"), events);
  }

  @Test
  void aRollbackBeginsWithTheCanaryThatHangs() {
    run(
        TWO,
        "RUNNING 1 x/3/HEALTHY b/2/WAITING",
        "RUNNING 2 x/3/HEALTHY y/4/PENDING",
        "ROLLED_BACK 2 x/3/WAITING y//INELIGIBLE",
        "ROLLED_BACK 2 x/3/WAITING",
        "ROLLED_BACK 2 x/3/WAITING v/5/WAITING",
        "ROLLED_BACK 2 w/6/WAITING v/5/WAITING");
    assertEquals(List.of("a at 0", "b at 1", "y at 3", "x at 5"), events);
  }

  @Test
  void aRollbackKeepsTheLastServingInstanceUntilAnotherHasStarted() {
    run(
        "RUNNING 2 a/1/HEALTHY b/2/PENDING",
        "ROLLED_BACK 2 a/1/WAITING b/3/PENDING",
        "ROLLED_BACK 2 a/1/WAITING b/3/WAITING",
        "ROLLED_BACK 2 a/4/WAITING b/3/WAITING");
    assertEquals(List.of("a at 2"), events);
  }

  @Test
  void aRollbackStopsAtAReplacementThatNeverFinishesStarting() {
    CommandFailure failure =
        assertThrows(
            CommandFailure.class,
            () ->
                run(
                    "RUNNING 2 a/1/HEALTHY b/2/HEALTHY",
                    "ROLLED_BACK 2 a/1/WAITING b/2/WAITING",
                    "ROLLED_BACK 2 a/3/PENDING b/2/WAITING"));
    assertEquals("a is still starting after 300 s", failure.getMessage());
    assertEquals(List.of("a at 1"), events);
  }

  @Test
  void aCanaryThatCrashedIsRestarted() {
    run(
        TWO,
        "RUNNING 1 a/3/PENDING b/2/WAITING",
        "RUNNING 1 b/2/WAITING",
        "ROLLED_BACK 1 b/2/WAITING",
        "ROLLED_BACK 1 a/4/WAITING b/2/WAITING");
    assertEquals(List.of("a at 0", "a at 3"), events);
  }

  @Test
  void aCanaryThatCameBackByItselfIsLeftAlone() {
    run(
        TWO,
        "RUNNING 1 a/3/PENDING b/2/WAITING",
        "ROLLED_BACK 1 a/3/WAITING a/4/WAITING b/2/WAITING",
        "ROLLED_BACK 1 a/4/WAITING b/2/WAITING");
    assertEquals(List.of("a at 0"), events);
  }

  @Test
  void aReplacementThatStartedDuringAPauseComesLast() {
    run(
        TWO,
        "PAUSED 0 a/3/WAITING b/2/WAITING",
        "RUNNING 0 a/3/WAITING b/2/WAITING",
        "COMPLETED 1 a/3/WAITING b/4/WAITING");
    assertEquals(List.of("a at 0", "b at 2"), events);
  }

  @Test
  void aFailingCommandAbortsAndNamesWhatIsLeft() {
    exit = CompletableFuture.completedFuture(3);
    CommandFailure failure =
        assertThrows(CommandFailure.class, () -> run("RUNNING 1 a/1/HEALTHY b/2/WAITING"));
    assertEquals(
        List.of("b at 0", "the restart command for b exited with code 3", "a at 0"), events);
    assertTrue(failure.remedy().contains("Restart these instances yourself: a."), failure::remedy);
  }

  @Test
  void aHangingCommandIsKilled() {
    exit = new CompletableFuture<>();
    assertEquals(Rollout.State.ROLLED_BACK, run(TWO).state());
    assertEquals(List.of("a at 0", "the restart command for a was killed after 300 s"), events);
    assertTrue(exit.isCancelled());
  }

  @Test
  void aCommandWithoutEffectAborts() {
    run(TWO);
    assertEquals(List.of("a at 0", "a still runs 300 s after the restart command"), events);
  }

  @Test
  void nothingElseIsRestartedWhileAnInstanceStaysDown() {
    assertThrows(
        CommandFailure.class,
        () -> run("RUNNING 1 a/1/HEALTHY b/2/WAITING", "RUNNING 1 a/1/HEALTHY"));
    assertEquals(List.of("b at 0", "b has no replacement 300 s after the restart command"), events);
  }

  @Test
  void replacementsWithoutTheChangeAbort() {
    run(
        "RUNNING 0 a/1/WAITING",
        "RUNNING 0 a/2/WAITING",
        "RUNNING 0 a/3/WAITING",
        "RUNNING 0 a/4/WAITING");
    assertEquals("3 replacements in a row started without the change", events.get(3));
  }

  @Test
  void unsafeInstancesAreRefusedBeforeAndAfterTheStart() {
    for (String instances :
        List.of(
            "--all/1/WAITING",
            "7@--all/1/WAITING",
            "a;b/1/WAITING",
            "root@a/1/WAITING",
            "7@/1/WAITING",
            "7@localhost/1/WAITING",
            "7@a/1/WAITING 8@a/2/WAITING",
            "7@a/1/WAITING 8@a//INELIGIBLE",
            "a/1/WAITING" + " b/2/INELIGIBLE".repeat(1_000))) {
      assertThrows(CommandFailure.class, () -> InstanceHosts.check(status("DRAFT 0 " + instances)));
      aborted = false;
      events.clear();
      assertEquals(Rollout.State.ROLLED_BACK, run("RUNNING 0 " + instances).state());
      assertEquals(1, events.size(), events::toString);
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theProgramRunsWithoutAShell() {
    RestartProgram program = RestartProgram.parse("test '$a b' =");
    assertEquals(0, program.start("$a b").join());
    assertEquals(1, program.start("b").join());
    assertThrows(CommandFailure.class, () -> RestartProgram.parse(" "));
    assertThrows(CommandFailure.class, () -> RestartProgram.parse("a 'b"));
    assertThrows(CommandFailure.class, () -> RestartProgram.parse("./missing").start("a").join());
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void cancellingEndsTheProgram() {
    List<ProcessHandle> before = ProcessHandle.current().children().toList();
    CompletableFuture<Integer> sleeping = RestartProgram.parse("sleep").start("600");
    ProcessHandle child =
        ProcessHandle.current()
            .children()
            .filter(one -> !before.contains(one))
            .findFirst()
            .orElseThrow();
    assertTrue(sleeping.cancel(true));
    child.onExit().orTimeout(2, TimeUnit.MINUTES).join();
  }

  private Rollout run(String... statuses) {
    Restarter.Store store =
        new Restarter.Store() {
          @Override
          public Rollout next() {
            polls++;
            assertTrue(polls < 5_000, events::toString);
            String text = statuses[Math.min(polls / POLLS_EACH, statuses.length - 1)];
            return status(
                aborted
                    ? text.replace("RUNNING", "ROLLED_BACK").replace("HEALTHY", "WAITING")
                    : text);
          }

          @Override
          public void abort(String reason) {
            aborted = true;
            events.add(reason);
          }

          @Override
          public long nanoTime() {
            return TimeUnit.SECONDS.toNanos(polls);
          }
        };
    return new Restarter(store, this::restart, Duration.ZERO, line -> {}).run();
  }

  private CompletableFuture<Integer> restart(String host) {
    events.add(host + " at " + polls / POLLS_EACH);
    return exit;
  }

  private static Rollout status(String text) {
    String[] words = text.split(" ", -1);
    Rollout.State state = Rollout.State.valueOf(words[0]);
    List<Instance> all = Arrays.stream(words).skip(2).map(RestarterTest::instance).toList();
    List<String> names =
        all.stream()
            .filter(one -> state == Rollout.State.RUNNING && one.health() == Health.WAITING)
            .map(Instance::name)
            .toList();
    Optional<String> none = Optional.empty();
    Rollout.Names nobody = Rollout.Names.NONE;
    return new Rollout(
        "more",
        state,
        new Rollout.Content(
            "1",
            "",
            "",
            none,
            Instant.EPOCH,
            1,
            List.of(),
            none,
            false,
            Optional.empty(),
            Optional.empty()),
        Optional.of(
            new Rollout.Run(
                List.of(),
                0,
                Rollout.Phase.CHOOSING,
                Duration.ZERO,
                Integer.parseInt(words[1]),
                none,
                Instant.EPOCH,
                Optional.empty(),
                none,
                false,
                false,
                Optional.empty())),
        all.stream().limit(1_000).toList(),
        all.size(),
        List.of(),
        new Rollout.Findings(
            none,
            List.of(),
            nobody,
            nobody,
            nobody,
            new Rollout.Names(names.size(), names),
            nobody,
            false,
            0,
            none),
        new Rollout.Status("", "", List.of(), List.of()),
        List.of(),
        Set.of());
  }

  private static Instance instance(String text) {
    String[] parts = text.split("/", -1);
    return new Instance(
        parts[0],
        "shop",
        List.of(),
        1,
        Health.valueOf(parts[2]),
        Optional.empty(),
        Optional.of(parts[1]).filter(id -> !id.isEmpty()),
        "");
  }
}
