package io.holdfast.jdbc.internal;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Set;

/** The methods of {@link ResultSet} that the driver implements instead of the SQL engine. */
final class ResultSetCalls extends Facade.Own {
  /** The writing methods, other than those that update one column. */
  private static final Set<String> WRITING = Set.of("insertRow", "deleteRow", "moveToInsertRow");

  private final StoreSession store;
  private final Execution execution;
  private final Statement statement;

  private ResultSetCalls(StoreSession store, Execution execution, Statement statement) {
    this.store = store;
    this.execution = execution;
    this.statement = statement;
  }

  /**
   * Wraps the engine's result set of an execution.
   *
   * @param statement the statement that produced it, or null
   */
  static ResultSet of(
      ResultSet rows, StoreSession store, Execution execution, Statement statement) {
    return rows == null
        ? null
        : Facade.of(ResultSet.class, rows, new ResultSetCalls(store, execution, statement));
  }

  @Override
  void before(Method method) throws SQLException {
    store.checkOpen(method);
    if (method.getName().startsWith("update") || WRITING.contains(method.getName())) {
      throw SqlFailures.readOnly();
    }
  }

  /**
   * Runs each call with the statement's revision and timeout, because it may have to read the next
   * row from the store.
   */
  @Override
  Object around(Facade.Call<Object> call) throws SQLException {
    return store.on(execution, call);
  }

  public Statement getStatement() {
    return statement;
  }

  public SQLWarning getWarnings() {
    return execution.warnings();
  }

  public void clearWarnings() {
    execution.clearWarnings();
  }
}
