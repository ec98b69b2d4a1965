package io.holdfast.config.core.rollout;

import io.holdfast.config.core.status.Outcome;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.rollout.Evidence;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;

/**
 * The application's configuration, as a rollout sees it: the rollout applies its changes on top of
 * the stored values (an overlay), and checks how the application reacts. Thread-safe.
 */
public interface Candidate {
  /** Whether the key is in one of the application's layers, or is its list of shared layers. */
  boolean reads(Bytes key);

  /**
   * If the changes have a list of shared layers, starts to read those layers, and follows them
   * until {@link #removeOverlay}. The result completes once they have been read.
   */
  Optional<Future<?>> loadLayers(String run, List<KeyChange> changes);

  /**
   * Applies a rollout's changes on top of the stored keys, as one change. {@code run} identifies
   * this run of the rollout.
   *
   * @return the properties that have changed
   */
  Set<String> overlay(String run, List<KeyChange> changes);

  /** Removes a rollout's changes once the stored keys have reached a revision; 0 means at once. */
  void removeOverlay(String run, long revision);

  /**
   * Returns whether the rollouts' changes are in effect. They are not if the application would
   * exceed its limit on the number of keys.
   */
  boolean isOverlaid();

  /** Whether beans and observers have processed every change. */
  boolean isQuiet();

  /** Returns the outcome of the last change that the application has processed. */
  Outcome outcome();

  /**
   * Returns the state of each property that a rollout changes, or would change if it were not
   * overridden. If the instance started with the changes, a property read only at startup counts as
   * applied.
   */
  List<Evidence> evidence(String run);
}
