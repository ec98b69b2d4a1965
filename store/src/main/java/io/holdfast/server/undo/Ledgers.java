package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Keeps the undo log within its bounds. Every choice follows from the stored ledgers, so a member
 * that has restarted chooses like the others. Loop thread only.
 */
final class Ledgers {
  private final UndoTable table;
  private final UndoBounds bounds;
  private final Runnable progress;
  private final NavigableMap<Key, Ledger> byLayer = new TreeMap<>();
  private final NavigableSet<Ledger> bySize = orderedBy(ledger -> ledger.bytes);
  private final NavigableSet<Ledger> byCreation = orderedBy(ledger -> ledger.created);
  private final NavigableSet<Ledger> possiblyEmpty = orderedBy(ledger -> ledger.newestLast);
  private final NavigableSet<Ledger> unsaved = orderedBy(ledger -> 0);
  private final AtomicLong totalBytes = new AtomicLong();

  Ledgers(UndoTable table, UndoBounds bounds, Runnable progress) {
    this.table = table;
    this.bounds = bounds;
    this.progress = progress;
    table.forEach(
        UndoTable.LEDGER, UndoTable.NO_NAME, (layer, record) -> add(Ledger.decode(layer, record)));
  }

  private static NavigableSet<Ledger> orderedBy(ToLongFunction<Ledger> figure) {
    return new TreeSet<>(Comparator.comparingLong(figure).thenComparing(ledger -> ledger.layer));
  }

  /** Any thread. */
  long totalBytes() {
    return totalBytes.get();
  }

  /** Returns the ledger of a layer, for which another layer may have to make room. */
  Ledger open(Key layer, long revision, Predicate<Key> hasKeys) {
    Ledger ledger = byLayer.get(layer);
    if (ledger != null) {
      return ledger;
    }
    if (byLayer.size() >= bounds.layers()) {
      drop(leastValuable(hasKeys));
    }
    Key application = RecordedLayers.applicationOf(layer);
    long floor = table.inheritedFloor(application);
    table.putRevision(UndoTable.APPLICATION, application, floor);
    ledger = new Ledger(layer, revision, floor);
    add(ledger);
    unsaved.add(ledger);
    return ledger;
  }

  /** A deleted layer, or else the newest, so that a flood of names displaces only itself. */
  private Ledger leastValuable(Predicate<Key> hasKeys) {
    while (!possiblyEmpty.isEmpty()) {
      Ledger oldest = possiblyEmpty.first();
      if (!hasKeys.test(oldest.layer)) {
        return oldest;
      }
      update(oldest, ledger -> ledger.mayBeEmpty = false);
    }
    return byCreation.last();
  }

  private void drop(Ledger ledger) {
    empty(ledger);
    Key application = RecordedLayers.applicationOf(ledger.layer);
    long floor = Math.max(ledger.floor, table.inheritedFloor(application));
    table.putRevision(UndoTable.APPLICATION, application, floor);
    table.remove(UndoTable.LEDGER, ledger.layer);
    unindex(ledger);
    byLayer.remove(ledger.layer);
    byCreation.remove(ledger);
    unsaved.remove(ledger);
    if (!hasLayers(application)) {
      long all = table.revision(UndoTable.FLOOR, UndoTable.NO_NAME).orElseThrow();
      table.putRevision(UndoTable.FLOOR, UndoTable.NO_NAME, Math.max(all, floor));
      table.remove(UndoTable.APPLICATION, application);
    }
  }

  private boolean hasLayers(Key application) {
    return anyOf(application, ledger -> true);
  }

  /** Whether any layer of an application matches. */
  boolean anyOf(Key application, Predicate<Ledger> test) {
    Ledger base = byLayer.get(application);
    if (base != null && test.test(base)) {
      return true;
    }
    KeyRange profiles = KeyRange.prefix(RecordedLayers.profilesOf(application).bytes());
    for (Ledger one : byLayer.subMap(Key.of(profiles.start()), Key.of(profiles.end())).values()) {
      if (test.test(one) && RecordedLayers.applicationOf(one.layer).equals(application)) {
        return true;
      }
    }
    return false;
  }

  /** Removes the oldest entries of a layer that is too large, and then of the largest layers. */
  void trim(Ledger grown) {
    while (grown.entries > bounds.layerEntries() || grown.bytes > bounds.layerBytes()) {
      evictOldest(grown);
    }
    while (totalBytes.get() > bounds.totalBytes()) {
      evictOldest(bySize.last());
    }
  }

  /** Removes all entries of the matching layers. */
  void purge(Predicate<Key> layers) {
    List<Ledger> matching = new ArrayList<>(byLayer.values());
    matching.removeIf(ledger -> !layers.test(ledger.layer));
    matching.forEach(this::empty);
    save();
  }

  private void empty(Ledger ledger) {
    while (ledger.entries > 0) {
      evictOldest(ledger);
    }
  }

  private void evictOldest(Ledger ledger) {
    UndoEntry oldest = table.oldestEntry(ledger.layer);
    ledger.floor = oldest.lastRevision();
    table.put(ledger);
    long bytes = table.removeEntry(ledger.layer, oldest.firstRevision());
    update(
        ledger,
        one -> {
          one.entries--;
          one.bytes -= bytes;
        });
    progress.run();
  }

  void update(Ledger ledger, Consumer<Ledger> change) {
    unindex(ledger);
    change.accept(ledger);
    index(ledger);
    unsaved.add(ledger);
  }

  /** To be called before the revision is published. */
  void save() {
    unsaved.forEach(table::put);
    unsaved.clear();
  }

  private void add(Ledger ledger) {
    byLayer.put(ledger.layer, ledger);
    byCreation.add(ledger);
    index(ledger);
  }

  private void index(Ledger ledger) {
    totalBytes.addAndGet(ledger.bytes);
    bySize.add(ledger);
    if (ledger.mayBeEmpty) {
      possiblyEmpty.add(ledger);
    }
  }

  private void unindex(Ledger ledger) {
    totalBytes.addAndGet(-ledger.bytes);
    bySize.remove(ledger);
    possiblyEmpty.remove(ledger);
  }
}
