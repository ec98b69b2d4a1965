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
 * <p>Applies to lookups through {@code Config}, {@code Provider} and {@code Supplier}. A nested pin
 * has no effect. Close the pin on the thread that took it.
 */
public final class ConfigPin implements AutoCloseable {
  private static final ThreadLocal<ConfigPin> CURRENT = new ThreadLocal<>();

  /** The number of open pins on all threads. While it is zero, lookups skip the thread-local. */
  private static final AtomicInteger TAKEN = new AtomicInteger();

  private final ConfigPin outer;

  /** The snapshot of each store at this thread's first lookup in it. */
  private final Map<LiveStore, ConfigSnapshot> snapshots;

  private ConfigPin(ConfigPin outer, Map<LiveStore, ConfigSnapshot> snapshots) {
    this.outer = outer;
    this.snapshots = snapshots;
  }

  /** Pins the current thread until the pin is closed. */
  public static ConfigPin take() {
    ConfigPin outer = CURRENT.get();
    return enter(outer == null ? new HashMap<>() : outer.snapshots);
  }

  /** Pins the current thread to the given snapshots, overriding any pin that it already has. */
  static ConfigPin at(Map<LiveStore, ConfigSnapshot> snapshots) {
    return enter(new HashMap<>(snapshots));
  }

  private static ConfigPin enter(Map<LiveStore, ConfigSnapshot> snapshots) {
    ConfigPin pin = new ConfigPin(CURRENT.get(), snapshots);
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
