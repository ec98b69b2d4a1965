package io.holdfast.config;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A configuration value that is always current. It is converted once for each change.
 *
 * <pre>{@code
 * @Inject @LiveConfig(name = "pool.size", defaultValue = "10") Live<Integer> poolSize;
 * @Inject @LiveConfig Live<ServerSettings> server;    // a @ConfigMapping
 * }</pre>
 *
 * <p>Can be injected wherever a bean can, including constructors. If a new value cannot be
 * converted, the previous one stays in effect. With Spring Boot, use {@code @LiveValue} or a
 * {@code @ConfigurationProperties} type. Thread-safe.
 *
 * @param <T> the type to convert to, as for any {@code @ConfigProperty}
 */
public interface Live<T> extends Supplier<T> {
  /** Returns the current value. */
  @Override
  T get();

  /** Returns the store revision of the last change; 0 if there was none since startup. */
  long revision();

  /**
   * Registers a listener that is called with each new value, in order, for as long as this object
   * is in use. The listener may block; of the values that arrive meanwhile, it receives the last.
   */
  void onChange(Consumer<T> observer);
}
