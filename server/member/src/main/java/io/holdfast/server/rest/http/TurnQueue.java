package io.holdfast.server.rest.http;

import io.holdfast.server.error.EtcdError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Limits how many requests read a whole application at once. The others wait before they hold any
 * data, so a crowd is served one after the other instead of refused. Users are served in
 * round-robin order, and one user cannot take all turns. Thread-safe.
 */
final class TurnQueue {
  static final int RUNNING_MAX = 12;
  static final int USER_RUNNING_MAX = 4;

  /** One request's place in the queue. */
  private static final class Turn {
    final CompletableFuture<Void> begun = new CompletableFuture<>();
  }

  private final Map<String, Set<Turn>> waiting = new LinkedHashMap<>();
  private final Map<String, Integer> runningByUser = new HashMap<>();
  private int running;

  /**
   * Queues a request. The limit on connections and HTTP/2 streams bounds the queue.
   *
   * @param end completes when the request needs its turn no longer, even if it has not begun
   * @return completes when the turn begins, on any thread; fails if the request has ended before
   */
  CompletableFuture<Void> take(String user, CompletionStage<Void> end) {
    Turn turn = new Turn();
    synchronized (this) {
      waiting.computeIfAbsent(user, first -> new LinkedHashSet<>()).add(turn);
    }
    end.thenRun(() -> leave(user, turn));
    beginNext();
    return turn.begun;
  }

  private void leave(String user, Turn turn) {
    if (remove(user, turn)) {
      turn.begun.completeExceptionally(EtcdError.REQUEST_CANCELED.asException());
    } else {
      beginNext();
    }
  }

  /** Returns whether the request was still waiting. */
  private synchronized boolean remove(String user, Turn turn) {
    Set<Turn> queue = waiting.get(user);
    if (queue != null && queue.remove(turn)) {
      waiting.remove(user, Set.of());
      return true;
    }
    running--;
    runningByUser.computeIfPresent(user, (same, count) -> count > 1 ? count - 1 : null);
    return false;
  }

  private void beginNext() {
    next().ifPresent(turn -> turn.begun.complete(null));
  }

  private synchronized Optional<Turn> next() {
    if (running == RUNNING_MAX) {
      return Optional.empty();
    }
    return waiting.keySet().stream()
        .filter(user -> runningByUser.getOrDefault(user, 0) < USER_RUNNING_MAX)
        .findFirst()
        .map(this::begin);
  }

  /** Takes a user's oldest request from the queue, and moves the user to its end. */
  private Turn begin(String user) {
    Set<Turn> queue = waiting.remove(user);
    Turn turn = queue.iterator().next();
    queue.remove(turn);
    if (!queue.isEmpty()) {
      waiting.put(user, queue);
    }
    running++;
    runningByUser.merge(user, 1, Integer::sum);
    return turn;
  }
}
