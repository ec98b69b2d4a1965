package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.DeleteResult;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A map view of the keys under a prefix. Thread-safe. Every call contacts the store, and blocks and
 * fails like those of {@link Connection}.
 *
 * <p>With the prefix {@code orders/}, the map key {@code a/b} is stored as {@code orders/a/b}. No
 * separator is inserted, so the prefix should end with one: {@code orders} would also match the
 * keys of {@code orders2}.
 *
 * <p>Writes return their revision, for use with {@link CachedMap#awaitRevision}. A write that fails
 * with {@link io.holdfast.driver.HoldfastException#outcomeUnknown()} may have been applied. A
 * decoding error has state {@code XX001} and names the key, never the content.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class StoreMap<K, V> {
  private final Connection connection;
  private final KeySpace<K, V> space;

  private StoreMap(Connection connection, KeySpace<K, V> space) {
    this.connection = connection;
    this.space = space;
  }

  /** Returns a map of the keys under {@code prefix}. Does not contact the store. */
  public static <K, V> StoreMap<K, V> of(
      Connection connection, String prefix, Codec<K> keys, Codec<V> values) {
    return new StoreMap<>(
        Objects.requireNonNull(connection, "connection"),
        new KeySpace<>(Bytes.utf8(prefix), keys, values));
  }

  /** Returns the entry for {@code key}, if it exists. */
  public Optional<StoreEntry<K, V>> get(K key) {
    return connection.get(space.keyOf(key)).map(space::entry);
  }

  /**
   * Writes an entry unconditionally.
   *
   * @return the revision of the write
   */
  public long put(K key, V value) {
    return connection.put(space.keyOf(key), space.values().encode(value)).revision();
  }

  /**
   * Writes an entry if it does not exist.
   *
   * @return the revision of the write; empty if the entry exists
   */
  public OptionalLong putIfAbsent(K key, V value) {
    return replace(key, 0, value);
  }

  /**
   * Writes an entry if it was last changed at {@code revision}.
   *
   * @param revision the revision of the entry as it was read; 0 if it must not exist
   * @return the revision of the write; empty if the entry has since been changed or removed
   */
  public OptionalLong replace(K key, long revision, V value) {
    Bytes storeKey = space.keyOf(key);
    return writeIf(
        Compare.unchangedSince(storeKey, revision),
        PutRequest.of(storeKey, space.values().encode(value)));
  }

  /**
   * Removes an entry.
   *
   * @return the revision of the write; empty if the entry did not exist
   */
  public OptionalLong remove(K key) {
    DeleteResult result = connection.delete(space.keyOf(key));
    return result.deleted() == 0 ? OptionalLong.empty() : OptionalLong.of(result.revision());
  }

  /**
   * Removes an entry if it was last changed at {@code revision}.
   *
   * @return the revision of the write; empty if the entry has since been changed or removed
   */
  public OptionalLong remove(K key, long revision) {
    Bytes storeKey = space.keyOf(key);
    if (revision == 0) {
      return OptionalLong.empty();
    }
    return writeIf(
        Compare.unchangedSince(storeKey, revision), DeleteRequest.of(KeyRange.single(storeKey)));
  }

  private OptionalLong writeIf(Compare condition, Operation write) {
    TxnResult result = connection.txn(TxnRequest.when(condition).then(write));
    return result.succeeded() ? OptionalLong.of(result.revision()) : OptionalLong.empty();
  }

  /**
   * Atomically replaces a value with one computed from it.
   *
   * <p>{@code change} maps the current value to the new one; in both, empty means no entry. It is
   * called again after a concurrent change, so it must have no side effects.
   *
   * @return the resulting entry, if any
   * @throws io.holdfast.driver.HoldfastException with state {@code 40001} after repeated conflicts
   */
  public Optional<StoreEntry<K, V>> compute(K key, Function<Optional<V>, Optional<V>> change) {
    Bytes storeKey = space.keyOf(key);
    Optional<KeyValue> stored = connection.get(storeKey);
    for (int attempt = 0; ; attempt++) {
      Optional<V> before = stored.map(found -> space.entry(found).value());
      Optional<V> after = change.apply(before);
      if (before.isEmpty() && after.isEmpty()) {
        return Optional.empty();
      }
      Operation write =
          after.isPresent()
              ? PutRequest.of(storeKey, space.values().encode(after.get()))
              : DeleteRequest.of(KeyRange.single(storeKey));
      TxnResult result =
          connection.txn(
              TxnRequest.when(
                      Compare.unchangedSince(
                          storeKey, stored.map(KeyValue::modRevision).orElse(0L)))
                  .then(write)
                  .otherwise(RangeRequest.of(KeyRange.single(storeKey))));
      if (result.succeeded()) {
        return after.map(value -> new StoreEntry<>(key, value, result.revision()));
      }
      stored = ((RangeResult) result.results().get(0)).keyValues().stream().findFirst();
      Calls.pauseAfterConflict("the key " + storeKey, attempt);
    }
  }

  /**
   * Returns all entries in stored key order, at one revision.
   *
   * <p>Pages are fetched as the stream is consumed, so it may fail as described for {@link
   * Connection#stream}, or at an entry that cannot be decoded.
   */
  public Stream<StoreEntry<K, V>> entries() {
    return connection.stream(RangeRequest.of(space.range())).map(space::entry);
  }

  /**
   * Returns an in-memory copy of this map that stays current. Blocks until it is loaded.
   *
   * @throws io.holdfast.driver.HoldfastException if the store cannot be read
   */
  public CachedMap<K, V> cached() {
    return CachedMap.open(connection, space);
  }
}
