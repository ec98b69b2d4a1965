package io.holdfast.driver.cdi.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.InvalidUrlException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;

/** Connections by their settings, each open for as long as somebody has it. Thread-safe. */
public final class SharedConnections {
  private static final String URL = "url";
  private static final Map<Map<String, String>, Shared> OPEN = new ConcurrentHashMap<>();

  private SharedConnections() {}

  /** A connection and how many have it. */
  private record Shared(Connection connection, int borrowers) {}

  /**
   * The connection with these settings, opened if nobody has it.
   *
   * @param name what the connection is bound as, for messages
   * @param settings the URL and the driver's other properties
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
