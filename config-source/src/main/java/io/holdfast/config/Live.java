package io.holdfast.config;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A value of the configuration that is always the present one, converted once for each change.
 *
 * <pre>{@code
 * @Inject @LiveConfig(name = "pool.size", defaultValue = "10") Live<Integer> poolSize;
 * @Inject @LiveConfig Live<ServerSettings> server;    // a @ConfigMapping
 * }</pre>
 *
 * <p>Can be injected wherever a bean can: also into a constructor. A value that cannot be converted
 * keeps the one before in force. Thread-safe.
 *
 * @param <T> what the text is converted to, as for any {@code @ConfigProperty}
 */
public interface Live<T> extends Supplier<T> {
  /** The value that is in force. */
  @Override
  T get();

  /** The revision of the store that changed it last; 0 if none has since the start. */
  long revision();

  /**
   * Has somebody told of each new value, in order, on a thread that may be kept busy; for as long
   * as this holder is in use. Of values that come while it is busy, the last one is told.
   */
  void onChange(Consumer<T> observer);
}
