package io.holdfast.formats.layers;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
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

/** Determines which layer a full key belongs to. Keys outside any layer are plain data. */
@FunctionalInterface
public interface Layers {
  /** The layers under {@code config/}, also after a tenant's prefix, as in {@code team/config/}. */
  Layers DEFAULT = key -> Layer.of(key).map(Layer::prefix);

  Layers NONE = key -> Optional.empty();

  /** Treats all keys as one layer, for keys that are named relative to their layer. */
  Layers ONE = only("");

  /**
   * Returns the layers under a key prefix such as {@code config/}, which the {@code --prefix}
   * option sets.
   */
  static Layers under(String root) {
    return key -> Layer.of(key, root).map(Layer::prefix);
  }

  /**
   * Returns a lookup that finds layers under the key prefix {@code root}, if one is given, and
   * otherwise under the default prefix {@code config/}.
   */
  static Layers of(Optional<String> root) {
    return root.map(Layers::under).orElse(NONE).or(DEFAULT);
  }

  /** Treats one folder, with its trailing slash, as the only layer. */
  static Layers only(String folder) {
    return key -> Optional.of(folder).filter(key::startsWith);
  }

  /** Returns the prefix of the layer that a key or folder is in; empty if it is in none. */
  Optional<String> prefixOf(String key);

  /**
   * Returns the prefix of the layer that a key is in, such as {@code config/shop/}; empty if it is
   * in none. The key is given as bytes, and need not be valid UTF-8.
   */
  default Optional<Octets> prefixOf(Octets key) {
    return prefixOf(key.toString()).map(Octets::utf8).filter(key::startsWith);
  }

  /** Returns a lookup that finds a key's layer in this object first, and then in {@code others}. */
  default Layers or(Layers others) {
    return key -> prefixOf(key).or(() -> others.prefixOf(key));
  }

  /**
   * Returns an identifier that is equal for the keys of a layer that are spellings of one property,
   * or elements of one list. For any other key, it is the key itself.
   */
  default String groupOf(String key) {
    return prefixOf(key)
        .flatMap(
            layer -> PropertyName.of(key.substring(layer.length())).map(one -> groupOf(layer, one)))
        .orElse(key);
  }

  /** Returns the {@linkplain #groupOf(String) group} of the keys that set a property in a layer. */
  static String groupOf(String layer, String property) {
    return layer + Dialect.SPRING.visible(ListNames.root(ProfileNames.plain(property)));
  }

  /** Groups keys by layer, named relative to it. Keys outside any layer are omitted. */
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

  /**
   * Returns the pairs of keys whose write order decides a property, in all layers. The keys in the
   * result have their full names.
   */
  default List<Overlap> overlaps(Map<Octets, StoredValue> keys) {
    List<Overlap> all = new ArrayList<>();
    split(keys)
        .forEach((prefix, layer) -> Overlaps.of(layer).forEach(one -> all.add(one.in(prefix))));
    return all;
  }

  /**
   * Returns the keys that set the same property as another key of their layer with equal
   * precedence, such as {@code a.b} and {@code a/b}.
   */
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
