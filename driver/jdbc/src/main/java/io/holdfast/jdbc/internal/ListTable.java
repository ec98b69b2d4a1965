package io.holdfast.jdbc.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import java.util.List;
import java.util.function.Function;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.value.Value;

/** A small table that is read from the store in full, such as the list of members. */
final class ListTable extends StoreTable {
  private final StoreSession store;
  private final Function<Connection, List<Value[]>> read;

  ListTable(
      Database database,
      StoreSession store,
      String name,
      String comment,
      List<Column> columns,
      Function<Connection, List<Value[]>> read) {
    super(describe(database, name, columns));
    this.store = store;
    this.read = read;
    setComment(comment);
    add(new All(this));
  }

  private List<Row> read() {
    try {
      return read.apply(store.store()).stream()
          .map(values -> Row.get(values, Row.MEMORY_CALCULATE))
          .toList();
    } catch (HoldfastException refused) {
      throw SqlFailures.through(SqlFailures.of(refused));
    }
  }

  private static final class All extends StoreIndex {
    All(ListTable table) {
      super(table);
    }

    @Override
    public Cursor find(SessionLocal session, SearchRow first, SearchRow last, boolean reverse) {
      return new ListCursor(((ListTable) getTable()).read());
    }
  }
}
