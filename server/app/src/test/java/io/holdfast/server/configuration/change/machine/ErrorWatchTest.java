package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.configuration.change.machine.CountingFleet.Load;
import io.holdfast.server.configuration.change.machine.CountingFleet.Member;
import io.holdfast.server.configuration.change.machine.CountingFleet.Second;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ErrorWatchTest {
  private static final String CANARY = "name=shop-1";
  private static final String STAGE = "stage 1 (name=shop-1): ";
  private static final Load HEALTHY = logs(0, 0);
  private static final Load BROKEN = logs(0, 5);

  /** Returns a load without metrics, from the errors of each second. */
  private static Load logs(int before, int after) {
    return (second, changed) -> new Second(changed ? after : before, 0, 0);
  }

  private static Load during(IntPredicate failing) {
    return (second, changed) -> new Second(failing.test(second) ? 50 : 0, 0, 0);
  }

  private static CountingFleet fleet(Load... loads) {
    CountingFleet fleet = new CountingFleet();
    List.of(loads).forEach(fleet::add);
    return fleet;
  }

  private static CountingFleet fleetOf(int instances, Load load) {
    CountingFleet fleet = new CountingFleet();
    while (fleet.members.size() < instances) {
      fleet.add(load);
    }
    return fleet;
  }

  private static String outcome(Load... loads) {
    return fleet(loads).start(CANARY, false).finish();
  }

  @Test
  void aRollbackSaysWhatWasSeen() {
    assertEquals(
        STAGE + "shop-1 logged 200 errors in 40 s; the others 0", outcome(BROKEN, HEALTHY));
    assertEquals(
        STAGE + "shop-1 logged 200 errors in 40 s; the others at most 50",
        outcome(BROKEN, HEALTHY, during(second -> second == 20)));
    assertEquals(
        STAGE + "shop-1 logged 300 errors in 60 s; 0 in the 180 s before", outcome(BROKEN));
    Load unavailable = (second, changed) -> new Second(0, changed ? 1 : 0, 2);
    assertEquals(
        STAGE + "shop-1 failed 40 of 80 requests in 40 s; the others 0 of 160",
        outcome(unavailable, unavailable, unavailable));
  }

  @Test
  void anInstanceThatAlwaysHadMoreErrorsPassesAndSoDoesAFix() {
    Load noisy = (second, changed) -> new Second(second > 10 && second < 20 ? 500 : 5, 0, 0);
    assertEquals("", outcome(noisy, HEALTHY));
    assertEquals("", outcome(logs(5, 1), logs(5, 1)));
    assertEquals("", outcome(logs(5, 1)));
  }

  @Test
  void anOutageThatBeginsWhileThereAreOthersIsNoReasonInTheLastStageEither() {
    Load outage = during(second -> second > 10);
    assertEquals("", fleetOf(3, outage).start("1,100%", false).finish());
  }

  @Test
  void anOutageIsNoReasonIfTheCanaryHasMoreTrafficButAFarHigherRiseIs() {
    Load other = (second, changed) -> new Second(second > 0 ? 1 : 0, 0, 0);
    assertEquals("", outcome(logs(0, 8), other));
    assertTrue(outcome(logs(0, 50), other).contains("logged"));
  }

  @Test
  void anOutageThatBeganJustBeforeTheChangeIsNoReasonWithoutOthers() {
    assertEquals("", outcome(during(second -> second > -10)));
  }

  @Test
  void moreTrafficExplainsMoreFailures() {
    assertEquals(
        "", outcome((second, changed) -> changed ? new Second(5, 5, 50) : new Second(1, 1, 10)));
  }

  @Test
  void anInstanceThatWasIdleBeforeIsJudgedToo() {
    Load tried = (second, changed) -> changed ? new Second(0, 9, 9) : new Second(0, 0, 0);
    assertTrue(outcome(tried, tried).contains(" requests in "));
  }

  @Test
  void aBurstDelaysTheStageUntilItIsOver() {
    CountingFleet fleet = fleet(during(second -> second > 45 && second < 70), HEALTHY);
    fleet.start(CANARY, false).runUntil(now -> now.second == 75);
    assertEquals("the errors of shop-1 to subside", fleet.waitingFor());
    assertEquals("", fleet.finish());
    assertTrue(fleet.second < 120, "ended at " + fleet.second);
  }

  @Test
  void aShortBakeTimeIsExtendedUntilTheRiseIsClear() {
    assertTrue(fleet(BROKEN, HEALTHY).start(CANARY + "@10s", false).finish().contains("logged"));
  }

  @Test
  void othersThatDoNotAnswerDelayTheStageByTwoMinutesAtMost() {
    CountingFleet fleet = fleet(BROKEN, HEALTHY);
    fleet.members.get(1).answers = false;
    assertEquals("", fleet.start(CANARY, false).finish());
    assertEquals(181, fleet.second);
  }

  @Test
  void oneSilentInstanceDoesNotPreventTheComparison() {
    CountingFleet fleet = fleet(BROKEN, HEALTHY, HEALTHY);
    fleet.members.get(1).answers = false;
    assertTrue(fleet.start(CANARY, false).finish().endsWith("the others 0"));
  }

  @Test
  void instancesWithoutCountsOrOfAnotherProfileAreNoOthers() {
    CountingFleet fleet = fleet(BROKEN, HEALTHY, logs(5, 5));
    fleet.members.get(1).counts = false;
    fleet.members.get(2).layer = "config/shop,dev/";
    assertTrue(fleet.start(CANARY, false).finish().endsWith("0 in the 180 s before"));
  }

  @Test
  void aSelectedInstanceWithoutCountsPassesOnTime() {
    CountingFleet fleet = fleet(BROKEN, HEALTHY);
    fleet.members.get(0).counts = false;
    assertEquals("", fleet.start(CANARY, false).finish());
    assertEquals(61, fleet.second);
  }

  @Test
  void aRiseRollsBackWhicheverSecondTheLeaderChanges() {
    for (int at = 1; at < 40; at++) {
      int change = at;
      CountingFleet fleet = fleet(BROKEN, HEALTHY).start(CANARY, false);
      fleet.runUntil(now -> now.second == change).changeLeader();
      assertTrue(fleet.finish().endsWith("the others 0"), "at " + at);
    }
  }

  @Test
  void aPausedRolloutRollsBackButDoesNotBake() {
    Load later = (second, changed) -> new Second(changed && second > 600 ? 5 : 0, 0, 0);
    CountingFleet fleet = fleet(later, later).start(CANARY, false);
    fleet.runUntil(now -> now.second == 5).store(fleet.run.withPaused(true));
    assertTrue(fleet.finish().endsWith("the others 0"));
    assertEquals(0, fleet.run.bakedMillis());
  }

  @Test
  void aRestartedInstanceIsComparedWithTheOthersOrWithItsPredecessor() {
    assertEquals(
        "stage 1 (1): shop-3 logged 200 errors in 40 s; the others 0",
        afterRestart(BROKEN, HEALTHY).finish());
    assertEquals(
        "stage 1 (1): shop-2 logged 300 errors in 60 s; 0 in the 180 s before",
        afterRestart(BROKEN).finish());
    for (CountingFleet steady :
        List.of(afterRestart(logs(5, 5)), afterRestart(logs(5, 5), logs(5, 5)))) {
      assertEquals("", steady.finish());
      assertEquals(66, steady.second);
    }
  }

  private static CountingFleet afterRestart(Load... loads) {
    CountingFleet fleet = fleet(loads).start("1", true).runUntil(now -> now.second == 5);
    fleet.restart(fleet.members.get(0));
    return fleet;
  }

  @Test
  void aLargeStageNeedsARiseOnATenthOfItsInstances() {
    for (int broken : List.of(4, 5)) {
      CountingFleet fleet = fleetOf(broken, BROKEN);
      while (fleet.members.size() < 50) {
        fleet.add(HEALTHY);
      }
      assertEquals(broken == 4, fleet.start("100%", false).finish().isEmpty());
    }
  }

  @Test
  void anIdleOrSteadilyFailingFleetWritesNoFurtherReport() {
    for (Load load : List.of(HEALTHY, logs(5, 5))) {
      CountingFleet fleet = fleetOf(200, load).start("50%@5m", false);
      assertEquals("", fleet.finish());
      assertEquals(2 * 100, fleet.writes, "one for the change, and one for the last check");
    }
  }

  @Test
  void anOutageCostsOneReportOfEachSelectedInstanceAndAFewForEachRequest() {
    CountingFleet fleet = fleetOf(400, during(second -> second > 0)).start("50%", false);
    assertEquals("", fleet.finish());
    assertEquals(200, fleet.members.stream().filter(Member::isSelected).count());
    assertTrue(fleet.writes <= 3 * 200 + 19 * 15, "writes: " + fleet.writes);
  }
}
