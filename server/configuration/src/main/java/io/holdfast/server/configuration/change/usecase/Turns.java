package io.holdfast.server.configuration.change.usecase;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs conditional writes one at a time, so that they do not fail each other. Thread-safe. */
final class Turns {
  /**
   * For each queue name, the completion of the task that was queued last. The next task with that
   * name waits for it.
   */
  private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

  /** Starts the work once all earlier work that was queued under the same name has ended. */
  <T> CompletionStage<T> take(String name, Supplier<CompletionStage<T>> work) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    return Optional.ofNullable(last.put(name, done))
        .orElseGet(() -> CompletableFuture.completedFuture(null))
        .thenCompose(free -> work.get())
        .whenComplete(
            (result, failure) -> {
              last.remove(name, done);
              done.complete(null);
            });
  }
}
