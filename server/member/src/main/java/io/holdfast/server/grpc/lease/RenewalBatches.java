package io.holdfast.server.grpc.lease;

import com.google.common.primitives.Longs;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Starts the renewals of clients that allow a delay together, so that they share the messages to
 * the leader and its quorum round. Those clients get their responses together, so their next
 * renewals also arrive together. Thread-safe.
 */
public final class RenewalBatches {
  /** For how many milliseconds each renewal of the call may wait for others. */
  static final Metadata.Key<String> DELAY =
      Metadata.Key.of("holdfast-renewal-delay", Metadata.ASCII_STRING_MARSHALLER);

  private static final long DELAY_MILLIS_MAX = 1000;
  private static final Context.Key<Long> DELAY_MILLIS = Context.keyWithDefault("delay", 0L);

  /** Completed when its renewals start. Guarded by this, like the next field. */
  private CompletableFuture<Void> batch = CompletableFuture.completedFuture(null);

  private long dueNanos;

  /** Reads the header for {@link #allowedDelayMillis}. */
  public static <Q, R> ServerCall.Listener<Q> noteDelay(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String text = headers.get(DELAY);
    Long millis = text == null ? null : Longs.tryParse(text);
    return millis == null
        ? next.startCall(call, headers)
        : Contexts.interceptCall(
            Context.current().withValue(DELAY_MILLIS, millis), call, headers, next);
  }

  /** For how long the renewals of the call that is being handled may wait; 0 for not at all. */
  public static long allowedDelayMillis() {
    return Math.max(0, Math.min(DELAY_MILLIS.get(), DELAY_MILLIS_MAX));
  }

  /** Completes when the next batch starts, within the delay; at once outside an event loop. */
  public CompletionStage<Void> join(long delayMillis) {
    ScheduledExecutorService eventLoop = ThreadExecutorMap.currentExecutor();
    return eventLoop == null
        ? CompletableFuture.completedStage(null)
        : join(System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(delayMillis), eventLoop);
  }

  /** A batch starts at the earliest time that one of its renewals allows. */
  @SuppressWarnings("FutureReturnValueIgnored") // Completing a future throws nothing.
  synchronized CompletionStage<Void> join(
      long nowNanos, long delayNanos, ScheduledExecutorService timer) {
    boolean first = batch.isDone();
    if (first || nowNanos + delayNanos - dueNanos < 0) {
      CompletableFuture<Void> joined = first ? new CompletableFuture<>() : batch;
      timer.schedule(() -> joined.complete(null), delayNanos, TimeUnit.NANOSECONDS);
      batch = joined;
      dueNanos = nowNanos + delayNanos;
    }
    return batch;
  }
}
