package io.holdfast.config;

import io.holdfast.config.core.LiveStore;
import io.holdfast.config.core.keys.ConfigSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Pins the current thread to one revision of the configuration, so that it reads consistent values
 * despite concurrent changes.
 *
 * <pre>{@code
 * try (ConfigPin pin = ConfigPin.take()) {
 *   connect(config.getValue("db.url", String.class), config.getValue("db.user", String.class));
 * }
 * }</pre>
 *
 * <p>Applies to lookups through {@code Config}, {@code Provider} and {@code Supplier}, and to the
 * calls of a {@code @ConfigMapping}. A nested pin has no effect. Close the pin on the thread that
 * took it.
 */
public final class ConfigPin implements AutoCloseable {
  private static final ThreadLocal<ConfigPin> CURRENT = new ThreadLocal<>();

  /** The number of open pins on all threads. While it is zero, lookups skip the thread-local. */
  private static final AtomicInteger TAKEN = new AtomicInteger();

  private final ConfigPin outer;

  /** The snapshot of each store at this thread's first lookup in it. */
  private final Map<LiveStore, ConfigSnapshot> snapshots;

  /** The version of each config mapping that belongs to these snapshots. */
  private final Map<Object, Object> kept;

  private ConfigPin(
      ConfigPin outer, Map<LiveStore, ConfigSnapshot> snapshots, Map<Object, Object> kept) {
    this.outer = outer;
    this.snapshots = snapshots;
    this.kept = kept;
  }

  /** Pins the current thread until the pin is closed. */
  public static ConfigPin take() {
    ConfigPin outer = CURRENT.get();
    return outer == null
        ? enter(new HashMap<>(), new HashMap<>())
        : enter(outer.snapshots, outer.kept);
  }

  /** Pins the current thread to the given snapshots, overriding any pin that it already has. */
  static ConfigPin at(Map<LiveStore, ConfigSnapshot> snapshots) {
    return enter(new HashMap<>(snapshots), new HashMap<>());
  }

  private static ConfigPin enter(
      Map<LiveStore, ConfigSnapshot> snapshots, Map<Object, Object> kept) {
    ConfigPin pin = new ConfigPin(CURRENT.get(), snapshots, kept);
    CURRENT.set(pin);
    TAKEN.incrementAndGet();
    return pin;
  }

  @Override
  public void close() {
    if (CURRENT.get() == this) {
      if (outer == null) {
        CURRENT.remove();
      } else {
        CURRENT.set(outer);
      }
      TAKEN.decrementAndGet();
    }
  }

  /** Returns the mappings that this thread is pinned to, or null if it has no pin. */
  static Map<Object, Object> kept() {
    ConfigPin pin = TAKEN.get() > 0 ? CURRENT.get() : null;
    return pin == null ? null : pin.kept;
  }

  /** Returns the snapshot that this thread is pinned to, or null if it has no pin. */
  static ConfigSnapshot snapshotOf(MicroProfileStore store) {
    if (TAKEN.get() > 0) {
      ConfigPin pin = CURRENT.get();
      if (pin != null) {
        return pin.snapshots.computeIfAbsent(store, first -> store.visible());
      }
    }
    return null;
  }
}
