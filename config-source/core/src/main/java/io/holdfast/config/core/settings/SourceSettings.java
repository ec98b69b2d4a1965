package io.holdfast.config.core.settings;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.schema.SchemaOutput;
import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.config.core.status.InstanceReport;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.LiteralSecrets;
import io.holdfast.driver.shared.internal.RunMode;
import io.holdfast.driver.shared.internal.SharedSettings;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one application asked of the source, checked.
 *
 * @param url the store's URL
 * @param driverProperties further properties of the connection, by name; may hold a password
 * @param layers the keys that concern this application
 * @param documents whether the entries of documents become properties
 * @param startEmpty whether to start without a store that does not answer
 * @param startupTimeout how long to wait for it
 * @param busyTimeout how long to wait for a store that shows progress
 * @param retains whether a layer keeps its values if a replaced store has no keys in it
 * @param storeName the name that the store must have, if it is pinned
 * @param lastGoodStart present if an instance may start with the values of the last good start
 * @param readOnly whether this is dev mode, which must not write to the store
 * @param localCache whether the values are kept in the user's cache directory
 * @param savedValues where the last good values are kept, if they are
 * @param savedValuesKey what encrypts them, if they are encrypted
 * @param ordinal the rank among the sources
 * @param keysMax how many keys may be held
 * @param report under which names the revision in force is reported, if it is
 * @param rollouts whether an instance that reports takes part in rollouts
 * @param restart present if a rollout may ask the instance to exit
 * @param listed the properties that the application lists as live or as requiring a restart
 * @param schema what the schema is published for, if it is
 * @param requested those of {@link #OWN_WRITES} that are explicitly enabled, and so apply to etcd
 * @param coordinationProfile the profile of locks, elections and services, if it is set
 * @param instance the name of this instance, if it is set
 * @param temporary whether the store ends with the process
 */
public record SourceSettings(
    String url,
    Map<String, String> driverProperties,
    Layers layers,
    boolean documents,
    boolean startEmpty,
    Duration startupTimeout,
    Duration busyTimeout,
    boolean retains,
    Optional<String> storeName,
    Optional<StartSettings> lastGoodStart,
    boolean readOnly,
    boolean localCache,
    Optional<Path> savedValues,
    Optional<String> savedValuesKey,
    int ordinal,
    int keysMax,
    Optional<InstanceReport.Names> report,
    boolean rollouts,
    Optional<RestartSettings> restart,
    ListedProperties listed,
    Optional<SchemaTarget> schema,
    Set<ConfigSetting> requested,
    Optional<String> coordinationProfile,
    Optional<String> instance,
    boolean temporary) {
  public static final String QUARKUS_APPLICATION = "quarkus.application.name";

  /** Where the profiles are looked for if the runtime reports none. */
  public static final List<String> PROFILE_KEYS =
      List.of("quarkus.profile", "smallrye.config.profile", "mp.config.profile");

  /** The settings with which an instance writes to the store by default. */
  static final List<ConfigSetting> OWN_WRITES =
      List.of(ConfigSetting.REPORT, ConfigSetting.PUBLISH_SCHEMA);

  private static final List<String> APPLICATION_KEYS =
      List.of(ConfigSetting.APPLICATION.key(), QUARKUS_APPLICATION);

  private static final List<String> VERSION_KEYS =
      List.of(ConfigSetting.VERSION.key(), "quarkus.application.version");

  /**
   * Reads the settings.
   *
   * @param runtimeProfiles the runtime's active profiles, the strongest first
   * @return empty if the source is off
   * @throws IllegalArgumentException if a setting is unusable
   */
  public static Optional<SourceSettings> read(
      SettingReader settings, List<String> runtimeProfiles) {
    return read(settings, runtimeProfiles, Dialect.SMALLRYE);
  }

  public static Optional<SourceSettings> read(
      SettingReader settings, List<String> runtimeProfiles, Dialect dialect) {
    StoreUse.Extent use = StoreUse.extentOf(settings, runtimeProfiles);
    if (use == StoreUse.Extent.NONE) {
      return Optional.empty();
    }
    boolean readOnly = use == StoreUse.Extent.READ_ONLY;
    // A test gets only the values, unless it asks for more. Its schema would restrict others, and
    // the members of a store in a container advertise addresses that may be another store's here.
    boolean test = RunMode.current(runtimeProfiles) == RunMode.TEST;
    Predicate<ConfigSetting> writes =
        setting -> (test ? settings.isOn(setting) : settings.flag(setting)) && !readOnly;
    Map<String, String> driverProperties = driverProperties(settings);
    if (!test) {
      driverProperties.putIfAbsent(DriverProperty.FOLLOW_MEMBERS.propertyName(), "true");
    }
    boolean optional = readOnly && RunMode.isFrameworkDevMode();
    Optional<String> coordinationProfile = settings.given(ConfigSetting.COORDINATION_PROFILE.key());
    coordinationProfile.ifPresent(name -> check(name, ConfigSetting.COORDINATION_PROFILE));
    Optional<Path> savedValues = settings.path(ConfigSetting.SAVED_VALUES);
    Layers layers = layers(settings, runtimeProfiles, Optional.empty()).readAs(dialect);
    return Optional.of(
        new SourceSettings(
            settings.given(ConfigSetting.URL.key()).orElseThrow(),
            driverProperties,
            layers,
            settings.flag(ConfigSetting.DOCUMENTS),
            settings.choice(ConfigSetting.ON_ABSENT, "fail", "start-empty").equals("start-empty")
                || optional,
            settings.duration(ConfigSetting.STARTUP_TIMEOUT),
            optional ? Duration.ZERO : settings.duration(ConfigSetting.BUSY_TIMEOUT),
            settings.choice(ConfigSetting.ON_REPLACED, "retain", "follow").equals("retain"),
            settings.given(ConfigSetting.STORE_NAME.key()),
            lastGoodStart(settings, layers).filter(one -> !readOnly),
            readOnly,
            settings.flag(ConfigSetting.LOCAL_CACHE)
                && savedValues.isEmpty()
                && use != StoreUse.Extent.TEMPORARY,
            savedValues,
            settings
                .given(ConfigSetting.SAVED_VALUES_KEY.key())
                .or(() -> settings.literally().given(ConfigSetting.SAVED_VALUES_KEY.key())),
            settings.number(ConfigSetting.ORDINAL, Integer.MIN_VALUE),
            settings.number(ConfigSetting.KEYS_MAX, 1),
            Optional.of(reportedNames(settings)).filter(one -> writes.test(ConfigSetting.REPORT)),
            settings.flag(ConfigSetting.ROLLOUTS),
            RestartSettings.read(settings, layers.profiles()),
            ListedProperties.read(settings, dialect),
            writes.test(ConfigSetting.PUBLISH_SCHEMA)
                ? schemaTarget(settings, layers)
                : Optional.empty(),
            OWN_WRITES.stream().filter(settings::isOn).collect(Collectors.toUnmodifiableSet()),
            coordinationProfile,
            settings.given(ConfigSetting.INSTANCE.key()),
            use == StoreUse.Extent.TEMPORARY));
  }

  /** Returns the settings without the name that only {@link #shared} uses. */
  public SourceSettings withoutInstance() {
    return new SourceSettings(
        url,
        driverProperties,
        layers,
        documents,
        startEmpty,
        startupTimeout,
        busyTimeout,
        retains,
        storeName,
        lastGoodStart,
        readOnly,
        localCache,
        savedValues,
        savedValuesKey,
        ordinal,
        keysMax,
        report,
        rollouts,
        restart,
        listed,
        schema,
        requested,
        coordinationProfile,
        Optional.empty(),
        temporary);
  }

  /** The settings for the connection, locks, elections and services that are injected. */
  public SharedSettings shared() {
    ApplicationKeys keys = layers.application();
    return new SharedSettings(
        url,
        driverProperties,
        keys.root(),
        keys.isShared() && !temporary ? "" : keys.application(),
        coordinationProfile.map(List::of).orElseGet(this::environments),
        temporary && RunMode.current(layers.profiles()) != RunMode.DEV,
        readOnly,
        instance.orElse(""));
  }

  /** In a group such as prod+mysql, the environment is the profile that names the user. */
  private List<String> environments() {
    List<String> active = layers.profiles();
    for (String profile : active) {
      String user = layers.application().application() + "-" + profile;
      if (temporary
          || url.contains("://" + user + "@")
          || user.equals(driverProperties.get("user"))) {
        return List.of(profile);
      }
    }
    return active.isEmpty() ? List.of(CoordinationKeys.DEFAULT_PROFILE) : active;
  }

  /**
   * Empty if no file is asked for.
   *
   * @throws IllegalArgumentException if a setting is unusable
   */
  public static Optional<SchemaOutput> schemaFile(
      SettingReader settings, List<String> runtimeProfiles, Dialect dialect) {
    return settings
        .path(ConfigSetting.SCHEMA_FILE)
        .map(
            file -> {
              Optional<String> profiles = settings.given(ConfigSetting.SCHEMA_FILE_PROFILE.key());
              return new SchemaOutput(
                  file,
                  schemaTarget(
                      settings, layers(settings, runtimeProfiles, profiles).readAs(dialect)),
                  variant(settings));
            });
  }

  private static Optional<StartSettings> lastGoodStart(SettingReader settings, Layers layers) {
    if (settings.choice(ConfigSetting.ON_FAILED_START, "current", "last-good").equals("current")) {
      return Optional.empty();
    }
    return Optional.of(
        new StartSettings(
            String.join(
                "\n",
                firstGiven(settings, VERSION_KEYS).orElse(""),
                String.join(",", layers.runtimeProfiles())),
            settings
                .given(ConfigSetting.STARTED_AFTER.key())
                .map(given -> settings.duration(ConfigSetting.STARTED_AFTER)),
            settings.flag(ConfigSetting.SERVICE)));
  }

  /** Empty without a name: the shared layer belongs to no single application. */
  private static Optional<SchemaTarget> schemaTarget(SettingReader settings, Layers layers) {
    String version = firstGiven(settings, VERSION_KEYS).orElse("");
    boolean documents = settings.flag(ConfigSetting.DOCUMENTS);
    return ownName(settings)
        .map(
            name ->
                new SchemaTarget(
                    name,
                    version,
                    layers,
                    documents,
                    ListedProperties.read(settings, layers.dialect())));
  }

  public static Optional<String> ownName(SettingReader settings) {
    return firstGiven(settings, APPLICATION_KEYS).filter(name -> !name.equals(Layers.SHARED));
  }

  private static Layers layers(
      SettingReader settings, List<String> runtimeProfiles, Optional<String> namedProfiles) {
    Optional<String> application = firstGiven(settings, APPLICATION_KEYS);
    List<String> profiles =
        namedProfiles
            .or(() -> settings.given(ConfigSetting.PROFILE.key()))
            .or(
                () ->
                    runtimeProfiles.isEmpty()
                        ? firstGiven(settings, PROFILE_KEYS)
                        : Optional.empty())
            .map(SettingReader::profiles)
            .orElse(runtimeProfiles);
    application.ifPresent(name -> check(name, ConfigSetting.APPLICATION));
    profiles.forEach(name -> check(name, ConfigSetting.PROFILE));
    // The one setting that may be empty: the applications' names then come first.
    String prefix =
        settings
            .givenOrEmpty(ConfigSetting.PREFIX.key())
            .orElse(ConfigSetting.PREFIX.defaultValue());
    List<String> selecting =
        Stream.concat(variant(settings).stream(), runtimeProfiles.stream()).distinct().toList();
    ApplicationKeys keys =
        new ApplicationKeys(prefix, application.orElse(Layers.SHARED))
            .using(sharedLayers(settings));
    keys.problemWithUses()
        .ifPresent(
            problem -> {
              throw new IllegalArgumentException(
                  "invalid " + ConfigSetting.SHARED_LAYERS.key() + ": " + problem);
            });
    return Layers.of(keys, profiles, selecting);
  }

  private static List<String> sharedLayers(SettingReader settings) {
    return SettingReader.list(settings.given(ConfigSetting.SHARED_LAYERS.key()).orElse(""));
  }

  private static Optional<String> variant(SettingReader settings) {
    Optional<String> variant = settings.given(ConfigSetting.VARIANT.key());
    if (variant.filter(name -> !name.matches("[A-Za-z0-9_-]+")).isPresent()) {
      throw new IllegalArgumentException(
          ConfigSetting.VARIANT.key()
              + " must consist of letters, digits, hyphens and underscores, such as v2");
    }
    return variant;
  }

  private static void check(String name, ConfigSetting setting) {
    if (name.indexOf('/') >= 0 || name.indexOf(',') >= 0) {
      throw new IllegalArgumentException(
          "invalid name `"
              + name
              + "`: it contains a slash or a comma; set "
              + setting.key()
              + " to a name without them");
    }
  }

  private static InstanceReport.Names reportedNames(SettingReader settings) {
    return new InstanceReport.Names(
        firstGiven(settings, APPLICATION_KEYS).orElse(Layers.SHARED),
        settings.given(ConfigSetting.INSTANCE.key()),
        settings.labels(ConfigSetting.LABELS));
  }

  private static Optional<String> firstGiven(SettingReader settings, List<String> keys) {
    return keys.stream().flatMap(key -> settings.given(key).stream()).findFirst();
  }

  static Map<String, String> driverProperties(SettingReader settings) {
    Map<String, String> properties = new TreeMap<>();
    for (DriverProperty property : DriverProperty.values()) {
      settings
          .given(ConfigSetting.driverKey(property))
          .ifPresent(text -> properties.put(property.propertyName(), text));
      if (property.kind() == DriverProperty.Kind.SECRET) {
        settings
            .literally()
            .given(ConfigSetting.driverKey(property))
            .filter(text -> text.contains("$"))
            .ifPresent(
                text -> properties.put(property.propertyName() + LiteralSecrets.SUFFIX, text));
      }
    }
    return properties;
  }

  /** Whether this is dev mode, and it starts without a store that is unreachable. */
  public boolean isOptionalInDevMode() {
    return readOnly && startEmpty;
  }

  /** Whether this source takes part in rollouts, and reads the same keys as the other one. */
  public boolean takesPartWithKeysOf(SourceSettings other) {
    return report.isPresent() && rollouts && url.equals(other.url) && layers.equals(other.layers);
  }

  /** Whether both sources keep the last good start of the same keys. */
  public boolean startsWithKeysOf(SourceSettings other) {
    return lastGoodStart.isPresent()
        && other.lastGoodStart.isPresent()
        && url.equals(other.url)
        && layers.equals(other.layers);
  }

  /** Shows neither the URL nor the driver's properties: a password might stand in either. */
  @Override
  public String toString() {
    return "SourceSettings[" + layers + "]";
  }
}
