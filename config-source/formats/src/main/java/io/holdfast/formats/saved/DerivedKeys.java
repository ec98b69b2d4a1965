package io.holdfast.formats.saved;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reconstructs store keys from the properties in a local cache file of an earlier release, which
 * saved only properties.
 */
final class DerivedKeys {
  private final List<SavedFile.Key> keys = new ArrayList<>();

  private DerivedKeys() {}

  static List<SavedFile.Key> of(List<String> layers, Map<String, StoredProperty> properties) {
    Map<String, Map<String, StoredProperty>> byKey = new TreeMap<>();
    properties.forEach(
        (name, property) ->
            byKey.computeIfAbsent(property.key(), key -> new TreeMap<>()).put(name, property));
    DerivedKeys derived = new DerivedKeys();
    byKey.forEach(
        (key, given) ->
            layers.stream()
                .filter(key::startsWith)
                .findFirst()
                .ifPresent(layer -> derived.addKey(layer, key.substring(layer.length()), given)));
    return derived.keys;
  }

  private void addKey(String layer, String path, Map<String, StoredProperty> given) {
    Optional<StoredProperty> own = PropertyName.of(path).map(given::get);
    if (own.isPresent() && own.get().visibility() != StoredProperty.Visibility.UNLISTED) {
      addValue(layer, path, own.get());
    } else if (own.isPresent() && StoredDocument.of(path, Optional.empty()).isPresent()) {
      // The key held a whole configuration file, whose text the cache saved without its final line
      // break. Restore the break if one of the file's property values ends with one, as a YAML
      // block scalar does.
      boolean ended = given.values().stream().anyMatch(entry -> entry.text().endsWith("\n"));
      add(layer + path, own.get().text() + (ended ? "\n" : ""), own.get());
    } else {
      // The key held a whole configuration file that cannot be reconstructed from the cache. Create
      // a separate key for each of that file's properties instead.
      given.forEach(
          (name, entry) ->
              PropertyName.toPath(name, true)
                  .filter(entryPath -> entry.isListed())
                  .ifPresent(entryPath -> addValue(layer, entryPath, entry)));
    }
  }

  private void addValue(String layer, String path, StoredProperty property) {
    add(layer + path, property.text(), property);
    if (property.isLiteral() || !StoredKey.keepsValue(path, property.text())) {
      String type = property.isLiteral() ? StoredValue.LITERAL : StoredValue.VERBATIM;
      add(layer + path + "\0content-type", type, property);
    }
  }

  private void add(String key, String value, StoredProperty from) {
    keys.add(new SavedFile.Key(key, Octets.utf8(value), 0, from.modRevision(), 0));
  }
}
