package io.holdfast.driver.internal.observe;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** An answer on its way, which knows who gave it. */
public final class Answer<A> extends CompletableFuture<A> {
  private volatile String endpoint = "";

  /** Completes it with what this endpoint, {@code host:port}, has answered. */
  public void complete(A value, String answering) {
    endpoint = answering;
    complete(value);
  }

  /** This answer, or if it fails, that of another attempt. */
  @SuppressWarnings("FutureReturnValueIgnored") // Each outcome is passed on.
  public Answer<A> orElse(Function<Throwable, CompletableFuture<A>> retry) {
    Answer<A> result = new Answer<>();
    handle((value, failure) -> failure == null ? this : retry.apply(failure))
        .whenComplete(
            (last, unsent) -> {
              if (unsent == null) {
                result.follow(last);
              } else {
                result.completeExceptionally(unsent);
              }
            });
    return result;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Each outcome is passed on.
  private void follow(CompletableFuture<A> other) {
    other.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            complete(value, other instanceof Answer<?> known ? known.endpoint : "");
          } else {
            completeExceptionally(failure);
          }
        });
  }

  /** Who answered; empty unless somebody did. */
  String endpoint() {
    return endpoint;
  }
}
