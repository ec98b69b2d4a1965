package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * One rollout among instances that start, crash, lag, override, fail and are scaled down, with
 * leaders that change and steps and joins that arrive late. It checks every step against its own
 * record of what really happened.
 */
final class SimulatedRollout {
  private static final long TICK_MILLIS = 250;
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long START_TIMEOUT_MILLIS = 20_000;
  private static final long LEASE_MILLIS = 15_000;
  private static final long FAREWELL_MILLIS = 3_000;
  private static final long END_MILLIS = 3_600_000;
  private static final long NEVER = Long.MAX_VALUE;
  private static final List<String> PROPERTIES = List.of("a", "b");
  private static final List<String> PLANS =
      List.of("1,50%,100%", "10%,100%", "2@70s,3,100%", "zone=a,100%", "1,zone=b@0s,75%", "100%");

  /** What the new value does to an instance that has it. */
  private enum Harm {
    NONE,
    FAILS,
    CRASHES,
    /** It shuts down in an orderly way before its bake ends, as after a failed liveness probe. */
    STOPS,
    NEVER_READY
  }

  /** An instance. It follows its assignment, and reports, some time late. */
  private final class Pod {
    final String id = Integer.toHexString(random.nextInt());
    final String zone = random.nextBoolean() ? "zone=a" : "zone=b";
    final long lagMillis = random.nextInt(10) == 0 ? random.nextInt(6_000) : random.nextInt(500);
    final long startMillis = random.nextInt(4_000);
    final boolean ready = restart || random.nextInt(15) > 0;
    final boolean withoutEvidence = !restart && random.nextInt(20) == 0;
    final Map<String, Evidence> evidence = new HashMap<>();
    final boolean unaffected;
    boolean joining;
    boolean joined;
    boolean starting;
    long stoppingSince = NEVER;
    long stoppedAt = NEVER;
    long reportEndsAt = NEVER;
    long overlaySince = -1;
    long readySince = -1;
    boolean hasNewValue = promotions > 0;
    Optional<Instance.Trial> reported = Optional.empty();

    Pod() {
      boolean overridesAll = random.nextInt(overrideOneIn) == 0;
      for (String property : PROPERTIES) {
        State read = property.equals(unread) ? State.UNREAD : State.APPLIED;
        boolean overrides = overridesAll || random.nextInt(overrideOneIn) == 0;
        evidence.put(property, new Evidence(property, overrides ? State.OVERRIDDEN : read, ""));
      }
      unaffected = evidence.values().stream().allMatch(one -> one.state() == State.OVERRIDDEN);
    }

    void tick() {
      Integer check = assignments.get(id);
      if (stoppedAt == NEVER && stoppingSince != NEVER) {
        if (check == null || now - stoppingSince >= FAREWELL_MILLIS) {
          stop(check == null ? 0 : LEASE_MILLIS);
        }
      } else if (stoppedAt == NEVER && random.nextLong(lagMillis + 1) <= TICK_MILLIS) {
        hasNewValue = check != null || promotions > 0;
        if (check == null) {
          reported = Optional.empty();
        } else {
          runWithTheChange(check);
        }
      }
    }

    void runWithTheChange(int check) {
      overlaySince = overlaySince < 0 ? now : overlaySince;
      Harm own = unaffected || !ready ? Harm.NONE : harm;
      starting = joined && (own == Harm.NEVER_READY || now - overlaySince < startMillis);
      readySince = readySince < 0 && !starting ? now : readySince;
      boolean due = now - overlaySince >= harmAfterMillis;
      boolean fails = own == Harm.FAILS && due;
      Optional<Instance.Changed> changed =
          withoutEvidence
              ? Optional.empty()
              : Optional.of(new Instance.Changed(evidence, Map.of()));
      reported =
          Optional.of(
              new Instance.Trial(
                  check,
                  ready && !fails && !starting,
                  "",
                  fails ? "down" : "",
                  unaffected,
                  changed));
      if (own == Harm.CRASHES && due) {
        stop(LEASE_MILLIS);
        startPod();
      } else if (own == Harm.STOPS && due && !starting) {
        shutDown();
        startPod();
      }
    }

    void stop(long reportMillis) {
      if (stoppedAt == NEVER) {
        stoppedAt = now;
        reportEndsAt = now + reportMillis;
      }
    }

    void shutDown() {
      stoppingSince = Math.min(stoppingSince, now);
    }

    boolean isRunning() {
      return !joining && stoppingSince == NEVER && stoppedAt == NEVER;
    }

    boolean hasApplied(String property) {
      return ready && evidence.get(property).state() == State.APPLIED;
    }

    Instance report() {
      return new Instance(
          id,
          "shop",
          id,
          0,
          List.of(zone),
          List.of(),
          starting,
          stoppingSince != NEVER,
          reported.map(trial -> Map.of(run.id(), trial)).orElse(Map.of()),
          Optional.empty());
    }
  }

  /** A write on its way into the log, which takes effect only if the record is the same. */
  private record Proposal(Runnable commit, Runnable conflict, long version, long arrivesAt) {}

  private final Random random;
  private final boolean restart;
  private final Harm harm;
  private final long harmAfterMillis;
  private final String unread;
  private final int overrideOneIn;
  private final int troubleOneIn;
  private final List<Pod> pods = new ArrayList<>();
  private final Map<String, Integer> assignments = new HashMap<>();
  private final Map<String, Long> leaderSeesAssignedSince = new HashMap<>();
  private final List<Proposal> proposals = new ArrayList<>();
  private Run run;
  private long now;
  private long version;
  private long leaderSeesSince;
  private long leaderSeesVersion;
  private long leaderSawAllAt;
  private long leaderlessUntil;
  private long unpausedMillisWithAllApplied;
  private long allowed;
  private int stagesBaked;
  private int promotions;
  private int placesFreed;
  private Optional<String> rollback = Optional.empty();

  SimulatedRollout(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    restart = random.nextInt(3) == 0;
    harm = random.nextInt(4) == 0 ? Harm.values()[1 + random.nextInt(restart ? 4 : 3)] : Harm.NONE;
    harmAfterMillis = random.nextInt(3) * 2_000L;
    unread = random.nextInt(6) == 0 ? "b" : "";
    overrideOneIn = restart ? 25 : 6;
    troubleOneIn = random.nextInt(3) == 0 ? 150 : 5_000;
    String plan = PLANS.get(random.nextInt(PLANS.size()));
    Run.Options options = new Run.Options(restart, random.nextInt(4) == 0, START_TIMEOUT_MILLIS);
    for (int count = random.nextInt(restart ? 10 : 25); count > 0; count--) {
      pods.add(new Pod());
    }
    run =
        Run.of(Long.toHexString(seed), Stage.parse(plan, 5_000), TIMEOUT_MILLIS, options)
            .begun(pods.size());
    allowed = limit(reports());
  }

  /** Returns the reason of the rollback, or how it was promoted. */
  String runToEnd() {
    while (promotions == 0 && rollback.isEmpty()) {
      assertTrue(now < END_MILLIS, "it never ends");
      disturb();
      lead();
      tick();
    }
    for (long end = now + 120_000; now < end && (!proposals.isEmpty() || anyDiffers()); ) {
      tick();
    }
    assertTrue(promotions <= 1, "promoted twice");
    assertFalse(anyDiffers(), "an instance differs at the end");
    return rollback.orElse(
        "promoted"
            + (restart ? ", with restarts" : "")
            + (placesFreed > 0 ? ", with a replacement" : "")
            + (unread.isEmpty() ? "" : ", with an unread property"));
  }

  private boolean anyDiffers() {
    return pods.stream().anyMatch(one -> one.isRunning() && one.hasNewValue != (promotions == 1));
  }

  private void tick() {
    now += TICK_MILLIS;
    pods.removeIf(one -> one.reportEndsAt <= now && !assignments.containsKey(one.id));
    List.copyOf(pods).forEach(Pod::tick);
    if (!run.paused() && chosen().stream().allMatch(one -> one.readySince >= 0)) {
      unpausedMillisWithAllApplied += TICK_MILLIS;
    }
    List<Proposal> arrived = proposals.stream().filter(one -> one.arrivesAt <= now).toList();
    proposals.removeIf(one -> one.arrivesAt <= now);
    for (Proposal proposal : arrived) {
      if (proposal.version == version) {
        version++;
        proposal.commit.run();
        checkLimit();
      } else {
        proposal.conflict.run();
      }
    }
  }

  private List<Pod> chosen() {
    return pods.stream().filter(one -> assignments.containsKey(one.id)).toList();
  }

  private List<Instance> reports() {
    return pods.stream()
        .filter(one -> !one.joining && now < one.reportEndsAt)
        .map(Pod::report)
        .toList();
  }

  private void propose(Runnable commit, Runnable conflict) {
    long delay = random.nextInt(10) == 0 ? random.nextInt(8_000) : 0;
    proposals.add(new Proposal(commit, conflict, version, now + delay));
  }

  private void startPod() {
    Pod pod = new Pod();
    pods.add(pod);
    join(pod);
  }

  /** Any member decides this, on the record that it has read. */
  private void join(Pod pod) {
    Optional<Run> next =
        run.joinedBy(pod.report()).filter(any -> promotions == 0 && rollback.isEmpty());
    pod.joining = next.isPresent();
    next.ifPresent(
        joined ->
            propose(
                () -> {
                  assertTrue(restart && !run.paused(), "an instance joined at the wrong time");
                  checkLabels(List.of(pod.report()));
                  run = joined;
                  assignments.put(pod.id, run.check());
                  pod.joining = false;
                  pod.joined = true;
                  pod.starting = true;
                  pod.overlaySince = now;
                  unpausedMillisWithAllApplied = 0;
                },
                () -> join(pod)));
  }

  private void disturb() {
    List<Pod> running = pods.stream().filter(Pod::isRunning).toList();
    if (random.nextInt(restart && !running.isEmpty() ? 400 : 60) == 0 && running.size() < 40) {
      startPod();
    }
    if (!running.isEmpty()) {
      Pod pod = running.get(random.nextInt(running.size()));
      if (random.nextInt(troubleOneIn) == 0) {
        pod.stop(LEASE_MILLIS);
      } else if (random.nextInt(300) == 0) {
        pod.shutDown();
      } else if (restart && run.phase() == Run.Phase.CHOOSING && isRestartDue(pod)) {
        for (int surge = 1 + random.nextInt(6) / 5; surge > 0; surge--) {
          startPod();
        }
        pod.shutDown();
      }
    }
    if (random.nextInt(200) == 0) {
      leaderlessUntil = now + random.nextInt(5_000);
      leaderSeesVersion = -1;
      leaderSawAllAt = leaderlessUntil;
      leaderSeesAssignedSince.clear();
    }
    if (random.nextInt(run.paused() ? 20 : 400) == 0) {
      run = run.withPaused(!run.paused());
      version++;
    }
  }

  /** A rolling restart also replaces canaries, once they are ready. */
  private boolean isRestartDue(Pod pod) {
    return !pod.starting && random.nextInt(pod.joined ? 100 : 3) == 0;
  }

  private void lead() {
    if (now < leaderlessUntil) {
      return;
    }
    if (leaderSeesVersion != version) {
      leaderSeesVersion = version;
      leaderSeesSince = now;
    }
    List<Instance> reports = reports();
    if (run.absent(reports) == 0) {
      leaderSawAllAt = now;
    }
    Progression.Elapsed elapsed =
        new Progression.Elapsed(
            now - leaderSeesSince,
            id -> now - leaderSeesAssignedSince.computeIfAbsent(id, any -> now),
            now - leaderSawAllAt);
    Step step = Progression.next(run, reports, Maps.asMap(assignments.keySet(), id -> id), elapsed);
    if (!(step instanceof Step.Wait)) {
      propose(() -> commit(step, reports), () -> {});
    }
  }

  private void commit(Step step, List<Instance> seen) {
    if (step instanceof Step.RollBack back) {
      rollback = Optional.of(back.reason());
      assignments.clear();
    } else if (step instanceof Step.Proceed proceed) {
      proceed(proceed, seen);
    } else {
      checkStageEnd();
      assertEquals(run.stages().size(), stagesBaked, "promoted before the last stage");
      assertEquals(Harm.NONE, harm, "a bad value was promoted");
      checkTried(((Step.Promote) step).findings());
      promotions++;
      assignments.clear();
    }
  }

  private void proceed(Step.Proceed step, List<Instance> seen) {
    boolean nextStage = step.run().stage() != run.stage();
    if (nextStage) {
      assertEquals(run.stage() + 1, step.run().stage(), "a stage was skipped");
      checkStageEnd();
    }
    for (Pod pod : chosen()) {
      if (step.released().stream().anyMatch(one -> one.id().equals(pod.id))) {
        assertTrue(!pod.starting, "an instance that never became ready was replaced");
        assignments.remove(pod.id);
        pod.overlaySince = -1;
        pod.readySince = -1;
        pod.reported = Optional.empty();
        placesFreed++;
      }
    }
    int before = assignments.size();
    step.assigned().forEach(one -> assignments.put(one.id(), step.run().check()));
    if (assignments.size() > before) {
      assertFalse(run.paused() || restart, "a running instance was chosen at the wrong time");
      checkLabels(step.assigned());
      unpausedMillisWithAllApplied = 0;
    }
    if (run.phase() == Run.Phase.CHOOSING && step.run().phase() == Run.Phase.DELIVERING) {
      allowed = Math.max(before, limit(seen));
      if (!run.current().hasLabels()) {
        long staying = seen.stream().filter(one -> !one.stopping()).count();
        assertEquals(Math.min(allowed, staying), assignments.size(), "too few were chosen");
      }
    }
    run = step.run();
    assertEquals(assignments.size(), run.chosen(), "the record has lost count");
    if (nextStage) {
      allowed = Math.max(before, limit(seen));
    }
  }

  private long limit(List<Instance> seen) {
    String selector = run.current().selector();
    if (selector.contains("=") || selector.equals("100%")) {
      return Long.MAX_VALUE;
    }
    int number = Integer.parseInt(selector.replace("%", ""));
    long staying = Math.max(1, seen.stream().filter(one -> !one.stopping()).count());
    return selector.endsWith("%") ? (long) Math.ceil(number * staying / 100.0) : number;
  }

  /** An instance that started with the change has it even after it gave up its place. */
  private void checkLimit() {
    long having =
        pods.stream()
            .filter(
                one ->
                    assignments.containsKey(one.id)
                        || (one.joined && !one.unaffected && one.isRunning()))
            .count();
    assertTrue(having <= allowed, "more instances have the change than the stage allows");
  }

  private void checkLabels(List<Instance> added) {
    String selector = run.current().selector();
    assertTrue(
        !selector.contains("=") || added.stream().allMatch(one -> one.labels().contains(selector)),
        "wrong labels");
  }

  private void checkStageEnd() {
    long bake = run.current().bakeMillis();
    assertFalse(run.paused(), "a stage ended during a pause");
    assertTrue(unpausedMillisWithAllApplied >= bake, "the bake was cut short");
    assertTrue(
        chosen().stream().anyMatch(one -> one.ready && !one.unaffected),
        "no ready instance has tried it");
    for (Pod pod : chosen()) {
      assertTrue(
          pod.readySince >= 0 && pod.stoppedAt - pod.readySince > bake,
          "a chosen instance did not run with it for the bake time");
    }
    stagesBaked++;
  }

  private void checkTried(Findings result) {
    boolean strict = run.options().requireTried();
    boolean excused = !strict && result.withoutEvidence().count() > 0;
    for (String property : PROPERTIES) {
      assertTrue(
          excused
              || chosen().stream().anyMatch(one -> one.hasApplied(property))
              || (!strict && result.unread().first().contains(property)),
          "completed, but " + property + " was neither applied nor named as unread");
    }
  }
}
