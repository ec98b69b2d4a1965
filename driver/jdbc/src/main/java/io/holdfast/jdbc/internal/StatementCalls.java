package io.holdfast.jdbc.internal;

import io.holdfast.driver.HoldfastException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Set;

/**
 * The methods of {@link Statement} and {@link PreparedStatement} that the driver implements instead
 * of the SQL engine.
 */
final class StatementCalls extends Facade.Own {
  private static final Set<String> WRITING =
      Set.of("executeUpdate", "executeLargeUpdate", "addBatch");

  private final Connection connection;
  private final StoreSession store;
  private final SqlEngine engine;
  private final Statement statement;
  private volatile Execution execution;
  private volatile int queryTimeoutSeconds;

  private StatementCalls(
      Connection connection, StoreSession store, SqlEngine engine, Statement statement) {
    this.connection = connection;
    this.store = store;
    this.engine = engine;
    this.statement = statement;
    this.execution = store.begin(0);
  }

  static <T extends Statement> T of(
      Class<T> type, T statement, Connection connection, StoreSession store, SqlEngine engine) {
    return Facade.of(type, statement, new StatementCalls(connection, store, engine, statement));
  }

  @Override
  void before(Method method) throws SQLException {
    store.checkOpen(method);
    if (WRITING.contains(method.getName())) {
      throw SqlFailures.readOnly();
    }
  }

  private <T> T run(Facade.Call<T> call) throws SQLException {
    boolean streaming = statement.getResultSetType() == ResultSet.TYPE_FORWARD_ONLY;
    Execution begun = store.begin(queryTimeoutSeconds);
    execution = begun;
    return store.on(
        begun,
        () -> {
          engine.begin(streaming, queryTimeoutSeconds);
          try {
            return call.run();
          } finally {
            engine.end();
          }
        });
  }

  private ResultSet rows(ResultSet rows) {
    return ResultSetCalls.of(rows, store, execution, self(Statement.class));
  }

  // Queries.

  public ResultSet executeQuery(String sql) throws SQLException {
    return rows(
        run(
            () -> {
              engine.check(sql);
              return statement.executeQuery(sql);
            }));
  }

  public ResultSet executeQuery() throws SQLException {
    return rows(run(((PreparedStatement) statement)::executeQuery));
  }

  public boolean execute(String sql) throws SQLException {
    return run(
        () -> {
          engine.check(sql);
          return statement.execute(sql);
        });
  }

  public boolean execute() throws SQLException {
    return run(((PreparedStatement) statement)::execute);
  }

  public boolean execute(String sql, int generatedKeys) throws SQLException {
    return execute(sql);
  }

  public boolean execute(String sql, int[] generatedKeys) throws SQLException {
    return execute(sql);
  }

  public boolean execute(String sql, String[] generatedKeys) throws SQLException {
    return execute(sql);
  }

  public ResultSet getResultSet() throws SQLException {
    return rows(statement.getResultSet());
  }

  public ResultSet getGeneratedKeys() throws SQLException {
    return rows(statement.getGeneratedKeys());
  }

  // Timeouts and cancellation.

  public int getQueryTimeout() {
    return queryTimeoutSeconds;
  }

  public void setQueryTimeout(int seconds) throws SQLException {
    if (seconds < 0) {
      throw SqlFailures.of(
          HoldfastException.invalidArgument("a timeout must not be negative: " + seconds));
    }
    queryTimeoutSeconds = seconds;
  }

  /** Cancels the current execution. May be called from any thread. */
  public void cancel() throws SQLException {
    execution.cancel();
    statement.cancel();
  }

  public Connection getConnection() {
    return connection;
  }

  public SQLWarning getWarnings() {
    return execution.warnings();
  }

  public void clearWarnings() {
    execution.clearWarnings();
  }

  @Override
  public String toString() {
    return statement instanceof PreparedStatement ? "a prepared statement" : "a statement";
  }
}
