package io.holdfast.driver.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.internal.wire.Page;
import io.holdfast.driver.shared.internal.Failures;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Where the reading of a long range has got to.
 *
 * <p>The first page fixes the revision; every further page is read at it, from the key after the
 * last one seen. Not thread-safe.
 */
final class PagedRange {
  private static final Bytes SMALLEST_SUFFIX = Bytes.of(new byte[] {0});

  private static final int SHRINK_FACTOR = 8;

  private final RangeRequest request;
  private final Iterator<KeyRange> further;
  private int pageSize;
  private KeyRange current;
  private KeyRange rest;
  private long revision;
  private long clusterId;
  private long seen;
  private boolean fromOneMember;

  PagedRange(RangeRequest request, int pageSize) {
    this(request, List.of(request.range()), pageSize);
  }

  /** Reads several ranges in place of the request's own, one after the other. */
  PagedRange(RangeRequest request, List<KeyRange> ranges, int pageSize) {
    this.further = ranges.iterator();
    this.current = further.next();
    this.request = request;
    this.pageSize = pageSize;
    this.rest = current;
    this.revision = request.revision();
  }

  /** Refuses requests that cannot be read in pages. */
  static RangeRequest checked(RangeRequest request) {
    if (request.isCountOnly()) {
      throw HoldfastException.invalidArgument("a count cannot be paged; use range");
    }
    boolean keyOrder =
        request.sortTarget().map(target -> target == RangeRequest.SortTarget.KEY).orElse(true)
            && request.sortOrder() == RangeRequest.SortOrder.ASCENDING;
    if (!keyOrder) {
      throw HoldfastException.invalidArgument(
          "pages are returned in key order; use range for another sort order");
    }
    return request;
  }

  /** The member of the first page has its revision, so it needs no quorum for further pages. */
  void expectOneMember() {
    fromOneMember = true;
  }

  RangeRequest nextRequest() {
    long limit = request.limit() == 0 ? pageSize : Math.min(pageSize, request.limit() - seen);
    RangeRequest next = request.over(rest).limit(limit).atRevision(revision);
    return fromOneMember && revision > 0 ? next.consistency(Consistency.SERIALIZABLE) : next;
  }

  /**
   * Takes smaller pages from now on if the last one was too large; answers whether to try again.
   */
  boolean shrinksAfter(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    if (pageSize == 1
        || !(cause instanceof HoldfastException refusal)
        || refusal.errorState() != ErrorState.MESSAGE_TOO_LARGE) {
      return false;
    }
    pageSize = Math.max(1, pageSize / SHRINK_FACTOR);
    return true;
  }

  /** Takes note of a page; answers whether another one has to be read. */
  boolean hasMoreAfter(Page answer) {
    RangeResult page = answer.result();
    if (clusterId != 0 && answer.clusterId() != clusterId) {
      throw new HoldfastException(
          ErrorState.STORE_REPLACED,
          "the store was replaced after the first page was read; restart the read");
    }
    clusterId = answer.clusterId();
    if (revision == 0) {
      revision = page.revision();
    }
    seen += page.keyValues().size();
    boolean limitReached = request.limit() > 0 && seen >= request.limit();
    boolean rangeDone = !page.more() || page.keyValues().isEmpty();
    if (limitReached || (rangeDone && !further.hasNext())) {
      return false;
    }
    if (rangeDone) {
      current = further.next();
      rest = current;
      return true;
    }
    Bytes last = page.keyValues().get(page.keyValues().size() - 1).key();
    rest = KeyRange.of(last.concat(SMALLEST_SUFFIX), current.rangeEnd());
    return true;
  }

  /** The range that is being read. */
  KeyRange current() {
    return current;
  }

  long revision() {
    return revision;
  }

  /** The cluster that all pages are from, or 0 if it does not say. */
  long clusterId() {
    return clusterId;
  }

  /** A stream that reads a page when it is asked for the first key of it. */
  static Stream<KeyValue> stream(
      RangeRequest request, int pageSize, Function<RangeRequest, Page> read) {
    Iterator<KeyValue> keys = new PageIterator(new PagedRange(request, pageSize), read);
    int characteristics = Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(keys, characteristics), false);
  }

  private static final class PageIterator implements Iterator<KeyValue> {
    private final PagedRange pages;
    private final Function<RangeRequest, Page> read;
    private Iterator<KeyValue> page = List.<KeyValue>of().iterator();
    private boolean more = true;

    PageIterator(PagedRange pages, Function<RangeRequest, Page> read) {
      this.pages = pages;
      this.read = read;
    }

    @Override
    public boolean hasNext() {
      if (!page.hasNext() && more) {
        Page next = readPage();
        more = pages.hasMoreAfter(next);
        page = next.result().keyValues().iterator();
      }
      return page.hasNext();
    }

    private Page readPage() {
      while (true) {
        try {
          return read.apply(pages.nextRequest());
        } catch (HoldfastException failure) {
          if (!pages.shrinksAfter(failure)) {
            throw failure;
          }
        }
      }
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException("the range has no further keys");
      }
      return page.next();
    }
  }
}
