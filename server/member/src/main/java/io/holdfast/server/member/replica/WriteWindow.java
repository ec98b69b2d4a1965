package io.holdfast.server.member.replica;

import io.holdfast.server.error.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits how many large or costly writes are in flight in Raft, and admits them in the order of
 * arrival. The others wait here, still counted against the memory budget, so that they fill no
 * member's Raft log and small writes never queue behind many of them. Thread-safe.
 */
public final class WriteWindow {
  /** A write passes without waiting if its cost, expressed in bytes, is at most this. */
  private static final long LIGHT_BYTES = 4 << 10;

  private record Waiter(
      long weight, long deadlineNanos, BooleanSupplier gone, CompletableFuture<Void> turn) {}

  private final long bytesMax;
  private final LongSupplier deadline;
  private final Executor executor;
  private final Queue<Waiter> waiting = new ArrayDeque<>();
  private long bytes;

  /**
   * Creates an empty window.
   *
   * @param bytesMax the maximum total cost, in bytes, of the writes in flight; a single write may
   *     exceed it
   * @param deadline returns the time at which a write that starts to wait now times out, in
   *     monotonic nanoseconds
   * @param executor proposes the writes that had to wait
   */
  WriteWindow(long bytesMax, LongSupplier deadline, Executor executor) {
    this.bytesMax = bytesMax;
    this.deadline = deadline;
    this.executor = executor;
  }

  /**
   * Starts a write once the total cost of the writes in flight allows it. It counts as in flight
   * until its stage completes.
   *
   * @param weight its cost: its size in bytes, plus the work of applying it, converted to bytes
   * @param gone whether its client has given up, in which case it is not proposed
   * @return a stage that fails with TOO_MANY_REQUESTS if the write was not started in time
   */
  public <T> CompletionStage<T> run(
      long weight, BooleanSupplier gone, Supplier<CompletionStage<T>> write) {
    if (weight <= LIGHT_BYTES) {
      return write.get();
    }
    CompletableFuture<Void> turn = new CompletableFuture<>();
    synchronized (this) {
      if (waiting.isEmpty() && fits(weight)) {
        bytes += weight;
        turn.complete(null);
      } else {
        waiting.add(new Waiter(weight, deadline.getAsLong(), gone, turn));
      }
    }
    return turn.thenCompose(admitted -> start(weight, write));
  }

  private <T> CompletionStage<T> start(long weight, Supplier<CompletionStage<T>> write) {
    return CompletableFuture.completedStage(write)
        .thenCompose(Supplier::get)
        .whenComplete((result, failure) -> leave(weight));
  }

  /** Refuses the writes that have waited too long. Called several times a second. */
  public void expire(long nowNanos) {
    List<Waiter> overdue = new ArrayList<>();
    synchronized (this) {
      for (int left = waiting.size(); left > 0; left--) {
        Waiter next = waiting.remove();
        boolean over = nowNanos - next.deadlineNanos >= 0 || next.gone.getAsBoolean();
        (over ? overdue : waiting).add(next);
      }
    }
    if (!overdue.isEmpty()) {
      overdue.forEach(WriteWindow::refuse);
      leave(0);
    }
  }

  private void leave(long weight) {
    List<Waiter> admitted = new ArrayList<>();
    synchronized (this) {
      bytes -= weight;
      while (!waiting.isEmpty() && fits(waiting.element().weight)) {
        bytes += waiting.element().weight;
        admitted.add(waiting.remove());
      }
    }
    for (Waiter next : admitted) {
      try {
        executor.execute(() -> next.turn.complete(null));
      } catch (RejectedExecutionException busy) {
        synchronized (this) {
          bytes -= next.weight;
        }
        refuse(next);
      }
    }
  }

  private boolean fits(long weight) {
    return bytes == 0 || bytes + weight <= bytesMax;
  }

  private static void refuse(Waiter waiter) {
    waiter.turn.completeExceptionally(EtcdError.TOO_MANY_REQUESTS.asException());
  }
}
