package io.holdfast.server.cli.admin;

import com.google.common.collect.Lists;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.reserved.RecordKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Rewrites values unchanged, so that the current encryption settings apply to them.
 *
 * <p>A value's content type is stored in a companion key, and is valid only while both have the
 * same revision. So a valid type is rewritten in one transaction with its value, and an outdated
 * type separately. A key that was written since the listing is skipped: it needs no rewrite, and
 * its type may have changed.
 *
 * <p>The revisions of {@link RecordKeys} say which rollout, report or schema is the newest, so
 * those keys are rewritten in revision order.
 */
final class ValueRewrite {
  private static final int AT_ONCE = 100;
  private static final long QUICK_BATCH_NANOS = 100_000_000;

  private final Connection store;

  /**
   * The keys read so far that may have a content type. The type is stored in a companion key, which
   * comes later in the sorted listing, but not always directly after its key. So each key waits
   * here, under the name that its companion key would have.
   */
  private final NavigableMap<Bytes, KeyValue> awaitingType = new TreeMap<>();

  /**
   * The next batch to rewrite. Each element is a key, followed by the key that holds its content
   * type if it has a valid one.
   */
  private final List<List<KeyValue>> values = new ArrayList<>();

  private final List<List<KeyValue>> outdatedTypes = new ArrayList<>();

  /**
   * The keys of rollouts, reports and schemas that remain to be rewritten, by revision, so that
   * they keep their order.
   */
  private final SortedMap<Long, List<List<KeyValue>>> records = new TreeMap<>();

  private int batchKeys = 1;
  private long quickestNanos = Long.MAX_VALUE;
  private long written;

  private ValueRewrite(Connection store) {
    this.store = store;
  }

  /**
   * What a rewrite has done.
   *
   * @param left the keys that it skipped, each with the reason
   */
  record Result(long written, SortedMap<String, String> left) {
    Result and(Result other) {
      SortedMap<String, String> both = new TreeMap<>(left);
      both.putAll(other.left);
      return new Result(written + other.written, both);
    }
  }

  /**
   * Rewrites all keys of a range, without changing the value that any application gets for a
   * property.
   */
  static Result all(Connection store, KeyRange range, Layers layers) {
    ValueRewrite rewrite = new ValueRewrite(store);
    ContestedRewrite contested = new ContestedRewrite(store, range, layers);
    try (Stream<KeyValue> listing = store.stream(RangeRequest.of(range).keysOnly())) {
      listing.forEachOrdered(
          pair -> {
            if (!contested.handles(pair.key())) {
              rewrite.listed(pair);
            }
          });
    }
    rewrite.addWithoutType(rewrite.awaitingType);
    rewrite.write(rewrite.values);
    rewrite.write(rewrite.outdatedTypes);
    rewrite.writeRecords();
    return new Result(rewrite.written + contested.written(), contested.left());
  }

  private void listed(KeyValue pair) {
    addWithoutType(awaitingType.headMap(pair.key()));
    KeyValue owner = awaitingType.get(pair.key());
    if (owner == null) {
      awaitingType.put(Folder.typeKey(pair.key()), pair);
    } else if (owner.modRevision() == pair.modRevision()) {
      awaitingType.remove(pair.key());
      add(values, List.of(owner, pair));
    } else {
      add(outdatedTypes, List.of(pair));
    }
  }

  private void addWithoutType(SortedMap<Bytes, KeyValue> keys) {
    keys.values().forEach(pair -> add(values, List.of(pair)));
    keys.clear();
  }

  /**
   * Adds keys to a batch, and writes the batch when it is full. Other clients' writes wait for each
   * batch, so the batch size grows only while batches are fast.
   *
   * @param together a key, followed by the key that holds its content type, if any
   */
  private void add(List<List<KeyValue>> batch, List<KeyValue> together) {
    KeyValue first = together.get(0);
    if (RecordKeys.contains(first.key().toByteArray())) {
      records.computeIfAbsent(first.modRevision(), one -> new ArrayList<>()).add(together);
      return;
    }
    batch.add(together);
    if (batch.stream().mapToInt(List::size).sum() < batchKeys) {
      return;
    }
    long start = System.nanoTime();
    write(batch);
    long nanos = System.nanoTime() - start;
    // Judge this batch by how much longer it took than the fastest one so far, so that fixed
    // network and disk latency does not count. Double the batch size after a quick batch, and halve
    // it after a slow one.
    quickestNanos = Math.min(quickestNanos, nanos);
    boolean quick = nanos - quickestNanos < QUICK_BATCH_NANOS;
    batchKeys = quick ? Math.min(AT_ONCE, 2 * batchKeys) : Math.max(1, batchKeys / 2);
    batch.clear();
  }

  private void writeRecords() {
    Set<String> writtenTargets = new HashSet<>();
    for (List<List<KeyValue>> sameRevision : records.values()) {
      List<List<KeyValue>> others = new ArrayList<>();
      for (List<KeyValue> together : sameRevision) {
        Optional<String> schemaTarget =
            SchemaKey.parse(together.get(0).key().asUtf8())
                .filter(name -> name.kind() == SchemaKey.Kind.APPLICATION)
                .map(SchemaKey::target);
        if (schemaTarget.isPresent()) {
          if (writtenTargets.add(schemaTarget.get())) {
            Administration.of(store).encryption().rewriteSchemas(schemaTarget.get());
          }
          written += together.size();
        } else {
          others.add(together);
        }
      }
      Lists.partition(others, AT_ONCE).forEach(this::write);
    }
  }

  /**
   * Writes a batch, and splits it in half if it has too many bytes or a key has changed meanwhile.
   */
  private void write(List<List<KeyValue>> batch) {
    if (batch.isEmpty()) {
      return;
    }
    List<KeyValue> pairs = batch.stream().flatMap(List::stream).toList();
    try {
      if (store.txn(request(pairs)).succeeded()) {
        written += pairs.size();
        return;
      }
    } catch (HoldfastException failure) {
      if (batch.size() == 1) {
        throw failure;
      }
    }
    if (batch.size() > 1) {
      write(batch.subList(0, batch.size() / 2));
      write(batch.subList(batch.size() / 2, batch.size()));
    } else if (pairs.size() > 1) {
      // Either the value or its content type was written meanwhile; the other key may still need to
      // be rewritten.
      pairs.forEach(pair -> write(List.of(List.of(pair))));
    }
  }

  private static TxnRequest request(List<KeyValue> pairs) {
    List<Compare> unchanged = new ArrayList<>();
    List<Operation> puts = new ArrayList<>();
    for (KeyValue pair : pairs) {
      unchanged.add(Compare.unchangedSince(pair.key(), pair.modRevision()));
      puts.add(PutRequest.of(pair.key(), Bytes.EMPTY).keepingValue().keepingLease());
    }
    return new TxnRequest(unchanged, puts, List.of());
  }
}
