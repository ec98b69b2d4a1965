package io.holdfast.jdbc.internal;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import java.util.List;
import java.util.Optional;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.SingleRowCursor;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.value.TypeInfo;

/** The table {@code KV}, which has one row for each key. */
final class KeyTable extends StoreTable {
  private final StoreSession store;

  KeyTable(Database database, StoreSession store) {
    super(describe(database, "KV", columns()));
    this.store = store;
    setComment("Every key of the store");
    add(new AllKeys(this));
    add(new KeyIndex(this, KeyRow.KEY));
    add(new KeyIndex(this, KeyRow.KEY_BYTES));
    primaryKey(KeyRow.KEY_BYTES);
  }

  private static List<Column> columns() {
    Column keyBytes = column("KEY_BYTES", TypeInfo.TYPE_VARBINARY, "The key as bytes");
    keyBytes.setNullable(false);
    return List.of(
        column("KEY", TypeInfo.TYPE_VARCHAR, "The key as text; null if it is not UTF-8"),
        column("VALUE", TypeInfo.TYPE_VARCHAR, "The value as text; null if it is not UTF-8"),
        column("CREATE_REVISION", TypeInfo.TYPE_BIGINT, "Revision at which the key was created"),
        column("MOD_REVISION", TypeInfo.TYPE_BIGINT, "Revision of the last modification"),
        column("VERSION", TypeInfo.TYPE_BIGINT, "Number of writes since the key was created"),
        column("LEASE", TypeInfo.TYPE_BIGINT, "Attached lease; null if none"),
        keyBytes,
        column("VALUE_BYTES", TypeInfo.TYPE_VARBINARY, "The value as bytes"));
  }

  static Column column(String name, TypeInfo type, String comment) {
    Column column = new Column(name, type);
    column.setComment(comment);
    return column;
  }

  @Override
  public boolean canGetRowCount(SessionLocal session) {
    return true;
  }

  @Override
  public long getRowCount(SessionLocal session) {
    return store.current().read(RangeRequest.of(KeyRange.all()).countOnly()).count();
  }

  private Cursor read(KeyRange range, boolean descending) {
    return new KeyCursor(store.current(), range, descending);
  }

  private static final class AllKeys extends StoreIndex {
    AllKeys(KeyTable table) {
      super(table);
    }

    @Override
    public Cursor find(SessionLocal session, SearchRow first, SearchRow last, boolean reverse) {
      return ((KeyTable) getTable()).read(KeyBounds.everything(), reverse);
    }
  }

  /** Finds keys by their text or their bytes, in the order of the store. */
  private static final class KeyIndex extends StoreIndex {
    private final int column;

    KeyIndex(KeyTable table, int column) {
      super(table, 1, new IndexColumn(table.getColumn(column)));
      this.column = column;
    }

    @Override
    public Cursor find(SessionLocal session, SearchRow first, SearchRow last, boolean reverse) {
      Optional<KeyRange> range =
          reverse ? KeyBounds.between(last, first, column) : KeyBounds.between(first, last, column);
      return range
          .map(keys -> ((KeyTable) getTable()).read(keys, reverse))
          .orElse(SingleRowCursor.EMPTY);
    }
  }
}
