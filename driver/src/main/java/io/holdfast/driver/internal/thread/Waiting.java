package io.holdfast.driver.internal.thread;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** How the calling thread waits for an answer: interruptible, and never inside a callback. */
public final class Waiting {
  private final DriverThreads threads;
  private final List<String> endpoints;

  public Waiting(DriverThreads threads, List<String> endpoints) {
    this.threads = threads;
    this.endpoints = endpoints;
  }

  /**
   * Sends a request and waits for its answer.
   *
   * @param isWrite whether the request may have changed something when the wait is interrupted
   */
  public <A> A forAnswer(Supplier<CompletableFuture<A>> send, boolean isWrite) {
    return forAnswer(send, isWrite, late -> {});
  }

  /**
   * Sends a request and waits for its answer.
   *
   * @param unwanted what to do with an answer that comes after the wait was interrupted
   */
  public <A> A forAnswer(
      Supplier<CompletableFuture<A>> send, boolean isWrite, Consumer<? super A> unwanted) {
    threads.checkMayBlock();
    CompletableFuture<A> answer = send.get();
    try {
      return answer.get();
    } catch (ExecutionException failed) {
      throw thrown(failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      answer.thenAccept(unwanted);
      throw new HoldfastException(
          ErrorState.TIMED_OUT,
          "interrupted while waiting for a response; the request may or may not have been"
              + " executed",
          "",
          endpoints,
          0,
          isWrite,
          interrupted);
    }
  }

  /** Rethrows with the stack of the thread that waited, not of the one that failed. */
  public static RuntimeException thrown(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof HoldfastException known) {
      return new HoldfastException(
          known.errorState(),
          known.getMessage(),
          known.status(),
          known.endpoints(),
          known.revision().orElse(0),
          known.outcomeUnknown(),
          known);
    }
    return new HoldfastException(
        ErrorState.SERVER_ERROR, "the driver failed: " + cause, "", List.of(), 0, false, cause);
  }

  /** What stages have wrapped, as often as they did. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
