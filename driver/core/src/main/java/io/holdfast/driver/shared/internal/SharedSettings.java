package io.holdfast.driver.shared.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/**
 * The connection settings of an application's ConfigSource, which the injected connection, locks,
 * elections and services reuse. They pass to the CDI extension as a map, because the ConfigSource
 * has its own shaded copy of this class.
 *
 * @param application empty if the application has no name
 * @param profiles the profile whose instances share locks and elections, or several if that is
 *     ambiguous
 * @param test whether the store was started for a test
 * @param readOnly whether Holdfast's integrations must not write to the store by themselves, for
 *     example to register the instance for service discovery
 * @param instance the name of this instance; empty for the default
 */
public record SharedSettings(
    String url,
    Map<String, String> properties,
    String root,
    String application,
    List<String> profiles,
    boolean test,
    boolean readOnly,
    String instance) {
  /**
   * Encodes the settings as a map. The added keys start with {@code @}, which no driver property
   * does.
   */
  public Map<String, String> toMap() {
    Map<String, String> all = new HashMap<>(properties);
    all.put("@url", url);
    all.put("@root", root);
    all.put("@application", application);
    all.put("@profiles", String.join(",", profiles));
    all.put("@test", Boolean.toString(test));
    all.put("@readOnly", Boolean.toString(readOnly));
    all.put("@instance", instance);
    return all;
  }

  public static SharedSettings fromMap(Map<?, ?> all) {
    Map<String, String> properties = new HashMap<>();
    all.forEach((name, value) -> properties.put((String) name, (String) value));
    properties.keySet().removeIf(name -> name.startsWith("@"));
    return new SharedSettings(
        (String) all.get("@url"),
        properties,
        (String) all.get("@root"),
        (String) all.get("@application"),
        List.of(((String) all.get("@profiles")).split(",", -1)),
        "true".equals(all.get("@test")),
        "true".equals(all.get("@readOnly")),
        Objects.toString(all.get("@instance"), ""));
  }

  /** Opens a connection, which sends nothing yet. */
  public Connection connect() {
    return connect(Map.of());
  }

  private Connection connect(Map<String, String> defaults) {
    Properties given = new Properties();
    given.putAll(defaults);
    given.putAll(properties);
    return Drivers.connect(url, given);
  }

  /**
   * Opens a connection that uses only one member at a time, to limit the number of connections from
   * many application instances. Its locks, candidates and registrations carry the name of this
   * instance.
   */
  public Connection connectToOneMember() {
    Connection connection = connect(Map.of("stickyHost", "true", "rebalanceTime", "5m"));
    OpenRecipes.of(connection).belongTo(instance.isEmpty() ? InstanceName.ofProcess() : instance);
    return connection;
  }

  /**
   * Returns the profile, such as {@code prod}, within which the application's instances share
   * locks, elections and services.
   *
   * @throws IllegalStateException if the application has no name, or if there are several candidate
   *     profiles; unrelated instances could otherwise end up sharing locks
   */
  public String checkedProfile() {
    if (application.isEmpty()) {
      throw new IllegalStateException(
          "locks, elections and services belong to an application; set holdfast.config.application");
    }
    if (profiles.size() > 1) {
      throw new IllegalStateException(
          "locks, elections and services belong to one profile, but "
              + profiles
              + " are active; set holdfast.config.coordination-profile to the one that names the environment");
    }
    return profiles.get(0);
  }

  /** Shows neither the URL nor the properties, which may hold a password. */
  @Override
  public String toString() {
    return "SharedSettings[" + application + "]";
  }
}
