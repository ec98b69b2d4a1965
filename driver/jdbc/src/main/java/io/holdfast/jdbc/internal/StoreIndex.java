package io.holdfast.jdbc.internal;

import io.holdfast.driver.ErrorState;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.TableFilter;

/** An index of a {@link StoreTable}: either a lookup by some columns, or a full scan. */
abstract class StoreIndex extends Index {
  private static final long UNKNOWN_ROW_COUNT = -1;

  private final boolean scan;

  /** Creates the index that scans the whole table. */
  StoreIndex(StoreTable table) {
    super(
        table,
        table.newId(),
        table.getName() + "_ALL",
        IndexColumn.wrap(table.getColumns()),
        0,
        IndexType.createScan(false));
    this.scan = true;
  }

  /** Creates an index on {@code columns}, the first {@code unique} of which identify a row. */
  StoreIndex(StoreTable table, int unique, IndexColumn... columns) {
    super(
        table,
        table.newId(),
        table.getName() + "_BY_" + columns[0].column.getName(),
        columns,
        unique,
        IndexType.createNonUnique(false));
    this.scan = false;
  }

  @Override
  public double getCost(
      SessionLocal session,
      int[] masks,
      TableFilter[] filters,
      int filter,
      SortOrder sortOrder,
      AllColumnsForPlan allColumnsSet,
      boolean isSelectCommand) {
    return getCostRangeIndex(
        scan ? null : masks,
        StoreTable.ROWS_ASSUMED,
        filters,
        filter,
        sortOrder,
        scan,
        null,
        isSelectCommand);
  }

  /** Returns null for the scan index, which has no DDL and provides no sort order. */
  @Override
  public final String getCreateSQL() {
    return scan ? null : super.getCreateSQL();
  }

  @Override
  public final int getColumnIndex(Column column) {
    return scan ? -1 : super.getColumnIndex(column);
  }

  @Override
  public final boolean isFirstColumn(Column column) {
    return !scan && super.isFirstColumn(column);
  }

  /**
   * Returns the row count, or "unknown" if permission is denied. Only metadata queries call this,
   * and they must work for a user who may not read the rows.
   */
  @Override
  public final long getRowCount(SessionLocal session) {
    try {
      return getTable().getRowCount(session);
    } catch (DbException failure) {
      if (ErrorState.PERMISSION_DENIED.code().equals(failure.getSQLException().getSQLState())) {
        return UNKNOWN_ROW_COUNT;
      }
      throw failure;
    }
  }

  @Override
  public final long getRowCountApproximation(SessionLocal session) {
    return StoreTable.ROWS_ASSUMED;
  }

  @Override
  public final boolean needRebuild() {
    return false;
  }

  @Override
  public final void close(SessionLocal session) {
    // The index holds no resources.
  }

  @Override
  public final void add(SessionLocal session, Row row) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void remove(SessionLocal session, Row row) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void remove(SessionLocal session) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void truncate(SessionLocal session) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void checkRename() {
    throw SqlFailures.through(SqlFailures.readOnly());
  }
}
