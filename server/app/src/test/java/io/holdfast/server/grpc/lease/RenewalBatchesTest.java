package io.holdfast.server.grpc.lease;

import static java.util.concurrent.TimeUnit.HOURS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a batch starts. */
@Tag("unit")
@Timeout(60)
class RenewalBatchesTest {
  private static final long HOUR = HOURS.toNanos(1);

  private final RenewalBatches batches = new RenewalBatches();
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private CompletableFuture<Void> join(long nowNanos, long delayNanos) {
    return batches.join(nowNanos, delayNanos, timer).toCompletableFuture();
  }

  @Test
  void renewalsWaitTogetherUntilTheEarliestIsDue() throws Exception {
    CompletableFuture<Void> first = join(0, HOUR);
    CompletableFuture<Void> second = join(1, HOUR);
    assertFalse(first.isDone() || second.isDone());
    assertEquals(1, timer.getQueue().size());
    CompletableFuture.allOf(join(2, 0), first, second).get();
    assertFalse(join(3, HOUR).isDone());
  }
}
