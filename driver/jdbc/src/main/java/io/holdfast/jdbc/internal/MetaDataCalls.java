package io.holdfast.jdbc.internal;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;

/** The methods of {@link DatabaseMetaData} that the driver implements instead of the SQL engine. */
final class MetaDataCalls extends Facade.Own {
  private final Connection connection;
  private final StoreSession store;
  private final SqlEngine engine;
  private final String url;
  private final String user;

  MetaDataCalls(
      Connection connection, StoreSession store, SqlEngine engine, String url, String user) {
    this.engine = engine;
    this.connection = connection;
    this.store = store;
    this.url = url;
    this.user = user;
  }

  @Override
  Object around(Facade.Call<Object> call) throws SQLException {
    Execution execution = store.begin(0);
    Object result = store.on(execution, call);
    return result instanceof ResultSet rows
        ? ResultSetCalls.of(rows, store, execution, null)
        : result;
  }

  static boolean supports(int isolation) {
    return switch (isolation) {
      case Connection.TRANSACTION_READ_UNCOMMITTED,
          Connection.TRANSACTION_READ_COMMITTED,
          Connection.TRANSACTION_REPEATABLE_READ,
          Connection.TRANSACTION_SERIALIZABLE ->
          true;
      default -> false;
    };
  }

  public ResultSet getTables(String catalog, String schema, String name, String[] types)
      throws SQLException {
    return (ResultSet)
        around(() -> TableList.tables(engine.connection(), catalog, schema, name, types));
  }

  public ResultSet getTableTypes() throws SQLException {
    return (ResultSet) around(() -> TableList.types(engine.connection()));
  }

  public String getURL() {
    return url;
  }

  public String getUserName() {
    return user;
  }

  public Connection getConnection() {
    return connection;
  }

  public String getDatabaseProductName() {
    return "Holdfast/etcd";
  }

  /**
   * Returns the etcd version that the first responding member reports. For Holdfast, that is the
   * version of the etcd protocol that it implements.
   */
  public String getDatabaseProductVersion() throws SQLException {
    HoldfastException failure = null;
    for (String endpoint : store.store().endpoints()) {
      try {
        return Administration.of(store.store()).maintenance().status(endpoint).version();
      } catch (HoldfastException noAnswer) {
        failure = noAnswer;
      }
    }
    throw SqlFailures.of(Objects.requireNonNull(failure));
  }

  public int getDatabaseMajorVersion() throws SQLException {
    return DriverVersion.number(getDatabaseProductVersion(), 0);
  }

  public int getDatabaseMinorVersion() throws SQLException {
    return DriverVersion.number(getDatabaseProductVersion(), 1);
  }

  public String getDriverName() {
    return "Holdfast JDBC driver";
  }

  public String getDriverVersion() {
    return DriverVersion.text();
  }

  public int getDriverMajorVersion() {
    return DriverVersion.major();
  }

  public int getDriverMinorVersion() {
    return DriverVersion.minor();
  }

  public boolean isReadOnly() {
    return true;
  }

  public boolean supportsTransactionIsolationLevel(int level) {
    return supports(level);
  }

  public boolean supportsResultSetConcurrency(int type, int concurrency) {
    return type != ResultSet.TYPE_SCROLL_SENSITIVE && concurrency == ResultSet.CONCUR_READ_ONLY;
  }

  public boolean supportsBatchUpdates() {
    return false;
  }

  public boolean supportsStoredProcedures() {
    return false;
  }

  public boolean supportsGetGeneratedKeys() {
    return false;
  }

  public boolean supportsSelectForUpdate() {
    return false;
  }

  public boolean supportsSavepoints() {
    return false;
  }
}
