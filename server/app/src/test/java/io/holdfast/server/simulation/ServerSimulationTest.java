package io.holdfast.server.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.seed.Seeds;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Whole clusters under virtual time, in one storm: some seeds, or one that is asked for ({@code
 * ./check ServerSimulationTest --seed N}). Every build runs many more in {@link
 * BuildSimulationTest}.
 *
 * <p>A seed leads to another run whenever the code changes. So what a seed finds gets a test that
 * sets the situation up, beside the code that was fixed.
 */
@Tag("simulation")
@Tag("slow")
@Isolated("it changes log levels")
class ServerSimulationTest {
  private static final List<String> DEEDS_OF_DISKS =
      List.of(
          "bits of snap turned",
          "bits of wal turned",
          "write went astray",
          "disk had no room",
          "refused: NO_SPACE",
          "read answered for all the alarm NOSPACE",
          "alarm NOSPACE disarmed",
          "repaired itself");

  @AfterAll
  static void restoreLog() {
    SimulationRun.restoreLog();
  }

  @Test
  void holdsOnEverySeed() {
    SimulationRun.quiet();
    SimulationRun.Totals totals = SimulationRun.of(Seeds.of(31, 130), Weather.storm(60));
    System.out.println(totals);
    assertTrue(totals.operationsDone() > 0);
  }

  /** Members come, go, get their vote, lose their disk and are replaced, in the midst of it all. */
  @Test
  void holdsWhileTheMembershipChanges() {
    SimulationRun.quiet();
    System.out.println(SimulationRun.of(Seeds.of(1, 12), Weather.memberStorm()));
  }

  /**
   * Bits turn and writes go astray on the disks of a minority, disks fill up, and quotas change;
   * all of it happens, and members repair themselves or say that there is no room.
   */
  @Test
  void holdsWhileDisksBreak() {
    SimulationRun.quiet();
    SimulationRun.Totals totals = SimulationRun.of(Seeds.of(1, 24), Weather.diskStorm());
    System.out.println(totals + ", " + totals.deeds());
    if (Seeds.all()) {
      for (String deed : DEEDS_OF_DISKS) {
        assertTrue(totals.deeds().containsKey(deed), deed);
      }
    }
  }

  /**
   * Members find the key index as it was written down, half of it, an old one, another's or none.
   */
  @Test
  void holdsWhereverTheKeyIndexComesFrom() {
    SimulationRun.quiet();
    SimulationRun.Totals totals = SimulationRun.of(Seeds.of(1, 24), Weather.checkpointStorm());
    System.out.println(totals + ", " + totals.deeds());
    if (Seeds.all()) {
      for (String deed : CheckpointNemesis.DEEDS) {
        assertTrue(totals.deeds().containsKey(deed), deed);
      }
    }
  }

  /** Some want the same lock, and are given it one after the other. */
  @Test
  void locksHaveOneHolderAtATime() {
    SimulationRun.quiet();
    System.out.println(SimulationRun.of(Seeds.of(1, 30), Weather.lockStorm()));
  }
}
