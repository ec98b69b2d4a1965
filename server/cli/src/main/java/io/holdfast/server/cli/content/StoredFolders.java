package io.holdfast.server.cli.content;

import com.google.common.collect.Maps;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Denial;
import io.holdfast.server.cli.rpc.KeyContent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** An in-memory copy of the keys of some folders, indexed by full key, for imports and exports. */
public final class StoredFolders {
  private final SortedMap<Bytes, KeyContent> keys = new TreeMap<>();

  /** Reads a folder's keys into this copy, at the given revision or, for 0, the latest. */
  public StoredFolders read(Connection store, Folder folder, long revision) {
    folder.read(store, revision).forEach((name, held) -> keys.put(folder.key(name), held));
    return this;
  }

  /** Adds a folder like {@link #read}, and returns false if the user may not read it. */
  public boolean readIfPermitted(Connection store, Folder folder, long revision) {
    return Denial.toEmpty(() -> read(store, folder, revision)).isPresent();
  }

  /**
   * Reads a folder's keys into this copy. If the folder is inside a layer such as {@code
   * config/shop/}, reads the whole layer instead, provided the user may.
   */
  StoredFolders readWithLayer(Connection store, Folder folder, Layers layers, long revision) {
    Optional<Folder> around =
        layers
            .prefixOf(folder.path())
            .filter(layer -> !layer.equals(folder.path()))
            .map(Folder::of);
    return around.isPresent() && readIfPermitted(store, around.get(), revision)
        ? this
        : read(store, folder, revision);
  }

  /** Updates this in-memory copy as if the changes had been applied. */
  StoredFolders after(Collection<Change> changes) {
    long next = 1 + keys.values().stream().mapToLong(KeyContent::modRevision).max().orElse(0);
    for (Change change : changes) {
      change
          .after()
          .ifPresentOrElse(
              held ->
                  keys.put(change.key(), new KeyContent(held.value(), held.contentType(), next, 0)),
              () -> keys.remove(change.key()));
    }
    return this;
  }

  /** Replaces the temporary values in this copy with the lasting ones. */
  StoredFolders with(LastingValues lasting) {
    lasting.applyTo(keys);
    return this;
  }

  /** Returns the keys that hold a secret, other than a mere reference to one. */
  SortedSet<String> secrets(Connection store, Optional<String> root) {
    return SecretValues.among(
        store,
        Maps.filterValues(keys, held -> !SecretValues.isPlaceholder(held.value().asUtf8())),
        root);
  }

  /** Removes some keys from this copy. */
  StoredFolders without(Set<String> names) {
    keys.keySet().removeIf(key -> names.contains(key.asUtf8()));
    return this;
  }

  /** Removes the empty key that only marks a layer as created, and would have no name in a file. */
  void withoutEmptyLayerKey(String folder) {
    if (Layer.of(folder).map(Layer::prefix).equals(Optional.of(folder))) {
      keys.computeIfPresent(
          Bytes.utf8(folder), (key, held) -> held.value().isEmpty() ? null : held);
    }
  }

  /**
   * Removes the other elements of the lists that these keys belong to, and returns their keys. An
   * import replaces a whole list, so a part of one would delete the rest.
   */
  List<String> removeRestOfLists(Set<String> names, Folder folder) {
    Layers layers =
        Layers.of(Optional.empty()).or(key -> Optional.of(folder.path()).filter(key::startsWith));
    Set<String> lists = names.stream().map(layers::groupOf).collect(Collectors.toSet());
    List<String> rest =
        keys.keySet().stream()
            .map(Bytes::asUtf8)
            .filter(key -> key.contains("[") && lists.contains(layers.groupOf(key)))
            .toList();
    without(Set.copyOf(rest));
    return rest;
  }

  Optional<KeyContent> get(Bytes key) {
    return Optional.ofNullable(keys.get(key));
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  public SortedMap<Octets, StoredValue> values() {
    return values(keys);
  }

  static SortedMap<Octets, StoredValue> values(Map<Bytes, KeyContent> keys) {
    SortedMap<Octets, StoredValue> values = new TreeMap<>();
    keys.forEach((key, held) -> values.put(Octets.of(key.toByteArray()), held.asStored()));
    return values;
  }

  /** Returns the puts and deletes that an import would make in these folders. */
  public Changes changes(ImportPlan plan) {
    return changes(plan.update(values()), plan::isListRemainder);
  }

  /**
   * Returns the changes that an update makes to these folders, with the order in which they must be
   * written.
   */
  public Changes changes(KeyUpdate update) {
    return changes(update, key -> false);
  }

  /**
   * Returns the changes of an update. A duplicate key, which sets the same property under another
   * spelling, is deleted even if it has a lease, because its value could otherwise take precedence.
   */
  private Changes changes(KeyUpdate update, Predicate<Octets> despiteLease) {
    List<Change> rivals = new ArrayList<>();
    for (Octets name : update.rivals()) {
      Bytes key = Bytes.of(name.toByteArray());
      Optional<KeyContent> held = Optional.ofNullable(keys.get(key));
      rivals.add(new Change(key, held, held));
    }
    return new Changes(
        changes(update.changes(), despiteLease.or(key -> update.duplicates().contains(key))),
        List.of(),
        WriteOrder.of(update, rivals));
  }

  /**
   * Removes from {@code source} the keys that have a client's lease and do not exist in these
   * folders, so that a lock or registration is not recreated without its lease.
   *
   * @return the skipped changes, which would have created them
   */
  List<Change> spareLeased(Map<Bytes, KeyContent> source) {
    List<Change> spared =
        source.entrySet().stream()
            .filter(one -> one.getValue().hasLeaseHolder() && !keys.containsKey(one.getKey()))
            .map(one -> new Change(one.getKey(), Optional.empty(), Optional.of(one.getValue())))
            .toList();
    spared.forEach(one -> source.remove(one.key()));
    return spared;
  }

  /**
   * Returns the keys that were read from {@code folder}, with its prefix replaced by that of {@code
   * renamed}.
   */
  SortedMap<Bytes, KeyContent> within(Folder folder, Folder renamed) {
    int common = Bytes.utf8(folder.path()).length();
    SortedMap<Bytes, KeyContent> found = new TreeMap<>();
    keys.forEach(
        (key, held) -> {
          if (folder.range().contains(key)) {
            found.put(renamed.key(key.dropFirst(common)), held);
          }
        });
    return found;
  }

  /** Returns a put for each key that maps to a value, and a delete for each other key. */
  private List<Change> changes(
      SortedMap<Octets, Optional<StoredValue>> values, Predicate<Octets> despiteLease) {
    List<Change> changes = new ArrayList<>();
    values.forEach(
        (name, after) -> {
          Bytes key = Bytes.of(name.toByteArray());
          Optional<KeyContent> before =
              Optional.ofNullable(keys.get(key))
                  .map(held -> despiteLease.test(name) ? held.withoutLease() : held);
          changes.add(new Change(key, before, after.map(KeyContent::from)));
        });
    return changes;
  }
}
