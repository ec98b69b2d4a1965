package io.holdfast.jdbc.internal;

import io.holdfast.driver.HoldfastException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The methods of {@link java.sql.Connection} that the driver implements instead of the SQL engine.
 */
public final class ConnectionCalls extends Facade.Own {
  private final StoreSession store;
  private final SqlEngine engine;
  private final String url;
  private final String user;
  private SQLWarning warnings;
  private int isolation = Connection.TRANSACTION_READ_COMMITTED;

  private ConnectionCalls(StoreSession store, String url, String user, SQLWarning warnings)
      throws SQLException {
    this.store = store;
    this.url = url;
    this.user = user;
    this.warnings = warnings;
    this.engine = new SqlEngine(store);
  }

  /**
   * Opens a JDBC connection over {@code store}, which is closed with it.
   *
   * @param url the URL as the application gave it
   * @param user the user's name, or null
   * @param warnings the connection's initial warnings, or null
   * @param timeoutMillis the timeout for the store's first response; 0 for the driver's own limit
   */
  public static Connection open(
      io.holdfast.driver.Connection store,
      String url,
      String user,
      SQLWarning warnings,
      long timeoutMillis)
      throws SQLException {
    StoreSession session = new StoreSession(store);
    session.ping(timeoutMillis);
    ConnectionCalls calls = new ConnectionCalls(session, url, user, warnings);
    return Facade.of(Connection.class, calls.engine.connection(), calls);
  }

  @Override
  void before(Method method) throws SQLException {
    store.checkOpen(method);
    if (method.getName().equals("prepareCall")) {
      throw SqlFailures.notSupported("stored procedures are not supported; use prepareStatement");
    }
  }

  @Override
  public String toString() {
    return url;
  }

  // Statements.

  public Statement createStatement() throws SQLException {
    return createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY);
  }

  public Statement createStatement(int type, int concurrency) throws SQLException {
    Statement statement =
        engine
            .connection()
            .createStatement(downgrade(type, concurrency), ResultSet.CONCUR_READ_ONLY);
    return StatementCalls.of(Statement.class, statement, self(Connection.class), store, engine);
  }

  public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
    return createStatement(type, concurrency);
  }

  public PreparedStatement prepareStatement(String sql) throws SQLException {
    return prepareStatement(sql, ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY);
  }

  public PreparedStatement prepareStatement(String sql, int type, int concurrency)
      throws SQLException {
    PreparedStatement statement =
        store.on(
            store.begin(0),
            () -> {
              engine.check(sql);
              return engine
                  .connection()
                  .prepareStatement(sql, downgrade(type, concurrency), ResultSet.CONCUR_READ_ONLY);
            });
    return StatementCalls.of(
        PreparedStatement.class, statement, self(Connection.class), store, engine);
  }

  public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
      throws SQLException {
    return prepareStatement(sql, type, concurrency);
  }

  /** Ignores {@code generatedKeys}, because a read-only driver never generates keys. */
  public PreparedStatement prepareStatement(String sql, int generatedKeys) throws SQLException {
    return prepareStatement(sql);
  }

  public PreparedStatement prepareStatement(String sql, int[] generatedKeys) throws SQLException {
    return prepareStatement(sql);
  }

  public PreparedStatement prepareStatement(String sql, String[] generatedKeys)
      throws SQLException {
    return prepareStatement(sql);
  }

  /**
   * Returns the result set type to use. Adds a warning if the caller asked for an updatable or
   * scroll-sensitive result set, which the driver does not support.
   */
  private int downgrade(int type, int concurrency) {
    if (concurrency != ResultSet.CONCUR_READ_ONLY) {
      warn("result sets are not updatable; using CONCUR_READ_ONLY");
    }
    if (type == ResultSet.TYPE_SCROLL_SENSITIVE) {
      warn("result sets do not reflect later changes; using TYPE_SCROLL_INSENSITIVE");
      return ResultSet.TYPE_SCROLL_INSENSITIVE;
    }
    return type;
  }

  // Transactions. Nothing is written, so they only determine which revision is read.

  public void setAutoCommit(boolean autoCommit) throws SQLException {
    if (engine.connection().getAutoCommit() != autoCommit) {
      engine.connection().setAutoCommit(autoCommit);
      newTransaction();
    }
  }

  public void commit() throws SQLException {
    warnInAutoCommit("commit");
    engine.connection().commit();
    newTransaction();
  }

  public void rollback() throws SQLException {
    warnInAutoCommit("rollback");
    engine.connection().rollback();
    newTransaction();
  }

  /**
   * Adds a warning if {@code commit()} or {@code rollback()} is called in auto-commit mode. JDBC
   * specifies an exception, but earlier releases of this driver accept the call, and it is
   * harmless.
   */
  private void warnInAutoCommit(String method) throws SQLException {
    if (engine.connection().getAutoCommit()) {
      warn(method + "() has no effect in auto-commit mode; call setAutoCommit(false) first");
    }
  }

  public int getTransactionIsolation() {
    return isolation;
  }

  public void setTransactionIsolation(int level) throws SQLException {
    if (!MetaDataCalls.supports(level)) {
      throw SqlFailures.notSupported("invalid transaction isolation level: " + level);
    }
    isolation = level;
    newTransaction();
  }

  private void newTransaction() throws SQLException {
    boolean repeatable = isolation >= Connection.TRANSACTION_REPEATABLE_READ;
    store.newTransaction(repeatable && !engine.connection().getAutoCommit());
  }

  public boolean isReadOnly() {
    return true;
  }

  /** Ignores the hint, which pools set on every connection. The connection is always read-only. */
  public void setReadOnly(boolean readOnly) {}

  // Validation and closing.

  /** Checks the connection by sending a request to the store. */
  public boolean isValid(int timeoutSeconds) throws SQLException {
    if (timeoutSeconds < 0) {
      throw SqlFailures.of(
          HoldfastException.invalidArgument("a timeout must not be negative: " + timeoutSeconds));
    }
    if (store.isClosed()) {
      return false;
    }
    try {
      store.ping(TimeUnit.SECONDS.toMillis(timeoutSeconds));
      return true;
    } catch (SQLException noAnswer) {
      return false;
    }
  }

  public int getNetworkTimeout() {
    return (int) store.networkTimeoutMillis();
  }

  public void setNetworkTimeout(Executor executor, int millis) throws SQLException {
    if (millis < 0) {
      throw SqlFailures.of(
          HoldfastException.invalidArgument("a timeout must not be negative: " + millis));
    }
    store.networkTimeoutMillis(millis);
  }

  public boolean isClosed() {
    return store.isClosed();
  }

  /** Closes the connection, which also ends the calls in which other threads are waiting. */
  public void close() {
    synchronized (this) {
      if (store.isClosed()) {
        return;
      }
      store.close();
    }
    engine.close();
  }

  public void abort(Executor executor) {
    close();
  }

  // Metadata and warnings.

  public DatabaseMetaData getMetaData() throws SQLException {
    DatabaseMetaData metaData = engine.connection().getMetaData();
    return Facade.of(
        DatabaseMetaData.class,
        metaData,
        new MetaDataCalls(self(Connection.class), store, engine, url, user));
  }

  public synchronized SQLWarning getWarnings() {
    return warnings;
  }

  public synchronized void clearWarnings() {
    warnings = null;
  }

  /**
   * Adds a warning to the connection's chain of {@link SQLWarning}s, unless one with this message
   * is already there. Few applications call {@code clearWarnings()}, so the chain would otherwise
   * keep growing.
   */
  private synchronized void warn(String message) {
    for (SQLWarning known = warnings; known != null; known = known.getNextWarning()) {
      if (message.equals(known.getMessage())) {
        return;
      }
    }
    SQLWarning warning = new SQLWarning(message, "01000");
    if (warnings == null) {
      warnings = warning;
    } else {
      warnings.setNextWarning(warning);
    }
  }

  @Override
  <T> Optional<T> as(Class<T> type) {
    return type == io.holdfast.driver.Connection.class
        ? Optional.of(type.cast(store.store()))
        : Optional.empty();
  }
}
