package io.holdfast.server.service;

import com.google.common.collect.Iterables;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The services and hooks that server features have registered with a member, by type. Filled before
 * the member starts. Thread-safe.
 */
public final class Extensions {
  private final Map<Class<?>, List<?>> byType = new ConcurrentHashMap<>();

  public <T> void add(Class<T> type, T extension) {
    listOf(type).add(extension);
  }

  /** Returns the extensions of a type in the order of registration. The list is a live view. */
  public <T> List<T> all(Class<T> type) {
    return Collections.unmodifiableList(listOf(type));
  }

  /** Returns the only extension of a type. */
  public <T> T get(Class<T> type) {
    return Iterables.getOnlyElement(listOf(type));
  }

  /** Returns the first extension of a type, if there is one. */
  public <T> Optional<T> find(Class<T> type) {
    return listOf(type).stream().findFirst();
  }

  @SuppressWarnings("unchecked") // Each list holds only instances of its key.
  private <T> List<T> listOf(Class<T> type) {
    return (List<T>) byType.computeIfAbsent(type, first -> new CopyOnWriteArrayList<>());
  }
}
