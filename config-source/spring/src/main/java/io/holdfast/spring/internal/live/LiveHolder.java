package io.holdfast.spring.internal.live;

import io.holdfast.config.Live;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The Spring implementation of {@link Live}, whose value is replaced atomically. Thread-safe. */
final class LiveHolder<T> implements Live<T> {

  private final StorePropertySource source;
  private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();
  private volatile T value;
  private volatile long revision;
  private volatile List<StartupRead> readAtStartup = List.of();

  LiveHolder(StorePropertySource source, T value) {
    this.source = source;
    this.value = value;
  }

  @Override
  public T get() {
    if (source.lookups.isStartupCode()) {
      readAtStartup = List.of(new StartupRead("Live.get() without onChange()", source.current()));
    }
    return value;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public void onChange(Consumer<T> observer) {
    listeners.add(Objects.requireNonNull(observer));
  }

  List<StartupRead> startupReads() {
    return listeners.isEmpty() ? readAtStartup : List.of();
  }

  /** Replaces the value, or returns false if the new one is equal. */
  boolean set(T next, long nextRevision) {
    if (Fields.same(value, next)) {
      return false;
    }
    value = next;
    revision = nextRevision;
    return true;
  }

  /** Returns one task per listener, which calls it with the current value. */
  List<Runnable> notifications() {
    T current = value;
    return listeners.stream().<Runnable>map(listener -> () -> listener.accept(current)).toList();
  }
}
