package io.holdfast.config.core.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the settings of an application's additional sources. Each has a name and its own settings
 * under {@code holdfast.config.more.<name>.}, and inherits unset ones from the first source.
 */
public final class NamedSources {
  private static final String START = "holdfast.config.";

  private NamedSources() {}

  /** Returns the settings of all configured sources, highest priority first. */
  public static List<SourceSettings> readAll(SettingReader settings, List<String> runtimeProfiles) {
    List<SourceSettings> all = new ArrayList<>();
    SourceSettings.read(settings, runtimeProfiles).ifPresent(all::add);
    List<String> names =
        settings.given(ConfigSetting.MORE.key()).map(SettingReader::list).orElse(List.of());
    for (int index = 0; index < names.size(); index++) {
      SourceSettings.read(of(names.get(index), index + 1, settings), runtimeProfiles)
          .ifPresent(all::add);
    }
    return all;
  }

  /**
   * Returns the name that a setting has for an additional source. For example, for the source
   * {@code team}, {@code holdfast.config.url} becomes {@code holdfast.config.more.team.url}.
   */
  static String key(String name, String key) {
    return ConfigSetting.MORE.key() + "." + name + "." + key.substring(START.length());
  }

  private static SettingReader of(String name, int position, SettingReader first) {
    return new SettingReader(
        key -> find(key, name, position, first),
        key -> find(key, name, position, first.literally()),
        key ->
            first.setByTest().test(first.given(key(name, key)).isPresent() ? key(name, key) : key));
  }

  private static Optional<String> find(String key, String name, int position, SettingReader first) {
    return key.startsWith(START)
        ? first.givenOrEmpty(key(name, key)).or(() -> inherited(key, name, position, first))
        : first.givenOrEmpty(key);
  }

  /**
   * Returns the value that an additional Holdfast source inherits from the application's first
   * source, for a setting that it does not set itself. Most values are copied. The cache file gets
   * the source's name as a suffix, and {@code holdfast.config.restart} is not inherited.
   *
   * @param name the name of the additional source
   * @param position how far below the first source's ordinal the inherited ordinal is
   */
  private static Optional<String> inherited(
      String key, String name, int position, SettingReader first) {
    if (key.equals(ConfigSetting.ORDINAL.key())) {
      int ordinal = first.number(ConfigSetting.ORDINAL, Integer.MIN_VALUE);
      return Optional.of(Integer.toString(ordinal - position));
    }
    if (key.equals(ConfigSetting.RESTART.key())) {
      return Optional.empty();
    }
    // A source that names its own application does not inherit the list of shared layers, which
    // belongs to the first source's application.
    boolean ofOther = first.givenOrEmpty(key(name, ConfigSetting.APPLICATION.key())).isPresent();
    if (ofOther && key.equals(ConfigSetting.SHARED_LAYERS.key())) {
      return Optional.empty();
    }
    // Unless asked to, this application neither restricts another one's values with its schema,
    // nor passes for one of its instances.
    if (ofOther && SourceSettings.OWN_WRITES.stream().anyMatch(one -> one.key().equals(key))) {
      return first.given(key).or(() -> Optional.of("false"));
    }
    Optional<String> same = first.givenOrEmpty(key);
    return key.equals(ConfigSetting.SAVED_VALUES.key())
        ? same.filter(file -> !file.isEmpty()).map(file -> file + "." + name)
        : same;
  }
}
