package io.holdfast.driver.internal.thread;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** How the calling thread waits for an answer: interruptible, and never inside a callback. */
public final class BlockingCalls {
  private final DriverThreads threads;
  private final List<String> endpoints;

  public BlockingCalls(DriverThreads threads, List<String> endpoints) {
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
      throw Failures.thrown(failed.getCause());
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
}
