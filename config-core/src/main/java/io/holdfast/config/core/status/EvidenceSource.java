package io.holdfast.config.core.status;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.rollout.Evidence;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Says what an application has done with the properties of one store. Thread-safe. */
public interface EvidenceSource {
  /** The evidence for the latest changes outside rollouts, without those that were applied. */
  List<Evidence> ofRecentChanges();

  /**
   * The evidence for the overlay of a run.
   *
   * @param concerned gives its properties in a snapshot, each with the key that overrides it
   */
  List<Evidence> ofRun(
      String run, Function<ConfigSnapshot, Map<String, Optional<String>>> concerned);

  /** Gives the evidence for any stored property. Empty until the application has started. */
  Optional<Function<String, Evidence>> ofStored();
}
