package io.holdfast.server.mvcc;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Finds the items whose key prefixes overlap a range, without looking at the others. A prefix ends
 * with a slash or a comma; any other text stands for one key. Any thread may read the index, but
 * only one at a time may change it.
 */
public final class PrefixIndex<T> {
  private final NavigableMap<byte[], List<T>> byPrefix =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  public PrefixIndex() {}

  public PrefixIndex(Collection<T> items, Function<T, List<String>> prefixes) {
    items.forEach(item -> prefixes.apply(item).forEach(prefix -> add(prefix, item)));
  }

  public void add(String prefix, T item) {
    byPrefix
        .computeIfAbsent(Key.of(prefix).bytes(), first -> new CopyOnWriteArrayList<>())
        .add(item);
  }

  /** Undoes one {@link #add}. */
  public void remove(String prefix, T item) {
    byte[] key = Key.of(prefix).bytes();
    byPrefix.get(key).remove(item);
    byPrefix.remove(key, List.of());
  }

  public List<T> itemsOf(byte[] prefix) {
    return byPrefix.getOrDefault(prefix, List.of());
  }

  /**
   * Returns the items that have a key prefix that overlaps the range. An item with several such
   * prefixes appears once for each.
   */
  public List<T> overlapping(KeyRange keys) {
    List<T> found = new ArrayList<>();
    prefixesOf(keys).forEach(prefix -> found.addAll(itemsOf(prefix)));
    return found;
  }

  /** Returns the indexed prefixes that match at least one key of the range, in ascending order. */
  public Iterable<byte[]> prefixesOf(KeyRange keys) {
    if (byPrefix.isEmpty() || keys.isEmpty()) {
      return List.of();
    }
    if (keys.isSingle()) {
      return prefixesOf(keys.start());
    }
    NavigableMap<byte[], List<T>> later = byPrefix.tailMap(keys.start(), false);
    return Iterables.concat(
        prefixesOf(keys.start()),
        (keys.isOpenEnded() ? later : later.headMap(keys.end(), false)).keySet());
  }

  /**
   * Returns the indexed prefixes of a key, shortest first. They all sort at or before the key, so
   * the search walks backward from it. At an entry that is not a prefix of the key, it jumps back
   * to the part that the two share, because no longer prefix can remain.
   */
  public List<byte[]> prefixesOf(byte[] key) {
    List<byte[]> found = new ArrayList<>();
    byte[] below = byPrefix.floorKey(key);
    while (below != null) {
      int common = Arrays.mismatch(below, key);
      if (common >= 0 && common < below.length) {
        below = byPrefix.floorKey(Arrays.copyOf(key, common));
        continue;
      }
      if (common <= 0 || below[common - 1] == '/' || below[common - 1] == ',') {
        found.add(below);
      }
      below = byPrefix.lowerKey(below);
    }
    Collections.reverse(found);
    return found;
  }
}
