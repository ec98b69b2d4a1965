package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.configuration.model.CreationRecord;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.RecordKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the layers of keys under the prefixes, such as {@code config/}, in which applications were
 * created. It reads only the key index, so it may run on a network thread. Not thread-safe.
 */
final class CreatedLayers {
  private final StoreView store;
  private final Map<String, Boolean> roots = new HashMap<>();
  private final Map<ApplicationKeys, Boolean> created = new HashMap<>();
  private final Map<ApplicationKeys, Boolean> used = new HashMap<>();

  CreatedLayers(StoreView store) {
    this.store = store;
  }

  /** Returns a key's layer under the longest of its prefixes that has a created application. */
  Optional<Layer> layerOf(String key) {
    if (key.startsWith(RecordKeys.FOLDER) || !hasCreatedUnder("")) {
      return Optional.empty();
    }
    int end = 0;
    for (int slash = key.indexOf('/');
        slash >= 0 && hasCreatedUnder(key.substring(0, slash + 1));
        slash = key.indexOf('/', end)) {
      end = slash + 1;
    }
    return Layer.of(key, key.substring(0, end));
  }

  private boolean hasCreatedUnder(String root) {
    return roots.computeIfAbsent(
        root,
        first -> {
          String start = CreationRecord.startOf(root);
          // The key that equals the start is the record of an application at this very prefix.
          return KeySearch.first(
                  store, KeyRange.prefix(start), false, pair -> pair.key().length > start.length())
              .isPresent();
        });
  }

  /** Whether an application has a creation record. */
  boolean isCreated(ApplicationKeys place) {
    return created.computeIfAbsent(
        place, first -> exists(KeyRange.single(CreationRecord.keyOf(place))));
  }

  /** Whether an application was created, or is a layer that others read. */
  boolean isCreatedOrShared(ApplicationKeys place) {
    return place.isShared()
        || isCreated(place)
        || used.computeIfAbsent(place, first -> exists(NamedLayers.usersOf(place)));
  }

  private boolean exists(KeyRange keys) {
    return KeySearch.first(store, keys, false, any -> true).isPresent();
  }
}
