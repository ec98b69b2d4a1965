package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.OpenRecipes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The connections of one application by name; the default connection has the empty name. A
 * connection is opened when its bean is first used. Thread-safe.
 */
public class ApplicationConnections {
  private static final System.Logger LOG = System.getLogger(ApplicationConnections.class.getName());

  private final Map<String, String> injected;
  private final Set<Class<?>> recipes;
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final Map<String, Connection> opened = new ConcurrentHashMap<>();

  /**
   * Creates the registry without opening any connection.
   *
   * @param injected for each connection name, one field or parameter that injects it, for error
   *     messages
   * @param recipes the lock, election and service types that the application injects
   */
  ApplicationConnections(Map<String, String> injected, Set<Class<?>> recipes) {
    this.recipes = recipes;
    this.injected = Map.copyOf(injected);
  }

  /**
   * Validates the settings of all injected connections, and reports all problems in one exception.
   * Does not contact the store.
   */
  void check() {
    List<String> problems = new ArrayList<>();
    new TreeMap<>(injected)
        .forEach(
            (name, place) -> {
              ConnectionSettings settings = settings(name);
              for (String unknown : settings.unknown()) {
                LOG.log(
                    System.Logger.Level.WARNING,
                    "unknown driver property " + unknown + " is ignored");
              }
              try {
                settings.connect().close();
              } catch (HoldfastException unusable) {
                problems.add(unusable.getMessage() + " (for the connection in " + place + ")");
              }
            });
    if (!problems.isEmpty()) {
      throw new InvalidUrlException(String.join("; ", problems), null);
    }
  }

  Set<Class<?>> recipes() {
    return recipes;
  }

  /**
   * Returns the settings of the injected connections that the readiness check covers by default:
   * those with their own URL and no {@code health.enabled} setting.
   */
  List<ConnectionSettings> checkedByDefault() {
    return injected.keySet().stream()
        .sorted()
        .map(this::settings)
        .filter(ConnectionSettings::isCheckedByDefault)
        .toList();
  }

  /**
   * Opens the named connection without contacting the store, and returns a view that callers cannot
   * close.
   */
  Connection open(String name) {
    Connection connection = settings(name).connect();
    OpenRecipes.of(connection).closeWithConnection();
    opened.put(name, connection);
    return BorrowedConnection.unclosable(connection);
  }

  /** Closes a connection that was opened here. */
  void close(String name) {
    Connection connection = opened.remove(name);
    if (connection != null) {
      connection.close();
    }
  }

  /** Returns the open connections that the health check covers. */
  SortedMap<String, Connection> checked() {
    SortedMap<String, Connection> checked = new TreeMap<>(opened);
    checked.keySet().removeIf(name -> !settings(name).isChecked());
    return checked;
  }

  /**
   * Reads a connection's settings with the application's class loader, because the first use may be
   * on a thread that has another one.
   */
  ConnectionSettings settings(String name) {
    return new ConnectionSettings(ConfigProvider.getConfig(loader), name);
  }
}
