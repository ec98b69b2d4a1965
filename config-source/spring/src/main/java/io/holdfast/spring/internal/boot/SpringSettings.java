package io.holdfast.spring.internal.boot;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.schema.SchemaOutput;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SettingReader;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.settings.StoreUse;
import io.holdfast.config.core.settings.UnknownSettings;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.text.ShortList;
import io.holdfast.spring.internal.live.Names;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Reads the {@code holdfast.config} settings from a Spring {@code Environment}, with relaxed names.
 */
public final class SpringSettings {
  private static final System.Logger LOG = Loggers.named("SpringSettings");
  private static final Set<ConfigSetting> UNSUPPORTED =
      EnumSet.of(ConfigSetting.MORE, ConfigSetting.ORDINAL);
  private static final List<String> LISTS =
      List.of(
          ConfigSetting.ALLOW_EXPRESSIONS.key(),
          ConfigSetting.LIVE_PROPERTIES.key(),
          ConfigSetting.RESTART_PROPERTIES.key(),
          ConfigSetting.SHARED_LAYERS.key());
  private static final Pattern ALLOWED_ELEMENT =
      Pattern.compile(
          LISTS.stream().map(SpringNames::letters).collect(Collectors.joining("|", "(", ")\\d++")));

  private static final Pattern LOADED_FILE = Pattern.compile("^Config resource '[^\\[]*\\[(.+?)]'");
  private static final int FILES_MAX = 5;

  /** Every Spring Boot test has a property source of this name. */
  static final String TEST_PROPERTIES = "Inlined Test Properties";

  private final ConfigurableEnvironment environment;
  private final SettingReader reader;
  private final List<String> profiles;

  /**
   * Reads the settings from an environment.
   *
   * @param url the URL of {@code spring.config.import}, which the URL setting overrides
   * @param optional whether the import has the prefix {@code optional:}
   */
  public SpringSettings(
      ConfigurableEnvironment environment, Optional<String> url, boolean optional) {
    this.environment = environment;
    Map<String, Supplier<Optional<String>>> defaults =
        Map.of(
            ConfigSetting.URL.key(), () -> url,
            ConfigSetting.ON_ABSENT.key(), () -> Optional.of(optional ? "start-empty" : "fail"),
            ConfigSetting.APPLICATION.key(), () -> find("spring.application.name"),
            ConfigSetting.VERSION.key(), () -> find("spring.application.version"));
    this.reader =
        new SettingReader(
            key ->
                defaults.containsKey(key)
                    ? find(key).filter(text -> !text.isBlank()).or(defaults.get(key))
                    : find(key));
    String[] active = environment.getActiveProfiles();
    this.profiles =
        SettingReader.profiles(
            String.join(",", active.length > 0 ? active : environment.getDefaultProfiles()));
  }

  /**
   * Returns whether a setting is disabled because this is a test that does not set it. That applies
   * to status reports and schema publishing: a test that reads a real store must not be selected
   * for a rollout, or replace the application's schema.
   */
  private boolean isOffInTest(String key) {
    PropertySource<?> test = environment.getPropertySources().get(TEST_PROPERTIES);
    return test != null
        && (key.equals(ConfigSetting.REPORT.key())
            || key.equals(ConfigSetting.PUBLISH_SCHEMA.key()))
        && !test.containsProperty(key);
  }

  private Optional<String> find(String key) {
    if (LISTS.contains(key)) {
      List<String> entries =
          Binder.get(environment).bind(key, Bindable.listOf(String.class)).orElse(List.of());
      return Optional.of(String.join(",", entries));
    }
    // SettingReader also asks for each key with a leading byte order mark, which the first name in
    // a file may have. Look such a key up only in its exact spelling, without relaxed names.
    boolean marked = key.charAt(0) > 'z';
    if (isOffInTest(key)
        || (marked
            && environment.getPropertySources().stream()
                .noneMatch(
                    source ->
                        source.getSource() instanceof Map<?, ?> map && map.containsKey(key)))) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(environment.getProperty(marked ? key : Names.dashed(key)));
    } catch (IllegalArgumentException unresolved) {
      // Omit the cause, whose message quotes the value.
      throw new IllegalArgumentException(
          "the setting "
              + key
              + " has a placeholder without a value; set that variable or property");
    }
  }

  /** Returns the settings of the store, if one is configured. */
  Optional<SourceSettings> store() {
    return SourceSettings.read(reader, profiles, Dialect.SPRING);
  }

  /**
   * Logs a notice if the settings leave the store unused, or only partly used.
   *
   * @param alone false if another Spring context may configure the store, so that missing settings
   *     here need no warning
   */
  void explain(boolean alone) {
    StoreUse use = StoreUse.of(reader, profiles, searched());
    if (reader
            .given(ConfigSetting.URL.key())
            .or(() -> find(ConfigSetting.APPLICATION.key()))
            .isPresent()
        || (alone && use.level() == System.Logger.Level.WARNING)) {
      use.notice().ifPresent(line -> LOG.log(use.level(), line));
    }
  }

  /**
   * Describes for a message where the settings were looked for: the environment, and the
   * configuration files that Boot has loaded. Which files those are depends on {@code
   * spring.config.name} and related properties.
   */
  private String searched() {
    List<String> files =
        environment.getPropertySources().stream()
            .flatMap(source -> LOADED_FILE.matcher(source.getName()).results())
            .map(file -> file.group(1))
            .distinct()
            .toList();
    return files.isEmpty()
        ? "the environment, because Spring Boot has loaded no configuration file"
        : "the environment and " + ShortList.of(files, FILES_MAX);
  }

  /** Rejects unsupported settings, and warns of unknown ones. */
  void check() {
    for (ConfigSetting setting : UNSUPPORTED) {
      if (reader.given(setting.key()).isPresent()) {
        throw new IllegalArgumentException(
            setting.key() + " is not supported with Spring Boot; remove it");
      }
    }
    if (SourceSettings.ownName(reader).isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "reading only the keys that all applications share; set spring.application.name");
    }
    Set<String> known =
        UnknownSettings.KNOWN.stream().map(SpringNames::letters).collect(Collectors.toSet());
    List<String> names = new ArrayList<>();
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        Stream.of(listed.getPropertyNames())
            .filter(name -> name.regionMatches(true, 0, "holdfast", 0, "holdfast".length()))
            .filter(name -> !known.contains(SpringNames.letters(name)))
            .filter(name -> !ALLOWED_ELEMENT.matcher(SpringNames.letters(name)).matches())
            .forEach(names::add);
      }
    }
    UnknownSettings.among(names, List.of())
        .forEach(line -> LOG.log(System.Logger.Level.WARNING, line));
  }

  /**
   * Whether existing beans are updated when stored values change ({@code holdfast.config.follow}).
   */
  public boolean follows() {
    return reader.flag(ConfigSetting.FOLLOW);
  }

  /** The properties whose stored values may contain SpEL. Call it before the store is attached. */
  public List<String> allowedExpressions() {
    return SettingReader.list(reader.given(ConfigSetting.ALLOW_EXPRESSIONS.key()).orElse(""));
  }

  public Optional<SchemaOutput> schemaFile() {
    return SourceSettings.schemaFile(reader, profiles, Dialect.SPRING);
  }
}
