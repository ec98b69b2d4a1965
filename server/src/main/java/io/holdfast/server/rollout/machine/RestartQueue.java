package io.holdfast.server.rollout.machine;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides in which order runs restart the same instances. Only one of them is out of the queue. */
public final class RestartQueue {
  private static final Comparator<Entry> ORDER =
      Comparator.comparing((Entry one) -> one.run().isQueued())
          .thenComparingLong(Entry::sinceMillis)
          .thenComparing(one -> one.run().id());

  /**
   * A run that restarts instances, or waits to.
   *
   * @param name for messages
   * @param sinceMillis when it was requested. It only orders the queued runs, so a wrong clock does
   *     no harm
   * @param paused whether it is in its stages, and paused
   */
  public record Entry(String name, Run run, long sinceMillis, boolean paused) {}

  private RestartQueue() {}

  /**
   * Returns the first of those that a queued run waits for. Others pass a paused one in the queue.
   */
  public static Optional<Entry> ahead(Entry own, List<Entry> others) {
    return others.stream()
        .filter(one -> !(one.paused() && one.run().isQueued()) && ORDER.compare(one, own) < 0)
        .min(ORDER);
  }
}
