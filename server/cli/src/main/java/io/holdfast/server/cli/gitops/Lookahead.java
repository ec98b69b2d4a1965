package io.holdfast.server.cli.gitops;

import io.holdfast.server.cli.coordination.BlockingWait;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prepares the next few applications on other threads, so that parsing overlaps with requests. */
final class Lookahead {
  /**
   * How many applications are prepared ahead on other threads. It is also the number of
   * applications per preview request, so the next request is prepared while the store processes the
   * current one.
   */
  static final int PENDING_MAX = 8;

  private static final int THREADS = 3;

  private Lookahead() {}

  /**
   * Runs {@code prepare} for each name on background threads, and passes the results to {@code
   * consume} in order, on the calling thread. Throws the first failure in that order.
   */
  static <T> void forEach(
      Iterable<String> names, Function<String, T> prepare, Consumer<T> consume) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    Deque<CompletableFuture<T>> pending = new ArrayDeque<>();
    try {
      for (String name : names) {
        pending.add(CompletableFuture.supplyAsync(() -> prepare.apply(name), threads));
        if (pending.size() == PENDING_MAX) {
          consume.accept(BlockingWait.value(pending.remove()));
        }
      }
      while (!pending.isEmpty()) {
        consume.accept(BlockingWait.value(pending.remove()));
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
