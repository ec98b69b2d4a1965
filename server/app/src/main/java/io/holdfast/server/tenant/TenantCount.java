package io.holdfast.server.tenant;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.PairVisitor;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ResultMeter;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * A tenant's usage at one revision.
 *
 * @param keys the number of keys, without those that hold a content type
 * @param types the number of keys that hold a content type
 * @param bytes the total size of all keys and values
 */
record TenantCount(long revision, long keys, long types, long bytes) {

  private static final int TRIES = 100;

  /**
   * Counts a range, reading one key at a time, and starts again if the revision is compacted
   * meanwhile.
   *
   * @param newest returns the revision to read at
   * @param store reads a range
   * @throws StoreException COMPACTED if that happens repeatedly
   */
  static TenantCount of(
      KeyRange keys, LongSupplier newest, BiConsumer<RangeQuery, ResultMeter> store) {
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
      long revision, KeyRange all, BiConsumer<RangeQuery, ResultMeter> store) {
    TenantGrowth[] sum = {TenantGrowth.NONE};
    store.accept(
        RangeQuery.builder(all).revision(revision).build(),
        PairVisitor.of(pair -> sum[0] = sum[0].plus(TenantGrowth.ofKey(pair.key(), size(pair)))));
    return new TenantCount(revision, sum[0].keys(), sum[0].types(), sum[0].bytes());
  }

  /** Returns the size of a key and its value. */
  static long size(KeyValue pair) {
    return (long) pair.key().length + pair.value().length;
  }
}
