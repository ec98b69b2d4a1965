package io.holdfast.server.undo;

import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Role;
import io.holdfast.server.backend.Bucket;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.ValueSeal;
import io.holdfast.server.mvcc.WriteTxn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Records the changes of layers while their transaction runs, so that the records exist before the
 * revision is published, and are in the same commit. Accessed only by the event loop thread, unless
 * a method says otherwise.
 */
public final class UndoLog {
  private static final int ROOTS_MAX = 100;

  private final UndoTable table;
  private final UndoBounds bounds;
  private final Function<Key, Optional<Key>> tenantOf;
  private final Runnable progress;
  private final LongFunction<UndoEntry> writer;

  /** For each layer, the keys that the transaction has rewritten with unchanged values. */
  private final SortedMap<Key, SortedMap<Key, Undo>> rewritten = new TreeMap<>();

  /** The layers in which the transaction has deleted keys. */
  private final NavigableSet<Key> shrunk = new TreeSet<>();

  private volatile Ledgers ledgers;
  private volatile RecordedLayers layers;
  private boolean recording;

  /** The undo log entry of the running transaction; null until that writes to a layer. */
  private UndoEntry entry;

  /**
   * Loads the undo log from a bucket of the store.
   *
   * @param seal encrypts and decrypts the log's records
   * @param tenantOf given a layer's prefix, returns the prefix of the tenant that owns it, if any
   * @param writer given a revision, creates its log entry, with the user, time and message of the
   *     command that is being applied
   */
  public UndoLog(
      Bucket bucket,
      ValueSeal seal,
      MvccStore store,
      UndoBounds bounds,
      Function<Key, Optional<Key>> tenantOf,
      LongFunction<UndoEntry> writer) {
    this.table = new UndoTable(bucket, seal, store);
    this.bounds = bounds;
    this.tenantOf = tenantOf;
    this.progress = store::progressed;
    this.writer = writer;
    load();
  }

  private void load() {
    recording = table.revision(UndoTable.FLOOR, UndoTable.NO_NAME).isPresent();
    ledgers = new Ledgers(table, bounds, tenantOf, progress);
    loadRoots();
  }

  private void loadRoots() {
    List<Key> roots = new ArrayList<>();
    table.forEach(UndoTable.ROOT, UndoTable.NO_NAME, (root, since) -> roots.add(root));
    layers = new RecordedLayers(List.copyOf(roots));
  }

  /** Returns the stored form of the log. Callable from any thread. */
  public UndoTable table() {
    return table;
  }

  /** Returns the layers that are recorded. Callable from any thread. */
  public RecordedLayers layers() {
    return layers;
  }

  /**
   * Returns the total size of the entries, as counted toward the size limit. Callable from any
   * thread.
   */
  public long totalBytes() {
    return ledgers.totalBytes();
  }

  /**
   * Returns the layers whose values have changed at or after a revision, without looking at the
   * others. Callable from any thread.
   */
  public List<Key> layersChangedSince(long revision) {
    return ledgers.changedSince(revision);
  }

  /**
   * Starts recording history, and discards any existing records. Those have gaps, because they can
   * only come from a backup restored by an earlier release that did not record history.
   */
  public void begin(long revision) {
    table.clear();
    table.putRevision(UndoTable.FLOOR, UndoTable.NO_NAME, revision);
    load();
  }

  /**
   * Evicts history from the largest tenant or application from now on, instead of from the largest
   * layer.
   */
  public void evictByOwner() {
    table.putRevision(UndoTable.FORGOTTEN, UndoTable.NO_NAME, 0);
    load();
    ledgers.markPossiblyDeleted();
  }

  /**
   * Recomputes each tenant's share of the undo log, after a tenant was created or deleted, or its
   * prefix has changed.
   */
  public void tenantsChanged() {
    load();
  }

  /**
   * Records a put or delete of a key; called after each one.
   *
   * @param value the new value; null for a delete
   */
  public void written(WriteTxn txn, Key key, byte[] value) {
    List<Key> found = recording ? layers.of(key.bytes()) : List.of();
    for (int i = 0; i < found.size(); i++) {
      written(txn, found.get(i), key, value);
    }
  }

  private void written(WriteTxn txn, Key layer, Key key, byte[] value) {
    if (entry == null) {
      entry = writer.apply(txn.revision());
    }
    if (value == null) {
      shrunk.add(layer);
    } else {
      ledgers.accounts().markPresent(RecordedLayers.applicationOf(layer));
    }
    Ledger ledger = ledgerOf(txn, layer);
    if (isLost(ledger)) {
      return;
    }
    Optional<KeyValue> before = txn.getBefore(key);
    Undo undo = before.isPresent() ? undoOf(before.get(), value) : Undo.ABSENT;
    if (undo.isRewrite()) {
      rewritten.computeIfAbsent(layer, first -> new TreeMap<>()).put(key, undo);
      return;
    }
    ledgers.changed(ledger, entry.lastRevision(), value == null);
    if (ledger.newestLast != entry.lastRevision()) {
      startEntry(ledger);
    }
    add(txn, ledger, key, undo);
  }

  private static Undo undoOf(KeyValue before, byte[] value) {
    return new Undo(
        before.modRevision(),
        Undo.isLease(before.leaseId()),
        Arrays.equals(before.value(), value) ? Optional.empty() : Optional.of(before.value()));
  }

  private Ledger ledgerOf(WriteTxn txn, Key layer) {
    return ledgers.open(layer, entry.lastRevision(), txn);
  }

  /**
   * Whether the running transaction's entry for this layer was already evicted for being too large.
   */
  private boolean isLost(Ledger ledger) {
    return ledger.floor >= entry.lastRevision();
  }

  private void startEntry(Ledger ledger) {
    ledgers.resize(ledger, 1, table.put(ledger.layer, entry));
    ledgers.setNewest(ledger, entry.firstRevision(), entry.lastRevision());
  }

  private void add(WriteTxn txn, Ledger ledger, Key key, Undo undo) {
    if (!isLost(ledger)) {
      long bytes = table.add(ledger.layer, ledger.newestFirst, key, undo);
      ledgers.resize(ledger, 0, bytes);
      ledgers.trim(ledger, txn);
    }
  }

  /**
   * Completes and saves the undo log entries of a transaction. It is called just before the end of
   * each transaction that has written a key.
   */
  public void ending(WriteTxn txn) {
    if (entry == null) {
      return;
    }
    while (!rewritten.isEmpty()) {
      Key layer = rewritten.firstKey();
      Ledger ledger = ledgerOf(txn, layer);
      if (!isLost(ledger) && ledger.newestLast != entry.lastRevision() && !extend(ledger)) {
        startEntry(ledger);
      }
      rewritten.remove(layer).forEach((key, undo) -> add(txn, ledger, key, undo));
    }
    while (!shrunk.isEmpty()) {
      Key application = RecordedLayers.applicationOf(shrunk.pollFirst());
      ledgers.accounts().markUnchecked(application, entry.lastRevision());
    }
    ledgers.save();
    entry = null;
  }

  /**
   * Tries to merge a revision that only rewrites unchanged values into the layer's newest undo log
   * entry, and returns whether it did. Both must have the same user and message, and no value of
   * the application may have changed since that entry began. Without this merging, a job that
   * regularly rewrites all keys would evict the real history.
   */
  private boolean extend(Ledger ledger) {
    if (ledger.entries == 0
        || ledgers.anyOf(
            RecordedLayers.applicationOf(ledger.layer), any -> any.lastChange >= ledger.newestFirst)
        || !table.entry(ledger.layer, ledger.newestFirst).hasSameWriter(entry)) {
      return false;
    }
    table.put(
        ledger.layer,
        new UndoEntry(ledger.newestFirst, entry.lastRevision(), entry.user(), entry.annotation()));
    ledgers.setNewest(ledger, ledger.newestFirst, entry.lastRevision());
    return true;
  }

  /**
   * Hides the existing history under a prefix that passes to another tenant. Only root and the
   * roles that can read the prefix now keep access.
   */
  public void handOver(Key prefix, AuthState auth, Optional<String> newOwner) {
    if (ledgers.hasEntriesIn(KeyRange.prefix(prefix.bytes()))) {
      Map<String, Role> roles = new TreeMap<>(auth.roles());
      // Roles that can read the prefix keep access to its old history. Exclude the new tenant's
      // owner role if no user has it yet: it was probably just created for this tenant, and nobody
      // has seen the history through it.
      newOwner
          .filter(
              role -> auth.users().values().stream().noneMatch(user -> user.roles().contains(role)))
          .ifPresent(roles::remove);
      table.handOver(prefix, roles.values());
    }
  }

  /** Removes the entries of every layer that can hold keys with this prefix. */
  public void purge(Key prefix) {
    KeyRange keys = KeyRange.prefix(prefix.bytes());
    ledgers.purge(layer -> KeyRange.prefix(layer.bytes()).overlaps(keys));
  }

  /** Removes the entries of an application, given by its prefix, with those of its profiles. */
  public void purgeApplication(Key application) {
    purge(application);
    purge(RecordedLayers.profilesOf(application));
  }

  /**
   * Records the history of the applications under a root prefix from now on, unless it is recorded
   * already.
   *
   * @throws StoreException HISTORY_UNAVAILABLE
   */
  public void addRoot(Key root, long revision) {
    if (RecordedLayers.isDefault(root) || layers.roots().contains(root)) {
      return;
    }
    if (layers.roots().size() >= ROOTS_MAX) {
      throw new StoreException(
          EtcdError.HISTORY_UNAVAILABLE,
          "at most " + ROOTS_MAX + " further prefixes can be recorded; stop recording another one");
    }
    table.putRevision(UndoTable.ROOT, root, revision);
    loadRoots();
  }

  /**
   * Stops recording history under a root prefix that was added, and removes that history.
   *
   * @throws StoreException HISTORY_UNAVAILABLE
   */
  public void removeRoot(Key root) {
    if (!layers.roots().contains(root)) {
      throw new StoreException(
          EtcdError.HISTORY_UNAVAILABLE, "only a prefix that was added can stop being recorded");
    }
    table.remove(UndoTable.ROOT, root);
    loadRoots();
    ledgers.purge(layer -> RecordedLayers.rootOf(layer).equals(root));
  }

  /** Re-encrypts the records after the encrypted prefixes or the key have changed. */
  public void reseal() {
    table.reseal(progress);
  }
}
