package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.h2.message.DbException;

/**
 * Reads a range page by page as the engine requests rows.
 *
 * <p>From the second page on, values are omitted if none was accessed on the first page.
 */
final class KeyCursor extends ForwardCursor {
  private final Execution execution;
  private final KeyRange range;
  private final boolean descending;
  private KeyPages pages;

  /**
   * The key at the range's inclusive upper bound, if it was read in a separate request because the
   * user may lack permission for it.
   */
  private List<KeyValue> apart = List.of();

  private boolean withValues = true;
  private boolean valuesUsed;
  private List<KeyValue> page = List.of();
  private int position = -1;

  KeyCursor(Execution execution, KeyRange range, boolean descending) {
    this.execution = execution;
    this.range = range;
    this.descending = descending;
    this.pages = KeyPages.of(execution, range, descending);
  }

  @Override
  public boolean next() {
    position++;
    if (position == page.size()) {
      nextPage();
    }
    row = page.isEmpty() ? null : new KeyRow(this, page.get(position), withValues);
    return row != null;
  }

  private void nextPage() {
    boolean first = row == null;
    withValues = first || valuesUsed;
    position = 0;
    try {
      page = pages.hasMore() ? pages.next(withValues) : List.of();
    } catch (DbException refused) {
      Optional<Bytes> last = KeyBounds.last(range);
      if (!first
          || last.isEmpty()
          || !KeyPages.isBecauseOf(refused, ErrorState.PERMISSION_DENIED)) {
        throw refused;
      }
      readLastApart(last.get());
    }
    if (page.isEmpty()) {
      page = apart;
      apart = List.of();
      withValues = true;
    }
  }

  /**
   * Reads the range's inclusive upper bound, the key {@code last}, in a request of its own, and
   * skips that key with a warning if the user may not read it. This is needed because H2 turns
   * {@code LIKE 'a/%'} into a range that includes the key {@code a0}, and such a query must succeed
   * for a user who may read only the prefix {@code a/}.
   */
  private void readLastApart(Bytes last) {
    pages = KeyPages.of(execution, KeyRange.of(range.key(), last), descending);
    page = pages.next(true);
    try {
      apart = execution.read(RangeRequest.of(KeyRange.single(last))).keyValues();
    } catch (DbException refused) {
      if (!KeyPages.isBecauseOf(refused, ErrorState.PERMISSION_DENIED)) {
        throw refused;
      }
      execution.warn("the key " + last + " is skipped: the user has no permission to read it");
    }
    if (descending && !apart.isEmpty()) {
      List<KeyValue> together = new ArrayList<>(apart);
      together.addAll(page);
      page = together;
      apart = List.of();
    }
  }

  /** Records that a value was accessed, so that later pages include values. */
  void valueUsed() {
    valuesUsed = true;
  }

  /** Fetches the value of a row that was read without it. */
  Bytes fetchValue(Bytes key) {
    if (position >= page.size() || !page.get(position).key().equals(key)) {
      return execution.read(RangeRequest.of(KeyRange.single(key))).keyValues().get(0).value();
    }
    if (!withValues) {
      pages.again(page.subList(position, page.size()));
      page = pages.next(true);
      withValues = true;
      position = 0;
    }
    return page.get(position).value();
  }
}
