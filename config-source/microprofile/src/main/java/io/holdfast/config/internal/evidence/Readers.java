package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.apply.Facts;
import org.eclipse.microprofile.config.Config;

/**
 * Describes how an application reads its configuration, according to declarations such as injection
 * points. The default methods describe an application without a CDI container. Thread-safe.
 */
public interface Readers {
  Config config();

  default boolean isFixedAtBuildTime(String name) {
    return false;
  }

  /**
   * Adds to {@code facts} what is known about the use of a changed property, such as the code that
   * still has an earlier value.
   */
  default void addFacts(Observation seen, Facts facts) {
    facts.readEarlierBy(seen.readers().stream().map(Reads.Reader::title).toList());
  }
}
