package io.holdfast.config.internal.evidence;

import io.holdfast.formats.rollout.Evidence;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * What an application declares about how it reads its configuration. The defaults are for one that
 * declares nothing, because it has no container. Thread-safe.
 */
public interface Readers {
  Config config();

  /** The evidence for a property that the build has fixed; empty for any other. */
  default Optional<Evidence> ofBuild(String name) {
    return Optional.empty();
  }

  /** The evidence for a property that is not overridden; empty if only a lookup can apply it. */
  default Optional<Evidence> of(Observation seen) {
    List<String> titles = seen.readers().stream().map(Reads.Reader::title).toList();
    return titles.isEmpty()
        ? Optional.empty()
        : Optional.of(seen.is(Evidence.State.STARTUP, titles));
  }
}
