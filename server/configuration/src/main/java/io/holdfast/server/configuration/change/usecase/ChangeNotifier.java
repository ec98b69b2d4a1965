package io.holdfast.server.configuration.change.usecase;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.PrefixIndex;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the writes to the keys that concern each rollout in progress. The leader reads those keys
 * again only when a count has changed, so an idle rollout causes no reads. The counts are updated
 * on the thread that applies Raft entries, and any thread may read them.
 */
final class ChangeNotifier implements AppliedListener {
  /** Counts in {@code changes} the writes to keys that start with one of the {@code prefixes}. */
  record Counter(List<String> prefixes, AtomicLong changes) {
    Counter(List<String> prefixes) {
      this(prefixes, new AtomicLong());
    }
  }

  private volatile Optional<PrefixIndex<Counter>> watched = Optional.empty();

  void watch(List<Counter> counters) {
    watched =
        counters.isEmpty()
            ? Optional.empty()
            : Optional.of(new PrefixIndex<>(counters, Counter::prefixes));
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    if (watched.isEmpty()) {
      return;
    }
    for (CommittedRevision revision : committed) {
      if (revision.isLarge()) {
        count(KeyRange.all());
      }
      revision.events().forEach(event -> count(KeyRange.single(event.keyValue().key())));
    }
  }

  @Override
  public void stateReplaced(MvccStore store) {
    count(KeyRange.all());
  }

  private void count(KeyRange keys) {
    watched.ifPresent(all -> all.overlapping(keys).forEach(one -> one.changes.incrementAndGet()));
  }
}
