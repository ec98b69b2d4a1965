package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What database tools ask for, in the way in which they ask. */
@Tag("process")
class RealToolsTest {
  private static final int KEYS = 100;
  private static RealStore server;
  private Connection jdbc;
  private DatabaseMetaData metaData;

  @BeforeAll
  static void start() {
    server = RealStore.borrow();
    try (io.holdfast.driver.Connection store = Drivers.connect(server.url())) {
      store.txn(
          TxnRequest.of(
              IntStream.range(0, KEYS)
                  .mapToObj(key -> PutRequest.of("k" + (KEYS + key), "v"))
                  .toArray(PutRequest[]::new)));
    }
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void open() throws SQLException {
    jdbc = DriverManager.getConnection("jdbc:" + server.url());
    metaData = jdbc.getMetaData();
  }

  @AfterEach
  void close() throws SQLException {
    jdbc.close();
  }

  private static List<String> column(ResultSet rows, String name) throws SQLException {
    try (rows) {
      List<String> found = new ArrayList<>();
      while (rows.next()) {
        found.add(rows.getString(name));
      }
      return found;
    }
  }

  @Test
  void theDatabaseDescribesItself() throws SQLException {
    assertEquals("Holdfast/etcd", metaData.getDatabaseProductName());
    assertTrue(metaData.getDatabaseProductVersion().matches("3\\.[0-9.]+"));
    assertEquals(3, metaData.getDatabaseMajorVersion());
    assertEquals("Holdfast JDBC driver", metaData.getDriverName());
    assertEquals(Drivers.installed().get(0).version(), metaData.getDriverVersion());
    assertEquals("jdbc:" + server.url(), metaData.getURL());
    assertTrue(metaData.isReadOnly());
    assertSame(jdbc, metaData.getConnection());
    assertTrue(metaData.supportsTransactionIsolationLevel(jdbc.getTransactionIsolation()));
    assertEquals("\"", metaData.getIdentifierQuoteString());
  }

  @Test
  void theEnginesOwnTablesAreSystemTables() throws SQLException {
    for (String type : List.of("TABLE", "BASE TABLE")) {
      assertEquals(
          List.of("KV", "KV_HISTORY", "LEASES", "MEMBERS", "ROLES", "USERS"),
          column(metaData.getTables(null, null, "%", new String[] {type}), "TABLE_NAME"));
    }
    assertEquals(
        Set.of("INFORMATION_SCHEMA"),
        Set.copyOf(
            column(
                metaData.getTables(null, null, "%", new String[] {"SYSTEM TABLE"}),
                "TABLE_SCHEM")));
    assertFalse(metaData.getTables(null, null, "%", new String[] {"VIEW"}).next());
    List<String> types = column(metaData.getTables(null, null, null, null), "TABLE_TYPE");
    assertEquals(
        List.of("BASE TABLE", "SYSTEM TABLE", "SYSTEM VIEW"), types.stream().distinct().toList());
    assertTrue(column(metaData.getTableTypes(), "TABLE_TYPE").containsAll(types));
    assertTrue(metaData.getTables(null, null, "KV", null).last());
  }

  @Test
  void aDowngradedResultSetCausesAWarning() throws SQLException {
    jdbc.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_READ_ONLY).close();
    assertNull(jdbc.getWarnings());
    jdbc.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE).close();
    assertTrue(jdbc.getWarnings().getMessage().contains("CONCUR_READ_ONLY"));
    jdbc.clearWarnings();
    try (PreparedStatement query =
        jdbc.prepareStatement(
            "SELECT 1", ResultSet.TYPE_SCROLL_SENSITIVE, ResultSet.CONCUR_READ_ONLY)) {
      assertEquals(ResultSet.TYPE_SCROLL_INSENSITIVE, query.getResultSetType());
      assertTrue(jdbc.getWarnings().getMessage().contains("TYPE_SCROLL_INSENSITIVE"));
    }
  }

  @Test
  void endingATransactionInAutoCommitModeCausesOneWarning() throws SQLException {
    jdbc.commit();
    jdbc.commit();
    jdbc.rollback();
    assertTrue(jdbc.getWarnings().getMessage().startsWith("commit() has no effect"));
    assertTrue(jdbc.getWarnings().getNextWarning().getMessage().startsWith("rollback()"));
    assertNull(jdbc.getWarnings().getNextWarning().getNextWarning());
    jdbc.clearWarnings();
    jdbc.setAutoCommit(false);
    jdbc.commit();
    assertNull(jdbc.getWarnings());
  }

  /** A tree of catalogues, schemas, tables and columns, each asked for by the names above it. */
  @Test
  void theTreeOfObjectsCanBeWalked() throws SQLException {
    List<String> catalogues = column(metaData.getCatalogs(), "TABLE_CAT");
    assertEquals(List.of("STORE"), catalogues);
    List<String> schemas = column(metaData.getSchemas("STORE", "%"), "TABLE_SCHEM");
    assertTrue(schemas.contains("PUBLIC"), schemas::toString);
    assertEquals(
        List.of("KV", "KV_HISTORY", "LEASES", "MEMBERS", "ROLES", "USERS"),
        column(metaData.getTables("STORE", "PUBLIC", "%", null), "TABLE_NAME"));
    assertEquals(
        List.of("KV"),
        column(
            metaData.getTables(null, "PUBLIC", "KV", new String[] {"TABLE", "VIEW"}),
            "TABLE_NAME"));
    assertEquals(
        List.of(
            "KEY",
            "VALUE",
            "CREATE_REVISION",
            "MOD_REVISION",
            "VERSION",
            "LEASE",
            "KEY_BYTES",
            "VALUE_BYTES"),
        column(metaData.getColumns("STORE", "PUBLIC", "KV", "%"), "COLUMN_NAME"));
    assertEquals(
        List.of("KEY_BYTES"),
        column(metaData.getPrimaryKeys("STORE", "PUBLIC", "KV"), "COLUMN_NAME"));
    assertEquals(
        List.of("KEY", "KEY_BYTES"),
        column(metaData.getIndexInfo("STORE", "PUBLIC", "KV", false, true), "COLUMN_NAME"));
    assertEquals(List.of(), column(metaData.getImportedKeys("STORE", "PUBLIC", "KV"), "FK_NAME"));
    assertTrue(column(metaData.getTypeInfo(), "TYPE_NAME").contains("CHARACTER VARYING"));
    assertTrue(column(metaData.getTableTypes(), "TABLE_TYPE").contains("BASE TABLE"));
    assertEquals(List.of(), column(metaData.getProcedures("STORE", "PUBLIC", "%"), "REMARKS"));
  }

  /** A grid shows the first rows, then the next ones, with every name written out. */
  @Test
  void gridsAreFilledPageByPage() throws SQLException {
    String table = "SELECT x.* FROM STORE.\"PUBLIC\".KV x";
    try (Statement statement =
        jdbc.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY)) {
      statement.setFetchSize(20);
      statement.setMaxRows(20);
      assertTrue(statement.execute(table));
      List<String> first = column(statement.getResultSet(), "KEY");
      assertEquals(20, first.size());
      assertFalse(statement.getMoreResults());
      assertEquals(-1, statement.getUpdateCount());
    }
    try (Statement statement =
        jdbc.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)) {
      ResultSet rows = statement.executeQuery(table + " ORDER BY x.key LIMIT 20 OFFSET 40");
      assertTrue(rows.last());
      assertEquals(20, rows.getRow());
      assertEquals("k159", rows.getString("key"));
      assertTrue(rows.absolute(1));
      assertEquals("k140", rows.getString("key"));
      rows.beforeFirst();
      assertTrue(rows.next());
      assertSame(statement, rows.getStatement());
      assertSame(jdbc, statement.getConnection());
    }
    try (PreparedStatement described = jdbc.prepareStatement(table + " WHERE x.key = ?")) {
      assertEquals("KEY", described.getMetaData().getColumnName(1));
      assertEquals("KV", described.getMetaData().getTableName(1));
      assertEquals(1, described.getParameterMetaData().getParameterCount());
    }
  }

  @Test
  void closedConnectionsSaySo() throws SQLException {
    Statement statement = jdbc.createStatement();
    ResultSet rows = statement.executeQuery("SELECT * FROM kv");
    assertTrue(rows.next());
    assertTrue(jdbc.isValid(5));
    jdbc.close();
    jdbc.close();
    assertTrue(jdbc.isClosed());
    assertFalse(jdbc.isValid(5));
    assertEquals(
        "08003", assertThrows(SQLException.class, () -> jdbc.createStatement()).getSQLState());
    assertEquals("08003", assertThrows(SQLException.class, rows::next).getSQLState());
    assertEquals(
        "08003",
        assertThrows(SQLException.class, () -> statement.executeQuery("SELECT * FROM kv"))
            .getSQLState());
    rows.close();
    statement.close();
    statement.close();
  }

  @Test
  void closedConnectionsLeaveNoThreadBehind() throws Exception {
    jdbc.close();
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    List<Thread> more = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      try (Connection another = DriverManager.getConnection("jdbc:" + server.url());
          Statement statement = another.createStatement()) {
        assertEquals(KEYS, column(statement.executeQuery("SELECT * FROM kv"), "KEY").size());
        more.addAll(Thread.getAllStackTraces().keySet());
      }
    }
    more.removeAll(before);
    for (Thread thread : more) {
      thread.join(20_000);
      assertFalse(thread.isAlive(), thread::toString);
    }
  }

  @Test
  void connectingTellsWhatIsWrong() throws SQLException {
    String nobody = "jdbc:etcd://127.0.0.1:" + Ports.free() + "?requestTimeout=500ms";
    SQLException unreachable =
        assertThrows(
            SQLTransientConnectionException.class, () -> DriverManager.getConnection(nobody));
    assertEquals("08001", unreachable.getSQLState());

    SQLException unknown =
        assertThrows(
            SQLException.class,
            () -> DriverManager.getConnection("jdbc:" + server.url() + "?requestTimeuot=1s"));
    assertEquals("22023", unknown.getSQLState());
    assertTrue(unknown.getMessage().contains("requestTimeout"), unknown::getMessage);

    SQLException inUrl =
        assertThrows(
            SQLException.class,
            () -> DriverManager.getConnection("jdbc:etcd://ann:secret@" + server.endpoint()));
    assertFalse(inUrl.toString().contains("secret"), inUrl::toString);
    assertNull(new HoldfastDriver().connect("jdbc:other://127.0.0.1", new Properties()));
  }

  @Test
  void usersSignInAndSeeWhatTheyMay() throws SQLException, ReflectiveOperationException {
    try (RealStore guarded = RealStore.borrow();
        io.holdfast.driver.Connection store = Drivers.connect(guarded.url())) {
      store.put("open/a", "1");
      store.put("shut/a", "2");
      Administration administration = Administration.of(store);
      administration.roles().add("reader");
      administration
          .roles()
          .grantPermission(
              "reader",
              io.holdfast.driver.admin.Permission.read(
                  io.holdfast.driver.KeyRange.prefix("open/")));
      for (String user : List.of("root", "ann")) {
        administration.users().add(user, "secret".toCharArray());
      }
      administration.roles().add("root");
      administration.users().grantRole("root", "root");
      administration.users().grantRole("ann", "reader");
      administration.users().enableAuthentication();

      String url = "jdbc:" + guarded.url();
      SQLException refused =
          assertThrows(
              SQLInvalidAuthorizationSpecException.class,
              () -> DriverManager.getConnection(url, "ann", "wrong"));
      assertEquals("28000", refused.getSQLState());
      assertFalse(refused.toString().contains("wrong"), refused::toString);
      try (Connection ann = DriverManager.getConnection(url, "ann", "secret");
          Statement statement = ann.createStatement()) {
        assertEquals("ann", ann.getMetaData().getUserName());
        assertEquals(3, ann.getMetaData().getDatabaseMajorVersion());
        assertTrue(ann.isValid(5));
        readAllMetaData(ann.getMetaData());
        assertEquals(
            List.of("-1", "-1"),
            column(ann.getMetaData().getIndexInfo(null, null, "KV", false, false), "CARDINALITY"));
        assertEquals(
            List.of("open/a"),
            column(statement.executeQuery("SELECT * FROM kv WHERE key LIKE 'open/%'"), "KEY"));
        assertEquals(
            List.of("open/a"),
            column(
                statement.executeQuery(
                    "SELECT * FROM kv WHERE key LIKE 'open/%' ORDER BY key DESC"),
                "KEY"));
        assertEquals(
            List.of("1"),
            column(
                statement.executeQuery("SELECT * FROM kv_history WHERE key = 'open/a'"), "VALUE"));
        SQLException denied =
            assertThrows(
                SQLException.class,
                () -> column(statement.executeQuery("SELECT * FROM kv"), "KEY"));
        assertEquals("28001", denied.getSQLState());
      }
      try (Connection root = DriverManager.getConnection(url, "root", "secret");
          Statement statement = root.createStatement()) {
        assertEquals(
            List.of("2", "2"),
            column(root.getMetaData().getIndexInfo(null, null, "KV", false, false), "CARDINALITY"));
        assertEquals(
            List.of("reader", "root"),
            column(statement.executeQuery("SELECT * FROM users ORDER BY name"), "ROLE"));
        assertEquals(
            List.of("open/"),
            column(
                statement.executeQuery("SELECT * FROM roles WHERE permission = 'READ'"),
                "KEY_FROM"));
      }
    }
  }

  /** Calls every method for every table, and reads the rows of each result. */
  private static void readAllMetaData(DatabaseMetaData metaData)
      throws SQLException, ReflectiveOperationException {
    for (String table : column(metaData.getTables(null, "PUBLIC", "%", null), "TABLE_NAME")) {
      for (Method method : DatabaseMetaData.class.getDeclaredMethods()) {
        Class<?>[] types = method.getParameterTypes();
        Object[] arguments = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
          // Names come as catalog, schema and table.
          Object name = types[i] == String.class && i % 3 == 2 ? table : null;
          arguments[i] =
              Map.<Class<?>, Object>of(int.class, 0, boolean.class, false)
                  .getOrDefault(types[i], name);
        }
        if (method.invoke(metaData, arguments) instanceof ResultSet rows) {
          column(rows, rows.getMetaData().getColumnLabel(1));
        }
      }
    }
  }
}
