package io.holdfast.jdbc.internal;

import java.util.ArrayList;
import java.util.List;
import org.h2.command.ddl.CreateTableData;
import org.h2.constraint.ConstraintUnique;
import org.h2.engine.Database;
import org.h2.engine.NullsDistinct;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.TableBase;
import org.h2.table.TableType;

/** A read-only table whose rows come from the store. */
class StoreTable extends TableBase {
  /** The row count assumed for query planning, which does not contact the store. */
  static final long ROWS_ASSUMED = 1_000_000;

  private final List<Index> indexes = new ArrayList<>();

  StoreTable(CreateTableData data) {
    super(data);
  }

  /** Returns the definition of a new table in the engine's main schema. */
  static CreateTableData describe(Database database, String name, List<Column> columns) {
    CreateTableData data = new CreateTableData();
    data.schema = database.getMainSchema();
    data.tableName = name;
    data.id = database.allocateObjectId();
    data.columns.addAll(columns);
    return data;
  }

  /** Adds an index. The first one must be the scan index. */
  final void add(Index index) {
    indexes.add(index);
  }

  final int newId() {
    return getDatabase().allocateObjectId();
  }

  /** Declares the primary key, which tools read from the metadata. */
  final void primaryKey(int... columnIds) {
    IndexColumn[] columns = new IndexColumn[columnIds.length];
    for (int index = 0; index < columns.length; index++) {
      columns[index] = new IndexColumn(getColumn(columnIds[index]));
    }
    ConstraintUnique key =
        new ConstraintUnique(
            getSchema(),
            newId(),
            getName() + "_PK",
            this,
            true,
            columns,
            indexes.get(indexes.size() - 1),
            false,
            NullsDistinct.DISTINCT);
    getSchema().add(key);
    addConstraint(key);
  }

  @Override
  public final Index getScanIndex(SessionLocal session) {
    return indexes.get(0);
  }

  @Override
  public final List<Index> getIndexes() {
    return indexes;
  }

  @Override
  public boolean canGetRowCount(SessionLocal session) {
    return false;
  }

  @Override
  public long getRowCount(SessionLocal session) {
    return ROWS_ASSUMED;
  }

  @Override
  public final long getRowCountApproximation(SessionLocal session) {
    return ROWS_ASSUMED;
  }

  /** Returns false, so that the engine caches no results: other clients write to the store. */
  @Override
  public final boolean isDeterministic() {
    return false;
  }

  @Override
  public final long getMaxDataModificationId() {
    return Long.MAX_VALUE;
  }

  /**
   * Reports an ordinary table, because only then does H2 look up each key of an {@code IN (...)}
   * list separately.
   */
  @Override
  public final TableType getTableType() {
    return TableType.TABLE;
  }

  /**
   * Returns true, so that {@code SELECT ... FOR UPDATE} fails as a write instead of silently taking
   * no lock.
   */
  @Override
  public final boolean isRowLockable() {
    return true;
  }

  @Override
  public final Row lockRow(SessionLocal session, Row row, int timeoutMillis) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final boolean canDrop() {
    return false;
  }

  @Override
  public final boolean isInsertable() {
    return false;
  }

  @Override
  public final void close(SessionLocal session) {
    // Nothing to close: the table does not own the connection to the store.
  }

  @Override
  public final Index addIndex(
      SessionLocal session,
      String indexName,
      int indexId,
      IndexColumn[] columns,
      int uniqueColumnCount,
      IndexType indexType,
      boolean create,
      String indexComment) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void addRow(SessionLocal session, Row row) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void removeRow(SessionLocal session, Row row) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final long truncate(SessionLocal session) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void checkSupportAlter() {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public final void checkRename() {
    throw SqlFailures.through(SqlFailures.readOnly());
  }
}
