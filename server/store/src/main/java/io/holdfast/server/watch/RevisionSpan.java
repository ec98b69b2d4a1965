package io.holdfast.server.watch;

import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Where the events on one range lie inside a large revision. One thread builds it. */
final class RevisionSpan {
  private final MvccStore store;
  private final long revision;
  private final KeyRange range;
  private int firstSub;
  private int lastSub;
  private long count;

  RevisionSpan(MvccStore store, long revision, KeyRange range) {
    this.store = store;
    this.revision = revision;
    this.range = range;
  }

  /** Finds the spans of several ranges in one pass. Any thread. */
  static Map<KeyRange, RevisionSpan> of(
      MvccStore store, long revision, List<Watcher> watchers, KeyRange all) {
    Map<KeyRange, RevisionSpan> spans = new HashMap<>();
    for (Watcher watcher : watchers) {
      spans.computeIfAbsent(watcher.range, range -> new RevisionSpan(store, revision, range));
    }
    store.scanRevision(
        revision,
        0,
        Integer.MAX_VALUE,
        all,
        (sub, event) -> {
          for (RevisionSpan span : spans.values()) {
            if (span.range.contains(event.keyValue().key())) {
              span.include(sub);
            }
          }
          return true;
        });
    return spans;
  }

  /** Notes the next event on the range. */
  void include(int sub) {
    if (count++ == 0) {
      firstSub = sub;
    }
    lastSub = sub;
  }

  long count() {
    return count;
  }

  /** What a watcher of the range is to be sent. */
  WatchMessage.StoredEvents messageFor(Watcher watcher) {
    int filters = watcher.filters();
    EventSequence events =
        (from, visitor) ->
            store.scanRevision(
                revision,
                Math.max(from, firstSub),
                lastSub,
                range,
                (sub, event) -> !Watcher.passes(filters, event) || visitor.visit(sub, event));
    return new WatchMessage.StoredEvents(watcher.id, revision, events, watcher.previousWanted());
  }
}
