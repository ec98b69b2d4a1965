package io.holdfast.server.member.replica;

import io.holdfast.server.node.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Delays writes that have passed their checks while further writes are being checked, so that they
 * are proposed to Raft together. One by one, each would cost a message to every peer and an fsync
 * on every member. Thread-safe.
 */
final class CheckBatches {
  static final long DELAY_NANOS_MAX = 5_000_000;

  private final Executor checks;
  private final Clock clock;
  private final List<CompletableFuture<Void>> held = new ArrayList<>();

  /**
   * Creates an empty batch.
   *
   * @param checks the thread that runs the checks, in order
   */
  CheckBatches(Executor checks, Clock clock) {
    this.checks = checks;
    this.clock = clock;
  }

  /**
   * Adds a checked write to the current batch. Completes when the write should be proposed: once
   * the queued checks add no further write, or after {@link #DELAY_NANOS_MAX}.
   */
  CompletionStage<Void> join() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    if (add(released) == 1) {
      releaseAfterQueuedChecks(1, clock.nanoTime());
    }
    return released;
  }

  private void releaseAfterQueuedChecks(int sizeBefore, long startNanos) {
    try {
      checks.execute(
          () -> {
            int size = size();
            if (size > sizeBefore && clock.nanoTime() - startNanos < DELAY_NANOS_MAX) {
              releaseAfterQueuedChecks(size, startNanos);
            } else {
              release();
            }
          });
    } catch (RejectedExecutionException busy) {
      release();
    }
  }

  private synchronized int add(CompletableFuture<Void> write) {
    held.add(write);
    return held.size();
  }

  private synchronized int size() {
    return held.size();
  }

  private void release() {
    List<CompletableFuture<Void>> batch;
    synchronized (this) {
      batch = List.copyOf(held);
      held.clear();
    }
    batch.forEach(write -> write.complete(null));
  }
}
