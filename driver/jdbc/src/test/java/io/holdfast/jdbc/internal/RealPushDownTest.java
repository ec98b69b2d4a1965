package io.holdfast.jdbc.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How much of a store a query reads. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealPushDownTest {
  private static final int KEYS = 3000;
  private static final int VALUE_LENGTH = 100;
  private static RealStore store;
  private static io.holdfast.driver.Connection connection;
  private WatchedStore watched;
  private Connection jdbc;

  @BeforeAll
  static void fill() {
    store = RealStore.borrow();
    connection = Drivers.connect(store.url());
    for (int from = 0; from < KEYS; from += 100) {
      List<Operation> puts = new ArrayList<>();
      for (int key = from; key < from + 100; key++) {
        puts.add(PutRequest.of(key(key), "v".repeat(VALUE_LENGTH)));
      }
      connection.txn(TxnRequest.of(puts.toArray(Operation[]::new)));
    }
  }

  private static String key(int number) {
    return String.format("k/%04d", number);
  }

  @AfterAll
  static void stop() {
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  @BeforeEach
  void open() throws SQLException {
    watched = new WatchedStore(connection);
    jdbc = watched.jdbc();
  }

  private List<String> keys(String sql, Object... parameters) throws SQLException {
    List<String> keys = new ArrayList<>();
    try (PreparedStatement statement = jdbc.prepareStatement(sql)) {
      for (int index = 0; index < parameters.length; index++) {
        statement.setObject(index + 1, parameters[index]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          keys.add(rows.getString(1));
        }
      }
    }
    return keys;
  }

  @Test
  void conditionsOnTheKeyBecomeRanges() throws SQLException {
    assertEquals(100, keys("SELECT key FROM kv WHERE key LIKE 'k/12%'").size());
    assertTrue(watched.keysRead() <= 101, watched::toString);

    watched.forget();
    assertEquals(100, keys("SELECT key FROM kv WHERE key LIKE ?", "k/12%").size());
    assertTrue(watched.keysRead() <= 101, watched::toString);

    watched.forget();
    assertEquals(List.of(key(7)), keys("SELECT key FROM kv WHERE key = ?", key(7)));
    assertEquals(List.of(KeyRange.single(key(7))), watched.ranges());

    watched.forget();
    assertEquals(
        List.of(key(7), key(9)),
        keys("SELECT key FROM kv WHERE key IN (?, 'no', ?)", key(9), key(7)));
    assertEquals(2, watched.keysRead());

    watched.forget();
    assertEquals(
        List.of(key(7)), keys("SELECT key FROM kv WHERE version > 0 AND key IN (?, 'no')", key(7)));
    assertEquals(1, watched.keysRead());

    watched.forget();
    assertEquals(
        List.of(key(11), key(12)),
        keys("SELECT key FROM kv WHERE key > ? AND key <= ?", key(10), key(12)));
    assertEquals(3, watched.keysRead());

    watched.forget();
    assertEquals(11, keys("SELECT key FROM kv WHERE key BETWEEN ? AND ?", key(10), key(20)).size());
    assertEquals(11, watched.keysRead());

    watched.forget();
    assertEquals(2, keys("SELECT key FROM kv WHERE key = ? OR key = ?", key(1), key(3)).size());
    assertEquals(2, watched.keysRead());

    watched.forget();
    assertEquals(
        List.of(key(10)),
        keys("SELECT key FROM kv WHERE key_bytes = ?", Bytes.utf8(key(10)).toByteArray()));
    assertEquals(1, watched.keysRead());
  }

  @Test
  void limitsReadLittle() throws SQLException {
    assertEquals(List.of(key(0), key(1)), keys("SELECT key FROM kv ORDER BY key LIMIT 2"));
    assertTrue(watched.keysRead() <= 16, watched::toString);

    // Backwards the keys are walked through, but not their values.
    watched.forget();
    assertEquals(List.of(key(2999)), keys("SELECT key FROM kv ORDER BY key DESC LIMIT 1"));
    assertTrue(watched.keysRead() <= KEYS + 16, watched::toString);
    assertTrue(watched.bytesRead() <= 16 * VALUE_LENGTH, watched::toString);

    watched.forget();
    try (Statement statement = jdbc.createStatement()) {
      statement.setMaxRows(3);
      try (ResultSet rows = statement.executeQuery("SELECT * FROM kv")) {
        int seen = 0;
        while (rows.next()) {
          seen++;
        }
        assertEquals(3, seen);
      }
    }
    assertTrue(watched.keysRead() <= 16, watched::toString);
  }

  @Test
  void valuesAreReadOnlyIfWanted() throws SQLException {
    assertEquals(KEYS, keys("SELECT key FROM kv").size());
    assertEquals(KEYS, watched.keysRead());
    assertEquals(16L * VALUE_LENGTH, watched.bytesRead());

    watched.forget();
    assertEquals(KEYS, keys("SELECT value FROM kv").size());
    assertEquals(KEYS, watched.keysRead());
    assertEquals((long) KEYS * VALUE_LENGTH, watched.bytesRead());

    watched.forget();
    // Nobody looks at a value until far into the keys.
    List<String> late =
        keys("SELECT CASE WHEN key >= 'k/2500' THEN value ELSE '' END || key_bytes FROM kv");
    assertEquals(KEYS, late.size());
    assertTrue(late.get(2499).length() < VALUE_LENGTH);
    for (int number = 2500; number < KEYS; number++) {
      assertTrue(late.get(number).startsWith("v".repeat(VALUE_LENGTH)), late.get(number));
    }
    assertTrue(watched.bytesRead() < KEYS / 2 * VALUE_LENGTH, watched::toString);

    watched.forget();
    List<String> backwards =
        keys(
            "SELECT key || CASE WHEN key < 'k/0500' THEN value ELSE '' END FROM kv"
                + " ORDER BY key DESC");
    for (int number = 0; number < KEYS; number++) {
      String value = number < 500 ? "v".repeat(VALUE_LENGTH) : "";
      assertEquals(key(number) + value, backwards.get(KEYS - 1 - number));
    }
    assertTrue(watched.bytesRead() < KEYS / 2 * VALUE_LENGTH, watched::toString);

    watched.forget();
    assertEquals(List.of(Integer.toString(KEYS)), keys("SELECT count(*) FROM kv"));
    assertEquals(0, watched.keysRead());
  }

  @Test
  void aQuerySeesOneRevision() throws SQLException {
    try (Statement statement = jdbc.createStatement();
        ResultSet rows = statement.executeQuery("SELECT key, mod_revision FROM kv")) {
      assertTrue(rows.next());
      connection.put("k/9999", "late");
      connection.delete("k/2999");
      for (int number = 1; number < KEYS; number++) {
        assertTrue(rows.next());
        assertEquals(key(number), rows.getString(1));
      }
      assertFalse(rows.next());
    } finally {
      connection.delete(DeleteRequest.of(KeyRange.single("k/9999")));
      connection.put(key(2999), "v".repeat(VALUE_LENGTH));
    }
    long revision = watched.requests().get(1).revision();
    assertTrue(revision > 0);
    assertTrue(
        watched.requests().stream().skip(1).allMatch(page -> page.revision() == revision),
        watched::toString);
  }

  @Test
  void twoResultsOfOneConnectionCanBeReadByTurns() throws SQLException {
    String sql = "SELECT key FROM kv ORDER BY key";
    try (Statement one = jdbc.createStatement();
        Statement other = jdbc.createStatement();
        ResultSet first = one.executeQuery(sql);
        ResultSet second = other.executeQuery(sql)) {
      for (int number = 0; number < KEYS; number++) {
        assertTrue(first.next());
        assertEquals(key(number), first.getString(1));
        if (number % 2 == 0) {
          assertTrue(second.next());
          assertEquals(key(number / 2), second.getString(1));
        }
      }
    }
  }

  @Test
  void statementsAreCancelledAndTimeOutWhileTheStoreIsSilent() throws Exception {
    ExecutorService other = Executors.newSingleThreadExecutor();
    try (Statement statement = jdbc.createStatement()) {
      CountDownLatch asked = watched.beSilent();
      Future<ResultSet> result =
          other.submit(
              () -> {
                ResultSet rows = statement.executeQuery("SELECT * FROM kv ORDER BY value");
                return rows;
              });
      assertTrue(asked.await(30, TimeUnit.SECONDS));
      statement.cancel();
      Exception cancelled = assertThrows(Exception.class, () -> result.get(30, TimeUnit.SECONDS));
      assertEquals("57014", ((SQLException) cancelled.getCause()).getSQLState());

      statement.setQueryTimeout(1);
      SQLException late =
          assertThrows(
              SQLTimeoutException.class,
              () -> statement.executeQuery("SELECT * FROM kv ORDER BY value"));
      assertEquals("57014", late.getSQLState());

      statement.setQueryTimeout(0);
      jdbc.setNetworkTimeout(Runnable::run, 200);
      assertEquals(200, jdbc.getNetworkTimeout());
      assertThrows(
          SQLTimeoutException.class, () -> statement.executeQuery("SELECT count(*) FROM kv"));

      watched.answerAgain();
      try (ResultSet rows = statement.executeQuery("SELECT count(*) FROM kv")) {
        assertTrue(rows.next());
        assertEquals(KEYS, rows.getInt(1));
      }
    } finally {
      other.shutdownNow();
    }
  }

  @AfterEach
  void answerAgain() {
    watched.answerAgain();
  }
}
