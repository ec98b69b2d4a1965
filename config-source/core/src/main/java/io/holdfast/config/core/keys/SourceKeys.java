package io.holdfast.config.core.keys;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.text.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The store keys from which an application's current properties are computed. Immutable.
 *
 * @param clusterId the ID of the cluster from which all keys were last read; 0 if it is unknown
 * @param retained describes the layers in which the application still uses keys that the store has
 *     lost. It has two kinds of entry: the prefix of each such layer, which ends with a slash, and
 *     the names of the keys that the store does have in those layers. Every other key in such a
 *     layer is one that the store has lost.
 * @param accidents how often a restore or mass deletion has lost values since this instance started
 */
public record SourceKeys(
    PersistentMap<KeyValue> keys, long clusterId, Set<String> retained, int accidents) {
  public static final SourceKeys NONE = new SourceKeys(PersistentMap.empty(), 0, Set.of(), 0);

  public static SourceKeys of(SavedFile file) {
    List<KeyValue> keys =
        file.keys().stream()
            .map(
                key ->
                    new KeyValue(
                        Bytes.utf8(key.name()),
                        Bytes.of(key.value().toByteArray()),
                        key.createRevision(),
                        key.modRevision(),
                        1,
                        key.leaseId()))
            .toList();
    return new SourceKeys(byName(keys), file.clusterId(), Set.copyOf(file.retained()), 0);
  }

  public static SourceKeys of(List<KeyValue> keys) {
    return new SourceKeys(byName(keys), 0, Set.of(), 0);
  }

  static PersistentMap<KeyValue> byName(List<KeyValue> keys) {
    Map<String, Optional<KeyValue>> named = new HashMap<>();
    keys.forEach(key -> name(key).ifPresent(name -> named.put(name, Optional.of(key))));
    return NONE.keys.with(named);
  }

  /** Returns a key's name as text; empty if it is not UTF-8, in which case it gives no property. */
  static Optional<String> name(KeyValue key) {
    return Octets.of(key.key().toByteArray()).text();
  }

  public List<SavedFile.Key> toSaved() {
    return keys.values().stream()
        .map(
            key ->
                new SavedFile.Key(
                    key.key().asUtf8(),
                    Octets.of(key.value().toByteArray()),
                    key.createRevision(),
                    key.modRevision(),
                    key.leaseId()))
        .toList();
  }

  public Optional<KeyValue> find(Bytes key) {
    return Optional.ofNullable(keys.get(key.asUtf8()));
  }

  /** Returns whether this set contains the key with the same value. */
  public boolean holds(KeyValue key) {
    KeyValue own = keys.get(key.key().asUtf8());
    return own != null && own.value().equals(key.value());
  }

  /** Returns the keys that are missing in {@code later}, or have another value there. */
  public Stream<KeyValue> lostIn(SourceKeys later) {
    return keys.values().stream().filter(key -> !later.holds(key));
  }

  /** Whether both have the same keys with the same values. */
  public boolean hasContentOf(SourceKeys other) {
    return keys.size() == other.keys.size() && keys.values().stream().allMatch(other::holds);
  }

  /** Returns the layers in which the application still uses keys that the store has lost. */
  public Set<String> retainedLayers() {
    return retained.stream().filter(one -> one.endsWith("/")).collect(Collectors.toSet());
  }

  boolean retains(String key) {
    boolean inLayer = false;
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      inLayer |= retained.contains(key.substring(0, slash + 1));
    }
    return inLayer && !retained.contains(KeyReader.ownerOf(key));
  }

  /** Omits the values, which may be secrets. */
  @Override
  public String toString() {
    return keys.size() + " keys";
  }
}
