package io.holdfast.server.error;

import java.util.concurrent.CompletionException;

/** Finds the underlying cause of a failed {@code CompletionStage}. */
public final class Causes {
  private Causes() {}

  /** Removes the {@link CompletionException}s that dependent stages add. Returns null for null. */
  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? unwrap(failure.getCause())
        : failure;
  }
}
