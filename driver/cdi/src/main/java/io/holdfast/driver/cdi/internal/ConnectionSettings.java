package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Driver;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.LiteralSecrets;
import io.holdfast.driver.shared.internal.ServiceCache;
import io.holdfast.driver.shared.internal.SharedSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The settings of one connection in the application's configuration.
 *
 * @param name the connection's name; empty for the default connection
 */
record ConnectionSettings(Config config, String name) {
  static final String ENABLE_SOURCE =
      "enable the ConfigSource with holdfast.config.url; a test needs @HoldfastTest or,"
          + " on Quarkus, the Dev Services of io.holdfast:holdfast-quarkus";

  /** The name used for an application that has no name. */
  static final String UNNAMED = "application";

  private static final String START = "holdfast.";

  /** A reserved connection name: {@code holdfast.config.*} holds the ConfigSource's settings. */
  private static final String TAKEN = "config";

  /** Returns the full property name of a setting, such as {@code holdfast.orders.url}. */
  String key(String setting) {
    return START + (name.isEmpty() ? "" : name + ".") + setting;
  }

  /**
   * Opens the connection without contacting the store.
   *
   * @throws InvalidUrlException if a setting is missing or unusable
   */
  Connection connect() {
    if (name.equals(TAKEN)) {
      throw new InvalidUrlException(
          "the connection name `config` is reserved for the ConfigSource"
              + " (holdfast.config.url); choose another name",
          null);
    }
    Optional<SharedSettings> shared = name.isEmpty() ? shared() : Optional.empty();
    Optional<String> ownUrl = text("url");
    Properties properties = new Properties();
    if (shared.filter(SharedSettings::test).isPresent()) {
      // This connects to a test store. The configured credentials and certificates belong to the
      // real store, so keep only the namespace.
      text("namespace").ifPresent(namespace -> properties.setProperty("namespace", namespace));
      String path = ownUrl.orElse("").replaceAll("^[^/]*//[^/?]*|\\?.*", "");
      return Drivers.connect(shared.get().url() + path, properties);
    }
    String url = ownUrl.or(() -> shared.map(SharedSettings::url)).orElseThrow(this::missingUrl);
    if (ownUrl.isEmpty()) {
      properties.putAll(shared.orElseThrow().properties());
    }
    readAll(url, properties);
    return Drivers.connect(url, properties);
  }

  private void readAll(String url, Properties into) {
    for (Driver driver : Drivers.installed()) {
      if (driver.acceptsUrl(url)) {
        for (DriverProperty property : driver.properties()) {
          read(property, into);
        }
      }
    }
  }

  /**
   * Returns the connection settings for locks, elections and services. These are the settings of
   * Holdfast's MicroProfile ConfigSource, or, if the application has none, those of the default
   * connection ({@code holdfast.url}). Empty if neither is configured, or if the ConfigSource is
   * configured but disabled, as in a test.
   */
  Optional<SharedSettings> forCoordination() {
    return shared()
        .or(() -> text("url").filter(url -> text("config.url").isEmpty()).map(this::withoutSource));
  }

  private SharedSettings withoutSource(String url) {
    Properties properties = new Properties();
    readAll(url, properties);
    Map<String, String> texts = new HashMap<>();
    properties.stringPropertyNames().forEach(one -> texts.put(one, properties.getProperty(one)));
    String application =
        text("config.application")
            .or(() -> config.getOptionalValue("quarkus.application.name", String.class))
            .orElse(UNNAMED);
    List<String> profiles =
        text("config.coordination-profile").map(List::of).orElseGet(this::profiles);
    return new SharedSettings(
        url,
        texts,
        text("config.prefix").orElse("config/"),
        application,
        profiles.isEmpty() ? List.of(CoordinationKeys.DEFAULT_PROFILE) : profiles,
        false,
        false,
        text("config.instance").orElse(""));
  }

  /**
   * Returns the active profiles. MicroProfile Config has no method for this, and Quarkus derives
   * the profile from its launch mode, so SmallRye's method is called by reflection.
   */
  private List<String> profiles() {
    try {
      List<?> active = (List<?>) config.getClass().getMethod("getProfiles").invoke(config);
      return active.stream().map(String::valueOf).toList();
    } catch (ReflectiveOperationException notSmallRye) {
      return Stream.of("quarkus.profile", "mp.config.profile")
          .flatMap(key -> config.getOptionalValues(key, String.class).stream())
          .findFirst()
          .orElse(List.of());
    }
  }

  private InvalidUrlException missingUrl() {
    return new InvalidUrlException(
        "the property "
            + key("url")
            + " is missing: set it to the URL of the store, for example "
            + key("url")
            + "=etcd://127.0.0.1:2379"
            + (name.isEmpty() ? ", or " + ENABLE_SOURCE : ""),
        null);
  }

  /** Returns the settings of the ConfigSource, if it is present and enabled. */
  Optional<SharedSettings> shared() {
    return mainSource().map(source -> SharedSettings.fromMap((Map<?, ?>) source.get()));
  }

  /**
   * Lets the connection save discovered service instances in the ConfigSource's local cache, if the
   * ConfigSource offers one.
   */
  @SuppressWarnings("unchecked") // The ConfigSource exposes its cache only as a Function and a
  // BiConsumer, whose type arguments cannot be checked at run time.
  void shareCacheWith(Connection connection) {
    Object source = mainSource().orElse(null);
    if (source instanceof Function<?, ?> reader && source instanceof BiConsumer<?, ?> writer) {
      ServiceCache.of(connection)
          .use((Function<String, Optional<String>>) reader, (BiConsumer<String, String>) writer);
    }
  }

  private Optional<Supplier<?>> mainSource() {
    for (ConfigSource source : config.getConfigSources()) {
      if (source instanceof Supplier<?> supplier
          && source.getName().startsWith("holdfast[")
          && supplier.get() instanceof Map<?, ?> settings
          && !settings.isEmpty()) {
        return Optional.of(supplier);
      }
    }
    return Optional.empty();
  }

  private void read(DriverProperty property, Properties into) {
    String setting = property.propertyName();
    if (property.kind() == DriverProperty.Kind.SECRET) {
      LiteralSecrets.of(key(setting), this::written)
          .filter(literal -> literal.contains("$"))
          .ifPresent(literal -> into.setProperty(setting + LiteralSecrets.SUFFIX, literal));
    }
    try {
      text(setting).ifPresent(value -> into.setProperty(setting, value));
    } catch (IllegalArgumentException | NoSuchElementException notAnExpression) {
      if (!into.containsKey(setting + LiteralSecrets.SUFFIX)) {
        throw notAnExpression;
      }
    }
  }

  /**
   * Returns a property's raw value, with its {@code ${...}} expressions not expanded; empty if it
   * is not set.
   */
  private Optional<String> written(String key) {
    try {
      return Optional.ofNullable(config.getConfigValue(key).getRawValue());
    } catch (IllegalArgumentException | NoSuchElementException notAnExpression) {
      return StreamSupport.stream(config.getConfigSources().spliterator(), false)
          .flatMap(source -> Stream.ofNullable(source.getValue(key)))
          .findFirst();
    }
  }

  /**
   * Returns the properties under this connection's prefix that the driver does not know, which are
   * probably misspelled.
   */
  List<String> unknown() {
    List<String> unknown = new ArrayList<>();
    String start = key("");
    for (String given : config.getPropertyNames()) {
      String setting = given.startsWith(start) ? given.substring(start.length()) : "";
      // Skip names with a further dot after this connection's prefix. For the prefix "holdfast.",
      // for example, holdfast.orders.url belongs to the connection named "orders".
      if (!setting.isEmpty() && setting.indexOf('.') < 0 && !isKnown(setting)) {
        unknown.add(given);
      }
    }
    return unknown;
  }

  /**
   * Returns whether a setting exists. Ignores case, because names from environment variables are
   * lower case.
   */
  private static boolean isKnown(String setting) {
    return setting.equals("url")
        || Drivers.installed().stream()
            .flatMap(driver -> driver.properties().stream())
            .anyMatch(property -> property.propertyName().equalsIgnoreCase(setting));
  }

  static boolean hasHealth() {
    try {
      Class.forName(
          "org.eclipse.microprofile.health.HealthCheck",
          false,
          ConnectionSettings.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  /** Returns whether the health check covers this connection. */
  boolean isChecked() {
    return config
        .getOptionalValue(key("health.enabled"), Boolean.class)
        .orElseGet(this::isCheckedByDefault);
  }

  /**
   * Returns whether the health check covers this connection by default: it has its own URL, and
   * {@code health.enabled} is not set.
   */
  boolean isCheckedByDefault() {
    return text("health.enabled").isEmpty() && text("url").isPresent();
  }

  private Optional<String> text(String setting) {
    return config
        .getOptionalValue(key(setting), String.class)
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }
}
