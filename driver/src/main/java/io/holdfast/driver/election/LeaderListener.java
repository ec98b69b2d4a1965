package io.holdfast.driver.election;

import java.util.Optional;

/**
 * Told who leads. Calls come one after the other, in order, on a callback thread. A listener that
 * throws ends its observation: {@link #onClosed} gets what it threw.
 */
@FunctionalInterface
public interface LeaderListener {
  /**
   * Who leads now: called once at the beginning, then for each new leader and each new
   * proclamation. After an interruption only the present leader is told, not those in between.
   *
   * @param leader empty while nobody leads
   */
  void onLeader(Optional<Leader> leader);

  /**
   * The last call: nobody is told any more. Logs the cause, unless overridden.
   *
   * @param cause empty if the observation was closed, otherwise why it cannot go on
   */
  default void onClosed(Optional<Throwable> cause) {
    cause.ifPresent(
        why ->
            System.getLogger(LeaderListener.class.getName())
                .log(
                    System.Logger.Level.WARNING,
                    "an election is no longer observed: " + why.getMessage()));
  }
}
