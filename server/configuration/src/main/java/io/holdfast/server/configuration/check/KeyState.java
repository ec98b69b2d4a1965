package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A copy of some ranges of the store, to which a write can be applied. Immutable. */
final class KeyState {
  static final long BYTES_MAX = 16 << 20;
  static final KeyState EMPTY = new KeyState(new TreeMap<>(), 0);
  private static final int BYTES_PER_KEY = 100;
  private static final Octets TYPE_SUFFIX = Octets.of(CompanionKey.suffix());

  private record Version(Octets value, long modRevision, boolean leased) {}

  private final SortedMap<Octets, Version> versions;
  private final long revision;

  private KeyState(SortedMap<Octets, Version> versions, long revision) {

    this.versions = versions;
    this.revision = revision;
  }

  /**
   * Copies all keys in the given ranges, with their values, from the store into memory.
   *
   * @throws io.holdfast.server.error.StoreException TOO_LARGE_FOR_SCHEMA_CHECK if they exceed
   *     {@link #BYTES_MAX}
   */
  static KeyState read(StoreView store, Collection<KeyRange> ranges) {
    SortedMap<Octets, Version> versions = new TreeMap<>();
    long[] bytes = {0};
    for (KeyRange range : ranges) {
      store.forEach(
          range,
          true,
          pair -> {
            bytes[0] += (long) BYTES_PER_KEY + pair.key().length + pair.value().length;
            if (bytes[0] > BYTES_MAX) {
              throw EtcdError.TOO_LARGE_FOR_SCHEMA_CHECK.asException();
            }
            versions.put(
                Octets.of(pair.key()),
                new Version(Octets.of(pair.value()), pair.modRevision(), pair.leaseId() != 0));
          });
    }
    return new KeyState(versions, store.revision());
  }

  /** Reads one key, with its content type. */
  static KeyState read(StoreView store, Octets key) {
    return read(store, rangesOf(key));
  }

  /**
   * Reads the keys of a range that were written after a revision. The result may include unchanged
   * keys too.
   */
  static KeyState readChanged(StoreView store, KeyRange range, long revision) {
    List<KeyRange> ranges = new ArrayList<>();
    store.forEachChanged(
        range, revision, key -> ranges.addAll(rangesOf(Octets.of(Write.ownerOf(key).start()))));
    return read(store, ranges);
  }

  boolean isEmpty() {
    return versions.isEmpty();
  }

  private static List<KeyRange> rangesOf(Octets key) {
    return List.of(
        KeyRange.single(key.toByteArray()), KeyRange.single(key.concat(TYPE_SUFFIX).toByteArray()));
  }

  /** Returns the bytes that the keys under a prefix count toward {@link #BYTES_MAX}. */
  long bytesUnder(String prefix) {
    KeyRange range = KeyRange.prefix(prefix);
    return versions.subMap(Octets.of(range.start()), Octets.of(range.end())).entrySet().stream()
        .mapToLong(one -> BYTES_PER_KEY + one.getKey().length() + one.getValue().value().length())
        .sum();
  }

  /**
   * Returns the state after a write. Its keys must be in the ranges that this copy was read from.
   */
  KeyState after(Write write) {
    SortedMap<Octets, Version> next = new TreeMap<>(versions);
    for (KeyRange deleted : write.deletes()) {
      if (deleted.isSingle()) {
        next.remove(Octets.of(deleted.start()));
      } else {
        Octets start = Octets.of(deleted.start());
        (deleted.isOpenEnded() ? next.tailMap(start) : next.subMap(start, Octets.of(deleted.end())))
            .clear();
      }
    }
    for (Command.Put put : write.puts()) {
      Octets key = Octets.of(put.key().bytes());
      boolean leased =
          put.ignoreLease() ? next.containsKey(key) && next.get(key).leased() : put.leaseId() != 0;
      if (put.ignoreValue()) {
        next.computeIfPresent(key, (same, kept) -> new Version(kept.value(), revision + 1, leased));
      } else {
        WorkMeter.hold((long) BYTES_PER_KEY + key.length() + put.value().length);
        next.put(key, new Version(Octets.of(put.value()), revision + 1, leased));
      }
    }
    return new KeyState(next, revision + 1);
  }

  /**
   * Returns the values with their content types. A content type is stored in a separate key, and is
   * ignored unless it was written in the same revision as the value.
   */
  SortedMap<Octets, StoredValue> values() {
    WorkMeter.hold(2L * BYTES_PER_KEY * versions.size());
    SortedMap<Octets, StoredValue> values = new TreeMap<>();
    // The key that holds a content type sorts after the key that it describes, which is therefore
    // already in the map.
    versions.forEach(
        (key, version) -> {
          Optional<byte[]> owner = CompanionKey.owner(key.toByteArray());
          if (owner.isEmpty()) {
            values.put(
                key, new StoredValue(version.value(), Optional.empty(), version.modRevision()));
          } else {
            Optional<String> type = Optional.of(version.value().toString().strip());
            values.computeIfPresent(
                Octets.of(owner.get()),
                (same, held) ->
                    held.modRevision() == version.modRevision()
                        ? new StoredValue(held.value(), type, held.modRevision())
                        : held);
          }
        });
    return values;
  }

  /** Returns the keys whose value or content type has a lease. */
  Set<String> leased() {
    return versions.entrySet().stream()
        .filter(one -> one.getValue().leased())
        .map(one -> Octets.of(Write.ownerOf(one.getKey().toByteArray()).start()).toString())
        .collect(Collectors.toSet());
  }

  /** Returns the keys that were written or deleted between two results of {@link #values}. */
  static Set<Octets> differences(Map<Octets, StoredValue> before, Map<Octets, StoredValue> after) {
    Map<Octets, StoredValue> left = new HashMap<>(before);
    Set<Octets> changed = new TreeSet<>();
    after.forEach(
        (key, value) -> {
          if (!Objects.equals(left.remove(key), value)) {
            changed.add(key);
          }
        });
    changed.addAll(left.keySet());
    return changed;
  }
}
