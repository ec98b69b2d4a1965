package io.holdfast.config.core.status;

import io.holdfast.formats.rollout.Evidence;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How up to date the configuration of an application is, for health checks and metrics. */
public interface ApplicationStatus {
  /** Returns the connection status of each store. */
  List<StoreStatus> connections();

  /** The result of the last change; empty while the next one is being applied. */
  Optional<Outcome> settled();

  /** The result of the last change that has been applied. */
  Outcome outcome();

  /**
   * Returns the state of each recently changed property that was not applied, such as an overridden
   * one. Changes of rollouts are not included.
   */
  List<Evidence> evidence();

  /** The time since the values were last known to match their store. */
  Duration age();

  /** How long a received change has been waiting to be applied. */
  Duration lag();
}
