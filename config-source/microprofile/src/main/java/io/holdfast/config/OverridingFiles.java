package io.holdfast.config;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.internal.ConfigFiles;
import io.holdfast.formats.text.ShortList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Finds the configuration files that override the store, although they are meant as defaults. */
final class OverridingFiles {
  private static final int NAMES_MAX = 5;

  private OverridingFiles() {}

  /**
   * Returns a warning for each file that overrides the store.
   *
   * @param files all configuration files of the application
   */
  static List<String> warnings(List<ConfigSource> files, HoldfastConfigSource store) {
    long highest = files.stream().mapToLong(ConfigSource::getOrdinal).max().orElse(0);
    String remedy =
        "set " + ConfigSetting.ORDINAL.key() + "=" + Math.min(highest + 1, Integer.MAX_VALUE);
    return files.stream()
        .filter(file -> file.getOrdinal() > store.getOrdinal())
        .flatMap(file -> warning(file, store.store().snapshot(), remedy).stream())
        .toList();
  }

  /**
   * Returns the warning for one file that overrides the store, if any. A file without {@code
   * config_ordinal} inherits the ordinal of the source that gives its location, such as an
   * environment variable. That may be intended, so such a file gets a warning only if it hides a
   * different stored value.
   */
  private static Optional<String> warning(ConfigSource file, ConfigSnapshot stored, String remedy) {
    String location = ConfigFiles.locationOf(file);
    if (file.getValue(ConfigSource.CONFIG_ORDINAL) != null) {
      return Optional.of(
          "stored values have no effect on the properties in "
              + location
              + ", because that file has config_ordinal="
              + file.getOrdinal()
              + ". Remove that line, or "
              + remedy);
    }
    List<String> hidden =
        file.getPropertyNames().stream()
            .filter(
                name ->
                    stored
                        .property(name)
                        .filter(one -> !one.value().equals(file.getValue(name)))
                        .isPresent())
            .sorted()
            .toList();
    return hidden.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the stored values of "
                + ShortList.of(hidden, NAMES_MAX)
                + " have no effect, because "
                + location
                + " has the ordinal "
                + file.getOrdinal()
                + ". Remove these properties from that file, or "
                + remedy);
  }
}
