package io.holdfast.server.raft.simulation;

import io.holdfast.server.raft.simulation.invariant.Invariant;

/** Runs of the core as it is, seed by seed. */
public final class CoreSeeds {
  /** Every so many seeds, a run in which the membership changes all the time. */
  private static final int STORM_EVERY = 4;

  /** The same for leaders' leases. */
  private static final int LEASES_EVERY = 7;

  private CoreSeeds() {}

  /**
   * Runs a seed to its end.
   *
   * @throws SimulationFailure when a property is broken
   */
  public static Simulation.Report run(long seed) {
    Settings.Weather weather =
        seed % STORM_EVERY == 0
            ? Settings.Weather.MEMBERSHIP
            : seed % LEASES_EVERY == 0 ? Settings.Weather.LEASES : Settings.Weather.MIXED;
    Behaviour right =
        new Behaviour() {
          @Override
          public Settings.Weather weather() {
            return weather;
          }
        };
    return new Simulation(seed, right, Invariant.all()).run();
  }
}
