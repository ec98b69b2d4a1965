package io.holdfast.config.core.status;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.rollout.Evidence;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reports the state of each property of one store in an application, such as applied or overridden.
 * Thread-safe.
 */
public interface EvidenceSource {
  /**
   * Returns the state of each recently changed property that was not applied. Changes of rollouts
   * are not included.
   */
  List<Evidence> ofRecentChanges();

  /**
   * Returns the state, such as applied or overridden, of each property that a rollout changes on
   * this instance.
   *
   * @param run the ID of one attempt to roll out a draft
   * @param concerned finds the properties that the rollout changes in a snapshot. Its result maps
   *     each property name to the higher-priority store key that overrides the change, if any
   */
  List<Evidence> ofRun(
      String run, Function<ConfigSnapshot, Map<String, Optional<String>>> concerned);

  /**
   * Returns a function from the name of any stored property to its state; empty until the
   * application has started.
   */
  Optional<Function<String, Evidence>> ofStored();

  /**
   * Returns the properties that would need a restart if they changed, stored or not. It may omit
   * the settings of a framework, which the schema describes. Called only after startup.
   */
  Set<String> readOnce();
}
