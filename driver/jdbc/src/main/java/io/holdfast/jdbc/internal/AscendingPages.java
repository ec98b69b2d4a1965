package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import java.util.List;
import org.h2.message.DbException;

/** Reads a range page by page, in ascending key order. */
final class AscendingPages extends KeyPages {
  private KeyRange rest;
  private boolean more = true;

  AscendingPages(Execution execution, KeyRange range) {
    super(execution);
    this.rest = range;
  }

  @Override
  boolean hasMore() {
    return more;
  }

  @Override
  List<KeyValue> next(boolean withValues) {
    RangeRequest request = RangeRequest.of(rest);
    RangeResult result = readFitting(withValues ? request : request.keysOnly());
    List<KeyValue> page = result.keyValues();
    adapt(page);
    more = result.more() && !page.isEmpty();
    if (more) {
      Bytes seen = page.get(page.size() - 1).key();
      rest = KeyRange.of(seen.concat(KeyBounds.SMALLEST), rest.rangeEnd());
    }
    return page;
  }

  private RangeResult readFitting(RangeRequest request) {
    while (true) {
      try {
        return read(request.limit(pageSize()));
      } catch (DbException refused) {
        if (pageSize() == 1 || !isTooLarge(refused)) {
          throw refused;
        }
        halve();
      }
    }
  }

  @Override
  void again(List<KeyValue> unread) {
    rest = KeyRange.of(unread.get(0).key(), rest.rangeEnd());
    more = true;
    beginSmall();
  }
}
