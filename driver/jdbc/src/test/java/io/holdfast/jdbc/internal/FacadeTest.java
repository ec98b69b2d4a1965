package io.holdfast.jdbc.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What stands before the engine, without a store. */
@Tag("unit")
class FacadeTest {
  /** A method with other parameters than JDBC's would never be called. */
  @Test
  void everyOwnMethodAnswersOneOfJdbc() {
    check(ConnectionCalls.class, Connection.class);
    check(StatementCalls.class, PreparedStatement.class);
    check(ResultSetCalls.class, ResultSet.class);
    check(MetaDataCalls.class, DatabaseMetaData.class);
  }

  private static void check(Class<?> own, Class<?> jdbc) {
    int checked = 0;
    for (Method method : own.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers())
          && !Modifier.isStatic(method.getModifiers())
          && !method.getName().equals("toString")) {
        Method meant =
            assertDoesNotThrow(() -> jdbc.getMethod(method.getName(), method.getParameterTypes()));
        assertEquals(meant.getReturnType(), method.getReturnType(), method::toString);
        checked++;
      }
    }
    assertTrue(checked > 0, own::getName);
  }

  /** The limit is for the answer, not for whoever reads it. */
  @Test
  void slowReadersAreNotCancelled() throws Exception {
    try (Connection jdbc = ManyKeys.jdbc();
        Statement statement = jdbc.createStatement()) {
      statement.setQueryTimeout(1);
      try (ResultSet rows = statement.executeQuery("SELECT key FROM kv")) {
        assertTrue(rows.next());
        TimeUnit.MILLISECONDS.sleep(1200);
        for (int row = 1; row < 10_000; row++) {
          assertTrue(rows.next());
        }
      }
    }
  }

  /** So many that not every place where a page could begin is remembered. */
  @Test
  void manyKeysCanBeReadBackwards() throws SQLException {
    try (Connection jdbc = ManyKeys.jdbc();
        Statement statement = jdbc.createStatement();
        ResultSet rows = statement.executeQuery("SELECT key, value FROM kv ORDER BY key DESC")) {
      for (int row = 1; row <= 50_000; row++) {
        assertTrue(rows.next());
        assertEquals("key/0" + (ManyKeys.KEYS - row), rows.getString(1));
      }
    }
  }

  /** Where the store has nothing to do with it, the engine itself has to look at the clock. */
  @Test
  void longComputationsTimeOut() throws SQLException {
    try (Connection jdbc = ManyKeys.jdbc();
        Statement statement = jdbc.createStatement()) {
      statement.setQueryTimeout(1);
      String endless =
          "SELECT count(*) FROM SYSTEM_RANGE(1, 1000000) a, SYSTEM_RANGE(1, 1000000) b"
              + " WHERE a.x + b.x = 0";
      SQLException late = assertThrows(SQLException.class, () -> statement.executeQuery(endless));
      assertEquals("57014", late.getSQLState());
      assertTrue(statement.execute("SELECT 1"));
    }
  }
}
