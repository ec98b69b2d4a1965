package io.holdfast.server.cli.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Waits for what happens elsewhere. */
public final class BlockingWait {
  private BlockingWait() {}

  /** The value, or what went wrong as it was thrown there. */
  public static <T> T value(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException known) {
        throw known;
      }
      throw failed;
    }
  }
}
