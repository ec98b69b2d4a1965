package io.holdfast.jdbc.internal;

import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;

/** A cursor that only moves forward. */
abstract class ForwardCursor implements Cursor {
  /** The current row; null before the first and after the last. */
  Row row;

  @Override
  public Row get() {
    return row;
  }

  @Override
  public SearchRow getSearchRow() {
    return row;
  }

  @Override
  public boolean previous() {
    throw DbException.getUnsupportedException("previous");
  }
}
