package io.holdfast.server.member.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class WriteWindowTest {
  private static final long LARGE = 600_000;
  private static final long DEADLINE = 100;

  private final WriteWindow window = new WriteWindow(1 << 20, () -> DEADLINE, Runnable::run);
  private final Map<String, CompletableFuture<String>> started = new LinkedHashMap<>();

  @Test
  void largeWritesTakeTurnsAndSmallOnesPass() {
    run("a", LARGE, false);
    run("heavier than the window", 10 * LARGE, false);
    run("c", LARGE / 10, false);
    run("small", 100, false);
    assertEquals(List.of("a", "small"), List.copyOf(started.keySet()));
    started.get("a").complete("done");
    assertEquals(3, started.size());
    started.get("heavier than the window").completeExceptionally(new IllegalStateException());
    assertTrue(started.containsKey("c"));
  }

  @Test
  void aWriteThatIsLateOrUnwantedIsNeverStarted() {
    run("a", LARGE, false);
    CompletableFuture<String> unwanted = run("unwanted", LARGE, true);
    CompletableFuture<String> late = run("late", LARGE, false);
    window.expire(DEADLINE - 1);
    assertTrue(unwanted.isCompletedExceptionally());
    assertFalse(late.isDone());
    window.expire(DEADLINE);
    Throwable refusal = assertThrows(CompletionException.class, late::join).getCause();
    assertEquals(EtcdError.TOO_MANY_REQUESTS, ((StoreException) refusal).error());
    started.get("a").complete("done");
    assertEquals(Set.of("a"), started.keySet());
  }

  private CompletableFuture<String> run(String name, long weight, boolean gone) {
    return window
        .run(
            weight,
            () -> gone,
            () -> started.computeIfAbsent(name, first -> new CompletableFuture<>()))
        .toCompletableFuture();
  }
}
