package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import java.util.Arrays;
import java.util.Optional;
import org.h2.result.SearchRow;
import org.h2.value.Value;

/** Converts the SQL engine's search bounds on a key column to a key range of the store. */
final class KeyBounds {
  /** The smallest possible key. Appending it to a key gives that key's immediate successor. */
  static final Bytes SMALLEST = Bytes.of(new byte[] {0});

  private KeyBounds() {}

  /** Returns the range of all keys, with an explicit start key so that it can be paged. */
  static KeyRange everything() {
    return KeyRange.from(SMALLEST);
  }

  /**
   * Converts H2's search bounds to the range of store keys to read; empty if no key can lie between
   * them.
   *
   * @param first the row with the inclusive lower bound, or null for none
   * @param last the row with the inclusive upper bound, or null for none
   * @param column the index of the key column in those rows
   */
  static Optional<KeyRange> between(SearchRow first, SearchRow last, int column) {
    Optional<Bytes> low = place(first, column);
    Optional<Bytes> high = place(last, column);
    if (high.isEmpty()) {
      return Optional.of(KeyRange.from(low.filter(key -> !key.isEmpty()).orElse(SMALLEST)));
    }
    // No key matches if the upper bound is the empty key, which cannot exist, or is below the lower
    // bound.
    if (high.get().isEmpty() || low.isPresent() && low.get().compareTo(high.get()) > 0) {
      return Optional.empty();
    }
    if (low.equals(high)) {
      return Optional.of(KeyRange.single(high.get()));
    }
    return Optional.of(
        KeyRange.of(
            low.filter(key -> !key.isEmpty()).orElse(SMALLEST), high.get().concat(SMALLEST)));
  }

  /**
   * Returns the inclusive upper bound of a range from {@link #between}; empty for a single key or
   * an unbounded range.
   */
  static Optional<Bytes> last(KeyRange range) {
    byte[] end = range.rangeEnd().toByteArray();
    return range.isSingle() || range.isUnbounded()
        ? Optional.empty()
        : Optional.of(Bytes.of(Arrays.copyOf(end, end.length - 1)));
  }

  /**
   * Converts H2's lower or upper search bound on a key column to key bytes; empty if there is no
   * bound.
   */
  static Optional<Bytes> place(SearchRow row, int column) {
    Value value = row == null ? null : row.getValue(column);
    if (value == null || value.getValueType() == Value.NULL) {
      return Optional.empty();
    }
    return Optional.of(
        column == KeyRow.KEY ? Text.place(value.getString()) : Bytes.of(value.getBytes()));
  }
}
