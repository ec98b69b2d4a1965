package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.Record3;
import org.jooq.Result;
import org.jooq.SQLDialect;
import org.jooq.exception.DataAccessException;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Libraries that applications put on top of JDBC. */
@Tag("process")
@Tag("driver-features")
class RealLibrariesTest {
  private static final int KEYS = 200;
  private static RealStore server;

  @BeforeAll
  static void start() {
    server = RealStore.borrow();
    try (io.holdfast.driver.Connection store = Drivers.connect(server.url())) {
      for (int key = 0; key < KEYS; key++) {
        store.put(String.format("config/%03d", key), Integer.toString(key));
      }
      store.put("other", "x");
    }
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  private static HikariConfig pool() {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl("jdbc:" + server.url());
    config.setMaximumPoolSize(3);
    config.setConnectionTimeout(20_000);
    config.setValidationTimeout(5_000);
    return config;
  }

  @Test
  void aPoolSharesConnectionsAndValidatesThem() throws Exception {
    HikariConfig config = pool();
    config.setReadOnly(true);
    config.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
    ExecutorService readers = Executors.newFixedThreadPool(6);
    try (HikariDataSource pool = new HikariDataSource(config)) {
      List<Callable<Integer>> reads = new ArrayList<>();
      for (int read = 0; read < 30; read++) {
        reads.add(() -> count(pool, "SELECT count(*) FROM kv WHERE key LIKE 'config/%'"));
      }
      for (Future<Integer> read : readers.invokeAll(reads, 60, TimeUnit.SECONDS)) {
        assertEquals(KEYS, read.get());
      }
      assertTrue(pool.getHikariPoolMXBean().getTotalConnections() <= 3);
      try (Connection connection = pool.getConnection()) {
        assertTrue(connection.isValid(5));
        assertTrue(connection.isReadOnly());
      }
    } finally {
      readers.shutdownNow();
    }
  }

  /** A pool looks at a connection that has lain idle, and replaces it if the store has gone. */
  @Test
  void aPoolSurvivesTheStore() throws Exception {
    HikariConfig config = pool();
    config.setMaximumPoolSize(1);
    config.setConnectionTestQuery("SELECT 1 FROM members");
    try (RealStore own = RealStore.borrow()) {
      config.setJdbcUrl("jdbc:" + own.url() + "?requestTimeout=1s");
      try (HikariDataSource pool = new HikariDataSource(config)) {
        assertEquals(0, count(pool, "SELECT count(*) FROM kv"));
        own.kill();
        SQLException gone =
            assertThrows(SQLException.class, () -> count(pool, "SELECT count(*) FROM kv"));
        assertTrue(gone.getSQLState().startsWith("08"), gone::toString);
        own.restart();
        assertEquals(0, count(pool, "SELECT count(*) FROM kv"));
      }
    }
  }

  private static int count(HikariDataSource pool, String sql) throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      assertTrue(row.next());
      return row.getInt(1);
    }
  }

  @Test
  void jooqBuildsAndMapsQueries() {
    try (HikariDataSource pool = new HikariDataSource(pool())) {
      DSLContext sql = DSL.using(pool, SQLDialect.H2);
      Field<String> key = DSL.field(DSL.name("key"), String.class);
      Field<String> value = DSL.field(DSL.name("value"), String.class);
      Field<Long> version = DSL.field(DSL.name("version"), Long.class);
      Result<Record3<String, String, Long>> found =
          sql.select(key, value, version)
              .from(DSL.table(DSL.name("kv")))
              .where(key.startsWith("config/"))
              .and(value.cast(Integer.class).ge(150))
              .orderBy(key.desc())
              .limit(2)
              .fetch();
      assertEquals(List.of("config/199", "config/198"), found.getValues(key));
      assertEquals(List.of(1L, 1L), found.getValues(version));
      assertEquals(KEYS + 1, sql.fetchCount(DSL.table("kv")));
      DataAccessException refused =
          assertThrows(
              DataAccessException.class,
              () -> sql.deleteFrom(DSL.table(DSL.name("kv"))).where(key.eq("other")).execute());
      assertEquals("25006", refused.sqlState());
    }
  }
}
