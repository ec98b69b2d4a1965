package io.holdfast.ways.recipes;

import io.agroal.api.AgroalDataSource;
import io.holdfast.ways.Topic;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Uses each recipe, and acts as the administrator of the database. */
@Named("recipes")
@ApplicationScoped
public class Recipes implements Topic {
  @Inject Prices prices;
  @Inject Carts carts;
  @Inject Checkout checkout;
  @Inject AgroalDataSource pool;

  @Override
  public String read(String what) {
    return switch (what) {
      case "price" -> prices.price();
      case "cleanups" -> Integer.toString(carts.cleanups());
      case "checkout" -> checkout.page();
      case "query" -> execute("SELECT 1");
      case "rotate" -> execute("ALTER USER ways SET PASSWORD 'hush-2'");
      case "rotate back" -> execute("ALTER USER ways SET PASSWORD 'hush-1'");
      case "create user" -> execute("CREATE USER other PASSWORD 'hush-3' ADMIN");
      case "query as other" ->
          execute("SELECT 1 / CASE CURRENT_USER WHEN 'OTHER' THEN 1 ELSE 0 END");
      case "connect" -> connect();
      case "close connections" -> closeConnections();
      default -> throw new IllegalArgumentException(what);
    };
  }

  private String execute(String sql) {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return "done";
    } catch (SQLException refused) {
      return "SQL state " + refused.getSQLState();
    }
  }

  private String connect() {
    try {
      return pool.isHealthy(true) ? "done" : "invalid";
    } catch (SQLException refused) {
      return "SQL state " + refused.getSQLState();
    }
  }

  private String closeConnections() {
    pool.flush(AgroalDataSource.FlushMode.ALL);
    return "done";
  }
}
