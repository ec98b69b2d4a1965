package io.holdfast.server.auth;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterators;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.ToLongFunction;

/**
 * An immutable map of users or roles, in the order of their names, which knows their total size. A
 * change copies two arrays of references, and looks at no other entry.
 */
final class ByName<T> extends AbstractMap<String, T> {
  private final List<String> names;
  private final List<T> items;
  private final ToLongFunction<T> size;
  private final long bytes;

  private ByName(List<String> names, List<T> items, ToLongFunction<T> size, long bytes) {
    this.names = names;
    this.items = items;
    this.size = size;
    this.bytes = bytes;
  }

  /** Copies a map that is in the natural order of its keys. */
  static <T> ByName<T> of(SortedMap<String, T> all, ToLongFunction<T> size) {
    return new ByName<>(
        new ArrayList<>(all.keySet()),
        new ArrayList<>(all.values()),
        size,
        all.values().stream().mapToLong(size).sum());
  }

  long bytes() {
    return bytes;
  }

  /** Returns a copy in which an item is added or replaced. */
  ByName<T> with(String name, T item) {
    int at = indexOf(name);
    List<T> changed = new ArrayList<>(items);
    long total = bytes + size.applyAsLong(item);
    if (at >= 0) {
      return new ByName<>(names, changed, size, total - size.applyAsLong(changed.set(at, item)));
    }
    List<String> more = new ArrayList<>(names);
    more.add(~at, name);
    changed.add(~at, item);
    return new ByName<>(more, changed, size, total);
  }

  /** Returns a copy without an item, which must exist. */
  ByName<T> without(String name) {
    int at = indexOf(name);
    List<String> fewer = new ArrayList<>(names);
    List<T> changed = new ArrayList<>(items);
    fewer.remove(at);
    return new ByName<>(fewer, changed, size, bytes - size.applyAsLong(changed.remove(at)));
  }

  private int indexOf(Object name) {
    return name instanceof String text ? Collections.binarySearch(names, text) : -1;
  }

  @Override
  public T get(Object name) {
    int at = indexOf(name);
    return at < 0 ? null : items.get(at);
  }

  @Override
  public boolean containsKey(Object name) {
    return indexOf(name) >= 0;
  }

  @Override
  public Set<String> keySet() {
    return ImmutableSet.copyOf(names);
  }

  @Override
  public List<T> values() {
    return Collections.unmodifiableList(items);
  }

  @Override
  public Set<Map.Entry<String, T>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, T>> iterator() {
        return Iterators.transform(
            Collections.unmodifiableList(names).iterator(), name -> Map.entry(name, get(name)));
      }

      @Override
      public int size() {
        return names.size();
      }

      @Override
      public Spliterator<Map.Entry<String, T>> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
      }
    };
  }
}
