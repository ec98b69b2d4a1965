package io.holdfast.config;

import io.holdfast.config.core.keys.ConfigSnapshot;
import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Warns if stored values override those of an application's custom config source that was probably
 * meant to win. That is assumed if the source's ordinal was raised above MicroProfile's default of
 * 100, but is still below that of the Holdfast source.
 */
final class HiddenSources {
  private static final System.Logger LOG = System.getLogger(HiddenSources.class.getName());
  private static final int NAMES_MAX = 10;

  /**
   * Matches the packages of the runtimes' own file and default sources, which the store is meant to
   * override.
   */
  private static final Pattern RUNTIME =
      Pattern.compile(
          "(io[.](smallrye|quarkus|helidon|openliberty[.]microprofile)|com[.]ibm[.]ws|fish[.]payara|org[.](wildfly|jboss))[.].*");

  private HiddenSources() {}

  static void warn(Config config, HoldfastConfigSource source) {
    for (ConfigSource other : config.getConfigSources()) {
      if (!(other instanceof HoldfastConfigSource)
          && other.getOrdinal() > ConfigSource.DEFAULT_ORDINAL
          && other.getOrdinal() < source.getOrdinal()
          && !RUNTIME.matcher(other.getClass().getName()).matches()) {
        try {
          compare(other, source.store().snapshot());
        } catch (RuntimeException unlisted) {
          LOG.log(
              System.Logger.Level.DEBUG,
              "cannot compare the store with {0}: {1}",
              other.getClass().getName(),
              unlisted.getClass().getName());
        }
      }
    }
  }

  private static void compare(ConfigSource other, ConfigSnapshot stored) {
    List<String> hidden =
        other.getPropertyNames().stream()
            .filter(name -> !name.equals(ConfigSource.CONFIG_ORDINAL))
            .filter(
                name ->
                    stored
                        .property(name)
                        .filter(one -> !one.value().equals(other.getValue(name)))
                        .isPresent())
            .limit(NAMES_MAX)
            .sorted()
            .toList();
    if (!hidden.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the store overrides values of the config source {0}, such as {1}. If that source should win,"
              + " delete those keys, or set holdfast.config.ordinal={2}",
          other.getClass().getName(),
          String.join(", ", hidden),
          Integer.toString(other.getOrdinal() - 1));
    }
  }
}
