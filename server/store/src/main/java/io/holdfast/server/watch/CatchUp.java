package io.holdfast.server.watch;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.EventBatch;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Brings unsynced watchers on, a bounded step at a time, one step at once.
 *
 * <p>A step takes watchers of streams that are ready. Those that the recent events cover are done
 * with at once. One of the others leads: one stretch of history is read from where it stands, and
 * those that stand further on take their share of it. Whoever is not finished goes to the end of
 * its stream's queue. The lead is chosen by each {@link Lead} in turn.
 */
final class CatchUp implements Runnable {
  private static final int WATCHERS_PER_STEP_MAX = 128;

  /** Who leads a history read. */
  private enum Lead {
    /** Every stream gets a turn. */
    LONGEST_WAITING,
    /** Many watchers far back do not hold up one that is a little late. */
    LEAST_BEHIND,
    /** A crowd on one range does not hold up the watchers of another. Only that one is read. */
    LEAST_CROWDED
  }

  private static final List<Lead> LEADS = List.of(Lead.values());

  private final WatchHub hub;
  private final Executor executor;
  private final long bytesMax;
  private final Consumer<Throwable> failure;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private long historyReads;

  CatchUp(WatchHub hub, Executor executor, long bytesMax, Consumer<Throwable> failure) {
    this.hub = hub;
    this.executor = executor;
    this.bytesMax = bytesMax;
    this.failure = failure;
  }

  /** Has a step run soon if there is something to do. Not under the hub's lock. */
  void schedule() {
    if (hasWork() && scheduled.compareAndSet(false, true)) {
      executor.execute(this);
    }
  }

  @Override
  public void run() {
    try {
      step();
    } catch (RuntimeException | Error e) {
      failure.accept(e);
      return;
    }
    scheduled.set(false);
    schedule();
  }

  private boolean hasWork() {
    hub.lock().lock();
    try {
      return hub.hasRunnable();
    } finally {
      hub.lock().unlock();
    }
  }

  private void step() {
    List<Watcher> late;
    MvccStore store;
    long toRevision;
    hub.lock().lock();
    try {
      late = serveFromMemory(take());
      store = hub.store();
      toRevision = hub.revision();
    } finally {
      hub.lock().unlock();
    }
    if (!late.isEmpty()) {
      serveFromHistory(late, store, toRevision);
    }
  }

  private List<Watcher> take() {
    List<Watcher> taken = new ArrayList<>();
    HubStream stream;
    while (taken.size() < WATCHERS_PER_STEP_MAX && (stream = hub.pollRunnable()) != null) {
      while (taken.size() < WATCHERS_PER_STEP_MAX && stream.hasUnsynced()) {
        Watcher watcher = stream.pollUnsynced();
        if (hub.waits(watcher)) {
          taken.add(watcher);
        }
      }
      hub.enqueue(stream);
    }
    return taken;
  }

  /** Serves whom the recent events cover; cancels whose history is gone; returns the others. */
  private List<Watcher> serveFromMemory(List<Watcher> taken) {
    long compactRevision = hub.store().compactRevision();
    List<Watcher> covered = new ArrayList<>();
    List<Watcher> late = new ArrayList<>();
    for (Watcher watcher : taken) {
      if (watcher.nextRevision < compactRevision) {
        // Also where memory still has the events: clients count on compaction being final. At the
        // compact revision itself memory would still know the pairs before the changes.
        hub.cancelCompacted(watcher, compactRevision);
      } else if (watcher.nextRevision > compactRevision
          && hub.recent().covers(watcher.nextRevision)) {
        covered.add(watcher);
      } else {
        late.add(watcher);
      }
    }
    // Those beyond one stretch get the next, or watchers further back would hold them up.
    while (!covered.isEmpty()) {
      long from = covered.stream().mapToLong(watcher -> watcher.nextRevision).min().orElseThrow();
      EventBatch stretch = hub.recent().from(from, stretchBytes(covered));
      BatchSelector selector = new BatchSelector(stretch.revisions());
      List<Watcher> beyond = new ArrayList<>();
      for (Watcher watcher : covered) {
        if (watcher.nextRevision == from || watcher.nextRevision < stretch.nextRevision()) {
          bringOn(watcher, selector, stretch.nextRevision() - 1);
        } else {
          beyond.add(watcher);
        }
      }
      covered = beyond;
    }
    return late;
  }

  private void serveFromHistory(List<Watcher> late, MvccStore store, long toRevision) {
    Lead lead = LEADS.get((int) (historyReads++ % LEADS.size()));
    Watcher leader = leaderOf(late, lead);
    late.remove(leader);
    late.add(0, leader);
    long fromRevision = leader.nextRevision;
    EventBatch history = null;
    Map<KeyRange, RevisionSpan> spans = Map.of();
    long bytes = stretchBytes(late);
    // A short stretch of other streams' large values would hardly bring the leader on.
    KeyRange range =
        lead == Lead.LEAST_CROWDED
            ? leader.range
            : commonRange(
                late.stream()
                    .filter(one -> one.nextRevision >= fromRevision)
                    .filter(one -> bytes == bytesMax || one.stream == leader.stream)
                    .toList());
    try {
      EventBatch read = store.readEvents(fromRevision, toRevision, range, bytes);
      if (!read.revisions().isEmpty() && read.revisions().get(0).isLarge()) {
        spans = RevisionSpan.of(store, fromRevision, late, range);
      }
      history = read;
    } catch (StoreException e) {
      if (e.error() != EtcdError.COMPACTED) {
        throw e;
      }
      // A compaction came in between; the next step cancels whom it concerns.
    } catch (RuntimeException e) {
      if (store == hub.store()) {
        throw e;
      }
      // A snapshot took the store's place while it was being read: read the new one.
    }
    BatchSelector selector = history == null ? null : new BatchSelector(history.revisions());
    // The leader is put back last, so that another watcher of its stream leads next.
    Collections.rotate(late, -1);
    for (Watcher watcher : late) {
      hub.lock().lock();
      try {
        if (!hub.waits(watcher)) {
          continue;
        }
        if (!range.equals(watcher.range) && !range.equals(KeyRange.all())) {
          putBack(watcher);
        } else if (!spans.isEmpty() && watcher.nextRevision == fromRevision) {
          bringOn(watcher, spans.get(watcher.range), fromRevision);
        } else if (selector != null && watcher.nextRevision >= fromRevision) {
          bringOn(watcher, selector, history.nextRevision() - 1);
        } else {
          putBack(watcher);
        }
      } finally {
        hub.lock().unlock();
      }
    }
  }

  /** The order of the queue does not decide: streams that get ready during a read come first. */
  private Watcher leaderOf(List<Watcher> late, Lead lead) {
    for (Watcher watcher : late) {
      if (watcher.stream.waitsToLeadSince == 0) {
        watcher.stream.waitsToLeadSince = historyReads;
      }
    }
    if (lead == Lead.LEAST_CROWDED) {
      Map<KeyRange, Long> crowds =
          late.stream().collect(Collectors.groupingBy(one -> one.range, Collectors.counting()));
      return Collections.min(
          late,
          Comparator.<Watcher>comparingLong(one -> crowds.get(one.range))
              .thenComparingLong(one -> -one.nextRevision));
    }
    if (lead == Lead.LEAST_BEHIND) {
      return Collections.max(late, Comparator.comparingLong(one -> one.nextRevision));
    }
    Watcher leader =
        Collections.min(late, Comparator.comparingLong(one -> one.stream.waitsToLeadSince));
    leader.stream.waitsToLeadSince = historyReads + 1;
    return leader;
  }

  /**
   * Delivers a watcher's share of a stretch of history.
   *
   * @param reached the last revision of the stretch
   */
  private void bringOn(Watcher watcher, BatchSelector selector, long reached) {
    List<WatchBatch> batch = selector.select(watcher);
    if (!batch.isEmpty()) {
      if (!watcher.stream.admits(batch.get(0))) {
        putBack(watcher);
        return;
      }
      hub.deliver(watcher, reached, batch.get(0));
    }
    advance(watcher, reached);
  }

  /** Delivers a watcher's share of a large revision. */
  private void bringOn(Watcher watcher, RevisionSpan span, long revision) {
    if (span.count() > 0) {
      if (!watcher.stream.isReady()) {
        putBack(watcher);
        return;
      }
      hub.deliver(watcher, span);
    }
    advance(watcher, revision);
  }

  private long stretchBytes(List<Watcher> watchers) {
    return Math.min(bytesMax, watchers.get(0).stream.batchBytesMax());
  }

  private void advance(Watcher watcher, long reached) {
    if (watcher.nextRevision <= reached) {
      watcher.nextRevision = reached + 1;
      watcher.startsLater = false;
    }
    hub.skipUnchanged(watcher, hub.revision());
    if (watcher.nextRevision > hub.revision()) {
      hub.sync(watcher);
    } else {
      putBack(watcher);
    }
  }

  private void putBack(Watcher watcher) {
    watcher.stream.addUnsynced(watcher);
    hub.enqueue(watcher.stream);
  }

  private static KeyRange commonRange(List<Watcher> watchers) {
    KeyRange first = watchers.get(0).range;
    for (Watcher watcher : watchers) {
      if (!watcher.range.equals(first)) {
        return KeyRange.all();
      }
    }
    return first;
  }
}
