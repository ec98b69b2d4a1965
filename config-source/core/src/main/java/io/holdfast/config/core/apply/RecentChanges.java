package io.holdfast.config.core.apply;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The most recently changed properties, whose states health checks and reports show. Thread-safe.
 *
 * @param <T> the data that an adapter records for each
 */
public final class RecentChanges<T> {
  public static final int MAX = 100;

  private final Map<String, T> notes = new LinkedHashMap<>();

  public synchronized void add(String name, T note) {
    notes.remove(name);
    notes.put(name, note);
    if (notes.size() > MAX) {
      notes.remove(notes.keySet().iterator().next());
    }
  }

  /**
   * Removes the property {@code name} if its recorded data still equals {@code note}. A property
   * that was recorded again with other data stays.
   */
  public synchronized void remove(String name, T note) {
    notes.remove(name, note);
  }

  /** Returns a copy, sorted by name. */
  public synchronized Map<String, T> all() {
    return new TreeMap<>(notes);
  }
}
