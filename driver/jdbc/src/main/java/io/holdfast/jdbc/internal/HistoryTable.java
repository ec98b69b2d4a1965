package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import java.sql.SQLSyntaxErrorException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.SingleRowCursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/** The table {@code KV_HISTORY}, which has one row for each version of a key. */
final class HistoryTable extends StoreTable {
  /** The index of the {@code DELETED} column, which follows the columns shared with {@code KV}. */
  static final int DELETED = KeyRow.COLUMNS;

  private final StoreSession store;

  HistoryTable(Database database, StoreSession store) {
    super(describe(database, "KV_HISTORY", columns()));
    this.store = store;
    setComment("History of one key, newest first; requires WHERE key = '...'");
    add(new NoKey(this));
    add(new HistoryIndex(this, KeyRow.KEY));
    add(new HistoryIndex(this, KeyRow.KEY_BYTES));
    primaryKey(KeyRow.KEY_BYTES, KeyRow.MOD_REVISION);
  }

  private static List<Column> columns() {
    Column keyBytes = KeyTable.column("KEY_BYTES", TypeInfo.TYPE_VARBINARY, "The key as bytes");
    keyBytes.setNullable(false);
    Column modRevision =
        KeyTable.column("MOD_REVISION", TypeInfo.TYPE_BIGINT, "Revision of the write or deletion");
    modRevision.setNullable(false);
    return List.of(
        KeyTable.column("KEY", TypeInfo.TYPE_VARCHAR, "The key as text; null if it is not UTF-8"),
        KeyTable.column("VALUE", TypeInfo.TYPE_VARCHAR, "The value as text, or null"),
        KeyTable.column(
            "CREATE_REVISION", TypeInfo.TYPE_BIGINT, "Revision at which the key was created"),
        modRevision,
        KeyTable.column(
            "VERSION", TypeInfo.TYPE_BIGINT, "Number of writes since the key was created"),
        KeyTable.column("LEASE", TypeInfo.TYPE_BIGINT, "Attached lease; null if none"),
        keyBytes,
        KeyTable.column("VALUE_BYTES", TypeInfo.TYPE_VARBINARY, "The value as bytes"),
        KeyTable.column("DELETED", TypeInfo.TYPE_BOOLEAN, "Whether this revision deleted the key"));
  }

  private static DbException keyNeeded() {
    return SqlFailures.through(
        new SQLSyntaxErrorException(
            "KV_HISTORY shows one key at a time: add a condition such as WHERE key = 'config/a'",
            ErrorState.INVALID_ARGUMENT.code()));
  }

  /** The fallback index for a query that does not specify a key. */
  private static final class NoKey extends StoreIndex {
    NoKey(HistoryTable table) {
      super(table);
    }

    @Override
    public Cursor find(SessionLocal session, SearchRow first, SearchRow last, boolean reverse) {
      throw keyNeeded();
    }
  }

  private static final class HistoryIndex extends StoreIndex {
    private final int column;

    HistoryIndex(HistoryTable table, int column) {
      super(
          table,
          2,
          new IndexColumn(table.getColumn(column)),
          newestFirst(table.getColumn(KeyRow.MOD_REVISION)));
      this.column = column;
    }

    private static IndexColumn newestFirst(Column modRevision) {
      IndexColumn indexed = new IndexColumn(modRevision);
      indexed.sortType = SortOrder.DESCENDING;
      return indexed;
    }

    @Override
    public Cursor find(SessionLocal session, SearchRow first, SearchRow last, boolean reverse) {
      Optional<Bytes> key = KeyBounds.place(first, column);
      if (key.isEmpty() || !key.equals(KeyBounds.place(last, column))) {
        throw keyNeeded();
      }
      if (key.get().isEmpty()) {
        return SingleRowCursor.EMPTY;
      }
      Execution execution = ((HistoryTable) getTable()).store.current();
      if (!reverse) {
        return new HistoryCursor(execution, key.get(), revision(first), revision(last));
      }
      List<Row> rows = new ArrayList<>();
      Cursor newestFirst = new HistoryCursor(execution, key.get(), revision(last), revision(first));
      while (newestFirst.next()) {
        rows.add(newestFirst.get());
      }
      Collections.reverse(rows);
      return new ListCursor(rows);
    }

    private static Optional<Long> revision(SearchRow row) {
      Value value = row.getValue(KeyRow.MOD_REVISION);
      return value == null || value.getValueType() == Value.NULL
          ? Optional.empty()
          : Optional.of(value.getLong());
    }
  }
}
