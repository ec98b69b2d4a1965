package io.holdfast.server.configuration.check.application;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.Dependencies;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * An index from a property name to the keys of one layer that set it or refer to it with {@code
 * ${...}}. Thread-safe.
 *
 * <p>It holds no values. It also omits the keys that can be derived from the property's name, such
 * as {@code db.url} or {@code db/url} for the property {@code db.url}. Entries are never removed,
 * so a lookup may also return keys that no longer set the property. It never misses a key that has
 * been added.
 */
public final class LayerIndex {
  private static final long KEY_BYTES = 100;
  private static final long ROOT_BYTES = 250;

  private final String layer;
  private final Dependencies dependencies = new Dependencies();
  private final SetMultimap<String, Octets> referrers = multimap();

  /**
   * Maps a property name, without list indexes, to the keys that set it but cannot be derived from
   * that name. For the property {@code db.url}, these are keys other than {@code db.url} and {@code
   * db/url}.
   */
  private final SetMultimap<String, Octets> unusual = multimap();

  /** For each key that holds a document, the sorted hash codes of the property names in it. */
  private final Map<Octets, int[]> documents = new HashMap<>();

  private boolean opaque;
  private long storedBytes;
  private long heapBytes;

  public LayerIndex(String layer) {
    this.layer = layer;
  }

  private static SetMultimap<String, Octets> multimap() {
    return MultimapBuilder.hashKeys(0).hashSetValues(1).build();
  }

  /**
   * Adds some or all keys of the layer. If the work limit is exceeded, the index is unchanged.
   *
   * @param bytes their size in the store
   */
  public void add(Application stored, long bytes) {
    Dependencies found = stored.dependenciesOf(layer);
    Map<Octets, KeyLinks> links = new HashMap<>();
    stored.valuesOf(layer).keySet().forEach(key -> links.put(key, new KeyLinks(stored, key)));
    synchronized (this) {
      dependencies.addAll(found);
      links.forEach((key, one) -> add(key, one, found.isDocument(key.toString())));
      storedBytes += bytes;
    }
  }

  private void add(Octets key, KeyLinks links, boolean isDocument) {
    opaque |= links.isOpaque();
    links.references().values().forEach(roots -> roots.forEach(root -> put(referrers, root, key)));
    if (isDocument) {
      int[] known = documents.getOrDefault(key, new int[0]);
      IntStream added = links.references().keySet().stream().mapToInt(String::hashCode);
      int[] all = IntStream.concat(Arrays.stream(known), added).sorted().distinct().toArray();
      heapBytes += (long) Integer.BYTES * (all.length - known.length);
      heapBytes += documents.put(key, all) == null ? KEY_BYTES + key.length() : 0;
      return;
    }
    String path = ListNames.root(key.toString().substring(layer.length()));
    for (String root : links.references().keySet()) {
      if (!KeyLinks.pathsOf(root).contains(path)) {
        put(unusual, root, key);
      }
    }
  }

  private void put(SetMultimap<String, Octets> keys, String root, Octets key) {
    heapBytes += keys.containsKey(root) ? 0 : ROOT_BYTES + 2L * root.length();
    heapBytes += keys.put(root, key) ? KEY_BYTES + key.length() : 0;
  }

  String layer() {
    return layer;
  }

  public Dependencies dependencies() {
    return dependencies;
  }

  synchronized List<Octets> referrersOf(String root) {
    return List.copyOf(referrers.get(root));
  }

  /**
   * Returns the keys that may set a property, other than those at its {@linkplain KeyLinks#pathsOf
   * usual paths}. {@code root} is the property's name without list indexes.
   */
  synchronized List<Octets> unusualKeysOf(String root) {
    WorkMeter.spend(KEY_BYTES * documents.size());
    List<Octets> keys = new ArrayList<>(unusual.get(root));
    documents.forEach(
        (key, hashes) -> {
          if (Arrays.binarySearch(hashes, root.hashCode()) >= 0) {
            keys.add(key);
          }
        });
    return keys;
  }

  /**
   * Whether the index is incomplete, because the layer has a key for which it could not be
   * determined which properties it sets or refers to.
   */
  synchronized boolean isOpaque() {
    return opaque;
  }

  /** Returns an upper bound of the layer's size in the store. */
  public synchronized long storedBytes() {
    return storedBytes;
  }

  /** Returns an estimate of the index's heap size. */
  public synchronized long heapBytes() {
    return 4 * ROOT_BYTES + heapBytes + dependencies.heapBytes();
  }
}
