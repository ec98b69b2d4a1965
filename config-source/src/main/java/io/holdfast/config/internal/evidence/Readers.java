package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.apply.Facts;
import org.eclipse.microprofile.config.Config;

/**
 * What an application declares about how it reads its configuration. The defaults are for one that
 * declares nothing, because it has no container. Thread-safe.
 */
public interface Readers {
  Config config();

  default boolean isFixedAtBuildTime(String name) {
    return false;
  }

  /** Adds what the declarations show about a property. */
  default void addFacts(Observation seen, Facts facts) {
    facts.readEarlierBy(seen.readers().stream().map(Reads.Reader::title).toList());
  }
}
