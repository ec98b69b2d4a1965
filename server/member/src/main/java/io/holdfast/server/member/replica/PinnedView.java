package io.holdfast.server.member.replica;

import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.PairVisitor;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ResultMeter;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The store at one revision, for work that reads it several times. */
public record PinnedView(MvccStore store, long revision, ResultMeter meter) implements StoreView {
  private static final int ATTEMPTS_MAX = 8;
  private static final long PAIR_BYTES = 200;
  private static final long COUNT_STEPS = 20;

  /**
   * Returns a view at the current revision. Its reads count against the thread's {@link WorkMeter},
   * but reserve no response memory.
   */
  public static PinnedView of(MvccStore store) {
    return new PinnedView(store, store.currentRevision(), bytes -> {});
  }

  /**
   * Runs work that reads a {@code PinnedView}, and retries it if the view's revision was compacted
   * meanwhile. The work must create a new view each time.
   */
  public static <T> T retrying(Supplier<T> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return work.get();
      } catch (StoreException refusal) {
        if (refusal.error() != EtcdError.COMPACTED || attempt == ATTEMPTS_MAX) {
          throw refusal;
        }
      }
    }
  }

  /** Returns a key as it was at any revision; empty if it did not exist, or that is compacted. */
  public Optional<KeyValue> versionAt(Key key, long past) {
    return past < Math.max(1, store.compactRevision())
        ? Optional.empty()
        : store
            .inspect(RangeQuery.builder(KeyRange.single(key)).revision(past).build(), meter)
            .keyValues()
            .stream()
            .findFirst();
  }

  @Override
  public OptionalLong countAt(KeyRange range, long past) {
    if (past < Math.max(1, store.compactRevision()) || past > revision) {
      return OptionalLong.empty();
    }
    long count =
        store
            .inspect(RangeQuery.builder(range).revision(past).countOnly(true).build(), meter)
            .count();
    WorkMeter.spend(COUNT_STEPS * (1 + count));
    return OptionalLong.of(count);
  }

  @Override
  public long restoredRevision() {
    return store.restoredRevision();
  }

  @Override
  public long compactRevision() {
    return store.compactRevision();
  }

  @Override
  public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
    store.inspect(
        RangeQuery.builder(range).revision(revision).keysOnly(!withValues).build(),
        new PairVisitor(
            meter,
            meter,
            pair -> {
              long bytes = PAIR_BYTES + pair.key().length + pair.value().length;
              if (withValues) {
                WorkMeter.hold(bytes);
              } else {
                WorkMeter.spend(bytes);
              }
              visitor.accept(pair);
            }));
  }

  @Override
  public void forEachChanged(KeyRange range, long afterRevision, Consumer<byte[]> visitor) {
    store.keysChangedAfter(
        range,
        afterRevision,
        key -> {
          WorkMeter.hold(PAIR_BYTES + 2L * key.length);
          visitor.accept(key);
        });
    // Fail if the store was compacted past this view's revision. Compaction removes the records of
    // deleted keys, so the scan above may have missed a key.
    if (revision < store.compactRevision()) {
      throw EtcdError.COMPACTED.asException();
    }
  }
}
