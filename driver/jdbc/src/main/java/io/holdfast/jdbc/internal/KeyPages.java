package io.holdfast.jdbc.internal;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import java.util.List;
import org.h2.message.DbException;

/**
 * A range that is read page by page.
 *
 * <p>The first pages are small, so that a query with a limit reads little; later ones are as large
 * as the size of the keys and values allows.
 */
abstract class KeyPages {
  static final int FIRST_PAGE = 16;
  static final int PAGE_MAX = 4096;
  private static final int GROWTH = 4;
  private static final long PAGE_BYTES = 2 << 20;

  /** The estimated size of a key's metadata, in bytes. */
  private static final int KEY_OVERHEAD = 128;

  private final Execution execution;
  private int pageSize = FIRST_PAGE;

  KeyPages(Execution execution) {
    this.execution = execution;
  }

  static KeyPages of(Execution execution, KeyRange range, boolean descending) {
    return descending
        ? new DescendingPages(execution, range)
        : new AscendingPages(execution, range);
  }

  /** Whether there may be another page. */
  abstract boolean hasMore();

  /** Reads the next page, which is empty only at the end. */
  abstract List<KeyValue> next(boolean withValues);

  /**
   * Moves the read position back, so that the next page starts with the keys in {@code unread}.
   * They must be the last keys of the page that was read most recently.
   */
  abstract void again(List<KeyValue> unread);

  final int pageSize() {
    return pageSize;
  }

  final void beginSmall() {
    pageSize = FIRST_PAGE;
  }

  final RangeResult read(RangeRequest request) {
    return execution.read(request);
  }

  /** Halves the page size, after a page has exceeded the driver's message size limit. */
  final void halve() {
    pageSize = Math.max(1, pageSize / 2);
  }

  /** Adapts the size of the next page to the average entry size of this page. */
  final void adapt(List<KeyValue> page) {
    if (page.isEmpty()) {
      return;
    }
    long bytes = 0;
    for (KeyValue keyValue : page) {
      bytes += KEY_OVERHEAD + keyValue.key().length() + keyValue.value().length();
    }
    long fitting = Math.max(1, PAGE_BYTES * page.size() / bytes);
    pageSize = (int) Math.min(fitting, Math.min(PAGE_MAX, (long) pageSize * GROWTH));
  }

  static boolean isTooLarge(DbException refused) {
    return isBecauseOf(refused, ErrorState.MESSAGE_TOO_LARGE);
  }

  static boolean isBecauseOf(DbException refused, ErrorState state) {
    return refused.getSQLException().getCause() instanceof HoldfastException failure
        && failure.errorState() == state;
  }
}
