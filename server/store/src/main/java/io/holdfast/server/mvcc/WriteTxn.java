package io.holdfast.server.mvcc;

import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The mutating transaction: all its changes share one main revision and take ascending subs, its
 * reads see its own writes, readers elsewhere see nothing before {@link #end}. Writing thread only;
 * the same object serves one transaction after the other.
 *
 * <p>Keys and values are taken over: nobody may change the arrays afterwards.
 */
public final class WriteTxn {
  /** A delete collects this many keys of the index at a time. */
  private static final int DELETE_STRETCH_KEYS = 1024;

  private final MvccStore store;
  private final KeyTree tree;
  private final ValueCache cache;
  private final StoreReader reader;
  private final RevisionMap revisions;
  private final ValueSeal seal;
  private final long largeRevisionBytes;

  private boolean open;
  private boolean recordEvents;
  private long beginRevision;
  private int changes;
  private int ranges;
  private int puts;
  private long bytesPut;
  private int deletes;
  private long keysAdded;
  private List<Event> events = List.of();
  private long eventBytes;

  /** What the last put replaced, if that was cached and older than this transaction; else null. */
  private KeyValue replaced;

  WriteTxn(
      MvccStore store,
      KeyTree tree,
      ValueCache cache,
      StoreReader reader,
      RevisionMap revisions,
      MvccOptions options) {
    this.seal = options.seal();
    this.largeRevisionBytes = options.largeRevisionBytes();
    this.store = store;
    this.tree = tree;
    this.cache = cache;
    this.reader = reader;
    this.revisions = revisions;
  }

  void begin(long atRevision) {
    if (open) {
      throw new IllegalStateException("the transaction before has not been ended");
    }
    open = true;
    beginRevision = atRevision;
    changes = 0;
    ranges = 0;
    puts = 0;
    bytesPut = 0;
    deletes = 0;
    keysAdded = 0;
    recordEvents = store.keepsEvents();
    eventBytes = 0;
    events = List.of();
  }

  /** The revision its reads see: the store's, or the next one after its first change. */
  public long revision() {
    return changes == 0 ? beginRevision : beginRevision + 1;
  }

  /** The key as this transaction sees it. */
  public Optional<KeyValue> get(Key key) {
    requireOpen();
    KeyVersion latest = tree.find(key.bytes());
    return latest == null || latest.isTombstone() ? Optional.empty() : Optional.of(guarded(latest));
  }

  /** The key as it was before this transaction. */
  public Optional<KeyValue> getBefore(Key key) {
    requireOpen();
    if (replaced != null && Arrays.equals(replaced.key(), key.bytes())) {
      return Optional.of(replaced);
    }
    try {
      return Optional.ofNullable(reader.get(key.bytes(), beginRevision));
    } catch (StoreReader.Overtaken e) {
      store.markBroken();
      throw new IllegalStateException("a version at " + beginRevision + " is not stored", e);
    }
  }

  /** Whether any key of the range is alive as this transaction sees it. */
  public boolean hasKeys(KeyRange range) {
    requireOpen();
    List<byte[]> living = new ArrayList<>();
    byte[] from = range.start();
    while (from != null && living.isEmpty()) {
      from = reader.livingKeys(range, from, DELETE_STRETCH_KEYS, living);
      store.progressed();
    }
    return !living.isEmpty();
  }

  /** Whether the key is alive as this transaction sees it; reads no value. */
  public boolean exists(Key key) {
    requireOpen();
    KeyVersion latest = tree.find(key.bytes());
    return latest != null && !latest.isTombstone();
  }

  /**
   * Writes a version of the key, without reading the one before.
   *
   * @param leaseId 0 for none; whether the lease exists is the caller's to know
   */
  public void put(Key key, byte[] value, long leaseId) {
    requireOpen();
    try {
      write(key.bytes(), value, leaseId);
      puts++;
      bytesPut += key.bytes().length + value.length;
    } catch (RuntimeException | Error e) {
      store.markBroken();
      throw e;
    }
  }

  /** Writes a version of the key and gives the one before, if the key was alive. */
  public Optional<KeyValue> putReturningPrevious(Key key, byte[] value, long leaseId) {
    Optional<KeyValue> previous = get(key);
    put(key, value, leaseId);
    return previous;
  }

  /** Deletes the living keys of the range; gives how many there were. */
  public long deleteRange(KeyRange range) {
    return deleteRange(range, key -> {});
  }

  /** The same, and reports each deleted key. Memory does not grow with their number. */
  public long deleteRange(KeyRange range, Consumer<Key> deleted) {
    requireOpen();
    int before = changes;
    List<byte[]> living = new ArrayList<>();
    byte[] from = range.start();
    while (from != null) {
      living.clear();
      from = reader.livingKeys(range, from, DELETE_STRETCH_KEYS, living);
      deleteAll(living, deleted);
      store.progressed();
    }
    deletes++;
    return (long) changes - before;
  }

  /**
   * Reads with every option; sees this transaction's own writes.
   *
   * @param meter what it throws ends the reading. That must not depend on the memory there is, or
   *     members that execute the same command would differ
   * @throws StoreException with {@code COMPACTED} or {@code FUTURE_REVISION}
   */
  public RangeResult range(RangeQuery query, ResultMeter meter) {
    requireOpen();
    ranges++;
    long current = revision();
    long at = query.revision() <= 0 ? current : query.revision();
    if (at > current) {
      throw EtcdError.FUTURE_REVISION.asException();
    }
    if (at < store.compactRevision()) {
      throw EtcdError.COMPACTED.asException();
    }
    try {
      return reader.range(query, at, current, meter);
    } catch (StoreReader.Overtaken e) {
      store.markBroken();
      throw new IllegalStateException("a readable version is not stored at revision " + at, e);
    }
  }

  /**
   * Publishes the changes to readers.
   *
   * @return the transaction's revision, or the unchanged one when it changed nothing
   */
  public long end() {
    requireOpen();
    open = false;
    replaced = null;
    store.totals().countTxn(ranges, puts, bytesPut, deletes);
    if (changes == 0) {
      return beginRevision;
    }
    List<Event> committed = events;
    events = List.of();
    store.publish(beginRevision + 1, changes, keysAdded, committed, eventBytes);
    return beginRevision + 1;
  }

  private void write(byte[] key, byte[] value, long leaseId) {
    Objects.requireNonNull(value, "value");
    long main = beginRevision + 1;
    KeyVersion before = tree.locate(key);
    boolean alive = before != null && !before.isTombstone();
    long createRevision = alive ? before.createRevision : main;
    long version = alive ? before.version + 1 : 1;
    int sub = nextSub();
    revisions.append(main, sub, record(key, main, sub, createRevision, version, leaseId, value));
    byte[] cached = cache.admit(value) ? value : null;
    KeyVersion after =
        before == null
            ? KeyVersion.first(key, main, sub, createRevision, version, leaseId, cached)
            : before.next(main, sub, createRevision, version, leaseId, cached);
    tree.putLocated(after);
    if (before == null) {
      store.indexSize().added(key);
    }
    byte[] valueBefore = before == null ? null : cache.release(before);
    replaced =
        alive && valueBefore != null && before.modRevision < main
            ? KeyValue.of(before, valueBefore)
            : null;
    if (!alive) {
      keysAdded++;
    }
    if (recordEvents) {
      record(EventType.PUT, KeyValue.of(after, value), alive ? before : null, valueBefore);
    }
  }

  private byte[] record(
      byte[] key,
      long main,
      int sub,
      long createRevision,
      long version,
      long leaseId,
      byte[] value) {
    if (!seal.covers(KeyRange.single(key))) {
      return RecordCodec.encodePut(key, main, createRevision, version, leaseId, value);
    }
    byte[] sealed = seal.seal(key, main ^ Long.rotateLeft(sub, Integer.SIZE), value);
    return RecordCodec.encodeSealedPut(key, main, createRevision, version, leaseId, sealed);
  }

  private void deleteAll(List<byte[]> living, Consumer<Key> deleted) {
    try {
      for (byte[] key : living) {
        delete(key);
        deleted.accept(Key.of(key));
      }
    } catch (RuntimeException | Error e) {
      store.markBroken();
      throw e;
    }
  }

  private void delete(byte[] key) {
    long main = beginRevision + 1;
    KeyVersion before = tree.locate(key);
    int sub = nextSub();
    revisions.append(main, sub, RecordCodec.encodeTombstone(key));
    KeyVersion after = before.next(main, sub, 0, 0, 0, null);
    tree.putLocated(after);
    byte[] valueBefore = cache.release(before);
    keysAdded--;
    if (recordEvents) {
      record(EventType.DELETE, KeyValue.of(after, KeyValue.NO_VALUE), before, valueBefore);
    }
  }

  private int nextSub() {
    store.progressed();
    if (changes == Integer.MAX_VALUE) {
      throw new IllegalStateException("too many changes in one transaction");
    }
    return changes++;
  }

  private void record(EventType type, KeyValue keyValue, KeyVersion before, byte[] valueBefore) {
    // Previous values are left to the store before they make the revision a large one.
    boolean fits = valueBefore != null && eventBytes + valueBefore.length <= largeRevisionBytes / 2;
    Event event = event(type, keyValue, before, fits ? valueBefore : null);
    eventBytes += event.sizeBytes();
    if (eventBytes > largeRevisionBytes) {
      recordEvents = false;
      events = List.of();
      return;
    }
    if (events.isEmpty()) {
      events = new ArrayList<>(1);
    }
    events.add(event);
  }

  private Event event(EventType type, KeyValue keyValue, KeyVersion before, byte[] valueBefore) {
    if (before == null) {
      return new Event(type, keyValue);
    }
    // What watchers call previous is the state before the revision, not inside it.
    if (valueBefore == null || before.modRevision == keyValue.modRevision()) {
      return new Event(type, keyValue, store);
    }
    return new Event(type, keyValue, before, valueBefore);
  }

  private KeyValue guarded(KeyVersion version) {
    store.progressed();
    try {
      return reader.materialise(version);
    } catch (StoreReader.Overtaken e) {
      store.markBroken();
      throw new IllegalStateException(
          "the latest version at revision " + version.modRevision + " is not stored", e);
    }
  }

  private void requireOpen() {
    if (!open) {
      throw new IllegalStateException("the transaction has been ended");
    }
  }
}
