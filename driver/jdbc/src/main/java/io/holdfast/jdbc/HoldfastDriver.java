package io.holdfast.jdbc;

import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.jdbc.internal.ConnectionCalls;
import io.holdfast.jdbc.internal.DriverVersion;
import io.holdfast.jdbc.internal.SqlFailures;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLWarning;
import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The read-only JDBC driver for URLs such as {@code jdbc:etcd://127.0.0.1:2379}, found by {@link
 * DriverManager}. Thread-safe.
 *
 * <p>What follows {@code jdbc:} is a URL of {@link io.holdfast.driver.Driver}, with the same
 * properties.
 */
public final class HoldfastDriver implements Driver {
  private static final String PREFIX = "jdbc:";
  private static final Pattern USER_IN_URL = Pattern.compile("//([^/?@]+)@");

  static {
    try {
      DriverManager.registerDriver(new HoldfastDriver());
    } catch (SQLException impossible) {
      throw new ExceptionInInitializerError(impossible);
    }
  }

  /** Called by the service loader. */
  public HoldfastDriver() {}

  /**
   * Returns whether the URL starts with {@code jdbc:etcd://}. For null it returns false, although
   * JDBC specifies an exception, because this method declares none.
   */
  @Override
  public boolean acceptsURL(String url) {
    return url != null && url.startsWith(PREFIX + "etcd://");
  }

  /**
   * Opens a connection and waits for the store's first response.
   *
   * <p>An unknown property in the URL is an error. An unknown one in {@code properties} only adds a
   * {@link SQLWarning} to the connection, because tools put their own properties there.
   *
   * @return the connection, or null if the URL is for another driver
   */
  @Override
  public Connection connect(String url, Properties properties) throws SQLException {
    if (url == null) {
      throw SqlFailures.of(
          HoldfastException.invalidArgument("the URL is null; use jdbc:etcd://HOST:PORT"));
    }
    if (!acceptsURL(url)) {
      return null;
    }
    Properties known = new Properties();
    SQLWarning warnings = null;
    if (properties != null) {
      for (String name : properties.stringPropertyNames()) {
        if (DriverProperty.named(name).isPresent()) {
          known.setProperty(name, properties.getProperty(name));
        } else {
          SQLWarning unused = new SQLWarning("unknown property `" + name + "`", "01000");
          unused.setNextWarning(warnings);
          warnings = unused;
        }
      }
    }
    return open(url, known, warnings);
  }

  private static Connection open(String url, Properties properties, SQLWarning warnings)
      throws SQLException {
    io.holdfast.driver.Connection store;
    try {
      store = Drivers.connect(url.substring(PREFIX.length()), properties);
    } catch (HoldfastException unusable) {
      throw SqlFailures.of(unusable);
    }
    boolean opened = false;
    try {
      long timeoutMillis = TimeUnit.SECONDS.toMillis(DriverManager.getLoginTimeout());
      Connection connection =
          ConnectionCalls.open(store, url, user(url, properties), warnings, timeoutMillis);
      opened = true;
      return connection;
    } finally {
      if (!opened) {
        store.close();
      }
    }
  }

  private static String user(String url, Properties properties) {
    Matcher inUrl = USER_IN_URL.matcher(url);
    return inUrl.find()
        ? URLDecoder.decode(inUrl.group(1).replace("+", "%2B"), StandardCharsets.UTF_8)
        : properties.getProperty(DriverProperty.USER.propertyName());
  }

  /** Returns all driver properties, without the value of a password that is already set. */
  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, Properties properties) {
    return Arrays.stream(DriverProperty.values())
        .map(property -> info(property, properties))
        .toArray(DriverPropertyInfo[]::new);
  }

  private static DriverPropertyInfo info(DriverProperty property, Properties given) {
    boolean secret = property.kind() == DriverProperty.Kind.SECRET;
    String value = given == null ? null : given.getProperty(property.propertyName());
    DriverPropertyInfo info =
        new DriverPropertyInfo(
            property.propertyName(),
            secret ? null : value == null ? property.defaultValue() : value);
    info.description = property.description();
    info.choices =
        switch (property.kind()) {
          case BOOLEAN -> new String[] {"true", "false"};
          case CHOICE -> property.choices().toArray(String[]::new);
          default -> null;
        };
    return info;
  }

  @Override
  public int getMajorVersion() {
    return DriverVersion.major();
  }

  @Override
  public int getMinorVersion() {
    return DriverVersion.minor();
  }

  /** Returns false, because the driver is read-only. */
  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("the driver does not log", "0A000");
  }
}
