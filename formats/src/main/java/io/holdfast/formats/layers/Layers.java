package io.holdfast.formats.layers;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Overlaps.Overlap;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Tells which whole keys form a layer. The others are plain data. */
@FunctionalInterface
public interface Layers {
  /** The layers under {@code config/}, which may follow a tenant's prefix. */
  Layers DEFAULT = key -> Layer.of(key).map(Layer::prefix);

  Layers NONE = key -> Optional.empty();

  /** For keys that are named within their one layer. */
  Layers ONE = only("");

  /** The layers under a root, as given by {@code --prefix}. */
  static Layers under(String root) {
    return key -> Layer.of(key, root).map(Layer::prefix);
  }

  /** Those under a root if one is given, and the default ones. */
  static Layers of(Optional<String> root) {
    return root.map(Layers::under).orElse(NONE).or(DEFAULT);
  }

  /** One folder, with its slash, is a layer. */
  static Layers only(String folder) {
    return key -> Optional.of(folder).filter(key::startsWith);
  }

  /** What the keys of the layer of a key or folder start with. */
  Optional<String> prefixOf(String key);

  /** The same for a key whose name may not be text. */
  default Optional<Octets> prefixOf(Octets key) {
    return prefixOf(key.toString()).map(Octets::utf8).filter(key::startsWith);
  }

  /** Asks the others about a key that is in none of these layers. */
  default Layers or(Layers others) {
    return key -> prefixOf(key).or(() -> others.prefixOf(key));
  }

  /** The keys of each layer by their names within it. Plain keys are left out. */
  default SortedMap<Octets, Map<Octets, StoredValue>> split(Map<Octets, StoredValue> keys) {
    SortedMap<Octets, Map<Octets, StoredValue>> layers = new TreeMap<>();
    keys.forEach(
        (key, held) ->
            prefixOf(key)
                .ifPresent(
                    prefix ->
                        layers
                            .computeIfAbsent(prefix, first -> new TreeMap<>())
                            .put(key.dropFirst(prefix.length()), held)));
    return layers;
  }

  /** The {@link Overlaps} of all layers, by whole keys. */
  default List<Overlap> overlaps(Map<Octets, StoredValue> keys) {
    List<Overlap> all = new ArrayList<>();
    split(keys)
        .forEach((prefix, layer) -> Overlaps.of(layer).forEach(one -> all.add(one.in(prefix))));
    return all;
  }

  /** The keys that are among any {@link Overlaps#rivals}. */
  default Set<Octets> contested(Map<Octets, StoredValue> keys) {
    Set<Octets> all = new HashSet<>();
    split(keys)
        .forEach(
            (prefix, layer) ->
                WorkMeter.part(() -> Overlaps.rivals(layer))
                    .forEach(one -> one.keys().forEach(name -> all.add(prefix.concat(name)))));
    return all;
  }
}
