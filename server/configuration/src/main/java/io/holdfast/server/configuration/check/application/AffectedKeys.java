package io.holdfast.server.configuration.check.application;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Checks a write without reading whole layers. It reads only the keys that set the written
 * properties, the keys that refer to those properties, and the keys that any of these refer to.
 *
 * <p>It never refuses a write; what it cannot accept gets the full check. Each object is used once.
 */
public final class AffectedKeys {
  /** The maximum number of ranges to read. Beyond it, reading whole layers is cheaper. */
  private static final int READS_MAX = 1_000;

  /**
   * Appended to a key, this byte ends a range that holds only the key and its content type's key.
   */
  private static final Octets AFTER_TYPE = Octets.of(new byte[] {1});

  private final SortedMap<Octets, StoredValue> values = new TreeMap<>();
  private final Application before;
  private final List<LayerIndex> indexes;
  private final Function<List<KeyRange>, SortedMap<Octets, StoredValue>> store;
  private final Set<KeyRange> read = new HashSet<>();
  private final SetMultimap<String, String> references = HashMultimap.create();
  private final SetMultimap<String, String> referrers = HashMultimap.create();
  private boolean opaque;

  /**
   * Creates a check for the layers of one list of profiles.
   *
   * @param unread the layers that the caller may not read
   * @param indexes the indexes of the readable layers, current at the revision that {@code store}
   *     reads
   */
  public AffectedKeys(
      ApplicationKeys place,
      Set<String> unread,
      List<LayerIndex> indexes,
      Function<List<KeyRange>, SortedMap<Octets, StoredValue>> store) {
    this.before =
        new Application(place, values, new Application.Context(unread::contains, claim -> false));
    this.indexes = indexes;
    this.store = store;
    this.opaque = indexes.stream().anyMatch(LayerIndex::isOpaque);
  }

  /**
   * Whether a write is certainly valid, and causes no warning that its response would include.
   * False means that whole layers have to be checked.
   *
   * @param write each key's new value, or empty for a deletion
   * @param revision the revision of the write
   * @throws WorkMeter.Exceeded if the write affects many keys
   */
  public boolean accept(
      Map<Octets, Optional<StoredValue>> write, long revision, List<ApplicationRule> rules) {
    SortedMap<Octets, StoredValue> puts = new TreeMap<>();
    write.forEach((key, value) -> value.ifPresent(one -> puts.put(key, one.at(revision))));
    Set<String> roots = load(rangesOf(write.keySet()));
    roots.addAll(link(puts));
    Set<String> ofDefaults = new HashSet<>();
    for (ApplicationRule rule : rules) {
      rule.version().rootsInDefaults().ifPresentOrElse(ofDefaults::addAll, () -> opaque = true);
    }
    if (opaque) {
      return false;
    }
    follow(roots, this::referrersOf, referrers);
    // Fall back to the full check if a default value in a schema refers to an affected property,
    // because such references are not indexed.
    if (!Collections.disjoint(roots, ofDefaults)) {
      return false;
    }
    roots.addAll(ofDefaults);
    follow(roots, this::keysOf, references);
    Set<Octets> changed = new HashSet<>(write.keySet());
    changed.removeIf(key -> !values.containsKey(key) && !puts.containsKey(key));
    Application after =
        before.with(Maps.transformValues(write, value -> value.map(one -> one.at(revision))));
    return rules.stream().allMatch(rule -> rule.acceptsAmong(before, after, changed));
  }

  /**
   * Adds to {@code roots} all property names that {@code links} leads to, transitively, and reads
   * their keys. A root is a property name without list indexes.
   */
  private void follow(
      Set<String> roots, Function<String, List<KeyRange>> keys, SetMultimap<String, String> links) {
    Deque<String> open = new ArrayDeque<>(roots);
    while (!open.isEmpty()) {
      String root = open.pop();
      load(keys.apply(root));
      links.get(root).stream().filter(roots::add).forEach(open::add);
    }
  }

  private List<KeyRange> referrersOf(String root) {
    List<KeyRange> ranges = new ArrayList<>();
    indexes.forEach(index -> ranges.addAll(rangesOf(index.referrersOf(root))));
    return ranges;
  }

  private List<KeyRange> keysOf(String root) {
    List<KeyRange> ranges = new ArrayList<>();
    for (LayerIndex index : indexes) {
      ranges.addAll(rangesOf(index.unusualKeysOf(root)));
      for (String path : KeyLinks.pathsOf(root)) {
        ranges.add(rangeOf(Octets.utf8(index.layer() + path)));
        ranges.add(KeyRange.prefix(index.layer() + path + "["));
      }
    }
    return ranges;
  }

  private static List<KeyRange> rangesOf(Collection<Octets> keys) {
    List<KeyRange> ranges = new ArrayList<>(keys.size());
    keys.forEach(key -> ranges.add(rangeOf(key)));
    return ranges;
  }

  private static KeyRange rangeOf(Octets key) {
    return KeyRange.of(key.toByteArray(), key.concat(AFTER_TYPE).toByteArray());
  }

  /**
   * Reads the ranges that are not loaded yet, and returns the names, without list indexes, of the
   * properties that their keys set.
   */
  private Set<String> load(List<KeyRange> ranges) {
    ranges.removeIf(range -> !read.add(range));
    if (read.size() > READS_MAX) {
      throw WorkMeter.exceeded();
    }
    SortedMap<Octets, StoredValue> found = store.apply(ranges);
    values.putAll(found);
    return link(found);
  }

  private Set<String> link(SortedMap<Octets, StoredValue> keys) {
    Application stored = before.withValues(keys);
    Set<String> roots = new HashSet<>();
    for (Octets key : keys.keySet()) {
      KeyLinks links = new KeyLinks(stored, key);
      opaque |= links.isOpaque();
      roots.addAll(links.references().keySet());
      links
          .references()
          .forEach(
              (root, referred) -> {
                references.putAll(root, referred);
                referred.forEach(one -> referrers.put(one, root));
              });
    }
    return roots;
  }
}
