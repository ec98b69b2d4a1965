package io.holdfast.config.internal.evidence;

import io.holdfast.formats.keys.ProfileNames;
import io.smallrye.common.expression.Expression;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.SmallRyeConfig;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Looks up the configured value of a Quarkus setting that Quarkus replaces at run time. For
 * example, once the port is open, a top-priority source returns the actual port for {@code
 * quarkus.http.port}, which must not be mistaken for an override. Loaded only on Quarkus.
 */
final class EchoedValues {
  static final String SOURCE = "ValueRegistryConfigSource";

  private EchoedValues() {}

  /**
   * Returns the value that the next start would read, by skipping Quarkus's source of run-time
   * values.
   */
  static org.eclipse.microprofile.config.ConfigValue configured(Config config, String name) {
    List<String> spellings =
        ProfileNames.spellings(config.unwrap(SmallRyeConfig.class).getProfiles(), name);
    for (ConfigSource source : config.getConfigSources()) {
      for (String spelling : spellings) {
        String raw = source.getName().equals(SOURCE) ? null : source.getValue(spelling);
        if (raw != null) {
          return ConfigValue.builder()
              .withName(name)
              .withRawValue(raw)
              .withValue(expand(config, raw))
              .withConfigSourceName(source.getName())
              .withConfigSourceOrdinal(source.getOrdinal())
              .build();
        }
      }
    }
    return ConfigValue.builder().withName(name).build();
  }

  private static String expand(Config config, String raw) {
    return Expression.compile(raw, Expression.Flag.LENIENT_SYNTAX, Expression.Flag.NO_TRIM)
        .evaluate(
            (reference, text) ->
                Optional.ofNullable(config.getConfigValue(reference.getKey()).getValue())
                    .ifPresentOrElse(text::append, reference::expandDefault));
  }
}
