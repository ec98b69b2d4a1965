package io.holdfast.benchmarks;

import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;

/**
 * The operations that the comparison needs from a client. Implementations access everything that
 * they read, because some clients copy it only then.
 */
interface ComparedClient extends AutoCloseable {
  CompletionStage<?> put(String key);

  CompletionStage<?> get(String key);

  /** Reads 100 keys from {@code key} on. */
  CompletionStage<?> range(String key);

  /** Like {@link #put}, but waits for the response in the client's usual way. */
  void putAndWait(String key) throws Exception;

  /** Like {@link #get}, but waits for the response. */
  void getAndWait(String key) throws Exception;

  /** Like {@link #range}, but waits for the response. */
  void rangeAndWait(String key) throws Exception;

  /**
   * Watches the keys that begin with {@code prefix}.
   *
   * @param revision the first revision to deliver; 0 for changes from now on
   * @param events receives the number of events in each notification
   * @return a handle that closes the watch
   */
  AutoCloseable watch(String prefix, long revision, IntConsumer events);

  @Override
  void close();
}
