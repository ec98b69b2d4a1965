package io.holdfast.config.internal.evidence;

import io.holdfast.config.core.apply.Facts;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.config.Config;

/**
 * Describes how an application reads its configuration, according to declarations such as injection
 * points. The default methods describe an application without a CDI container. Thread-safe.
 */
public interface Readers {
  Config config();

  /** Returns the property names and mapping prefixes in the application's own code. */
  default Set<String> declaredNames() {
    return Set.of();
  }

  /**
   * Returns whether some code would miss a change of the property.
   *
   * @param observed the code that was seen to look it up once
   */
  default boolean readsOnce(String name, List<Reads.Reader> observed) {
    return !observed.isEmpty();
  }

  /** Returns the settings of the runtime that this library applies live, as patterns. */
  default List<String> liveSettings() {
    return List.of();
  }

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
