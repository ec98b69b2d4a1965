package io.holdfast.server.member.usecase;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What a tenant had at one revision.
 *
 * @param bytes of keys and values together
 */
record TenantCount(long revision, long keys, long bytes) {
  private static final int PAGE_KEYS = 1_000;
  private static final int TRIES = 100;

  /**
   * Reads page by page, and begins anew when the revision is compacted meanwhile.
   *
   * @param newest the revision to begin with
   * @param store reads a page
   * @throws StoreException COMPACTED, when that happens again and again
   */
  static TenantCount of(
      KeyRange keys, LongSupplier newest, Function<RangeQuery, RangeResult> store) {
    for (int attempt = 1; ; attempt++) {
      try {
        return at(newest.getAsLong(), keys, store);
      } catch (StoreException refusal) {
        if (refusal.error() != EtcdError.COMPACTED || attempt == TRIES) {
          throw refusal;
        }
      }
    }
  }

  private static TenantCount at(
      long revision, KeyRange all, Function<RangeQuery, RangeResult> store) {
    long keys = 0;
    long bytes = 0;
    KeyRange left = all;
    while (true) {
      RangeResult page =
          store.apply(RangeQuery.builder(left).revision(revision).limit(PAGE_KEYS).build());
      for (KeyValue pair : page.keyValues()) {
        keys++;
        bytes += size(pair);
      }
      if (!page.more()) {
        return new TenantCount(revision, keys, bytes);
      }
      byte[] last = page.keyValues().get(page.keyValues().size() - 1).key();
      left = KeyRange.of(Arrays.copyOf(last, last.length + 1), all.rangeEnd());
    }
  }

  /** What a key takes, with its value. */
  static long size(KeyValue pair) {
    return (long) pair.key().length + pair.value().length;
  }
}
