package io.holdfast.driver.internal.failover;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;

/** A queue of events in simulated time. */
final class Simulation {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1000 * MILLI;

  private record Event(long time, long order, Runnable action) {}

  final Random random;

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
  private long elapsed;
  private long count;

  Simulation(long seed) {
    random = new Random(seed);
  }

  /** Overflows during a run, as {@code System.nanoTime()} may. */
  long now() {
    return Long.MAX_VALUE - 100 * SECOND + elapsed;
  }

  void after(long nanos, Runnable action) {
    events.add(new Event(elapsed + nanos, count++, action));
  }

  void run(long seconds) {
    long end = elapsed + seconds * SECOND;
    while (!events.isEmpty() && events.peek().time() <= end) {
      Event next = events.remove();
      elapsed = next.time();
      next.action().run();
    }
    elapsed = end;
  }
}
