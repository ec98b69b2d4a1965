package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.WriteTxn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Keeps the undo log within its size limits by evicting history. Every choice follows from the
 * stored per-layer statistics, so a member that has restarted chooses like the others. Accessed
 * only by the event loop thread.
 */
final class Ledgers {
  private final UndoTable table;
  private final UndoBounds bounds;
  private final Runnable progress;
  private final NavigableMap<Key, Ledger> byLayer = new TreeMap<>();
  private final Accounts accounts;
  private final NavigableMap<Key, Ledger> unsaved = new TreeMap<>();
  private final AtomicLong totalBytes = new AtomicLong();

  /** The last change of each layer, oldest first. Guarded by itself, as other threads read it. */
  private final NavigableSet<LastChange> lastChanges =
      new TreeSet<>(
          Comparator.comparingLong(LastChange::revision).thenComparing(LastChange::layer));

  private record LastChange(long revision, Key layer) {}

  Ledgers(
      UndoTable table,
      UndoBounds bounds,
      Function<Key, Optional<Key>> tenantOf,
      Runnable progress) {
    this.table = table;
    this.bounds = bounds;
    this.progress = progress;
    this.accounts = new Accounts(table, tenantOf);
    table.forEach(
        UndoTable.LEDGER, UndoTable.NO_NAME, (layer, record) -> add(Ledger.decode(layer, record)));
  }

  Accounts accounts() {
    return accounts;
  }

  /** Returns the total size of all entries. Callable from any thread. */
  long totalBytes() {
    return totalBytes.get();
  }

  /** Returns the layers that have changed at or after a revision. Callable from any thread. */
  List<Key> changedSince(long revision) {
    synchronized (lastChanges) {
      return lastChanges.tailSet(new LastChange(revision, UndoTable.NO_NAME)).stream()
          .map(LastChange::layer)
          .toList();
    }
  }

  /**
   * Returns the ledger of a layer, creating it if necessary. At the limit on the number of layers,
   * that evicts another layer's history.
   */
  Ledger open(Key layer, long revision, WriteTxn txn) {
    Ledger ledger = byLayer.get(layer);
    if (ledger != null) {
      return ledger;
    }
    if (byLayer.size() >= bounds.layers()) {
      accounts.findDeleted(application -> exists(txn, application));
      drop(leastValuable(accounts.yieldingTo(layer), txn), txn, revision);
    }
    Key application = RecordedLayers.applicationOf(layer);
    long floor = table.inheritedFloor(application);
    table.putRevision(UndoTable.APPLICATION, application, floor);
    ledger = new Ledger(layer, revision, floor);
    add(ledger);
    markUnsaved(ledger);
    return ledger;
  }

  /**
   * Returns the layer whose history to evict: one without keys, or else the newest, so that
   * creating many layers does not displace established ones.
   */
  private Ledger leastValuable(Account account, WriteTxn txn) {
    while (!account.possiblyEmpty.isEmpty()) {
      Ledger oldest = account.possiblyEmpty.first();
      if (!hasKeys(txn, oldest.layer)) {
        return oldest;
      }
      account.possiblyEmpty.remove(oldest);
      oldest.mayBeEmpty = false;
      markUnsaved(oldest);
    }
    return account.byCreation.last();
  }

  private static boolean hasKeys(WriteTxn txn, Key prefix) {
    return txn.hasKeys(KeyRange.prefix(prefix.bytes()));
  }

  private static boolean exists(WriteTxn txn, Key application) {
    return hasKeys(txn, application) || hasKeys(txn, RecordedLayers.profilesOf(application));
  }

  private void drop(Ledger ledger, WriteTxn txn, long revision) {
    empty(ledger);
    Key application = RecordedLayers.applicationOf(ledger.layer);
    long floor = Math.max(ledger.floor, table.inheritedFloor(application));
    table.putRevision(UndoTable.APPLICATION, application, floor);
    table.remove(UndoTable.LEDGER, ledger.layer);
    unindex(ledger);
    accounts.remove(ledger);
    byLayer.remove(ledger.layer);
    synchronized (lastChanges) {
      lastChanges.remove(new LastChange(ledger.lastChange, ledger.layer));
    }
    unsaved.remove(ledger.layer);
    if (hasLayers(application)) {
      return;
    }
    if (!accounts.evictsByOwner()) {
      forget(application, UndoTable.FLOOR, floor);
    } else if (!exists(txn, application)) {
      // The application has neither keys nor history left, so drop the record of its oldest
      // restorable revision. If the running transaction has just deleted the keys, readers still
      // see them. In that case, record that nothing before this revision can be restored.
      boolean visible = table.creationOfAKey(application).isPresent();
      forget(application, UndoTable.FORGOTTEN, visible ? revision : floor);
    }
  }

  /**
   * Removes the record of an application's oldest restorable revision. The application then falls
   * back to a default that applications without a record share. That default is raised to at least
   * {@code floor}, because evicted history would otherwise appear restorable.
   *
   * @param sharedFloor which default to raise: {@code UndoTable.FLOOR}, or {@code
   *     UndoTable.FORGOTTEN} for applications without keys
   */
  private void forget(Key application, byte sharedFloor, long floor) {
    long before = table.revision(sharedFloor, UndoTable.NO_NAME).orElseThrow();
    table.putRevision(sharedFloor, UndoTable.NO_NAME, Math.max(before, floor));
    table.remove(UndoTable.APPLICATION, application);
  }

  /**
   * Marks each application that may have no keys left, so that it is checked before history is
   * evicted. Called once, when the undo log switches from evicting by layer to evicting by tenant
   * and application.
   */
  void markPossiblyDeleted() {
    for (Ledger ledger : byLayer.values()) {
      if (ledger.mayBeEmpty) {
        accounts.markUnchecked(RecordedLayers.applicationOf(ledger.layer), ledger.lastChange);
        progress.run();
      }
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

  /**
   * Removes the oldest entries of a layer that exceeds its limits. If the whole undo log is still
   * too large, removes those of the largest tenants and applications.
   */
  void trim(Ledger grown, WriteTxn txn) {
    while (grown.entries > bounds.layerEntries() || grown.bytes > bounds.layerBytes()) {
      evictOldest(grown);
    }
    while (totalBytes.get() > bounds.totalBytes()) {
      accounts.findDeleted(application -> exists(txn, application));
      evictOldest(accounts.largest());
    }
  }

  boolean hasEntriesIn(KeyRange keys) {
    return byLayer.values().stream()
        .anyMatch(one -> one.entries > 0 && KeyRange.prefix(one.layer.bytes()).overlaps(keys));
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
    resize(ledger, -1, -bytes);
    progress.run();
  }

  /** Records that a revision has changed or deleted a value in the layer. */
  void changed(Ledger ledger, long revision, boolean deletes) {
    if (ledger.lastChange != revision) {
      setLastChange(ledger, revision);
    }
    if (deletes) {
      ledger.mayBeEmpty = true;
      ledger.account.possiblyEmpty.add(ledger);
    }
    markUnsaved(ledger);
  }

  private void setLastChange(Ledger ledger, long revision) {
    synchronized (lastChanges) {
      lastChanges.remove(new LastChange(ledger.lastChange, ledger.layer));
      lastChanges.add(new LastChange(revision, ledger.layer));
    }
    ledger.lastChange = revision;
  }

  /** Records the first and the last revision that a layer's newest undo log entry covers. */
  void setNewest(Ledger ledger, long first, long last) {
    boolean indexed = ledger.mayBeEmpty && ledger.account.possiblyEmpty.remove(ledger);
    ledger.newestFirst = first;
    ledger.newestLast = last;
    if (indexed) {
      ledger.account.possiblyEmpty.add(ledger);
    }
    markUnsaved(ledger);
  }

  void resize(Ledger ledger, int moreEntries, long moreBytes) {
    ledger.account.bySize.remove(ledger);
    ledger.entries += moreEntries;
    ledger.bytes += moreBytes;
    ledger.account.bySize.add(ledger);
    charge(ledger, moreBytes);
    markUnsaved(ledger);
  }

  private void markUnsaved(Ledger ledger) {
    unsaved.put(ledger.layer, ledger);
  }

  /** Persists the changed ledgers. Call it before the revision is published. */
  void save() {
    while (!unsaved.isEmpty()) {
      table.put(unsaved.pollFirstEntry().getValue());
    }
  }

  private void add(Ledger ledger) {
    byLayer.put(ledger.layer, ledger);
    setLastChange(ledger, ledger.lastChange);
    accounts.add(ledger);
    index(ledger);
    charge(ledger, ledger.bytes);
  }

  private void charge(Ledger ledger, long bytes) {
    if (bytes != 0) {
      totalBytes.addAndGet(bytes);
      ledger.account.charge(bytes, 0);
    }
  }

  private static void index(Ledger ledger) {
    ledger.account.bySize.add(ledger);
    if (ledger.mayBeEmpty) {
      ledger.account.possiblyEmpty.add(ledger);
    }
  }

  private static void unindex(Ledger ledger) {
    ledger.account.bySize.remove(ledger);
    ledger.account.possiblyEmpty.remove(ledger);
  }
}
