package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The snippets of the manual. */
@Tag("process")
@Tag("driver-features")
class RealQueryExamplesTest {
  @Test
  void theReportPrintsWhatIsThere() throws SQLException {
    try (RealStore server = RealStore.borrow();
        io.holdfast.driver.Connection store = Drivers.connect(server.url())) {
      store.put("config/a", "1");
      store.put("config/b", "2");
      store.put("other", "3");
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      report("jdbc:" + server.url(), new PrintStream(printed, true, StandardCharsets.UTF_8));
      assertEquals(
          "config/a = 1" + System.lineSeparator() + "config/b = 2" + System.lineSeparator(),
          printed.toString(StandardCharsets.UTF_8));
    }
  }

  private static void report(String url, PrintStream out) throws SQLException {
    // example
    String sql = "SELECT key, value FROM kv WHERE key LIKE ? ORDER BY key";
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement query = connection.prepareStatement(sql)) {
      query.setString(1, "config/%");
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          out.println(rows.getString("key") + " = " + rows.getString("value"));
        }
      }
    }
    // end
  }
}
