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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.Resource;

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

  /** The property sources through which a test names its own store. */
  private static final List<String> TEST_SOURCES =
      List.of(
          TEST_PROPERTIES,
          CommandLinePropertySource.COMMAND_LINE_PROPERTY_SOURCE_NAME,
          StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

  private static final String IMPORT = "spring.config.import";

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
    Function<String, Optional<String>> lookup =
        key ->
            defaults.containsKey(key)
                ? find(key).filter(text -> !text.isBlank()).or(defaults.get(key))
                : find(key);
    this.reader = new SettingReader(lookup, lookup, key -> isSetByTest(key, url));
    String[] active = environment.getActiveProfiles();
    this.profiles =
        SettingReader.profiles(
            String.join(",", active.length > 0 ? active : environment.getDefaultProfiles()));
  }

  private boolean isSetByTest(String key, Optional<String> importedUrl) {
    Optional<String> imported =
        importedUrl.filter(
            url -> key.equals(ConfigSetting.URL.key()) && find(key).orElse("").isBlank());
    return TEST_SOURCES.stream()
        .flatMap(name -> Stream.ofNullable(environment.getPropertySources().get(name)))
        .anyMatch(
            source ->
                imported.isPresent()
                    ? String.valueOf(source.getProperty(IMPORT)).contains(imported.get())
                    : source.containsProperty(key));
  }

  /**
   * Returns whether a setting is ignored because this is a test that does not set it itself. That
   * applies to status reports and schema publishing: a test that reads a real store must not be
   * selected for a rollout, or replace the application's schema.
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

  /** Logs a notice if the settings name a store, and leave it unused or only partly used. */
  void explain() {
    if (reader.given(ConfigSetting.URL.key()).isPresent()) {
      StoreUse use = StoreUse.of(reader, profiles);
      use.notice().ifPresent(line -> LOG.log(use.level(), line));
    }
  }

  /** Fails if the application would run on its packaged values because no URL is set. */
  void requireUrl() {
    StoreUse.requireUrl(reader, profiles, searched(), this::profilesWithUrl);
  }

  /** Reads the loaded files again, because Boot has dropped their inactive documents. */
  private SortedSet<String> profilesWithUrl() {
    Set<Resource> files = new HashSet<>();
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof OriginTrackedMapPropertySource file) {
        for (String name : file.getPropertyNames()) {
          if (file.getOrigin(name) instanceof TextResourceOrigin origin) {
            files.add(origin.getResource());
          }
        }
      }
    }
    return files.stream()
        .flatMap(file -> documentsOf(file).stream())
        .filter(
            document ->
                document.containsProperty(ConfigSetting.URL.key())
                    || String.valueOf(document.getProperty(IMPORT)).contains("holdfast:"))
        .flatMap(one -> Stream.ofNullable(one.getProperty("spring.config.activate.on-profile")))
        .map(String::valueOf)
        .filter(profile -> !profiles.contains(profile))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<PropertySource<?>> documentsOf(Resource file) {
    String name = String.valueOf(file.getFilename());
    PropertySourceLoader loader =
        name.matches(".*\\.ya?ml")
            ? new YamlPropertySourceLoader()
            : new PropertiesPropertySourceLoader();
    try {
      return loader.load(name, file);
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + file, unreadable);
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
