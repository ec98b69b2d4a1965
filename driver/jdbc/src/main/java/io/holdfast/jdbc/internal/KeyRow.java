package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarbinary;
import org.h2.value.ValueVarchar;

/** A key as a row of the table {@code KV}. Column values are computed on demand. */
final class KeyRow extends Row {
  static final int KEY = 0;
  static final int VALUE = 1;
  static final int CREATE_REVISION = 2;
  static final int MOD_REVISION = 3;
  static final int VERSION = 4;
  static final int LEASE = 5;
  static final int KEY_BYTES = 6;
  static final int VALUE_BYTES = 7;
  static final int COLUMNS = 8;
  private static final int MEMORY = 200;

  private final KeyCursor cursor;
  private final KeyValue keyValue;
  private final boolean withValue;

  /**
   * Creates a row for a key.
   *
   * @param withValue whether {@code keyValue} was read with its value
   */
  KeyRow(KeyCursor cursor, KeyValue keyValue, boolean withValue) {
    this.cursor = cursor;
    this.keyValue = keyValue;
    this.withValue = withValue;
  }

  @Override
  public Value getValue(int column) {
    return switch (column) {
      case VALUE -> text(value());
      case VALUE_BYTES -> bytes(value());
      default -> of(keyValue, column);
    };
  }

  private Bytes value() {
    cursor.valueUsed();
    return withValue ? keyValue.value() : cursor.fetchValue(keyValue.key());
  }

  /**
   * Returns the SQL value of one column of the {@code KV} table for a key. {@code keyValue} must
   * include the key's value, so it must not come from a keys-only read.
   */
  static Value of(KeyValue keyValue, int column) {
    return switch (column) {
      case KEY -> text(keyValue.key());
      case VALUE -> text(keyValue.value());
      case CREATE_REVISION -> ValueBigint.get(keyValue.createRevision());
      case MOD_REVISION -> ValueBigint.get(keyValue.modRevision());
      case VERSION -> ValueBigint.get(keyValue.version());
      case LEASE ->
          keyValue.leaseId() == 0 ? ValueNull.INSTANCE : ValueBigint.get(keyValue.leaseId());
      case KEY_BYTES -> bytes(keyValue.key());
      case VALUE_BYTES -> bytes(keyValue.value());
      default -> throw new IllegalArgumentException("there is no column " + column);
    };
  }

  static Value text(Bytes bytes) {
    return Text.of(bytes).<Value>map(ValueVarchar::get).orElse(ValueNull.INSTANCE);
  }

  private static Value bytes(Bytes bytes) {
    return ValueVarbinary.getNoCopy(bytes.toByteArray());
  }

  @Override
  public Value[] getValueList() {
    Value[] values = new Value[COLUMNS];
    for (int column = 0; column < COLUMNS; column++) {
      values[column] = getValue(column);
    }
    return values;
  }

  @Override
  public int getColumnCount() {
    return COLUMNS;
  }

  @Override
  public int getMemory() {
    return MEMORY + keyValue.key().length() + keyValue.value().length();
  }

  @Override
  public void setValue(int column, Value value) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }

  @Override
  public void copyFrom(SearchRow source) {
    throw SqlFailures.through(SqlFailures.readOnly());
  }
}
