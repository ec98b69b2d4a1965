package io.holdfast.server.configuration.change.machine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.configuration.change.machine.CountingFleet.Second;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures how often the errors of instances roll back a rollout, with the default bake time of one
 * minute. The seeds begin at {@code holdfast.seed}, and {@code holdfast.rollouts} is their number.
 */
@Tag("simulation")
@Tag("slow")
@Tag("once")
class ErrorSimulationTest {
  private static final long FIRST_SEED = Long.getLong("holdfast.seed", 1);
  private static final int ROLLOUTS = Integer.getInteger("holdfast.rollouts", 1000);
  private static final int PAST_SECONDS = 180;
  private static final int SECONDS = 1200;

  /** An application with little traffic and with bursts, on 1 to 30 instances. */
  private static final class Application {
    final SplittableRandom random;
    final CountingFleet fleet = new CountingFleet();
    final BitSet outages;
    final BitSet rushes;
    final boolean hasMetrics;
    final int logsPerFailure;
    final double strayLogs;
    int instances;
    double requestsPerSecond;

    /** By which factor the traffic of an instance can differ from {@link #requestsPerSecond}. */
    double imbalance = 2;

    double failingBefore;
    double failingAfter;

    Application(long seed) {
      random = new SplittableRandom(seed);
      instances = oneOf(List.of(1, 2, 3, 5, 10, 30));
      requestsPerSecond = between(0.01, 20);
      failingBefore = oneOf(List.of(0.0, 0.001, 0.01));
      failingAfter = failingBefore;
      hasMetrics = random.nextBoolean();
      logsPerFailure = random.nextInt(hasMetrics ? 0 : 1, 4);
      strayLogs = oneOf(List.of(0.0, 1 / 300.0));
      outages = episodes(1200, 10);
      rushes = episodes(300, 20);
    }

    <T> T oneOf(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a number whose logarithm is distributed evenly. */
    double between(double low, double high) {
      return low * Math.pow(high / low, random.nextDouble());
    }

    /** Returns the seconds of episodes whose gaps and lengths are distributed exponentially. */
    BitSet episodes(int everySeconds, int meanSeconds) {
      BitSet seconds = new BitSet();
      double at = everySeconds * random.nextExponential();
      for (; at < SECONDS; at += everySeconds * random.nextExponential()) {
        seconds.set((int) at, (int) (at + meanSeconds * random.nextExponential()) + 1);
      }
      return seconds;
    }

    int poisson(double mean) {
      int count = 0;
      for (double at = random.nextExponential(); at < mean; at += random.nextExponential()) {
        count++;
      }
      return count;
    }

    /** In a burst or an outage every request fails. A burst also logs up to 20 errors a second. */
    CountingFleet.Load load() {
      double traffic = requestsPerSecond * between(1 / imbalance, imbalance);
      BitSet bursts = episodes(600, 5);
      return (second, changed) -> {
        int at = second + PAST_SECONDS;
        double rate = rushes.get(at) ? 5 * traffic : traffic;
        double failing =
            bursts.get(at) || outages.get(at) ? 1 : changed ? failingAfter : failingBefore;
        int failed = poisson(rate * failing);
        int requests = failed + poisson(rate * (1 - failing));
        int logged =
            failed * logsPerFailure + (bursts.get(at) ? random.nextInt(21) : poisson(strayLogs));
        return hasMetrics ? new Second(logged, failed, requests) : new Second(logged, 0, 0);
      };
    }

    /** The leader changes once in ten minutes. */
    boolean isRolledBack(String stages) {
      for (int count = 0; count < instances; count++) {
        fleet.add(load());
      }
      fleet
          .start(stages, false)
          .runUntil(
              now -> {
                if (random.nextInt(600) == 0) {
                  now.changeLeader();
                }
                return now.second > SECONDS;
              });
      return !fleet.finish().isEmpty();
    }
  }

  @Test
  void atMostOneInAHundredHarmlessRolloutsIsRolledBack() {
    double share =
        share("harmless", ROLLOUTS, seed -> new Application(seed).isRolledBack("1,50%,100%"));
    assertTrue(share <= 0.01, "rolled back " + share);
  }

  @Test
  void theCanaryAloneCatchesAFifthOfFailedRequestsAtOneRequestASecond() {
    double caught =
        share(
            "a fifth of the requests fail",
            ROLLOUTS,
            seed -> {
              Application application = new Application(seed);
              application.requestsPerSecond = 1;
              application.imbalance = 1;
              application.rushes.clear();
              application.failingAfter = 0.2;
              return application.isRolledBack("1");
            });
    assertTrue(caught >= 0.95, "caught " + caught);
  }

  @Test
  void aLongOutageOfAllInstancesIsNoReasonWhileThereAreOthers() {
    assertRare(
        "an outage begins",
        seed -> {
          Application application = new Application(seed);
          application.instances = Math.max(2, application.instances);
          application.outages.set(PAST_SECONDS + application.random.nextInt(-60, 60), 2 * SECONDS);
          return application.isRolledBack("1,100%@0s");
        });
  }

  @Test
  void aFixThatLowersErrorsPasses() {
    assertRare(
        "a fix",
        seed -> {
          Application application = new Application(seed);
          application.failingBefore = application.between(0.05, 1);
          application.failingAfter = application.failingBefore * application.random.nextDouble();
          return application.isRolledBack("1,50%,100%");
        });
  }

  @Test
  void aSteadilyFailingFleetPasses() {
    assertRare(
        "steady failures",
        seed -> {
          Application application = new Application(seed);
          application.failingBefore = application.between(0.05, 1);
          application.failingAfter = application.failingBefore;
          return application.isRolledBack("1,50%,100%");
        });
  }

  private static void assertRare(String what, LongPredicate rolledBack) {
    double share = share(what, ROLLOUTS / 4, rolledBack);
    assertTrue(share <= 0.01, "rolled back " + share);
  }

  private static double share(String what, int rollouts, LongPredicate rolledBack) {
    long count = LongStream.range(FIRST_SEED, FIRST_SEED + rollouts).filter(rolledBack).count();
    System.out.println(what + ": " + count + " of " + rollouts + " rolled back");
    return (double) count / rollouts;
  }
}
