package io.holdfast.jdbc.internal;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.h2.command.Command;
import org.h2.command.CommandInterface;
import org.h2.engine.ConnectionInfo;
import org.h2.engine.Database;
import org.h2.engine.Engine;
import org.h2.engine.Right;
import org.h2.engine.SessionLocal;
import org.h2.engine.User;
import org.h2.jdbc.JdbcConnection;
import org.h2.message.DbException;

/**
 * The SQL engine: an in-memory H2 database that is private to one connection, and contains only the
 * store's tables.
 *
 * <p>Its user has no permission other than to select from them.
 */
final class SqlEngine {
  private static final String USER = "READER";

  private final SessionLocal session;
  private final JdbcConnection connection;

  SqlEngine(StoreSession store) throws SQLException {
    try {
      session = Engine.createSession(settings());
      Database database = session.getDatabase();
      database.setCompareMode(new KeyOrder());
      User user = session.getUser();
      for (StoreTable table : tables(database, store)) {
        table.getSchema().add(table);
        Right select = new Right(database, 0, user, Right.SELECT, table);
        user.grantRight(table, select);
      }
      user.setAdmin(false);
      connection = new JdbcConnection(session, USER, "");
    } catch (DbException unusable) {
      throw unusable.getSQLException();
    }
  }

  /** Returns the engine's JDBC connection, for queries that have passed {@link #check}. */
  JdbcConnection connection() {
    return connection;
  }

  /**
   * Checks that a statement is a read-only query.
   *
   * @throws SQLException if {@code sql} cannot be parsed, or does anything but read
   */
  void check(String sql) throws SQLException {
    session.lock();
    try {
      CommandInterface command = session.prepareCommand(connection.nativeSQL(sql));
      boolean reads = command.isQuery() && isReadOnly(command);
      command.close();
      if (!reads) {
        throw SqlFailures.readOnly();
      }
    } catch (DbException refused) {
      throw SqlFailures.outOf(refused.getSQLException());
    } finally {
      session.unlock();
    }
  }

  /** Returns whether a command only reads. A list of several statements counts as writing. */
  private static boolean isReadOnly(CommandInterface command) {
    return command instanceof Command known && known.isReadOnly();
  }

  /**
   * Prepares the session for a query.
   *
   * @param streaming whether rows are produced as they are read, instead of all in advance
   */
  void begin(boolean streaming, int timeoutSeconds) {
    session.setLazyQueryExecution(streaming);
    session.setQueryTimeout((int) Math.min(Integer.MAX_VALUE, timeoutSeconds * 1000L));
  }

  /**
   * Clears the query timeout once the query has a result, so that reading its rows is not limited.
   */
  void end() {
    session.setQueryTimeout(0);
  }

  void close() {
    session.cancel();
    session.lock();
    try {
      session.close();
    } finally {
      session.unlock();
    }
  }

  /** Returns the engine's fixed connection settings. No user input reaches them. */
  private static ConnectionInfo settings() {
    ConnectionInfo settings = new PrivateDatabase();
    settings.setUserName(USER);
    settings.setUserPasswordHash(new byte[0]);
    settings.setProperty("TRACE_LEVEL_FILE", "0");
    settings.setProperty("TRACE_LEVEL_SYSTEM_OUT", "0");
    settings.setProperty("JAVA_OBJECT_SERIALIZER", "'" + NoJavaObjects.class.getName() + "'");
    // Accept the column names KEY and VALUE unquoted, and identifiers in any case.
    settings.setProperty("NON_KEYWORDS", "KEY,VALUE");
    settings.setProperty("CASE_INSENSITIVE_IDENTIFIERS", "TRUE");
    return settings;
  }

  /** A database that no other connection can open, and whose name tools show as the catalogue. */
  private static final class PrivateDatabase extends ConnectionInfo {
    PrivateDatabase() {
      super("mem:");
    }

    @Override
    public String getName() {
      return "mem:holdfast-jdbc/STORE";
    }
  }

  private static List<StoreTable> tables(Database database, StoreSession store) {
    List<StoreTable> tables = new ArrayList<>();
    tables.add(new KeyTable(database, store));
    tables.add(new HistoryTable(database, store));
    tables.addAll(AdministrationTables.all(database, store));
    return tables;
  }
}
