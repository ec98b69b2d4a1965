package io.holdfast.server.undo;

import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Role;
import io.holdfast.server.backend.Bucket;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.ValueSeal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The stored form of the undo log. The format has no version of its own; it follows the feature
 * level. Each line below shows a record's key, which starts with one letter, and then its value.
 *
 * <pre>
 * f                                 the floor of applications without a record
 * g                                 the same for those without keys; exists from feature level 7 on
 * d APPLICATION                     the revision that deleted its last key; negated until verified
 * r ROOT                            the revision since which this added root prefix is recorded
 * a APPLICATION                     the floor of its layers without a ledger
 * l LAYER                           a {@link Ledger}
 * h PREFIX                          a {@link Handover}; exists from feature level 9 on
 * e length LAYER revision           an {@link UndoEntry}, by its first revision
 * u length LAYER revision NAME      an {@link Undo} of that entry
 * </pre>
 *
 * <p>A <em>floor</em> is the oldest revision at which a layer can be restored. It never decreases,
 * and is raised before records are removed. So a reader that checks it <em>after</em> reading knows
 * whether what it has read is complete.
 */
public final class UndoTable {
  static final byte FLOOR = 'f';
  static final byte FORGOTTEN = 'g';
  static final byte DELETED = 'd';
  static final byte ROOT = 'r';
  static final byte APPLICATION = 'a';
  static final byte LEDGER = 'l';
  static final Key NO_NAME = Key.of("");

  private static final byte HANDOVER = 'h';
  private static final byte ENTRY = 'e';
  private static final byte UNDO = 'u';

  /**
   * The first byte of a stored entry or undo record: {@code PUBLIC} if it needs no encryption, and
   * otherwise {@code PLAIN} or {@code SEALED} (encrypted).
   */
  private static final byte PUBLIC = 0;

  private static final byte PLAIN = 1;
  private static final byte SEALED = 2;

  /**
   * A fixed number of bytes counted per record toward the size limits. The actual overhead of
   * encryption is not counted, so that it does not change how much history fits.
   */
  private static final int RECORD_OVERHEAD_BYTES = 64;

  private final Bucket bucket;
  private final ValueSeal seal;
  private final MvccStore store;

  UndoTable(Bucket bucket, ValueSeal seal, MvccStore store) {
    this.store = store;
    this.bucket = bucket;
    this.seal = seal;
  }

  /** Whether the layers of an application, given by its prefix, are recorded. */
  public boolean records(Key application) {
    Key root = RecordedLayers.rootOf(application);
    return application.bytes().length <= RecordedLayers.PREFIX_BYTES_MAX
        && revision(FLOOR, NO_NAME).isPresent()
        && (RecordedLayers.isDefault(root) || revision(ROOT, root).isPresent());
  }

  /**
   * Returns the prefixes of an application's layers for which the undo log tracks changes,
   * including layers whose keys were all deleted.
   *
   * @param application the application's prefix, such as {@code config/shop/}
   */
  public List<Key> layersOf(Key application) {
    List<Key> layers = new ArrayList<>();
    if (bucket.get(key(LEDGER, application)).isPresent()) {
      layers.add(application);
    }
    forEach(LEDGER, RecordedLayers.profilesOf(application), (layer, record) -> layers.add(layer));
    layers.removeIf(layer -> !RecordedLayers.applicationOf(layer).equals(application));
    return layers;
  }

  /** The oldest revision at which a layer can be restored; {@code Long.MAX_VALUE} for none. */
  public long floor(Key layer) {
    if (layer.bytes().length > RecordedLayers.PREFIX_BYTES_MAX) {
      return Long.MAX_VALUE;
    }
    return bucket
        .get(key(LEDGER, layer))
        .map(record -> Math.max(Ledger.decode(layer, record).floor, since(layer)))
        .orElseGet(() -> floorOfOtherLayers(RecordedLayers.applicationOf(layer)));
  }

  /**
   * Returns the oldest revision to which an application's layers can be restored if the undo log
   * tracks no changes for them. These are the layers that {@link #layersOf} does not list.
   */
  public long floorOfOtherLayers(Key application) {
    return Math.max(inheritedFloor(application), since(application));
  }

  long inheritedFloor(Key application) {
    return revision(APPLICATION, application).orElseGet(() -> floorWithoutRecord(application));
  }

  /**
   * Returns the oldest restorable revision of an application that has no record in the undo log.
   * Either it never had one, or the record was dropped while the application had no keys. Any
   * change since then would have created a record. So if the application has a key, it can be
   * restored at least back to that key's creation.
   */
  private long floorWithoutRecord(Key application) {
    long all = revision(FLOOR, NO_NAME).orElse(Long.MAX_VALUE);
    long forgotten = revision(FORGOTTEN, NO_NAME).orElse(0L);
    if (forgotten <= all || forgotten > store.currentRevision()) {
      return Math.max(all, forgotten);
    }
    return Math.max(all, Math.min(forgotten, creationOfAKey(application).orElse(forgotten)));
  }

  /**
   * Returns the creation revision of one of an application's keys, or empty if it has none. The
   * running transaction is not visible.
   */
  Optional<Long> creationOfAKey(Key application) {
    return Stream.of(application, RecordedLayers.profilesOf(application))
        .map(start -> RangeQuery.builder(KeyRange.prefix(start.bytes())).limit(1).keysOnly(true))
        .flatMap(query -> store.inspect(query.build(), bytes -> {}).keyValues().stream())
        .map(KeyValue::createRevision)
        .findFirst();
  }

  boolean evictsByOwner() {
    return revision(FORGOTTEN, NO_NAME).isPresent();
  }

  private long since(Key layer) {
    Key root = RecordedLayers.rootOf(layer);
    return RecordedLayers.isDefault(root) ? 0 : revision(ROOT, root).orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the prefixes of the layers that start with {@code prefix} and for which the undo log
   * tracks changes, including layers whose keys were all deleted.
   */
  public List<Key> layersUnder(Key prefix) {
    List<Key> layers = new ArrayList<>();
    forEach(LEDGER, prefix, (layer, record) -> layers.add(layer));
    return layers;
  }

  /**
   * What is known of a layer without reading its entries.
   *
   * @param lastRevision that of its newest entry; 0 if it has none
   * @param evicted whether entries of this layer were evicted or purged
   */
  public record Overview(Key layer, long lastRevision, boolean evicted) {}

  /**
   * Visits each layer that has changed, and the base layer of each application that has changed.
   */
  public void forEachLayer(Consumer<Overview> visitor) {
    Set<Key> visited = new HashSet<>();
    forEach(
        LEDGER,
        NO_NAME,
        (layer, record) -> {
          Ledger ledger = Ledger.decode(layer, record);
          visited.add(layer);
          visitor.accept(
              new Overview(
                  layer,
                  ledger.entries == 0 ? 0 : ledger.newestLast,
                  ledger.floor >= ledger.created));
        });
    forEach(
        APPLICATION,
        NO_NAME,
        (layer, floor) -> {
          if (!visited.contains(layer)) {
            visitor.accept(new Overview(layer, 0, false));
          }
        });
  }

  /**
   * Returns the revision up to which a layer's history is hidden from a caller because the layer
   * has passed to another tenant, or 0.
   */
  public long hiddenUntil(Key layer, AuthState auth, Caller caller) {
    if (auth.isRoot(caller)) {
      return 0;
    }
    KeyRange keys = KeyRange.prefix(layer.bytes());
    Predicate<String> readsAs =
        role -> auth.hasRole(caller, role) && readsAny(auth.role(role), keys);
    long[] until = {0};
    forEach(
        HANDOVER,
        NO_NAME,
        (prefix, record) -> {
          if (KeyRange.prefix(prefix.bytes()).overlaps(keys)) {
            until[0] = Math.max(until[0], Handover.decode(record).hiddenUntil(readsAs));
          }
        });
    return until[0];
  }

  /**
   * Hides the history so far under a prefix, because the prefix passes to another tenant.
   *
   * @param roles the roles that keep their access, provided that they can read a key under the
   *     prefix
   */
  void handOver(Key prefix, Collection<Role> roles) {
    KeyRange keys = KeyRange.prefix(prefix.bytes());
    List<String> readers =
        roles.stream().filter(role -> readsAny(role, keys)).map(Role::name).toList();
    byte[] key = key(HANDOVER, prefix);
    Handover last = bucket.get(key).map(Handover::decode).orElse(Handover.NONE);
    bucket.put(key, last.next(store.currentRevision(), readers).encode());
  }

  private static boolean readsAny(Role role, KeyRange keys) {
    return role.permissions().stream()
        .anyMatch(one -> one.kind().allows(AccessKind.READ) && one.range().overlaps(keys));
  }

  /** Returns a layer's newest entry; empty if its last change is not kept. */
  public Optional<UndoEntry> newestEntry(Key layer) {
    return bucket
        .get(key(LEDGER, layer))
        .map(record -> key(ENTRY, layer, Ledger.decode(layer, record).newestFirst))
        .flatMap(key -> bucket.get(key).map(record -> decodeEntry(key, record)));
  }

  /** Visits the entries of a layer, the oldest first. */
  public void forEachEntry(Key layer, Consumer<UndoEntry> visitor) {
    bucket.scanPrefix(
        start(ENTRY, layer, 0).array(),
        (key, record) -> {
          visitor.accept(decodeEntry(key, record));
          return true;
        });
  }

  /**
   * Visits the entries that began up to a revision, newest first, until the visitor returns false.
   */
  public void forEachEntryBackward(Key layer, long revision, Predicate<UndoEntry> visitor) {
    bucket.scanBackward(
        key(ENTRY, layer, Math.max(0, revision)),
        key(ENTRY, layer, 0),
        (key, record) -> visitor.test(decodeEntry(key, record)));
  }

  /**
   * Visits the earlier state of each key that one entry changed, with the key's name within the
   * layer.
   */
  public void forEachUndo(Key layer, long firstRevision, BiConsumer<byte[], Undo> visitor) {
    byte[] start = key(UNDO, layer, firstRevision);
    bucket.scanPrefix(
        start,
        (key, record) -> {
          ByteBuffer in = ByteBuffer.wrap(open(key, record));
          long modRevision = in.getLong();
          boolean leased = in.get() != 0;
          Optional<byte[]> value =
              record[0] == PUBLIC ? Optional.empty() : Optional.of(take(in, in.remaining()));
          visitor.accept(
              Arrays.copyOfRange(key, start.length, key.length),
              new Undo(modRevision, leased, value));
          return true;
        });
  }

  Optional<Long> revision(byte kind, Key name) {
    return bucket.get(key(kind, name)).map(record -> ByteBuffer.wrap(record).getLong());
  }

  void putRevision(byte kind, Key name, long revision) {
    bucket.put(key(kind, name), ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
  }

  void put(Ledger ledger) {
    bucket.put(key(LEDGER, ledger.layer), ledger.encode());
  }

  void remove(byte kind, Key name) {
    bucket.remove(key(kind, name));
  }

  void forEach(byte kind, Key start, BiConsumer<Key, byte[]> visitor) {
    bucket.scanPrefix(
        key(kind, start),
        (key, record) -> {
          visitor.accept(Key.of(Arrays.copyOfRange(key, 1, key.length)), record);
          return true;
        });
  }

  void clear() {
    removeAll(new byte[0]);
  }

  UndoEntry entry(Key layer, long firstRevision) {
    byte[] key = key(ENTRY, layer, firstRevision);
    return decodeEntry(key, bucket.get(key).orElseThrow());
  }

  UndoEntry oldestEntry(Key layer) {
    List<UndoEntry> oldest = new ArrayList<>(1);
    bucket.scanPrefix(
        start(ENTRY, layer, 0).array(), (key, record) -> !oldest.add(decodeEntry(key, record)));
    return oldest.get(0);
  }

  /** Stores an entry, and returns its size as counted toward the limits of the undo log. */
  long put(Key layer, UndoEntry entry) {
    Annotation annotation = entry.annotation();
    byte[][] texts = {utf8(entry.user()), utf8(annotation.message()), utf8(annotation.origin())};
    int bytes = 2 * Long.BYTES;
    for (byte[] text : texts) {
      bytes += Integer.BYTES + text.length;
    }
    ByteBuffer out = ByteBuffer.allocate(bytes);
    out.putLong(entry.lastRevision()).putLong(annotation.timeMillis());
    for (byte[] text : texts) {
      out.putInt(text.length).put(text);
    }
    return write(key(ENTRY, layer, entry.firstRevision()), true, out.array());
  }

  /**
   * Stores the state that a key had before a change, unless the undo log entry already has one for
   * that key. Returns the bytes added, as counted toward the limits of the undo log.
   *
   * @param firstRevision the first revision of the entry, which identifies it within the layer
   */
  long add(Key layer, long firstRevision, Key changed, Undo undo) {
    int layerBytes = layer.bytes().length;
    int nameBytes = changed.bytes().length - layerBytes;
    byte[] key =
        start(UNDO, layer, Long.BYTES + nameBytes)
            .putLong(firstRevision)
            .put(changed.bytes(), layerBytes, nameBytes)
            .array();
    if (bucket.get(key).isPresent()) {
      return 0;
    }
    byte[] value = undo.value().orElse(new byte[0]);
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES + 1 + value.length);
    out.putLong(undo.modRevision()).put((byte) (undo.leased() ? 1 : 0)).put(value);
    return write(key, undo.value().isPresent(), out.array());
  }

  /**
   * Removes an entry with the earlier states of its keys, and returns the bytes freed, as counted
   * toward the limits of the undo log.
   */
  long removeEntry(Key layer, long firstRevision) {
    return removeAll(key(ENTRY, layer, firstRevision)) + removeAll(key(UNDO, layer, firstRevision));
  }

  /** Encrypts all values and messages with the current key, if any prefix is encrypted. */
  void reseal(Runnable progress) {
    for (byte kind : isSealing() ? new byte[] {ENTRY, UNDO} : new byte[0]) {
      bucket.scanPrefix(
          new byte[] {kind},
          (key, record) -> {
            if (record[0] != PUBLIC) {
              write(key, true, open(key, record));
            }
            progress.run();
            return true;
          });
    }
  }

  /**
   * Returns whether the undo log is encrypted. It holds copies of values, so all of it is encrypted
   * as soon as any prefix is.
   */
  private boolean isSealing() {
    return seal.covers(KeyRange.all());
  }

  private long write(byte[] key, boolean confidential, byte[] content) {
    boolean sealed = confidential && isSealing();
    byte[] stored = sealed ? seal.seal(key, 0, content) : content;
    byte form = sealed ? SEALED : confidential ? PLAIN : PUBLIC;
    byte[] record = ByteBuffer.allocate(1 + stored.length).put(form).put(stored).array();
    bucket.put(key, record);
    return cost(key, record);
  }

  private byte[] open(byte[] key, byte[] record) {
    byte[] stored = Arrays.copyOfRange(record, 1, record.length);
    return record[0] == SEALED ? seal.open(key, stored) : stored;
  }

  private long removeAll(byte[] start) {
    long[] bytes = {0};
    bucket.scanPrefix(
        start,
        (key, record) -> {
          bucket.remove(key);
          bytes[0] += cost(key, record);
          return true;
        });
    return bytes[0];
  }

  private static long cost(byte[] key, byte[] record) {
    int sealBytes = record[0] == SEALED ? ValueSeal.OVERHEAD_BYTES : 0;
    return (long) RECORD_OVERHEAD_BYTES + key.length + record.length - sealBytes;
  }

  private UndoEntry decodeEntry(byte[] key, byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(open(key, record));
    long last = in.getLong();
    long timeMillis = in.getLong();
    return new UndoEntry(
        ByteBuffer.wrap(key).getLong(key.length - Long.BYTES),
        last,
        text(in),
        new Annotation(timeMillis, text(in), text(in)));
  }

  static String text(ByteBuffer in) {
    return new String(take(in, in.getInt()), StandardCharsets.UTF_8);
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] key(byte kind, Key name) {
    return ByteBuffer.allocate(1 + name.bytes().length).put(kind).put(name.bytes()).array();
  }

  private static byte[] key(byte kind, Key layer, long revision) {
    return start(kind, layer, Long.BYTES).putLong(revision).array();
  }

  private static ByteBuffer start(byte kind, Key layer, int moreBytes) {
    byte[] prefix = layer.bytes();
    return ByteBuffer.allocate(1 + Short.BYTES + prefix.length + moreBytes)
        .put(kind)
        .putShort((short) prefix.length)
        .put(prefix);
  }
}
