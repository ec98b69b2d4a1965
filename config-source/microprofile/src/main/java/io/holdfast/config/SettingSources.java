package io.holdfast.config;

import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The application's other config sources, from which Holdfast reads its own {@code
 * holdfast.config.*} settings.
 */
interface SettingSources {
  /**
   * A value, and the ordinal of its source.
   *
   * @param text empty if the key is there without a value
   */
  record Found(String text, int ordinal) {
    /** The value with the higher ordinal; the first one if they are equal. */
    static Optional<Found> stronger(Optional<Found> first, Optional<Found> second) {
      return second.isPresent() && (first.isEmpty() || second.get().ordinal > first.get().ordinal)
          ? second
          : first;
    }
  }

  /** The value of a key, with its expressions expanded or as it is written. */
  Optional<Found> find(String key, boolean expanded);

  /**
   * Returns the names of all properties. Environment variables keep their spelling, such as {@code
   * HOLDFAST_CONFIG_URL}.
   */
  Iterable<String> names();

  /** The sources that are configuration files. */
  List<ConfigSource> files();

  /** Returns the runtime's active profiles, highest priority first. */
  List<String> profiles();

  default Optional<String> value(String key) {
    return find(key, true).map(Found::text);
  }

  default Optional<String> written(String key) {
    return find(key, false).map(Found::text);
  }
}
