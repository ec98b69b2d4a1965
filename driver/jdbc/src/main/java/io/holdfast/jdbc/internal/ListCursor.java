package io.holdfast.jdbc.internal;

import java.util.Iterator;
import java.util.List;
import org.h2.result.Row;

/** A cursor over rows that are already in memory. */
final class ListCursor extends ForwardCursor {
  private final Iterator<Row> rows;

  ListCursor(List<Row> rows) {
    this.rows = rows.iterator();
  }

  @Override
  public boolean next() {
    row = rows.hasNext() ? rows.next() : null;
    return row != null;
  }
}
