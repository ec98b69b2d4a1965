package io.holdfast.server.raft.simulation;

import io.holdfast.server.raft.Outgoing;
import io.holdfast.server.raft.RaftConfig;
import io.holdfast.server.raft.Ready;
import io.holdfast.server.raft.message.RequestPreVote;
import io.holdfast.server.raft.message.RequestVote;
import java.util.SplittableRandom;

/**
 * Who answers reads by a leader's lease in a run, who promises what it rests on, and what is done
 * to those that do. In half of the runs nobody knows of leases; in the others members have
 * different settings, and some are of a release that knows of no promises.
 */
final class Leases {
  /**
   * A simulated tick stands for one of 100 ms, so that promises are as long as in a real cluster.
   */
  private static final long NANOS_PER_MICRO = 10_000;

  /** Beyond this, one clock may be more than a tenth faster than another. */
  private static final double CLOCK_DRIFT_MAX = 0.05;

  private static final long SETTLE_MICROS = 40_000;
  private static final long PROBED_MICROS = 100_000;
  private static final long PROBE_EVERY_MICROS = 5_000;

  /** Below all other clients' names. */
  private static final long FIRST_PROBE = -1_000;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final boolean used;
  private final boolean[] asks = new boolean[Settings.MEMBERS_MAX + 1];
  private final boolean[] promises = new boolean[Settings.MEMBERS_MAX + 1];
  private long lastProbe = FIRST_PROBE;
  private boolean stopped;

  Leases(Simulation simulation, long seed, boolean byAll) {
    this.simulation = simulation;
    this.random = new SplittableRandom(seed ^ 0x1EA5E);
    this.used = random.nextBoolean() || byAll;
    for (int id = 0; id < asks.length; id++) {
      promises[id] = used && (random.nextInt(8) > 0 || byAll);
      asks[id] = promises[id] && (random.nextInt(4) > 0 || byAll);
    }
  }

  /** What a member's clock reads after a time. */
  static long nanos(double micros) {
    return (long) (micros * NANOS_PER_MICRO);
  }

  RaftConfig settingsOf(int id, RaftConfig usual) {
    return promises[id] ? usual.withPromises(nanos(Settings.TICK_MICROS), asks[id]) : usual;
  }

  /** How far clocks may be off. */
  double clockDrift(double usual) {
    return used ? Math.min(usual, CLOCK_DRIFT_MAX) : usual;
  }

  void start() {
    if (used) {
      strikeLater(200_000);
    }
  }

  void stop() {
    stopped = true;
  }

  private void strikeLater(long micros) {
    simulation.at(
        simulation.now() + micros + random.nextLong(200_000),
        null,
        () -> {
          if (!stopped) {
            strikeLater(strike());
          }
        });
  }

  /**
   * One member loses touch with the leader, but not with the others, and will want to lead; or it
   * is asked to. At times the leader sleeps meanwhile, with answers to its heartbeats before its
   * door.
   *
   * @return for how long to leave it at that
   */
  private long strike() {
    SimulatedNode leader = simulation.nemesis().leader();
    SimulatedNode rival = simulation.nodes().get(random.nextInt(simulation.nodes().size()));
    if (leader == null || leader == rival || leader.pausedUntil() > simulation.now()) {
      return 0;
    }
    int kind = random.nextInt(5);
    if (kind == 0 || !leader.hasLease()) {
      // Whoever has no lease in its term will have none: it is time for another one.
      leader.transferLeadership(rival.id());
      return 100_000;
    }
    // Nobody elects a member that lacks entries.
    long span = 200_000 + random.nextLong(300_000);
    simulation.workload().readOnlyUntil(simulation.now() + span);
    simulation.at(simulation.now() + SETTLE_MICROS, null, () -> separate(leader, rival));
    if (kind < 2) {
      simulation.after(
          SETTLE_MICROS + random.nextLong(30_000),
          leader,
          () -> leader.pauseUntil(simulation.now() + span));
    }
    healAfter(span + 100_000);
    return span + 100_000;
  }

  private void separate(SimulatedNode one, SimulatedNode other) {
    if (!stopped) {
      simulation.network().cut(one.id(), other.id());
      simulation.network().cut(other.id(), one.id());
    }
  }

  private void healAfter(long micros) {
    simulation.at(simulation.now() + micros, null, () -> simulation.network().heal());
  }

  /**
   * Where a member asks for votes while another one leads, that leader often hears of nothing any
   * more, and the others are given reasons to forget what they have promised it.
   */
  void beforeSending(SimulatedNode node, Ready ready) {
    SimulatedNode leader = simulation.nemesis().leader();
    if (!used || stopped || leader == null || leader == node || !asksForVotes(ready)) {
      return;
    }
    if (random.nextInt(3) == 0) {
      return;
    }
    boolean leased = leader.hasLease();
    for (SimulatedNode other : simulation.nodes()) {
      if (other != leader) {
        separate(leader, other);
      }
      if (other != leader && other != node && other.isRunning()) {
        mislead(other, leader);
      }
    }
    healAfter(50_000 + random.nextLong(150_000));
    if (leased) {
      compare(leader, node, simulation.now() + PROBED_MICROS);
    }
  }

  /** Writes at the rival, as soon as it can, and then reads at the old leader. */
  private void compare(SimulatedNode old, SimulatedNode rival, long end) {
    if (stopped || simulation.now() > end || !rival.isRunning()) {
      return;
    }
    Workload workload = simulation.workload();
    Operation write = workload.begin(--lastProbe, Operation.Kind.WRITE, 0, rival);
    write.whenAnswered =
        () -> {
          if (write.outcome == Operation.Outcome.DONE && old.isRunning()) {
            workload.begin(--lastProbe, Operation.Kind.READ, 0, old);
          }
          simulation.at(
              simulation.now() + PROBE_EVERY_MICROS, null, () -> compare(old, rival, end));
        };
  }

  private static boolean asksForVotes(Ready ready) {
    return ready.messages().stream()
        .map(Outgoing::message)
        .anyMatch(one -> one instanceof RequestPreVote || one instanceof RequestVote);
  }

  private void mislead(SimulatedNode node, SimulatedNode leader) {
    if (random.nextBoolean()) {
      node.learnThatGone(leader.id());
    } else {
      node.crash();
      node.start();
    }
  }
}
