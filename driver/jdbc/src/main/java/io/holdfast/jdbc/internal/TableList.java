package io.holdfast.jdbc.internal;

import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcResultSet;
import org.h2.result.SimpleResult;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/**
 * Lists tables for JDBC metadata. It reports H2's {@code INFORMATION_SCHEMA} tables as system
 * tables, which H2 does not do.
 */
final class TableList {
  private static final String TABLE = "BASE TABLE";
  private static final String SYSTEM_TABLE = "SYSTEM TABLE";
  private static final String SYSTEM_VIEW = "SYSTEM VIEW";
  private static final int SCHEMA_COLUMN = 1;
  private static final int TYPE_COLUMN = 3;

  private TableList() {}

  /** Implements {@link DatabaseMetaData#getTableTypes}, adding the system table and view types. */
  static ResultSet types(JdbcConnection engine) throws SQLException {
    try (ResultSet types = engine.getMetaData().getTableTypes()) {
      List<String[]> rows = rows(types);
      rows.add(new String[] {SYSTEM_TABLE});
      rows.add(new String[] {SYSTEM_VIEW});
      return sorted(engine, types.getMetaData(), rows, 0);
    }
  }

  /**
   * Implements {@link DatabaseMetaData#getTables}, with the engine's own tables as system tables.
   */
  static ResultSet tables(
      JdbcConnection engine, String catalog, String schema, String name, String[] types)
      throws SQLException {
    try (ResultSet tables = engine.getMetaData().getTables(catalog, schema, name, null)) {
      List<String[]> rows = rows(tables);
      for (String[] row : rows) {
        if ("INFORMATION_SCHEMA".equals(row[SCHEMA_COLUMN])) {
          row[TYPE_COLUMN] = TABLE.equals(row[TYPE_COLUMN]) ? SYSTEM_TABLE : SYSTEM_VIEW;
        }
      }
      if (types != null) {
        List<String> wanted =
            Arrays.stream(types).map(type -> "TABLE".equals(type) ? TABLE : type).toList();
        rows.removeIf(row -> !wanted.contains(row[TYPE_COLUMN]));
      }
      return sorted(engine, tables.getMetaData(), rows, TYPE_COLUMN);
    }
  }

  private static List<String[]> rows(ResultSet result) throws SQLException {
    List<String[]> rows = new ArrayList<>();
    while (result.next()) {
      String[] row = new String[result.getMetaData().getColumnCount()];
      for (int column = 0; column < row.length; column++) {
        row[column] = result.getString(column + 1);
      }
      rows.add(row);
    }
    return rows;
  }

  /** Returns the rows as a scrollable result set, stably sorted by the column {@code by}. */
  private static ResultSet sorted(
      JdbcConnection engine, ResultSetMetaData columns, List<String[]> rows, int by)
      throws SQLException {
    SimpleResult result = new SimpleResult();
    for (int column = 1; column <= columns.getColumnCount(); column++) {
      result.addColumn(columns.getColumnLabel(column), TypeInfo.TYPE_VARCHAR);
    }
    rows.sort(Comparator.comparing(row -> row[by]));
    for (String[] row : rows) {
      result.addRow(
          Arrays.stream(row)
              .map(text -> text == null ? ValueNull.INSTANCE : ValueVarchar.get(text))
              .toArray(Value[]::new));
    }
    return new JdbcResultSet(engine, null, null, result, 0, true, false, false);
  }
}
