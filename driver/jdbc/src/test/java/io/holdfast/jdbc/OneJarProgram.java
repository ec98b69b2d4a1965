package io.holdfast.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** What a database tool does with a driver, with nothing on its class path but the driver's jar. */
final class OneJarProgram {
  private OneJarProgram() {}

  public static void main(String[] arguments) throws SQLException {
    try (Connection connection = DriverManager.getConnection(arguments[0]);
        Statement statement = connection.createStatement()) {
      try (ResultSet rows =
          statement.executeQuery(
              "SELECT key, value, mod_revision FROM kv WHERE key LIKE 'config/%'")) {
        while (rows.next()) {
          System.out.println(rows.getString("key") + "=" + rows.getString("value"));
        }
      }
      try {
        statement.executeQuery("SELECT * FROM missing");
      } catch (SQLException refused) {
        System.out.println(refused.getMessage().lines().findFirst().orElse(""));
      }
    }
    // A tool may have H2's own driver beside this one.
    for (Driver driver : DriverManager.drivers().toList()) {
      System.out.println(driver.getClass().getName() + " " + driver.acceptsURL("jdbc:h2:mem:"));
    }
  }
}
