package io.holdfast.server.rollout.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * One rollout among instances that come, go, lag, freeze and fail, with leaders that change and
 * whose steps arrive late. It checks every step against its own record of what really happened.
 */
final class SimulatedRollout {
  private static final long TICK_MILLIS = 250;
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long LEASE_MILLIS = 15_000;
  private static final long END_MILLIS = 3_600_000;
  private static final List<String> PLANS =
      List.of("1,50%,100%", "10%,100%", "2@70s,3,100%", "zone=a,100%", "1,zone=b@0s,75%", "100%");

  /** An instance. It follows its assignment, and reports, some time late. */
  private final class Pod {
    final String id = Integer.toHexString(random.nextInt());
    final String zone = random.nextBoolean() ? "zone=a" : "zone=b";
    final long lagMillis = random.nextInt(10) == 0 ? random.nextInt(6_000) : random.nextInt(500);
    final boolean ready = random.nextInt(15) > 0;
    final boolean unaffected = random.nextInt(6) == 0;
    long stoppedAt = Long.MAX_VALUE;
    long overlaySince = -1;
    boolean hasNewValue = promotions > 0;
    Optional<Instance.Trial> reported = Optional.empty();

    void tick() {
      if (now >= stoppedAt || random.nextLong(lagMillis + 1) > TICK_MILLIS) {
        return;
      }
      Integer check = assignments.get(id);
      hasNewValue = check != null || promotions > 0;
      if (check == null) {
        reported = Optional.empty();
        return;
      }
      overlaySince = overlaySince < 0 ? now : overlaySince;
      boolean fails = ready && !unaffected && now - overlaySince >= failsAfterMillis;
      reported =
          Optional.of(new Instance.Trial(check, ready && !fails, fails ? "down" : "", unaffected));
    }

    boolean hasReport() {
      return now - stoppedAt < LEASE_MILLIS;
    }

    Instance report() {
      return new Instance(
          id,
          "shop",
          id,
          0,
          List.of(zone),
          List.of(),
          reported.map(trial -> Map.of(run.id(), trial)).orElse(Map.of()));
    }
  }

  /** A step on its way into the log, with the reports that it was decided on. */
  private record Proposal(Step step, long version, long arrivesAt, List<Instance> seen) {}

  private final Random random;
  private final long failsAfterMillis;
  private final int troubleOneIn;
  private final List<Pod> pods = new ArrayList<>();
  private final Map<String, Integer> assignments = new HashMap<>();
  private final List<Proposal> proposals = new ArrayList<>();
  private Run run;
  private long now;
  private long version;
  private long leaderSeesSince;
  private long leaderSeesVersion;
  private long leaderlessUntil;
  private long unpausedMillisWithAllApplied;
  private int stagesBaked;
  private int promotions;
  private Optional<String> rollback = Optional.empty();

  SimulatedRollout(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    failsAfterMillis = random.nextInt(4) == 0 ? random.nextInt(3) * 2_000L : Long.MAX_VALUE;
    troubleOneIn = random.nextBoolean() ? 150 : 5_000;
    String plan = PLANS.get(random.nextInt(PLANS.size()));
    run = Run.of(Long.toHexString(seed), Stage.parse(plan, 5_000), TIMEOUT_MILLIS);
    for (int count = random.nextInt(25); count > 0; count--) {
      pods.add(new Pod());
    }
  }

  /** Returns the reason of the rollback; empty if it was promoted. */
  Optional<String> runToEnd() {
    while (promotions == 0 && rollback.isEmpty()) {
      assertTrue(now < END_MILLIS, "it never ends");
      disturb();
      lead();
      tick();
    }
    for (long end = now + 120_000; now < end; ) {
      tick();
    }
    assertTrue(promotions <= 1, "promoted twice");
    for (Pod pod : pods) {
      assertTrue(
          pod.stoppedAt <= now || pod.hasNewValue == (promotions == 1),
          "an instance differs at the end");
    }
    return rollback;
  }

  private void tick() {
    now += TICK_MILLIS;
    pods.forEach(Pod::tick);
    if (!run.paused() && chosen().stream().allMatch(one -> one.overlaySince >= 0)) {
      unpausedMillisWithAllApplied += TICK_MILLIS;
    }
    List<Proposal> arrived = proposals.stream().filter(one -> one.arrivesAt <= now).toList();
    proposals.removeIf(one -> one.arrivesAt <= now);
    for (Proposal proposal : arrived) {
      if (proposal.version == version) {
        version++;
        commit(proposal);
      }
    }
  }

  private List<Pod> chosen() {
    return pods.stream().filter(one -> assignments.containsKey(one.id)).toList();
  }

  private void disturb() {
    if (random.nextInt(40) == 0 && pods.size() < 40) {
      pods.add(new Pod());
    }
    if (random.nextInt(troubleOneIn) == 0 && !pods.isEmpty()) {
      Pod pod = pods.get(random.nextInt(pods.size()));
      pod.stoppedAt = Math.min(pod.stoppedAt, now);
    }
    if (random.nextInt(200) == 0) {
      leaderlessUntil = now + random.nextInt(5_000);
      leaderSeesVersion = -1;
    }
    if (random.nextInt(run.paused() ? 20 : 400) == 0) {
      run = run.withPaused(!run.paused());
      version++;
    }
  }

  private void lead() {
    if (now < leaderlessUntil) {
      return;
    }
    if (leaderSeesVersion != version) {
      leaderSeesVersion = version;
      leaderSeesSince = now;
    }
    List<Instance> reports = pods.stream().filter(Pod::hasReport).map(Pod::report).toList();
    Step step =
        Progression.next(
            run, reports, Maps.toMap(assignments.keySet(), id -> id), now - leaderSeesSince);
    if (!(step instanceof Step.Wait)) {
      long delay = random.nextInt(10) == 0 ? random.nextInt(8_000) : 0;
      proposals.add(new Proposal(step, version, now + delay, reports));
    }
  }

  private void commit(Proposal proposal) {
    if (proposal.step instanceof Step.RollBack back) {
      rollback = Optional.of(back.reason());
      assignments.clear();
    } else if (proposal.step instanceof Step.Proceed proceed) {
      if (proceed.run().stage() != run.stage()) {
        assertEquals(run.stage() + 1, proceed.run().stage(), "a stage was skipped");
        checkStageEnd();
      }
      int before = assignments.size();
      boolean noneAffected = chosen().stream().allMatch(one -> one.unaffected);
      proceed.assigned().forEach(one -> assignments.put(one.id(), proceed.run().check()));
      if (run.phase() == Run.Phase.CHOOSING) {
        checkChoice(before, proposal.seen, proceed.assigned());
        unpausedMillisWithAllApplied = 0;
      } else if (assignments.size() > before) {
        assertEquals(before + 1, assignments.size(), "instances were added within a stage");
        assertTrue(noneAffected, "an instance was added although another one tries the change");
        unpausedMillisWithAllApplied = 0;
      }
      run = proceed.run();
    } else {
      checkStageEnd();
      assertEquals(run.stages().size(), stagesBaked, "promoted before the last stage");
      assertEquals(Long.MAX_VALUE, failsAfterMillis, "a bad value was promoted");
      promotions++;
      assignments.clear();
    }
  }

  private void checkChoice(int before, List<Instance> seen, List<Instance> added) {
    String selector = run.current().selector();
    assertFalse(run.paused(), "instances were chosen during a pause");
    if (selector.contains("=")) {
      assertTrue(added.stream().allMatch(one -> one.labels().contains(selector)), "wrong labels");
      return;
    }
    int number = Integer.parseInt(selector.replace("%", ""));
    long allowed = selector.endsWith("%") ? (long) Math.ceil(number * seen.size() / 100.0) : number;
    assertEquals(Math.max(before, Math.min(allowed, seen.size())), assignments.size(), selector);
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
          pod.overlaySince >= 0 && pod.stoppedAt - pod.overlaySince > bake,
          "a chosen instance did not run with it for the bake time");
    }
    stagesBaked++;
  }
}
