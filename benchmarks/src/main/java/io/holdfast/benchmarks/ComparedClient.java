package io.holdfast.benchmarks;

import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;

/**
 * What a comparison asks of a client. Whatever is read is looked at: some clients copy it only
 * then.
 */
interface ComparedClient extends AutoCloseable {
  CompletionStage<?> put(String key);

  CompletionStage<?> get(String key);

  /** Reads 100 keys from {@code key} on. */
  CompletionStage<?> range(String key);

  /** As {@link #put}, but comes back with the answer, in the way that the client has for it. */
  void putAndWait(String key) throws Exception;

  /** As {@link #get}, but comes back with the answer. */
  void getAndWait(String key) throws Exception;

  /** As {@link #range}, but comes back with the answer. */
  void rangeAndWait(String key) throws Exception;

  /**
   * Watches the keys that begin with {@code prefix}.
   *
   * @param revision the first wanted; 0 for what happens from now on
   * @param events told how many came
   * @return closes the watch
   */
  AutoCloseable watch(String prefix, long revision, IntConsumer events);

  @Override
  void close();
}
