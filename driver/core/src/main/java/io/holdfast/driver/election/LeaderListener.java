package io.holdfast.driver.election;

import java.util.Optional;

/**
 * Receives leader changes. Calls run one at a time, in order, on a callback thread. An exception
 * from the listener ends the observation, and is passed to {@link #onClosed}.
 */
@FunctionalInterface
public interface LeaderListener {
  /**
   * Called with the current leader: initially, and for each new leader or proclamation. After a
   * connection failure, intermediate leaders are skipped.
   *
   * @param leader the leader; empty if there is none
   */
  void onLeader(Optional<Leader> leader);

  /**
   * Called last, when the observation has ended. Logs the cause by default.
   *
   * @param cause the failure; empty if the observation was closed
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
