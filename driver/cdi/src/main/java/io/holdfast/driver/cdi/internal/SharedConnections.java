package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shares connections that have the same settings, and closes each when its last user does.
 * Thread-safe.
 */
public final class SharedConnections {
  private static final String URL = "url";
  private static final Map<Map<String, String>, Shared> OPEN = new ConcurrentHashMap<>();

  private SharedConnections() {}

  /** A shared connection and its reference count. */
  private record Shared(Connection connection, int borrowers) {}

  /**
   * Returns the connection with these settings, opening it if it is not in use yet.
   *
   * @param name the JNDI name of the connection, for messages
   * @param settings the URL and the other driver properties
   */
  public static Connection borrow(String name, Map<String, String> settings) {
    Map<String, String> key = Map.copyOf(settings);
    if (!key.containsKey(URL)) {
      throw new InvalidUrlException(
          "the connection bound as "
              + name
              + " has no url attribute; add one, for example url=\"etcd://127.0.0.1:2379\"",
          null);
    }
    Shared shared =
        OPEN.compute(
            key,
            (same, present) ->
                present == null
                    ? new Shared(connect(key), 1)
                    : new Shared(present.connection(), present.borrowers() + 1));
    return BorrowedConnection.returnable(
        shared.connection(), () -> giveBack(key, shared.connection()));
  }

  private static void giveBack(Map<String, String> key, Connection connection) {
    Shared left =
        OPEN.computeIfPresent(
            key,
            (same, present) ->
                present.borrowers() == 1
                    ? null
                    : new Shared(present.connection(), present.borrowers() - 1));
    if (left == null) {
      connection.close();
    }
  }

  private static Connection connect(Map<String, String> settings) {
    Properties properties = new Properties();
    properties.putAll(settings);
    properties.remove(URL);
    return Drivers.connect(settings.get(URL).strip(), properties);
  }
}
