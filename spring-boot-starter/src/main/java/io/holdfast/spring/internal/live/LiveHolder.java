package io.holdfast.spring.internal.live;

import io.holdfast.config.Live;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A value that is replaced as a whole. Thread-safe. */
final class LiveHolder<T> implements Live<T> {
  private static final System.Logger LOG = System.getLogger(LiveHolder.class.getName());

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

  /** Returns false if the value is the same. */
  boolean set(T next, long nextRevision) {
    if (Fields.same(value, next)) {
      return false;
    }
    value = next;
    revision = nextRevision;
    return true;
  }

  void notifyListeners() {
    T current = value;
    for (Consumer<T> listener : listeners) {
      try {
        listener.accept(current);
      } catch (RuntimeException failure) {
        LOG.log(
            System.Logger.Level.WARNING,
            "a listener of a Live threw an exception; the change was applied",
            failure);
      }
    }
  }
}
