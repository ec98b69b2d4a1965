package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Driver;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.LiteralSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/**
 * What the application's configuration says of one connection.
 *
 * @param name the connection's name; empty for the one without
 */
record ConnectionSettings(Config config, String name) {
  private static final String START = "holdfast.";

  /** The ConfigSource has its settings there. */
  private static final String TAKEN = "config";

  /** The name of a setting, such as {@code holdfast.orders.url}. */
  String key(String setting) {
    return START + (name.isEmpty() ? "" : name + ".") + setting;
  }

  /**
   * Opens the connection, which sends nothing yet.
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
    String url =
        text("url")
            .orElseThrow(
                () ->
                    new InvalidUrlException(
                        "the property "
                            + key("url")
                            + " is missing: set it to the URL of the store, for example "
                            + key("url")
                            + "=etcd://127.0.0.1:2379",
                        null));
    Properties properties = new Properties();
    for (Driver driver : Drivers.installed()) {
      if (driver.acceptsUrl(url)) {
        for (DriverProperty property : driver.properties()) {
          read(property, properties);
        }
      }
    }
    return Drivers.connect(url, properties);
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

  /** The value before expansion. */
  private Optional<String> written(String key) {
    try {
      return Optional.ofNullable(config.getConfigValue(key).getRawValue());
    } catch (IllegalArgumentException | NoSuchElementException notAnExpression) {
      return StreamSupport.stream(config.getConfigSources().spliterator(), false)
          .flatMap(source -> Stream.ofNullable(source.getValue(key)))
          .findFirst();
    }
  }

  /** Names that were meant to be properties of the driver, and are none: misspelled ones. */
  List<String> unknown() {
    List<String> unknown = new ArrayList<>();
    String start = key("");
    for (String given : config.getPropertyNames()) {
      String setting = given.startsWith(start) ? given.substring(start.length()) : "";
      // What has a further part is a setting of something else.
      if (!setting.isEmpty() && setting.indexOf('.') < 0 && !isKnown(setting)) {
        unknown.add(given);
      }
    }
    return unknown;
  }

  /** Names that come from environment variables are all in small letters. */
  private static boolean isKnown(String setting) {
    return setting.equals("url")
        || Drivers.installed().stream()
            .flatMap(driver -> driver.properties().stream())
            .anyMatch(property -> property.propertyName().equalsIgnoreCase(setting));
  }

  /** Whether the connection is among the health checks. */
  boolean isChecked() {
    return config.getOptionalValue(key("health.enabled"), Boolean.class).orElse(true);
  }

  private Optional<String> text(String setting) {
    return config
        .getOptionalValue(key(setting), String.class)
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }
}
