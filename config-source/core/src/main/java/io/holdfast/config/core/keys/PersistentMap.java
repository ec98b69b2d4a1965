package io.holdfast.config.core.keys;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * An immutable map whose modified copies cost time proportional to the change. Its entries are
 * split into many small maps, and a copy shares all that the change does not touch.
 */
public final class PersistentMap<V> extends AbstractMap<String, V> {
  /**
   * The number of small maps, a power of two. With 100,000 entries, a change copies about a
   * hundred.
   */
  private static final int PARTS = 1024;

  /**
   * The small maps are held in lists of this many. A copy shares each list that it does not change,
   * so {@link #differences} can skip all its maps at once.
   */
  private static final int GROUP = 32;

  private final List<List<Map<String, V>>> groups;
  private final int size;

  /** Identifies this map without keeping its entries in memory. */
  private final Object identity = new Object();

  /**
   * The map that this one was copied from, and the keys changed in the copy, so that {@link
   * #differences} need not search for them. Empty if many keys changed.
   */
  private final Optional<Step> step;

  private record Step(Object origin, List<String> changed) {}

  private PersistentMap(List<List<Map<String, V>>> groups, int size, Optional<Step> step) {
    this.step = step;
    this.groups = groups;
    this.size = size;
  }

  static <V> PersistentMap<V> empty() {
    return new PersistentMap<>(
        Collections.nCopies(PARTS / GROUP, Collections.nCopies(GROUP, Map.of())),
        0,
        Optional.empty());
  }

  /** Returns a copy with these changes applied. An empty value removes its key. */
  PersistentMap<V> with(Map<String, Optional<V>> changes) {
    List<List<Map<String, V>>> copy = new ArrayList<>(groups);
    Set<Integer> owned = new HashSet<>();
    int newSize = size;
    for (Map.Entry<String, Optional<V>> change : changes.entrySet()) {
      int part = partOf(change.getKey());
      if (owned.add(part)) {
        List<Map<String, V>> group = new ArrayList<>(copy.get(part / GROUP));
        group.set(part % GROUP, new HashMap<>(part(part)));
        copy.set(part / GROUP, group);
      }
      Map<String, V> entries = copy.get(part / GROUP).get(part % GROUP);
      newSize -= entries.size();
      change
          .getValue()
          .ifPresentOrElse(
              value -> entries.put(change.getKey(), value), () -> entries.remove(change.getKey()));
      newSize += entries.size();
    }
    return new PersistentMap<>(copy, newSize, stepOf(changes));
  }

  private Optional<Step> stepOf(Map<String, Optional<V>> changes) {
    if (changes.size() > PARTS) {
      return Optional.empty();
    }
    List<String> changed = new ArrayList<>();
    changes.forEach(
        (key, value) -> {
          if (!Objects.equals(get(key), value.orElse(null))) {
            changed.add(key);
          }
        });
    return Optional.of(new Step(identity, changed));
  }

  /**
   * Returns the keys whose values differ between the two maps. It is fast if one is a copy of the
   * other, because the small maps that they share are skipped.
   */
  Set<String> differences(PersistentMap<V> other) {
    if (other.step.isPresent() && other.step.get().origin().equals(identity)) {
      return new HashSet<>(other.step.get().changed());
    }
    Set<String> keys = new HashSet<>();
    for (int group = 0; group < groups.size(); group++) {
      if (!groups.get(group).equals(other.groups.get(group))) {
        for (int part = group * GROUP; part < (group + 1) * GROUP; part++) {
          Map<String, V> mine = part(part);
          Map<String, V> theirs = other.part(part);
          if (!mine.equals(theirs)) {
            Stream.concat(mine.keySet().stream(), theirs.keySet().stream())
                .filter(key -> !Objects.equals(mine.get(key), theirs.get(key)))
                .forEach(keys::add);
          }
        }
      }
    }
    return keys;
  }

  private Map<String, V> part(int number) {
    return groups.get(number / GROUP).get(number % GROUP);
  }

  private static int partOf(Object key) {
    int hash = key.hashCode();
    // Mix in the hash's high bits when choosing the sub-map for a key. If only the low bits chose
    // it, all keys of a sub-map would have the same low bits, and collide in its buckets.
    return (hash ^ (hash >>> 10) ^ (hash >>> 20)) & (PARTS - 1);
  }

  @Override
  public V get(Object key) {
    return part(partOf(key)).get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return part(partOf(key)).containsKey(key);
  }

  @Override
  public int size() {
    return size;
  }

  /** Several times as fast as an iteration over the {@link #entrySet}. */
  @Override
  public void forEach(BiConsumer<? super String, ? super V> action) {
    for (List<Map<String, V>> group : groups) {
      for (Map<String, V> part : group) {
        if (!part.isEmpty()) {
          part.forEach(action);
        }
      }
    }
  }

  @Override
  public Set<Map.Entry<String, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, V>> iterator() {
        if (size == 0) {
          return Collections.emptyIterator();
        }
        return groups.stream()
            .flatMap(List::stream)
            .flatMap(part -> Collections.unmodifiableMap(part).entrySet().stream())
            .iterator();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }
}
