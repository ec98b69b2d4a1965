package io.holdfast.server.mvcc;

import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.Bucket;
import io.holdfast.server.backend.CorruptRecordException;
import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.InvariantViolation;
import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import io.holdfast.server.mvcc.index.LazyLeaf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;

/**
 * The multi-version key space, with etcd's semantics: every mutating transaction makes one main
 * revision, every key remembers its versions back to the last compaction, and a read sees exactly
 * the state of one revision.
 *
 * <p>The history lives in the backend's revision map, in the order it was written; the keys live in
 * memory, in an index rebuilt from it at start. A fresh store has revision 1, and -1 as the
 * revision up to which it is compacted.
 *
 * <p><b>Threads.</b> One thread writes: {@link #beginWrite}, {@link #compact}, {@link
 * #compactStep}. Readers are any threads and take no lock: they pin the published revision and find
 * for each key the version at or before it, while the writer is already adding the next; a whole
 * transaction is published at once.
 *
 * <p><b>Durability.</b> None of its own: what is written here becomes durable with the backend's
 * next commit and sync, until then it lives in the log.
 */
public final class MvccStore {
  static final long FIRST_REVISION = 1;
  private static final long NEVER_COMPACTED = -1;
  private static final int HASH_ATTEMPTS_MAX = 3;
  private static final int OVERTAKEN_MAX = 100;

  /** The bucket that remembers compactions. */
  public static final String BUCKET = "mvcc";

  static final byte[] COMPACT_REVISION = ascii("compactRevision");
  private static final byte[] REMOVED_REVISION = ascii("removedRevision");

  private final Bucket state;
  private final ValueSeal seal;
  private final KeyTree tree;
  private final ValueCache cache;
  private final StoreReader reader;
  private final Runnable doubt;
  private final HistoryReader history;
  private final Compactor compactor;
  private final IndexKeeper keeper;
  private final WriteTxn writeTxn;
  private final IndexSize indexSize;
  private final RevisionMap revisions;
  private final StoreTotals totals = new StoreTotals();
  private final ReportedHashes reportedHashes = new ReportedHashes();
  private Runnable progress = () -> {};
  private long committedBytes;
  private boolean keepsCommitted;
  private List<CommittedRevision> committed = new ArrayList<>();

  private volatile long currentRevision;
  private volatile long compactRevision;
  private volatile long restoredRevision;
  private volatile long awaitedRevision;
  private final long copiedRevision;
  private volatile long keyCount;
  private volatile boolean compacting;
  private boolean broken;
  private boolean fromCheckpoint;

  private MvccStore(Backend backend, MvccOptions options, KeyTree tree) {
    this.state = backend.bucket(BUCKET);
    this.restoredRevision = readRevision(state, RestoreMarks.RESTORED);
    this.awaitedRevision = readRevision(state, RestoreMarks.AWAITED);
    this.copiedRevision = readRevision(state, RestoreMarks.COPIED);
    this.seal = options.seal();
    this.tree = tree;
    this.cache = new ValueCache(tree, options.valueCacheBytesMax());
    this.doubt = backend::distrustIndexFile;
    this.reader = new StoreReader(tree, backend.revisions(), cache, options.seal(), doubt);
    this.revisions = backend.revisions();
    this.indexSize = new IndexSize(tree);
    this.history = new HistoryReader(this, tree, backend.revisions(), options);
    this.compactor = new Compactor(tree, cache, backend.revisions(), totals, indexSize);
    this.keeper = new IndexKeeper(tree, backend, options);
    this.writeTxn = new WriteTxn(this, tree, cache, reader, backend.revisions(), options);
  }

  /**
   * Rebuilds the key index: from a checkpoint and what the backend's revision map holds of later
   * revisions, where there is one that fits, and from the whole map otherwise. Every record that is
   * read is checked, and in any case that none is missing and none too many; what a checkpoint
   * stands for is checked record by record when it is read later.
   *
   * @throws CorruptRecordException when the file is damaged: it must be rebuilt from elsewhere
   */
  public static MvccStore open(Backend backend, MvccOptions options) {
    IndexLoader loader = new IndexLoader(backend);
    loader.load();
    MvccStore store = new MvccStore(backend, options, loader.tree());
    store.fromCheckpoint = loader.from().isPresent();
    loader.from().ifPresent(store.keeper::openedFrom);
    store.compactRevision = readRevision(store.state, COMPACT_REVISION);
    store.keyCount = loader.keyCount();
    store.currentRevision =
        Math.max(FIRST_REVISION, Math.max(loader.lastRevision(), store.compactRevision));
    if (readRevision(store.state, REMOVED_REVISION) < store.compactRevision) {
      store.startRemoval(store.compactRevision);
    }
    return store;
  }

  /** The revision readers see now. Any thread. */
  public long currentRevision() {
    return currentRevision;
  }

  /** The revision below which nothing can be read; -1 before the first compaction. Any thread. */
  public long compactRevision() {
    return compactRevision;
  }

  /** Keys alive at the latest revision. Any thread. */
  public long keyCount() {
    return keyCount;
  }

  /** Whether a compaction up to the current revision would be accepted and has work. Any thread. */
  public boolean hasOldRevisions() {
    return compactRevision < currentRevision && revisions.size() > keyCount;
  }

  /** What the key index takes on the heap, about. Any thread. */
  public long indexBytes() {
    return indexSize.bytes(revisions.size());
  }

  /** Bytes of values that are kept in memory, within the bound of the options. Any thread. */
  public long cachedValueBytes() {
    return cache.bytes();
  }

  /** Makes the cache of values smaller by this much, until the next call. Any thread. */
  public void yieldCache(long bytes) {
    cache.yieldRoom(bytes);
  }

  /** Keeps no more bytes of values in memory for now; the others are read again. Any thread. */
  public void forgetValuesBeyond(long bytesKept) {
    cache.shrinkTo(bytesKept);
  }

  /**
   * Answers at the revision asked for, or at the one published when the call began. Any thread,
   * without locks.
   *
   * @param meter accounts for the read; what it throws ends the reading
   * @throws io.holdfast.server.error.StoreException with {@code COMPACTED} or {@code
   *     FUTURE_REVISION}
   * @throws CorruptRecordException when a record needed is damaged
   */
  public RangeResult range(RangeQuery query, ResultMeter meter) {
    RangeResult result = inspect(query, meter);
    totals.countRange();
    return result;
  }

  /** The same for the member's own purposes: not counted among the ranges that were served. */
  public RangeResult inspect(RangeQuery query, ResultMeter meter) {
    for (int attempt = 0; ; attempt++) {
      long current = currentRevision;
      long at = settle(query.revision(), current);
      try {
        RangeResult result = reader.range(query, at, current, meter);
        if (at >= compactRevision) {
          return result;
        }
      } catch (StoreReader.Overtaken overtaken) {
        requireOvertaken(at, attempt);
      }
      // A compaction went past what was pinned while it was read. The latest revision is read
      // again; one that was asked for is compacted now, which the next settling says.
    }
  }

  /**
   * Shows the keys of a range whose latest put or delete is newer than a revision, unless that
   * delete has been compacted. It skips the unchanged leaves of the index. Any thread.
   */
  public void keysChangedAfter(KeyRange range, long revision, Consumer<byte[]> visitor) {
    reader.keysChangedAfter(range, revision, visitor);
  }

  /**
   * Skips the revisions that change no key of a range. Takes a bounded time, and skips none where
   * the range has too many keys for that. Any thread.
   *
   * @return from {@code fromRevision} to {@code revisionMax}, which is at most the next revision
   */
  public long nextChange(KeyRange range, long fromRevision, long revisionMax) {
    NextChange search = new NextChange(fromRevision, revisionMax);
    reader.walk(range, search);
    // A compaction removes deletions from the index, also those of its own revision.
    return fromRevision > compactRevision ? search.revision() : fromRevision;
  }

  /** Shows the latest version of each key in a range that is not a single key. Any thread. */
  void walkIndex(KeyRange range, KeyTree.Visitor visitor) {
    tree.walk(range.start(), range.endOrNull(), visitor);
  }

  /**
   * What the key was at a revision; null when it was not alive then or the revision is compacted.
   */
  KeyValue versionAtOrNull(byte[] key, long revision) {
    if (revision < Math.max(FIRST_REVISION, compactRevision)) {
      return null;
    }
    try {
      KeyValue found = reader.get(key, revision);
      return revision < compactRevision ? null : found;
    } catch (StoreReader.Overtaken overtaken) {
      requireOvertaken(revision, 0);
      return null;
    }
  }

  /** What a revision has replaced of a key; empty when there was nothing or it is compacted. */
  Optional<Event.Replaced> replacedBy(byte[] key, long revision) {
    long before = revision - 1;
    if (before < Math.max(FIRST_REVISION, compactRevision)) {
      return Optional.empty();
    }
    try {
      return reader.olderVersion(key, before);
    } catch (StoreReader.Overtaken overtaken) {
      requireOvertaken(before, 0);
      return Optional.empty();
    }
  }

  /** What encrypts this store's values. Any thread. */
  public ValueSeal seal() {
    return seal;
  }

  /**
   * Finds the unencrypted values of keys that are encrypted now. Reads the whole history if there
   * are such keys. Any thread.
   *
   * @param abandoned ends the search early, with an incomplete result
   */
  public UnencryptedValues unencryptedValues(BooleanSupplier abandoned) {
    return UnencryptedValues.find(tree, revisions, seal, abandoned);
  }

  /** How often the store was used. Any thread. */
  public StoreTotals totals() {
    return totals;
  }

  /**
   * Begins the one mutating transaction; it must be ended before the next. Writing thread only.
   *
   * <p>A transaction has no way back: if a call on it throws anything but a domain error, memory
   * and file may disagree, and this store refuses all further writes.
   */
  public WriteTxn beginWrite() {
    if (broken) {
      throw new IllegalStateException(
          "a write has failed half-way: close the store and open it again");
    }
    writeTxn.begin(currentRevision);
    return writeTxn;
  }

  /**
   * Makes everything before the revision unreadable, but for what is still alive at it. Takes
   * effect at once and is remembered with the next commit; the records are removed later, in the
   * steps that {@link #compactStep} makes. Writing thread only.
   *
   * @throws io.holdfast.server.error.StoreException with {@code COMPACTED} when it is not above the
   *     compact revision, {@code FUTURE_REVISION} when it is above the current one
   */
  public void compact(long revision) {
    if (revision <= compactRevision) {
      throw EtcdError.COMPACTED.asException();
    }
    if (revision > currentRevision) {
      throw EtcdError.FUTURE_REVISION.asException();
    }
    keeper.giveUp();
    writeRevision(state, COMPACT_REVISION, revision);
    // Published before anything is removed: readers look at it again when they are done.
    compactRevision = revision;
    startRemoval(revision);
  }

  /**
   * Removes some compacted records; to be called between other work, with a commit now and then
   * (its applied index need not have moved). If the process ends half-way, the rest is found again
   * at the next start. Writing thread only.
   *
   * @param recordsMax remove so many at most, and look at 32 times as many keys; 500 take about 5
   *     ms
   * @return whether there is more to do
   */
  public boolean compactStep(int recordsMax) {
    if (!compacting) {
      return false;
    }
    if (compactor.step(recordsMax)) {
      return true;
    }
    writeRevision(state, REMOVED_REVISION, compactRevision);
    compacting = false;
    return false;
  }

  /**
   * Writes a part of the key index down, when that is due: a start then reads it instead of the
   * whole history. To be called between other work; takes about half a millisecond. Nothing depends
   * on its being done or finished. Writing thread only.
   *
   * @return whether there is more to do at once
   */
  public boolean checkpointStep() {
    return !compacting && !broken && keeper.step(currentRevision);
  }

  /** Gives up what {@link #checkpointStep} has begun, and its file. Writing thread only. */
  public void giveUpCheckpoint() {
    keeper.giveUp();
  }

  /** Whether compacted records are still to be removed. Any thread. */
  public boolean isCompacting() {
    return compacting;
  }

  /**
   * The hash of the history up to a revision: of all records after the compact revision, and of
   * those that were alive at it. Reads the whole history, so it takes a second per million records.
   * It starts again when the store is compacted meanwhile, and gives up the third time. Any thread.
   *
   * @param revision 0 or less for the current one
   * @throws io.holdfast.server.error.StoreException with {@code COMPACTED} or {@code
   *     FUTURE_REVISION}
   */
  public HashKv hashKv(long revision) {
    for (int attempt = 0; attempt < HASH_ATTEMPTS_MAX; attempt++) {
      long current = currentRevision;
      long compacted = compactRevision;
      long at = settle(revision, current);
      int hash = history.hash(compacted, at, () -> compacted != compactRevision);
      if (compacted == compactRevision) {
        return new HashKv(hash, compacted, at, current);
      }
    }
    throw EtcdError.COMPACTED.asException();
  }

  /**
   * Like {@link #hashKv}, but a hash that was returned for a revision is returned again after a
   * compaction at that revision, with its earlier compact revision. Members must not compare these:
   * the result depends on what was asked before. Any thread.
   */
  public HashKv hashKvForClient(long revision) {
    if (revision > 0 && revision == compactRevision) {
      Optional<HashKv> earlier = reportedHashes.beforeCompactionAt(revision);
      if (earlier.isPresent()) {
        return new HashKv(
            earlier.get().hash(), earlier.get().compactRevision(), revision, currentRevision);
      }
    }
    HashKv hash = hashKv(revision);
    reportedHashes.add(hash);
    return hash;
  }

  /**
   * Reads history back for watchers that are behind: the events of the revisions from {@code
   * fromRevision} to {@code toRevision}, both inclusive, on keys of the range. Whole revisions
   * only; bounded in bytes and in records looked at, so ask again from {@link
   * EventBatch#nextRevision} until that is above {@code toRevision}. A large revision comes without
   * its events, in a batch of its own. Any thread.
   *
   * @param toRevision what is above the current revision is cut to it
   * @param bytesMax stop after the revision with which keys and values exceed this
   * @throws io.holdfast.server.error.StoreException with {@code COMPACTED} when {@code
   *     fromRevision} is below the compact revision
   */
  public EventBatch readEvents(long fromRevision, long toRevision, KeyRange range, long bytesMax) {
    if (fromRevision < compactRevision) {
      throw EtcdError.COMPACTED.asException();
    }
    EventBatch batch =
        history.read(fromRevision, Math.min(toRevision, currentRevision), range, bytesMax);
    if (fromRevision < compactRevision) {
      throw EtcdError.COMPACTED.asException();
    }
    return batch;
  }

  /**
   * Shows the events of one revision on keys of a range, one at a time; their positions are the
   * subs. Any thread.
   *
   * @param lastSub the last one to look at
   * @throws io.holdfast.server.error.StoreException with {@code COMPACTED}; the visitor may have
   *     missed events then
   */
  public void scanRevision(
      long revision, int firstSub, int lastSub, KeyRange range, EventVisitor visitor) {
    history.scan(revision, firstSub, lastSub, range, visitor);
    if (revision < compactRevision) {
      throw EtcdError.COMPACTED.asException();
    }
  }

  /** Shows the events of a revision that was just committed, large or not. Writing thread only. */
  public void forEachEvent(CommittedRevision revision, EventVisitor visitor) {
    EventVisitor paced =
        (position, event) -> {
          progressed();
          return visitor.visit(position, event);
        };
    if (revision.isLarge()) {
      scanRevision(revision.revision(), 0, Integer.MAX_VALUE, KeyRange.all(), paced);
      return;
    }
    boolean goOn = true;
    for (int i = 0; goOn && i < revision.events().size(); i++) {
      goOn = paced.visit(i, revision.events().get(i));
    }
  }

  /** Names what runs on the writing thread after each small step of a write. */
  public void onProgress(Runnable listener) {
    progress = listener;
  }

  /** A small step of a write is done. Writing thread only. */
  public void progressed() {
    progress.run();
  }

  /** What the events hold that {@link #takeCommitted} would give. Writing thread only. */
  public long committedBytes() {
    return committedBytes;
  }

  /** Keeps what is committed from now on until it is {@linkplain #takeCommitted taken}. */
  public void keepCommitted() {
    keepsCommitted = true;
  }

  /** What was committed since the last time, in order; readers can see it. Writing thread. */
  public List<CommittedRevision> takeCommitted() {
    if (committed.isEmpty()) {
      return List.of();
    }
    List<CommittedRevision> taken = committed;
    committed = new ArrayList<>();
    committedBytes = 0;
    return taken;
  }

  /**
   * Every living key that is attached to a lease, with the lease's id, in key order: to rebuild the
   * attachments at start. Writing thread, or before any write.
   */
  public void forEachLeasedKey(ObjLongConsumer<Key> consumer) {
    tree.walk(
        KeyValue.NO_VALUE,
        null,
        new KeyTree.Visitor() {
          @Override
          public boolean visit(KeyVersion version) {
            if (version.leaseId != 0 && !version.isTombstone()) {
              consumer.accept(Key.of(version.key), version.leaseId);
            }
            return true;
          }

          @Override
          public KeyTree.Passing pass(LazyLeaf leaf) {
            return leaf.mayHaveLeases() ? KeyTree.Passing.OPEN : KeyTree.Passing.SKIP;
          }
        });
  }

  /**
   * Takes from living keys the leases that were never granted or have gone: nothing would ever end
   * these keys, and no lessor knows them. To be called on a store that nobody uses yet, and that is
   * opened anew afterwards.
   *
   * @param backend the one that the store was opened with
   * @return how many keys there were
   */
  public int dropUnknownLeases(Backend backend, LongPredicate granted) {
    List<KeyVersion> orphans = new ArrayList<>();
    tree.walk(
        KeyValue.NO_VALUE,
        null,
        version -> {
          if (version.leaseId != 0 && !version.isTombstone() && !granted.test(version.leaseId)) {
            orphans.add(version);
          }
          return true;
        });
    RecordCodec codec = new RecordCodec();
    for (KeyVersion orphan : orphans) {
      long main = orphan.modRevision;
      codec.read(main, backend.revisions().get(main, orphan.sub));
      backend.revisions().append(main, orphan.sub, codec.withoutLease(main));
    }
    return orphans.size();
  }

  /** Whether a checkpoint saved reading most of the history when this was opened. Any thread. */
  public boolean isFromCheckpoint() {
    return fromCheckpoint;
  }

  /** How many leaves of the key index nobody has needed since the start. Any thread. */
  int packedLeaves() {
    return tree.packedLeaves();
  }

  IndexSize indexSize() {
    return indexSize;
  }

  boolean keepsEvents() {
    return keepsCommitted;
  }

  void publish(long revision, int records, long keysAdded, List<Event> events, long eventBytes) {
    keeper.wrote(records);
    // Others only read it.
    long keysBefore = keyCount;
    keyCount = keysBefore + keysAdded;
    currentRevision = revision;
    if (eventBytes > 0) {
      committedBytes += eventBytes;
      committed.add(new CommittedRevision(revision, events));
    }
  }

  void markBroken() {
    broken = true;
    doubt.run();
  }

  private long settle(long asked, long current) {
    if (asked <= 0) {
      return current;
    }
    if (asked > current) {
      throw EtcdError.FUTURE_REVISION.asException();
    }
    if (asked < compactRevision) {
      throw EtcdError.COMPACTED.asException();
    }
    return asked;
  }

  private void requireOvertaken(long at, int attempt) {
    boolean overtaken = at < compactRevision && attempt < OVERTAKEN_MAX;
    if (!overtaken) {
      doubt.run();
    }
    InvariantViolation.check(
        overtaken,
        "every readable version is stored",
        "a record is missing at revision " + at + ", compacted to " + compactRevision);
  }

  private void startRemoval(long revision) {
    compactor.start(revision);
    compacting = true;
  }

  static void writeRevision(Bucket state, byte[] name, long revision) {
    state.put(name, ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
  }

  /**
   * What a record of {@link #BUCKET} says of the revision up to which the history is compacted;
   * empty when it speaks of something else.
   */
  public static Optional<Long> compactRevisionIn(byte[] key, byte[] value) {
    return Arrays.equals(key, COMPACT_REVISION) && value.length == Long.BYTES
        ? Optional.of(ByteBuffer.wrap(value).getLong())
        : Optional.empty();
  }

  /**
   * Raises the revision of a store that nobody uses yet and compacts it there: what was read or
   * watched before it, perhaps in a lost future of the same history, is refused from then on.
   *
   * @param revision above the current one
   */
  public void bumpAndCompact(long revision) {
    InvariantViolation.check(
        revision > currentRevision, "revisions only grow", revision + " after " + currentRevision);
    keeper.giveUp();
    state.remove(RestoreMarks.AWAITED);
    writeRevision(state, COMPACT_REVISION, revision);
    compactRevision = revision;
    currentRevision = revision;
    awaitedRevision = NEVER_COMPACTED;
    startRemoval(revision);
  }

  /**
   * Compacts, except that a store with an {@link #awaitedRevision} takes a future revision as the
   * first one of its restored cluster. Returns whether that has happened.
   */
  public boolean compactOrAgree(long revision) {
    boolean agreed = awaitedRevision > 0 && revision > currentRevision;
    if (agreed) {
      bumpAndCompact(revision);
    } else {
      compact(revision);
    }
    return agreed;
  }

  /**
   * The revision that this member proposes for its restored cluster; below 1 once the members have
   * agreed on one. It differs between members, so applying may depend only on whether it is set.
   * Any thread.
   */
  public long awaitedRevision() {
    return awaitedRevision;
  }

  /**
   * The revision at which the store was last restored under other member names or addresses, as for
   * a test. It is below 1 if that never happened. Any thread.
   */
  public long copiedRevision() {
    return copiedRevision;
  }

  /**
   * The revision at which the store was last restored or forced into a new cluster, so that later
   * writes may have been lost. It is below 1 if that never happened. Any thread.
   */
  public long restoredRevision() {
    return restoredRevision;
  }

  /** Makes the current revision the {@link #restoredRevision}. */
  public void markRestored() {
    writeRevision(state, RestoreMarks.RESTORED, currentRevision);
    restoredRevision = currentRevision;
  }

  private static long readRevision(Bucket bucket, byte[] name) {
    return bucket.get(name).map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(NEVER_COMPACTED);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
