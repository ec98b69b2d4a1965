package io.holdfast.server.tenant;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("unit")
@Timeout(60)
class DelayedRefusalsTest {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final DelayedRefusals refusals = new DelayedRefusals(timer, new Random(1));

  @AfterEach
  void close() {
    timer.shutdownNow();
  }

  private CompletableFuture<Object> tell(EtcdError error) {
    return refusals.tell(error.asException()).toCompletableFuture();
  }

  @Test
  void aBoundedNumberOfQuotaRefusalsWaitsForTheTimer() {
    CompletableFuture<Void> timerMayGoOn = new CompletableFuture<>();
    timer.submit(() -> timerMayGoOn.get());
    assertTrue(tell(EtcdError.PERMISSION_DENIED).isCompletedExceptionally());
    List<CompletableFuture<Object>> waiting =
        Stream.generate(() -> tell(EtcdError.QUOTA_OF_REQUESTS))
            .limit(DelayedRefusals.WAITING_MAX)
            .toList();
    assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
    assertTrue(tell(EtcdError.QUOTA_OF_REQUESTS).isCompletedExceptionally());

    timerMayGoOn.complete(null);
    waiting.forEach(answer -> assertThrows(ExecutionException.class, answer::get));
  }
}
