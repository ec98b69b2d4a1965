package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The keys of some folders by their whole names, as imports and exports take them. */
public final class StoredFolders {
  private final SortedMap<Bytes, KeyContent> keys = new TreeMap<>();

  /** Adds a folder as it is at a revision; 0 for now. */
  public StoredFolders read(Connection store, Folder folder, long revision) {
    folder.read(store, revision).forEach((name, held) -> keys.put(folder.key(name), held));
    return this;
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  public SortedMap<Octets, StoredValue> values() {
    SortedMap<Octets, StoredValue> values = new TreeMap<>();
    keys.forEach(
        (key, held) ->
            values.put(
                Octets.of(key.toByteArray()),
                new StoredValue(
                    Octets.of(held.value().toByteArray()),
                    held.contentType().map(Bytes::asUtf8),
                    held.modRevision())));
    return values;
  }

  /** What an import changes in these folders. */
  public Changes changes(ImportPlan plan) {
    return changes(plan.changes(values()), plan::isListRemainder);
  }

  /** The changes that give keys these values, or delete them. */
  public Changes changes(SortedMap<Octets, Optional<StoredValue>> values) {
    return changes(values, key -> false);
  }

  private Changes changes(
      SortedMap<Octets, Optional<StoredValue>> values, Predicate<Octets> despiteLease) {
    List<Change> changes = new ArrayList<>();
    values.forEach(
        (name, after) -> {
          Bytes key = Bytes.of(name.toByteArray());
          Optional<KeyContent> before =
              Optional.ofNullable(keys.get(key))
                  .map(held -> despiteLease.test(name) ? held.withoutLease() : held);
          changes.add(new Change(key, before, after.map(StoredFolders::held)));
        });
    return new Changes(changes, List.of());
  }

  private static KeyContent held(StoredValue value) {
    return KeyContent.of(Bytes.of(value.value().toByteArray()))
        .withContentType(value.contentType().map(Bytes::utf8));
  }
}
