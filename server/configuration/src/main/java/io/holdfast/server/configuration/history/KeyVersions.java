package io.holdfast.server.configuration.history;

import com.google.common.collect.Maps;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.undo.Undo;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoTable;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A mutable copy of the keys of some layers at one revision. {@link #undo} applies an undo log
 * entry, which rewinds the copy to an earlier revision. Not thread-safe.
 */
final class KeyVersions {
  private static final Octets TYPE_SUFFIX = Octets.of(CompanionKey.suffix());
  private static final long BYTES_PER_KEY = 200;

  private record Version(Octets value, long modRevision, boolean leased) {}

  private final SortedMap<Octets, Version> versions = new TreeMap<>();

  KeyVersions(StoreView store, Collection<String> layers) {
    for (String layer : layers) {
      store.forEach(
          KeyRange.prefix(layer),
          true,
          pair ->
              versions.put(
                  Octets.of(pair.key()),
                  new Version(
                      Octets.of(pair.value()), pair.modRevision(), Undo.isLease(pair.leaseId()))));
    }
  }

  /** Creates a copy, which shares the values. */
  KeyVersions(KeyVersions other) {
    WorkMeter.hold(BYTES_PER_KEY * other.versions.size());
    versions.putAll(other.versions);
  }

  /**
   * Rewinds a layer's keys to their state before an undo log entry. Entries must be undone from
   * newest to oldest.
   *
   * @param changed receives the keys whose value or content type the entry changed
   */
  void undo(UndoTable table, String layer, UndoEntry entry, Consumer<Octets> changed) {
    Octets prefix = Octets.utf8(layer);
    table.forEachUndo(
        Key.of(layer),
        entry.firstRevision(),
        (name, undo) -> {
          Octets key = prefix.concat(Octets.of(name));
          Version after = versions.remove(key);
          Optional<Octets> value =
              undo.isRewrite()
                  ? Optional.ofNullable(after).map(Version::value)
                  : undo.value().map(Octets::of);
          WorkMeter.spend(BYTES_PER_KEY + key.length());
          value.ifPresent(
              held -> {
                long replaced =
                    after == null ? -BYTES_PER_KEY - key.length() : after.value.length();
                WorkMeter.hold(Math.max(0, held.length() - replaced));
                versions.put(key, new Version(held, undo.modRevision(), undo.leased()));
              });
          if (!undo.isRewrite()) {
            changed.accept(CompanionKey.owner(key.toByteArray()).map(Octets::of).orElse(key));
          }
        });
  }

  boolean isLeased(Octets key) {
    return versions.containsKey(key) && versions.get(key).leased;
  }

  /** Returns a copy of {@link #view}. */
  SortedMap<Octets, StoredValue> values() {
    WorkMeter.hold(BYTES_PER_KEY * versions.size());
    return new TreeMap<>(view());
  }

  /**
   * Returns a view of the values with their content types. A content type is stored in a companion
   * key, and applies only if that was written in the same revision as the value.
   */
  SortedMap<Octets, StoredValue> view() {
    return Maps.transformEntries(
        Maps.filterKeys(versions, key -> CompanionKey.owner(key.toByteArray()).isEmpty()),
        (key, version) -> {
          Optional<String> type =
              Optional.ofNullable(versions.get(key.concat(TYPE_SUFFIX)))
                  .filter(companion -> companion.modRevision == version.modRevision)
                  .map(companion -> companion.value.toString().strip());
          return new StoredValue(version.value, type, version.modRevision);
        });
  }

  /** Returns a view of the keys that are in a layer. */
  static SortedMap<Octets, StoredValue> within(SortedMap<Octets, StoredValue> keys, String layer) {
    return keys.subMap(Octets.utf8(layer), Octets.of(KeyRange.prefix(layer).end()));
  }
}
