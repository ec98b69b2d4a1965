package io.holdfast.ways.quarkus;

import io.agroal.api.AgroalDataSource;
import io.holdfast.ways.Topic;
import io.quarkus.agroal.DataSource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Uses the connection pools, and acts as the administrator of their databases. */
@Named("databases")
@ApplicationScoped
public class Databases implements Topic {
  @Inject AgroalDataSource pool;

  @Inject
  @DataSource("ledger")
  AgroalDataSource ledger;

  @Override
  public String read(String what) {
    try {
      return switch (what) {
        case "user" -> execute(pool, "SELECT CURRENT_USER");
        case "rotate" -> execute(pool, "ALTER USER ways SET PASSWORD 'hush-2'");
        case "rotate back" -> execute(pool, "ALTER USER ways SET PASSWORD 'hush-1'");
        case "create user" ->
            execute(pool, "CREATE USER IF NOT EXISTS other PASSWORD 'hush-3' ADMIN");
        case "connect" -> pool.isHealthy(true) ? "done" : "invalid";
        case "ledger user" -> execute(ledger, "SELECT CURRENT_USER");
        case "create auditor" -> execute(ledger, "CREATE USER auditor PASSWORD 'hush-6' ADMIN");
        default -> throw new IllegalArgumentException(what);
      };
    } catch (SQLException refused) {
      return "SQL state " + refused.getSQLState();
    }
  }

  private static String execute(AgroalDataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "done";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? rows.getString(1) : "no row";
      }
    }
  }
}
