package io.holdfast.server.member.replica;

import io.holdfast.server.error.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs each user's tasks one after the other. A started task may still have to wait in a queue that
 * all users share, such as for a thread or for memory. This class ensures that each user has at
 * most one task in such a queue. Thread-safe.
 */
final class UserQueues {
  private static final int WAITING_MAX = 4096;

  private record Waiting(BooleanSupplier gone, CompletableFuture<Void> start) {}

  /** The waiting tasks by user. Each user with a running task has an entry. */
  private final Map<String, Queue<Waiting>> waiting = new HashMap<>();

  /**
   * Runs a task after the user's earlier ones. Fails with TOO_MANY_REQUESTS if too many wait, or
   * with REQUEST_CANCELED if the caller disconnects before it starts.
   */
  <T> CompletionStage<T> run(String user, BooleanSupplier gone, Supplier<CompletionStage<T>> task) {
    List<Waiting> abandoned = new ArrayList<>();
    CompletionStage<Void> start = enqueue(user, gone, abandoned);
    abandoned.forEach(
        one -> one.start.completeExceptionally(EtcdError.REQUEST_CANCELED.asException()));
    return start.thenCompose(
        started ->
            task.get()
                .whenComplete(
                    (result, failure) -> next(user).ifPresent(one -> one.start.complete(null))));
  }

  private synchronized CompletionStage<Void> enqueue(
      String user, BooleanSupplier gone, List<Waiting> abandoned) {
    Queue<Waiting> queue = waiting.putIfAbsent(user, new ArrayDeque<>());
    if (queue == null) {
      return CompletableFuture.completedStage(null);
    }
    // Drop the tasks of disconnected callers, as the memory budget no longer counts their requests.
    queue.removeIf(one -> one.gone.getAsBoolean() && abandoned.add(one));
    if (queue.size() >= WAITING_MAX) {
      return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    Waiting added = new Waiting(gone, new CompletableFuture<>());
    queue.add(added);
    return added.start;
  }

  private synchronized Optional<Waiting> next(String user) {
    Optional<Waiting> next = Optional.ofNullable(waiting.get(user).poll());
    if (next.isEmpty()) {
      waiting.remove(user);
    }
    return next;
  }
}
