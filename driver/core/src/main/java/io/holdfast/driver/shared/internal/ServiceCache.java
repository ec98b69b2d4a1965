package io.holdfast.driver.shared.internal;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Lets service discovery save the last known service instances in the application's local cache,
 * and read them while the store is unreachable. It uses only the JDK's types, because the
 * ConfigSource has its own shaded copy of the driver. Thread-safe.
 */
public final class ServiceCache {
  private volatile Function<String, Optional<String>> reader = name -> Optional.empty();
  private volatile BiConsumer<String, String> writer = (name, text) -> {};

  /** Returns the connection's cache, which keeps nothing until {@link #use} is called. */
  public static ServiceCache of(Connection connection) {
    try {
      return connection.unwrap(ServiceCache.class);
    } catch (HoldfastException otherDriver) {
      return new ServiceCache();
    }
  }

  public void use(Function<String, Optional<String>> reader, BiConsumer<String, String> writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /** Returns the text that was last saved under a name, possibly by another process. */
  public Optional<String> read(String name) {
    return reader.apply(name);
  }

  /** Saves a text under a name in the application's local cache, in the background. */
  public void write(String name, String text) {
    writer.accept(name, text);
  }
}
