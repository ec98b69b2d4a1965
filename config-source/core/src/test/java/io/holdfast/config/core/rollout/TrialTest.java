package io.holdfast.config.core.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.core.status.InstanceReport.RunResult;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts.Overlay;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One assignment, with a store and an application that do as the test says. */
@Tag("unit")
class TrialTest {
  private int spreadMillis;
  private static final Overlay COMPLETED = new Overlay(List.of(), OptionalLong.of(42));

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final List<RunResult> results = new CopyOnWriteArrayList<>();
  private final List<ReadinessCheck> checks = new ArrayList<>();
  private final AtomicInteger failingReads = new AtomicInteger();
  private final CountDownLatch testEnded = new CountDownLatch(1);
  private volatile boolean overlaid;
  private volatile Outcome before = Outcome.APPLIED;
  private volatile Outcome after = Outcome.APPLIED;
  private volatile List<Evidence> evidence = List.of();
  private volatile Overlay draft =
      new Overlay(
          List.of(KeyChange.put("config/shop/size", "2"), KeyChange.put("config/shop,eu/a", "2")),
          OptionalLong.empty());
  private volatile Trial trial;
  private volatile OptionalLong assignedAt = OptionalLong.of(10);
  private final OverlayGate gate =
      new OverlayGate(assignment -> CompletableFuture.completedFuture(assignedAt));
  private ReadinessProbe probe = new ReadinessProbe(Duration.ofMinutes(5));

  private final Candidate application =
      new Candidate() {
        @Override
        public boolean reads(Bytes key) {
          return key.startsWith(Bytes.utf8("config/shop/"));
        }

        @Override
        public Optional<Future<?>> loadLayers(String run, List<KeyChange> changes) {
          return Optional.empty();
        }

        @Override
        public Set<String> overlay(String run, List<KeyChange> changes) {
          calls.add("overlay " + changes.stream().map(KeyChange::key).toList());
          overlaid = true;
          return Set.of("size");
        }

        @Override
        public void removeOverlay(String run, long revision) {
          calls.add("remove at " + revision);
          overlaid = false;
        }

        @Override
        public boolean isOverlaid() {
          return overlaid;
        }

        @Override
        public boolean isQuiet() {
          return true;
        }

        @Override
        public Outcome outcome() {
          return overlaid ? after : before;
        }

        @Override
        public List<Evidence> evidence(String run) {
          return evidence;
        }
      };

  private Overlay read(String id) {
    if (failingReads.getAndDecrement() > 0) {
      throw new HoldfastException(ErrorState.NO_LEADER, "no leader");
    }
    return draft;
  }

  private void check(String name, Callable<Boolean> up) {
    checks.add(new ReadinessCheck(name, () -> new ReadinessCheck.Response(name, up.call())));
  }

  private void start() {
    create();
    probe.attach(() -> checks);
    trial.start();
  }

  private void create() {
    trial =
        new Trial(
            new Trial.Context(
                this::read,
                application,
                gate,
                probe,
                () -> results.add(trial.result().orElseThrow())),
            assignment(0, spreadMillis),
            List.of());
  }

  @AfterEach
  void stop() throws InterruptedException {
    failingReads.set(0);
    testEnded.countDown();
    if (trial != null) {
      end();
    }
  }

  private void end() throws InterruptedException {
    trial.end();
    await(trial::isFinished);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, "not within a minute");
      TimeUnit.MILLISECONDS.sleep(2);
    }
  }

  private RunResult result(Predicate<RunResult> wanted) throws InterruptedException {
    await(() -> results.stream().anyMatch(wanted));
    return results.stream().filter(wanted).findFirst().orElseThrow();
  }

  private RunResult answerTo(int number) throws InterruptedException {
    trial.ask(assignment(number, 0));
    return result(result -> result.check() == number);
  }

  private static Assignment assignment(int check, int spreadMillis) {
    return new Assignment("shop", "1", "2", "3", check, "bigger", spreadMillis, "");
  }

  @Test
  void aStoredChangeAfterTheRollbackWaitsUntilTheOverlayIsRemoved() throws InterruptedException {
    start();
    await(() -> overlaid);
    assignedAt = OptionalLong.of(12);
    assertTrue(gate.admit(11).isDone());

    assignedAt = OptionalLong.empty();
    assertTrue(gate.admit(12).isDone());
    CompletableFuture<Boolean> metOverlay = gate.admit(14).thenApply(admitted -> overlaid);
    assertFalse(metOverlay.isDone());
    end();
    assertFalse(metOverlay.join());
  }

  @Test
  void anInstanceDoesNotStartWithARolloutThatHasEnded() throws InterruptedException {
    assignedAt = OptionalLong.empty();
    create();
    trial.applyAtStart(Duration.ofMinutes(1));
    trial.start();
    gate.admit(14).join();
    end();
    assertEquals(List.of(), calls);
  }

  @Test
  void aStartedInstanceMustBecomeReadyAndThenStayReady() throws Exception {
    AtomicBoolean poolIsUp = new AtomicBoolean(true);
    AtomicBoolean cacheIsUp = new AtomicBoolean();
    AtomicBoolean started = new AtomicBoolean();
    AtomicInteger questions = new AtomicInteger();
    check("pool", poolIsUp::get);
    check("cache", cacheIsUp::get);
    create();
    trial.applyAtStart(Duration.ZERO);
    assertTrue(overlaid);
    trial.start();
    probe.attach(() -> checks);
    probe.startedOnce(() -> questions.incrementAndGet() > 0 && started.get());
    await(() -> questions.get() > 1);
    assertEquals(List.of(), results);
    started.set(true);
    assertFalse(answerTo(1).ready());
    poolIsUp.set(false);
    assertEquals(Optional.empty(), answerTo(2).failure());
    assertTrue(trial.isStarting());
    cacheIsUp.set(true);
    poolIsUp.set(true);
    assertTrue(answerTo(3).ready());
    assertFalse(trial.isStarting());
    cacheIsUp.set(false);
    assertEquals(Optional.of("the readiness check cache is down"), answerTo(4).failure());
  }

  @Test
  void anInstanceThatStartsWithoutTheChangeHasFailed() throws Exception {
    failingReads.set(1);
    create();
    trial.applyAtStart(Duration.ZERO);
    trial.start();
    assertTrue(answerTo(0).failure().orElseThrow().contains("could not read the change"));
    assertEquals(List.of(), calls);
  }

  @ParameterizedTest
  @CsvSource({
    "true, true,",
    "true, false, it was stopped while the readiness check pool is down",
    "false, true, the application ended without a request to stop; its log has the cause"
  })
  void onlyTheRequestedStopOfAReadyInstanceIsOrderly(boolean requested, boolean up, String failure)
      throws Exception {
    check("pool", () -> up);
    start();
    answerTo(0);
    assertEquals(failure == null, trial.stop(requested));
    assertEquals(Optional.ofNullable(failure), trial.result().orElseThrow().failure());
  }

  @Test
  void aPromotedOverlayStaysUntilItsRevisionThoughReadsFail() throws Exception {
    failingReads.set(1);
    start();
    assertEquals(new RunResult("2", 0, true, Optional.empty(), false, List.of()), answerTo(0));
    draft = COMPLETED;
    failingReads.set(1);
    end();
    assertEquals(List.of("overlay [config/shop/size]", "remove at 42"), calls);
  }

  @Test
  void aRolloutThatHasCompletedMeanwhileIsNotTried() throws Exception {
    draft = COMPLETED;
    start();
    end();
    assertEquals(List.of(), calls);
    assertEquals(List.of(), results);
  }

  @Test
  void aDraftWithNothingToTryIsNoSuccess() throws Exception {
    draft = new Overlay(List.of(), OptionalLong.empty());
    start();
    assertTrue(answerTo(0).failure().orElseThrow().contains("changes no key"));
  }

  @Test
  void aFailureIsFinalAndItsValuesGoWithoutTheStore() throws Exception {
    AtomicBoolean recovered = new AtomicBoolean();
    check("pool", () -> !overlaid || recovered.get());
    start();
    Optional<String> failure = Optional.of("the readiness check pool is down");
    assertEquals(new RunResult("2", 0, false, failure, false, List.of()), answerTo(0));
    recovered.set(true);
    assertEquals(new RunResult("2", 1, true, failure, false, List.of()), answerTo(1));
    failingReads.set(Integer.MAX_VALUE);
    end();
    assertEquals("remove at 0", calls.get(1));
  }

  @Test
  void aCheckThatWasDownCountsOnlyOnceItHasBeenUp() throws Exception {
    AtomicBoolean up = new AtomicBoolean();
    check("pool", up::get);
    start();
    Optional<String> down = Optional.of("the readiness check pool is down");
    assertEquals(
        new RunResult("2", 0, false, Optional.empty(), false, List.of(), down), answerTo(0));
    up.set(true);
    assertEquals(new RunResult("2", 1, true, Optional.empty(), false, List.of()), answerTo(1));
    up.set(false);
    // Unasked, by the periodic checks.
    result(result -> result.failure().isPresent());
  }

  @Test
  void aSuccessWaitsForItsTurnAndAFailureDoesNot() throws Exception {
    AtomicInteger rounds = new AtomicInteger();
    check("pool", () -> rounds.incrementAndGet() <= 2);
    spreadMillis = 900_000;
    start();
    assertEquals(Optional.of("the readiness check pool is down"), result(any -> true).failure());
  }

  @Test
  void aSuccessIsReportedWhenItsTurnHasCome() throws Exception {
    spreadMillis = 100;
    start();
    assertEquals(
        new RunResult("2", 0, true, Optional.empty(), false, List.of()), result(any -> true));
  }

  @Test
  void aNumberIsNotAnsweredByACheckThatStartedBeforeIt() throws Exception {
    Semaphore entered = new Semaphore(0);
    Semaphore proceed = new Semaphore(1);
    AtomicBoolean up = new AtomicBoolean(true);
    check(
        "pool",
        () -> {
          boolean seen = up.get();
          entered.release();
          proceed.acquire();
          return seen;
        });
    start();
    entered.acquire(2);
    up.set(false);
    trial.ask(assignment(1, 0));
    proceed.release(Integer.MAX_VALUE);
    assertFalse(answerTo(1).ready());
    assertEquals(new RunResult("2", 0, true, Optional.empty(), false, List.of()), results.get(0));
  }

  @Test
  void anExceptionIsAFailureWithoutItsMessage() throws Exception {
    check("pool", () -> !overlaid || Integer.parseInt("s3cret") > 0);
    start();
    assertEquals(
        Optional.of("the readiness check pool threw java.lang.NumberFormatException"),
        answerTo(0).failure());
  }

  @Test
  void aRollbackDoesNotWaitForACheck() throws Exception {
    check("pool", () -> !overlaid || testEnded.await(5, TimeUnit.MINUTES));
    start();
    await(() -> overlaid);
    end();
    assertFalse(overlaid);
  }

  @Test
  void aCheckThatHangsIsAProblemAndIsNotCalledAgain() throws Exception {
    Semaphore entered = new Semaphore(0);
    check(
        "pool",
        () -> {
          entered.release();
          return testEnded.await(5, TimeUnit.MINUTES);
        });
    probe = new ReadinessProbe(Duration.ofMillis(100));
    probe.attach(() -> checks);
    for (int round = 0; round < 3; round++) {
      assertTrue(probe.run().get(checks.get(0)).orElseThrow().contains("pool did not respond"));
    }
    entered.acquire();
    assertEquals(0, entered.availablePermits());
  }

  @Test
  void onlyWhatTheChangeIsToBlameForCounts() throws Exception {
    before = new Outcome(Map.of("port as int", "not a number"), Set.of("region"), false, false);
    after = before;
    start();
    assertEquals(Optional.empty(), answerTo(0).failure());
    after = before.with(Map.of("Pool", "too big"));
    assertEquals(Optional.of("the application rejected Pool: too big"), answerTo(1).failure());
  }

  @Test
  void aNewValueThatIsRejectedLikeTheStoredOneFails() throws Exception {
    before = Outcome.APPLIED.with(Map.of("size as int", "not a number"));
    after = before;
    start();
    assertTrue(answerTo(0).failure().orElseThrow().contains("rejected size as int"));
  }

  @Test
  void aChangeThatNeedsARestartWasNotTried() throws Exception {
    evidence = List.of(new Evidence("size", Evidence.State.STARTUP, ""));
    start();

    String failure = answerTo(0).failure().orElseThrow();
    assertTrue(
        failure.matches(
            "a restart is required for size, .* --restart.*live-properties.*restart-properties"),
        failure);
  }

  @Test
  void anInstanceThatOverridesEverythingIsUnaffected() throws Exception {
    Evidence overridden = new Evidence("size", Evidence.State.OVERRIDDEN, "EnvConfigSource");
    evidence = List.of(overridden);
    start();
    assertEquals(new RunResult("2", 0, true, Optional.empty(), true, evidence), answerTo(0));

    evidence = List.of(overridden, new Evidence("mode", Evidence.State.UNREAD, ""));
    assertEquals(new RunResult("2", 1, true, Optional.empty(), false, evidence), answerTo(1));
  }
}
