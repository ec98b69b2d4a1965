package io.holdfast.server.member.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order of one user's checks and writes on a single thread. */
@Tag("unit")
class CheckBatchesTest {
  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final StringJoiner events = new StringJoiner(" ");
  private long nanos;
  private final CheckBatches batches = new CheckBatches(thread::add, () -> nanos);

  @Test
  void aSingleWriteWaitsForNoTimer() {
    assertEquals("check1 write1", run(1, 0));
  }

  @Test
  void consecutiveChecksReleaseTheirWritesTogetherAndInOrder() {
    assertEquals("check1 check2 check3 write1 write2 write3", run(3, 0));
  }

  @Test
  void aSlowCheckEndsTheBatch() {
    assertEquals("check1 check2 write1 write2 check3 write3", run(3, CheckBatches.DELAY_NANOS_MAX));
  }

  @Test
  void aFullQueueHoldsNoWrite() {
    CheckBatches full =
        new CheckBatches(
            task -> {
              throw new RejectedExecutionException();
            },
            () -> 0);
    assertTrue(full.join().toCompletableFuture().isDone());
    assertTrue(full.join().toCompletableFuture().isDone(), "nor the next one");
  }

  private String run(int checks, long nanosPerCheck) {
    check(1, checks, nanosPerCheck);
    while (!thread.isEmpty()) {
      thread.remove().run();
    }
    return events.toString();
  }

  /** As in {@link UserQueues}, a check queues its successor before its own write continues. */
  private void check(int number, int last, long durationNanos) {
    events.add("check" + number);
    nanos += durationNanos;
    if (number < last) {
      thread.add(() -> check(number + 1, last, durationNanos));
    }
    batches.join().thenRun(() -> events.add("write" + number));
  }
}
