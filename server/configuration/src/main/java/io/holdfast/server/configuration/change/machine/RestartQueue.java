package io.holdfast.server.configuration.change.machine;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Orders the rollouts that restart the same instances, so that only one of them does so at a time.
 */
public final class RestartQueue {
  private static final Comparator<Entry> ORDER =
      Comparator.comparing((Entry one) -> one.run().isQueued())
          .thenComparingLong(Entry::sinceMillis)
          .thenComparing(one -> one.run().id());

  /**
   * A rollout that restarts instances, or waits to.
   *
   * @param name the rollout's name, for messages
   * @param sinceMillis when it was requested. It only orders the queued rollouts, so a wrong clock
   *     does no harm
   * @param paused whether it is paused and has not finished its stages
   */
  public record Entry(String name, Run run, long sinceMillis, boolean paused) {}

  private RestartQueue() {}

  /**
   * Returns the first rollout that a queued one must wait for. A rollout that is both queued and
   * paused does not hold up others.
   */
  public static Optional<Entry> ahead(Entry own, List<Entry> others) {
    return others.stream()
        .filter(one -> !(one.paused() && one.run().isQueued()) && ORDER.compare(one, own) < 0)
        .min(ORDER);
  }
}
