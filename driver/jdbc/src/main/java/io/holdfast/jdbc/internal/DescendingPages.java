package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.h2.message.DbException;

/**
 * Reads a range page by page, in descending key order.
 *
 * <p>For a sorted request, the store reads the whole range with all its values for each page. To
 * avoid that, this class first scans the keys without values, to find where pages can start.
 */
final class DescendingPages extends KeyPages {
  /**
   * The maximum number of remembered page start keys. Beyond it, every second one is dropped to
   * bound memory use.
   */
  private static final int MARKS_MAX = 1 << 14;

  private final KeyRange range;

  /**
   * The keys at which a page can start, in ascending order. They divide the unread rest of the key
   * range into subranges.
   */
  private final List<Bytes> marks = new ArrayList<>();

  /** The maximum number of keys between two consecutive page start keys in {@link #marks}. */
  private int spacing = FIRST_PAGE;

  private Bytes end;
  private boolean marked;

  DescendingPages(Execution execution, KeyRange range) {
    super(execution);
    this.range = range;
    this.end = range.rangeEnd();
  }

  @Override
  boolean hasMore() {
    return !marked || !marks.isEmpty();
  }

  @Override
  List<KeyValue> next(boolean withValues) {
    if (!marked) {
      mark();
    }
    if (marks.isEmpty()) {
      return List.of();
    }
    List<KeyValue> page = new ArrayList<>(readFitting(withValues));
    adapt(page);
    end = page.get(0).key();
    marks.subList(Collections.binarySearch(marks, end), marks.size()).clear();
    Collections.reverse(page);
    return page;
  }

  private List<KeyValue> readFitting(boolean withValues) {
    while (true) {
      int parts = Math.min(marks.size(), Math.max(1, pageSize() / spacing));
      RangeRequest request = RangeRequest.of(lastParts(parts));
      try {
        return read(withValues ? request : request.keysOnly()).keyValues();
      } catch (DbException refused) {
        if (!isTooLarge(refused) || parts == 1 && !splitLastPart()) {
          throw refused;
        }
        halve();
      }
    }
  }

  private KeyRange lastParts(int parts) {
    return KeyRange.of(marks.get(marks.size() - parts), end);
  }

  /**
   * Makes the next pages smaller. The unread keys are divided into subranges, which are read from
   * the highest down. This method lists the keys of the highest subrange, and lets a page start at
   * each of them. Returns false if that subrange has only one key, and so cannot be split.
   */
  private boolean splitLastPart() {
    List<KeyValue> keys = read(RangeRequest.of(lastParts(1)).keysOnly()).keyValues();
    keys.stream().skip(1).forEach(keyValue -> marks.add(keyValue.key()));
    return keys.size() > 1;
  }

  private void mark() {
    KeyRange rest = range;
    RangeResult page;
    do {
      page = read(RangeRequest.of(rest).keysOnly().limit(PAGE_MAX));
      List<KeyValue> keys = page.keyValues();
      for (int index = 0; index < keys.size(); index += spacing) {
        marks.add(keys.get(index).key());
      }
      if (marks.size() > MARKS_MAX) {
        thinOut();
      }
      if (!keys.isEmpty()) {
        Bytes seen = keys.get(keys.size() - 1).key();
        rest = KeyRange.of(seen.concat(KeyBounds.SMALLEST), range.rangeEnd());
      }
    } while (page.more());
    marked = true;
  }

  private void thinOut() {
    int half = (marks.size() + 1) / 2;
    for (int index = 0; index < half; index++) {
      marks.set(index, marks.get(2 * index));
    }
    marks.subList(half, marks.size()).clear();
    spacing *= 2;
  }

  @Override
  void again(List<KeyValue> unread) {
    end = unread.get(0).key().concat(KeyBounds.SMALLEST);
    int last = unread.size() - 1;
    for (int index = 0; index <= last; index += spacing) {
      marks.add(unread.get(last - index).key());
    }
    beginSmall();
  }
}
