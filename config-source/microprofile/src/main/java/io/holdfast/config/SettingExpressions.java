package io.holdfast.config;

import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.internal.TestSources;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.shared.internal.LiteralSecrets;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Looks up settings, and warns about unset variables in their expressions, because runtimes
 * silently treat such a setting as empty. Not thread-safe.
 */
final class SettingExpressions {
  /** Matches a variable reference. The second group is a colon if the reference has a default. */
  private static final Pattern REFERENCE = Pattern.compile("(?<![\\\\$])\\$\\{([^${}:]+)([:}])");

  /**
   * The last segments of the names of secret settings, such as {@code .password}. Matching by
   * suffix also covers the settings of additional sources, under {@code
   * holdfast.config.more.<name>}.
   */
  private static final List<String> SECRETS =
      Stream.concat(
              Stream.of(DriverProperty.values())
                  .filter(property -> property.kind() == DriverProperty.Kind.SECRET)
                  .map(ConfigSetting::driverKey),
              Stream.of(ConfigSetting.SAVED_VALUES_KEY.key()))
          .map(key -> key.substring(key.lastIndexOf('.')))
          .toList();

  private final SettingSources sources;
  private final Set<String> warnings;

  /**
   * Creates a reader of the settings in the given sources.
   *
   * @param warnings receives a sentence for each unset variable in the settings that are read
   */
  SettingExpressions(SettingSources sources, Set<String> warnings) {
    this.warnings = warnings;
    this.sources = sources;
  }

  SettingReader reader() {
    return new SettingReader(
        this::value,
        this::literal,
        key ->
            sources.find(key, false).filter(one -> TestSources.include(one.ordinal())).isPresent());
  }

  private Optional<String> value(String key) {
    if (SECRETS.stream().anyMatch(key::endsWith)) {
      return secret(key);
    }
    Optional<String> value = sources.value(key);
    if (value.filter(text -> text.isEmpty() || text.contains("${")).isPresent()) {
      findUnset(key, key, new HashSet<>());
    }
    return value;
  }

  /**
   * Looks up a secret setting, such as a password, and warns if it is empty because of an unset
   * variable. The warning names the variable only if the whole value is one reference, as in {@code
   * ${PASSWORD}}. Otherwise, what looks like a variable's name may be part of the secret.
   */
  private Optional<String> secret(String key) {
    Optional<String> value;
    try {
      value = sources.value(key);
    } catch (IllegalArgumentException | NoSuchElementException notAnExpression) {
      value = Optional.of("");
    }
    if (value.filter(String::isEmpty).isPresent()) {
      String holder = LiteralSecrets.holder(key, sources::written);
      if (sources.written(holder).isEmpty() && !hasDefault(key)) {
        warn(key, holder);
      }
    }
    return value;
  }

  private boolean hasDefault(String key) {
    return sources.written(key).orElse("").contains(":");
  }

  /**
   * Returns the value of a secret setting, such as a password, without expression expansion; empty
   * if the key is not set. If the key refers to an unset property, the result is an empty string.
   * The setting thus still counts as set, so that an additional Holdfast source (under {@code
   * holdfast.config.more}) does not inherit the first source's secret.
   */
  private Optional<String> literal(String key) {
    return sources.written(key).map(set -> LiteralSecrets.of(key, sources::written).orElse(""));
  }

  private void findUnset(String setting, String name, Set<String> visited) {
    Matcher reference = REFERENCE.matcher(sources.written(name).orElse(""));
    while (reference.find()) {
      String variable = reference.group(1);
      if (sources.written(variable).isEmpty() && reference.group(2).equals("}")) {
        warn(setting, variable);
      } else if (visited.add(variable)) {
        findUnset(setting, variable, visited);
      }
    }
  }

  private void warn(String setting, String variable) {
    warnings.add(
        String.format(
            "the setting %1$s has no value, because it refers to %2$s, which is not set;"
                + " set %2$s"
                + (setting.equals(ConfigSetting.URL.key())
                    ? ""
                    : ", or write ${%2$s:} if it is optional"),
            setting,
            variable));
  }
}
