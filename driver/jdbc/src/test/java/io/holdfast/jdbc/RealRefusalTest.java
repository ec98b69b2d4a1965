package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing but the store's tables can be reached, and nothing can be written. */
@Tag("process")
@Tag("driver-features")
class RealRefusalTest {
  private static RealStore store;
  @TempDir private Path folder;
  private Connection jdbc;

  @BeforeAll
  static void start() {
    store = RealStore.borrow();
    try (io.holdfast.driver.Connection connection = Drivers.connect(store.url())) {
      connection.put("a", "1");
    }
  }

  @AfterAll
  static void stop() {
    if (store != null) {
      store.close();
    }
  }

  @BeforeEach
  void open() throws SQLException {
    jdbc = DriverManager.getConnection("jdbc:" + store.url());
  }

  @AfterEach
  void nothingHasChanged() throws SQLException {
    jdbc.close();
    try (io.holdfast.driver.Connection connection = Drivers.connect(store.url())) {
      assertEquals("1", connection.get("a").orElseThrow().value().asUtf8());
      assertEquals(1, connection.get("a").orElseThrow().version());
    }
  }

  private SQLException refused(String sql) throws SQLException {
    try (Statement statement = jdbc.createStatement()) {
      SQLException refused =
          assertThrows(
              SQLException.class,
              () -> {
                if (statement.execute(sql)) {
                  ResultSet rows = statement.getResultSet();
                  while (rows.next()) {
                    rows.getString(1);
                  }
                }
              },
              sql);
      // The connection stays usable.
      try (ResultSet rows = statement.executeQuery("SELECT value FROM kv WHERE key = 'a'")) {
        assertTrue(rows.next());
        assertEquals("1", rows.getString(1));
      }
      return refused;
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO kv(key, value) VALUES ('b', '2')",
        "UPDATE kv SET value = '2'",
        "DELETE FROM kv",
        "MERGE INTO kv(key, value) KEY(key) VALUES ('a', '2')",
        "TRUNCATE TABLE kv",
        "SELECT * FROM FINAL TABLE (INSERT INTO kv(key, value) VALUES ('b', '2'))",
        "SELECT * FROM OLD TABLE (DELETE FROM kv)",
        "EXPLAIN ANALYZE DELETE FROM kv",
        "SELECT * FROM kv FOR UPDATE",
        "SELECT 1; DELETE FROM kv",
        "SELECT 1; SET @a = 1",
        "CREATE TABLE mine(a INT)",
        "CREATE LOCAL TEMPORARY TABLE mine(a INT)",
        "CREATE VIEW mine AS SELECT 1",
        "CREATE SCHEMA mine",
        "CREATE USER mine PASSWORD 'x'",
        "CREATE ALIAS mine FOR \"java.lang.System.getProperty\"",
        "CREATE ALIAS mine AS 'String mine() { return \"\"; }'",
        "CREATE AGGREGATE mine FOR \"java.lang.String\"",
        "CREATE TRIGGER mine BEFORE SELECT ON kv CALL \"java.lang.String\"",
        "DROP TABLE kv",
        "DROP ALL OBJECTS",
        "ALTER TABLE kv ADD mine INT",
        "ALTER TABLE kv RENAME TO mine",
        "ALTER USER reader ADMIN TRUE",
        "ALTER USER reader SET PASSWORD 'x'",
        "GRANT ALL ON kv TO reader",
        "SET LAZY_QUERY_EXECUTION FALSE",
        "SET MODE MySQL",
        "SET TRACE_LEVEL_SYSTEM_OUT 3",
        "SET SCHEMA information_schema",
        "EXECUTE IMMEDIATE 'DELETE FROM kv'",
        "PREPARE mine AS DELETE FROM kv",
        "COMMENT ON TABLE kv IS 'mine'",
        "ANALYZE",
        "CHECKPOINT",
        "SHUTDOWN"
      })
  void writesAreRefusedAsReadOnly(String sql) throws SQLException {
    SQLException refused = refused(sql);
    assertEquals("25006", refused.getSQLState(), refused::toString);
    assertTrue(refused.getMessage().contains("read-only"), refused::toString);
  }

  @Test
  void filesAreNeitherReadNorWritten() throws SQLException, IOException {
    Path secret = Files.writeString(folder.resolve("secret.csv"), "A\nwonderful\n");
    String in = "'" + secret + "'";
    String out = "'" + folder.resolve("out") + "'";
    for (String sql :
        new String[] {
          "SELECT FILE_READ(" + in + ", 'UTF-8')",
          "CALL FILE_READ(" + in + ")",
          "SELECT * FROM CSVREAD(" + in + ")",
          "SELECT FILE_WRITE('x', " + out + ")",
          "CALL CSVWRITE(" + out + ", 'SELECT 1')",
          "SELECT CSVWRITE(" + out + ", 'SELECT 1') FROM kv",
          "SCRIPT TO " + out,
          "SCRIPT",
          "BACKUP TO " + out,
          "RUNSCRIPT FROM " + in,
          "CREATE LINKED TABLE mine('', 'jdbc:h2:" + folder.resolve("out") + "', '', '', 'T')",
          "SELECT * FROM LINK_SCHEMA('S', '', 'jdbc:h2:" + folder.resolve("out") + "', '', '', 'P')"
        }) {
      SQLException refused = refused(sql);
      assertTrue(Set.of("25006", "42501").contains(refused.getSQLState()), sql + refused);
      assertFalse(refused.toString().contains("wonderful"), sql);
    }
    try (Stream<Path> left = Files.list(folder)) {
      assertEquals(1, left.count());
    }
  }

  @Test
  void classesAreNotMadeFromBytes() throws SQLException {
    try (Statement statement = jdbc.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT CAST(X'aced000574000161' AS JAVA_OBJECT)")) {
      assertTrue(rows.next());
      assertThrows(SQLException.class, () -> rows.getObject(1));
    }
  }

  @Test
  void statementsAndRowsHaveNoWayToWrite() throws SQLException {
    try (Statement statement =
        jdbc.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)) {
      assertReadOnly(() -> statement.executeUpdate("DELETE FROM kv"));
      assertReadOnly(() -> statement.addBatch("DELETE FROM kv"));
      assertReadOnly(() -> jdbc.prepareStatement("DELETE FROM kv"));
      try (ResultSet rows = statement.executeQuery("SELECT key, value FROM kv")) {
        assertEquals(ResultSet.CONCUR_READ_ONLY, rows.getConcurrency());
        assertTrue(rows.next());
        assertReadOnly(() -> rows.updateString(2, "2"));
        assertReadOnly(rows::updateRow);
        assertReadOnly(rows::deleteRow);
        assertReadOnly(rows::moveToInsertRow);
      }
    }
  }

  private static void assertReadOnly(org.junit.jupiter.api.function.Executable write) {
    assertEquals("25006", assertThrows(SQLException.class, write).getSQLState());
  }

  /** The engine has settings of its own in its URLs; here they are part of a namespace. */
  @Test
  void theUrlSaysNothingToTheEngine() throws SQLException, IOException {
    Path script = Files.writeString(folder.resolve("script.sql"), "CREATE TABLE mine(a INT)");
    String url = "jdbc:" + store.url() + "/;INIT=RUNSCRIPT FROM '" + script + "'";
    Properties properties = new Properties();
    properties.setProperty("INIT", "CREATE TABLE mine(a INT)");
    try (Connection odd = DriverManager.getConnection(url, properties);
        ResultSet tables = odd.getMetaData().getTables(null, null, "MINE", null);
        Statement statement = odd.createStatement();
        ResultSet keys = statement.executeQuery("SELECT * FROM kv")) {
      assertFalse(tables.next());
      assertFalse(keys.next());
      SQLWarning warning = odd.getWarnings();
      assertNotNull(warning);
      assertTrue(warning.getMessage().contains("INIT"), warning::getMessage);
    }
  }

  @Test
  void connectionsShareNothing() throws SQLException {
    try (Connection other = DriverManager.getConnection("jdbc:" + store.url());
        Statement statement = other.createStatement();
        ResultSet sessions =
            statement.executeQuery("SELECT count(*) FROM information_schema.sessions")) {
      assertTrue(sessions.next());
      assertEquals(1, sessions.getInt(1));
    }
    SQLException refused =
        assertThrows(
            SQLException.class,
            () ->
                DriverManager.getConnection(
                    "jdbc:h2:mem:holdfast-jdbc/STORE;IFEXISTS=TRUE", "READER", ""));
    assertEquals("90146", refused.getSQLState(), refused::toString);
  }
}
