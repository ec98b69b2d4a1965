package io.holdfast.server.configuration.model;

import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Recognizes the store's errors among the failures of asynchronous work. */
public final class StoreErrors {
  private StoreErrors() {}

  public static Optional<EtcdError> of(Throwable failure) {
    return Causes.unwrap(failure) instanceof StoreException refusal
        ? Optional.of(refusal.error())
        : Optional.empty();
  }

  public static boolean is(Throwable failure, EtcdError error) {
    return of(failure).equals(Optional.of(error));
  }

  /** Returns a function for {@code exceptionallyCompose} that replaces one error with a result. */
  public static <T> Function<Throwable, CompletionStage<T>> replacing(EtcdError error, T result) {
    return failure ->
        is(failure, error)
            ? CompletableFuture.completedStage(result)
            : CompletableFuture.failedStage(failure);
  }
}
