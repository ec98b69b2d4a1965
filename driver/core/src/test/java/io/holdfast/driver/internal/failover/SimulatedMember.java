package io.holdfast.driver.internal.failover;

import static io.holdfast.driver.internal.failover.Simulation.MILLI;
import static io.holdfast.driver.internal.failover.Simulation.SECOND;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A member that computes one handshake at a time, the newest first. */
final class SimulatedMember {
  enum Condition {
    HEALTHY,
    FROZEN,
    SLOW,
    FULL,
    DEAD
  }

  private record Handshake(BooleanSupplier wanted, Runnable done) {}

  final List<Runnable> onDeath = new ArrayList<>();
  Condition condition = Condition.HEALTHY;
  long handshakeNanos = MILLI;
  int handshakes;

  private final Simulation simulation;
  private final Deque<Handshake> waiting = new ArrayDeque<>();
  private boolean computing;

  SimulatedMember(Simulation simulation) {
    this.simulation = simulation;
  }

  void become(Condition next) {
    condition = next;
    if (next == Condition.DEAD) {
      onDeath.forEach(Runnable::run);
    }
    computeNext();
  }

  void connect(BooleanSupplier wanted, Runnable connected, Runnable refused) {
    if (condition == Condition.DEAD || condition == Condition.FULL) {
      simulation.after(MILLI, refused);
    } else {
      waiting.push(new Handshake(wanted, connected));
      computeNext();
    }
  }

  private void computeNext() {
    while (!computing && condition != Condition.FROZEN && !waiting.isEmpty()) {
      Handshake next = waiting.pop();
      if (next.wanted().getAsBoolean()) {
        computing = true;
        handshakes++;
        simulation.after(
            handshakeNanos,
            () -> {
              computing = false;
              next.done().run();
              computeNext();
            });
      }
    }
  }

  /** Waiting handshakes slow the requests down too. */
  void request(Runnable response) {
    long longest =
        condition == Condition.SLOW ? 12 * SECOND : 5 * MILLI + waiting.size() * handshakeNanos / 8;
    if (condition != Condition.FROZEN) {
      simulation.after(simulation.random.nextLong(longest), response);
    }
  }
}
