package io.holdfast.server.audit;

import io.grpc.Context;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs searches of the audit log one at a time on its own thread. The queue is short, and a
 * canceled call is removed from it. Thread-safe.
 */
final class AuditReader implements AutoCloseable {
  private static final int WAITING_MAX = 32;

  private final ThreadPoolExecutor worker;

  AuditReader(String threadName) {
    worker =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            work -> {
              Thread thread = new Thread(work, threadName);
              thread.setDaemon(true);
              return thread;
            });
  }

  /**
   * Queues a search. Fails with TOO_MANY_REQUESTS if the queue is full, or with REQUEST_CANCELED if
   * the call ends before its turn.
   */
  <T> CompletionStage<T> search(Context call, Supplier<T> search) {
    try {
      CompletableFuture<T> found = new CompletableFuture<>();
      return found.completeAsync(() -> metered(call, search), turn -> queue(call, turn, found));
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
    }
  }

  /** Reserves what the search finds in the memory of the call, and fails if there is no room. */
  private static <T> T metered(Context call, Supplier<T> search) {
    Optional<Reservation> memory = CallMemory.ofResponse(call).map(ResponseMemory::reservation);
    if (memory.isEmpty()) {
      return search.get();
    }
    Reservation held = memory.get();
    MemoryBudget budget = held.budget();
    WorkMeter.Listener reserve =
        (bytes, steps) -> {
          if (bytes > held.bytes() && !held.tryAdd(bytes - held.bytes())) {
            throw budget.refuseResponse(bytes, false).asException();
          }
        };
    return WorkMeter.run(Long.MAX_VALUE, reserve, search);
  }

  private void queue(Context call, Runnable turn, CompletableFuture<?> found) {
    worker.execute(turn);
    call.addListener(
        ended -> {
          if (worker.remove(turn)) {
            found.completeExceptionally(EtcdError.REQUEST_CANCELED.asException());
          }
        },
        Runnable::run);
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
