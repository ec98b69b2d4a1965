package io.holdfast.config;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Records the store properties that are looked up while a value is computed, including those in
 * {@code ${...}} expressions and in other profiles. Not intended for applications.
 *
 * @param <T> the type of the value
 * @param result the computed value
 * @param names the properties that were looked up, including missing ones
 */
public record PropertyLookups<T>(T result, Set<String> names) {
  private static final ThreadLocal<Set<String>> CURRENT = new ThreadLocal<>();

  /** The number of recordings in progress. While it is zero, lookups skip the thread-local. */
  private static final AtomicInteger WATCHED = new AtomicInteger();

  /** Calls {@code making} on the current thread and records its lookups. */
  public static <T> PropertyLookups<T> during(Supplier<T> making) {
    Set<String> outer = CURRENT.get();
    Set<String> names = new HashSet<>();
    CURRENT.set(names);
    WATCHED.incrementAndGet();
    try {
      return new PropertyLookups<>(making.get(), names);
    } finally {
      WATCHED.decrementAndGet();
      if (outer == null) {
        CURRENT.remove();
      } else {
        outer.addAll(names);
        CURRENT.set(outer);
      }
    }
  }

  static <T> T unrecorded(Supplier<T> lookups) {
    Set<String> outer = CURRENT.get();
    CURRENT.remove();
    try {
      return lookups.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  static void note(String name) {
    if (WATCHED.get() > 0) {
      Set<String> names = CURRENT.get();
      if (names != null) {
        names.add(name);
      }
    }
  }
}
