package io.holdfast.driver.shared.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Creates the completion stages that the driver returns to applications.
 *
 * <p>These stages fail with the cause itself. A stage derived by the JDK, even a copy or a minimal
 * stage, would wrap it in a {@link java.util.concurrent.CompletionException}.
 */
public final class Stages {
  private Stages() {}

  /**
   * Returns an independent copy of a future: cancelling or completing it does not affect the
   * original.
   */
  public static <A> CompletionStage<A> forCaller(CompletableFuture<A> answer) {
    CompletableFuture<A> own = new CompletableFuture<>();
    answer.whenComplete((value, failure) -> complete(own, value, failure));
    return own;
  }

  /**
   * Completes a stage with the value or, if {@code failure} is not null, with its unwrapped cause.
   */
  public static <A> void complete(CompletableFuture<A> stage, A value, Throwable failure) {
    if (failure == null) {
      stage.complete(value);
    } else {
      stage.completeExceptionally(Failures.cause(failure));
    }
  }
}
