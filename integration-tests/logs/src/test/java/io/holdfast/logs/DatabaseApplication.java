package io.holdfast.logs;

import io.holdfast.driver.lock.Locks;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.Statement;
import org.eclipse.microprofile.config.ConfigProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;

/** Applications that use the JDBC driver beside the other libraries, and print what they get. */
final class DatabaseApplication {
  private static final String OWN_DATABASE = "jdbc:h2:mem:orders;DB_CLOSE_DELAY=-1";

  private DatabaseApplication() {}

  static final class Cdi {
    private Cdi() {}

    public static void main(String[] arguments) throws Exception {
      Locks locks = SeContainerInitializer.newInstance().initialize().select(Locks.class).get();
      useEverything(ConfigProvider.getConfig().getValue("greeting", String.class), locks);
    }
  }

  @EnableAutoConfiguration
  static final class Spring {
    public static void main(String[] arguments) throws Exception {
      ApplicationContext context = SpringApplication.run(Spring.class);
      useEverything(context.getEnvironment().getProperty("greeting"), context.getBean(Locks.class));
    }
  }

  static final class WithoutH2 {
    private WithoutH2() {}

    public static void main(String[] arguments) throws Exception {
      finish(queryStore());
    }
  }

  private static void useEverything(String greeting, Locks locks) throws Exception {
    locks.lock("report").acquire();
    finish("configured " + greeting + ", " + queryStore() + ", " + useOwnDatabase());
  }

  private static void finish(String result) throws InterruptedException {
    System.out.println("result: " + result);
    Thread.currentThread().join();
  }

  private static String queryStore() throws SQLException {
    try (Connection store = DriverManager.getConnection(System.getProperty("jdbc.url"));
        Statement statement = store.createStatement();
        ResultSet indexes = store.getMetaData().getIndexInfo(null, null, "KV", false, false)) {
      String value = first(statement, "SELECT value FROM kv WHERE key = 'config/shop/greeting'");
      try {
        return first(statement, "SELECT missing FROM kv");
      } catch (SQLSyntaxErrorException expected) {
        indexes.next();
        return "queried %s by %s, caught %s"
            .formatted(value, indexes.getString("COLUMN_NAME"), expected.getClass().getName());
      }
    }
  }

  /** In H2 2.4.240, such a constraint fails once the session that created it is closed. */
  private static String useOwnDatabase() throws SQLException {
    try (Connection migration = DriverManager.getConnection(OWN_DATABASE);
        Statement statement = migration.createStatement()) {
      statement.execute("CREATE TABLE orders (state VARCHAR CHECK (state IN ('open', 'paid')))");
    }
    try (Connection orders = DriverManager.getConnection(OWN_DATABASE);
        Statement statement = orders.createStatement()) {
      statement.execute("INSERT INTO orders VALUES ('paid')");
      return first(statement, "SELECT state || ' in H2 ' || H2VERSION() FROM orders");
    }
  }

  private static String first(Statement statement, String query) throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getString(1);
    }
  }
}
