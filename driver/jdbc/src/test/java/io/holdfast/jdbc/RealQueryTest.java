package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.harness.RealStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What queries answer, against a real member. */
@Tag("process")
@Tag("etcd")
class RealQueryTest {
  private static RealStore server;
  private static io.holdfast.driver.Connection store;
  private Connection jdbc;

  @BeforeAll
  static void start() {
    server = RealStore.borrow();
    store = Drivers.connect(server.url());
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      store.close();
      server.close();
    }
  }

  @BeforeEach
  void open() throws SQLException {
    store.delete(DeleteRequest.of(KeyRange.all()));
    jdbc = DriverManager.getConnection("jdbc:" + server.url());
  }

  @AfterEach
  void close() throws SQLException {
    jdbc.close();
  }

  /** The rows, with their columns separated by a space. */
  private List<String> rows(String sql) throws SQLException {
    try (Statement statement = jdbc.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return rows(rows);
    }
  }

  private static List<String> rows(ResultSet rows) throws SQLException {
    List<String> found = new ArrayList<>();
    while (rows.next()) {
      StringBuilder row = new StringBuilder();
      for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
        row.append(column == 1 ? "" : " ").append(rows.getString(column));
      }
      found.add(row.toString());
    }
    return found;
  }

  @Test
  void keysAreRows() throws SQLException {
    long first = store.put("config/a", "1").revision();
    store.put("config/b", "2");
    store.put("config/b", "3");
    store.put("other", "4");
    assertEquals(
        List.of("config/a 1 " + first, "config/b 3 " + (first + 2)),
        rows("SELECT key, value, mod_revision FROM kv WHERE key LIKE 'config/%'"));
    assertEquals(
        List.of("config/a 1 " + first),
        rows("SELECT \"KEY\", \"VALUE\", mod_revision FROM KV WHERE \"KEY\" LIKE '%a'"));
    assertEquals(
        List.of("config/b 2 " + (first + 1)),
        rows("SELECT k.key, k.version, k.create_revision FROM kv k WHERE value = '3'"));
    assertEquals(
        List.of("config 2", "other 1"),
        rows(
            "SELECT REGEXP_REPLACE(key, '/.*', '') AS folder, count(*) FROM kv GROUP BY folder"
                + " ORDER BY folder"));
    assertEquals(
        List.of("config/a other"),
        rows(
            "SELECT a.key, b.key FROM kv a JOIN kv b ON b.mod_revision > a.mod_revision"
                + " WHERE a.value = '1' AND b.value = '4'"));
  }

  @Test
  void queriesMayContainQueries() throws SQLException {
    store.put("a", "b");
    store.put("b", "c");
    store.put("c", "c");
    assertEquals(List.of("c"), rows("SELECT key FROM kv WHERE key = (SELECT max(key) FROM kv)"));
    assertEquals(List.of("b", "c"), rows("SELECT key FROM kv WHERE key IN (SELECT value FROM kv)"));
    assertEquals(
        List.of("a b c", "b c c", "c c c"),
        rows(
            "WITH linked AS (SELECT key, value FROM kv) SELECT l.key, l.value, k.value"
                + " FROM linked l JOIN kv k ON k.key = l.value ORDER BY l.key"));
    assertEquals(
        List.of("a", "b", "b"),
        rows("SELECT key FROM kv WHERE key < 'c' UNION ALL SELECT key FROM kv WHERE key = 'b'"));
    assertEquals(
        List.of("a null", "b a", "c b"),
        rows(
            "SELECT k.key, l.key FROM kv k LEFT JOIN kv l ON l.value = k.key AND l.key < k.key"
                + " ORDER BY k.key"));
  }

  @Test
  void columnsHaveTypes() throws Exception {
    try (Lease lease = store.lease(Duration.ofSeconds(60), (reason, deadline) -> {})) {
      store.put(PutRequest.of("a", "1").withLease(lease.id()));
      try (Statement statement = jdbc.createStatement();
          ResultSet row = statement.executeQuery("SELECT * FROM kv")) {
        ResultSetMetaData columns = row.getMetaData();
        List<String> types = new ArrayList<>();
        for (int column = 1; column <= columns.getColumnCount(); column++) {
          types.add(columns.getColumnName(column) + " " + columns.getColumnClassName(column));
        }
        assertEquals(
            List.of(
                "KEY java.lang.String",
                "VALUE java.lang.String",
                "CREATE_REVISION java.lang.Long",
                "MOD_REVISION java.lang.Long",
                "VERSION java.lang.Long",
                "LEASE java.lang.Long",
                "KEY_BYTES [B",
                "VALUE_BYTES [B"),
            types);
        assertEquals(Types.VARCHAR, columns.getColumnType(1));
        assertEquals(Types.BIGINT, columns.getColumnType(4));
        assertTrue(row.next());
        assertEquals(lease.id(), row.getLong("lease"));
        assertEquals(lease.id(), row.getObject(6));
        assertArrayEquals(new byte[] {'1'}, row.getBytes("value_bytes"));
        assertEquals(1L, row.getObject("version"));
      }
    }
  }

  @Test
  void bytesThatAreNoTextAreNotLost() throws SQLException {
    byte[] key = {'k', (byte) 0xff, 0};
    byte[] value = {(byte) 0xc0, (byte) 0x80};
    store.put(Bytes.of(key), Bytes.of(value));
    store.put("k\uFFFD", "\uFFFD");
    store.put("k\uE000", "private use");
    store.put("k😀", "face");
    assertEquals(
        List.of("k\uE000 private use", "k\uFFFD \uFFFD", "k😀 face", "null null"),
        rows("SELECT key, value FROM kv ORDER BY key"));
    assertEquals(List.of("k😀"), rows("SELECT key FROM kv WHERE key > 'k\uFFFD'"));
    assertEquals(List.of("k😀"), rows("SELECT key FROM kv WHERE key LIKE 'k😀%'"));
    try (PreparedStatement statement =
        jdbc.prepareStatement("SELECT key_bytes, value_bytes FROM kv WHERE key_bytes = ?")) {
      statement.setBytes(1, key);
      try (ResultSet row = statement.executeQuery()) {
        assertTrue(row.next());
        assertArrayEquals(key, row.getBytes(1));
        assertArrayEquals(value, row.getBytes(2));
        assertFalse(row.next());
      }
    }
    assertEquals(List.of("1"), rows("SELECT count(*) FROM kv WHERE key IS NULL"));
  }

  /** A page that is larger than what the driver accepts is read in smaller ones. */
  @Test
  void largeValuesAreReadInSmallPages() throws SQLException {
    for (int key = 0; key < 30; key++) {
      store.put("k" + (10 + key), "v".repeat(3000));
    }
    String url = "jdbc:" + server.url() + "?messageBytesMax=10000";
    for (String order : List.of("ORDER BY key", "ORDER BY key DESC LIMIT 5")) {
      try (Connection narrow = DriverManager.getConnection(url);
          Statement statement = narrow.createStatement();
          ResultSet rows =
              statement.executeQuery("SELECT key, CHAR_LENGTH(value) FROM kv " + order)) {
        List<String> found = rows(rows);
        assertEquals(order.endsWith("5") ? 5 : 30, found.size());
        assertEquals(order.endsWith("5") ? "k39 3000" : "k10 3000", found.get(0));
      }
    }
  }

  @Test
  void transactionsSeeOneRevisionIfAsked() throws SQLException {
    store.put("a", "1");
    jdbc.setAutoCommit(false);
    assertEquals(Connection.TRANSACTION_READ_COMMITTED, jdbc.getTransactionIsolation());
    assertEquals(List.of("1"), rows("SELECT value FROM kv"));
    store.put("a", "2");
    assertEquals(List.of("2"), rows("SELECT value FROM kv"));

    jdbc.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    assertEquals(List.of("2"), rows("SELECT value FROM kv"));
    store.put("a", "3");
    store.put("b", "3");
    assertEquals(List.of("2"), rows("SELECT value FROM kv"));
    assertEquals(List.of("1"), rows("SELECT count(*) FROM kv"));
    jdbc.commit();
    assertEquals(List.of("3", "3"), rows("SELECT value FROM kv"));
    store.put("b", "4");
    assertEquals(List.of("3", "3"), rows("SELECT value FROM kv"));
    jdbc.rollback();
    assertEquals(List.of("3", "4"), rows("SELECT value FROM kv"));
  }

  @Test
  void historyIsToldKeyByKey() throws SQLException {
    long first = store.put("a", "1").revision();
    store.put("a", "2");
    store.delete("a");
    store.put("else", "x");
    store.put("a", "3");
    store.delete("a");
    store.put("else", "y");
    List<String> all =
        List.of(
            (first + 5) + " null true",
            (first + 4) + " 3 false",
            (first + 2) + " null true",
            (first + 1) + " 2 false",
            first + " 1 false");
    String sql = "SELECT mod_revision, value, LOWER(deleted) FROM kv_history WHERE key = 'a'";
    assertEquals(all, rows(sql + " AND mod_revision >= " + first));
    assertEquals(all.subList(1, 3), rows(sql + " ORDER BY mod_revision DESC LIMIT 2 OFFSET 1"));
    assertEquals(
        List.of(all.get(3), all.get(2)),
        rows(
            sql
                + " AND mod_revision BETWEEN "
                + (first + 1)
                + " AND "
                + (first + 3)
                + " ORDER BY mod_revision"));
    assertEquals(
        List.of("else y", "else x"),
        rows("SELECT key, value FROM kv_history WHERE key_bytes = X'656c7365'"));
    assertEquals(List.of(), rows("SELECT * FROM kv_history WHERE key = 'never'"));

    assertEquals(
        List.of("a 5", "else 2"),
        rows(
            "SELECT key, count(*) FROM kv_history WHERE key IN ('a', 'else')"
                + " AND mod_revision >= "
                + first
                + " GROUP BY key ORDER BY key"));
    assertEquals(
        List.of("else y", "else x"),
        rows(
            "SELECT h.key, h.value FROM kv_history h JOIN kv k ON h.key = k.key"
                + " WHERE k.key LIKE 'e%' AND h.mod_revision >= "
                + first));

    SQLException everything =
        assertThrows(SQLException.class, () -> rows("SELECT * FROM kv_history"));
    assertTrue(everything.getMessage().contains("WHERE key ="), everything::getMessage);
    assertThrows(SQLException.class, () -> rows("SELECT * FROM kv_history WHERE key LIKE 'a%'"));
  }

  @Test
  void compactedHistoryIsSaid() throws SQLException {
    store.put("a", "1");
    long second = store.put("a", "2").revision();
    store.put("a", "3");
    store.compact(second);
    try (Statement statement = jdbc.createStatement();
        ResultSet rows = statement.executeQuery("SELECT value FROM kv_history WHERE key = 'a'")) {
      assertNull(rows.getWarnings());
      assertEquals(List.of("3", "2"), rows(rows));
      assertNotNull(rows.getWarnings());
      assertTrue(rows.getWarnings().getMessage().contains("before revision " + second));
    }
  }

  @Test
  void membersAreTold() throws SQLException {
    List<String> members = rows("SELECT name, client_urls, learner FROM members");
    assertEquals(List.of("m0 http://" + server.endpoint() + " FALSE"), members);
  }
}
