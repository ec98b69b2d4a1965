package io.holdfast.server.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.listener.CallLoop;
import io.holdfast.server.grpc.listener.DeferredCall;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Serves clients that ask, with the metadata entry {@code hasleader: true}, to be served only while
 * this member knows a leader. Their new calls wait while one leader follows another, since many a
 * client takes the refusal for the end of what it does; when there has been no leader for an
 * election timeout they are refused. Their open streams end a little later: reconnecting costs more
 * than a refusal.
 */
final class LeaderGate implements ServerInterceptor, AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final int CHECKS_OF_CALLS = 2;
  private static final int CHECKS_OF_STREAMS = 3;
  private static final long LOOK_MILLIS = 5;

  private final BooleanSupplier hasLeader;
  private final LongCalls longCalls;
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "holdfast-leader-gate");
            thread.setDaemon(true);
            return thread;
          });
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile int checksWithoutLeader;

  LeaderGate(BooleanSupplier hasLeader, long electionTimeoutMillis, LongCalls longCalls) {
    this.hasLeader = hasLeader;
    this.longCalls = longCalls;
    clock.scheduleWithFixedDelay(
        this::check, electionTimeoutMillis, electionTimeoutMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!isWanted(headers) || hasLeader.getAsBoolean()) {
      return next.startCall(call, headers);
    }
    DeferredCall<Q> deferred = new DeferredCall<>();
    Runnable begin =
        Context.current()
            .wrap(
                () ->
                    deferred.begin(
                        () ->
                            hasLeader.getAsBoolean()
                                ? next.startCall(call, headers)
                                : refuse(call)));
    Executor loop = CallLoop.current();
    waiting.add(() -> loop.execute(begin));
    lookSoon();
    return deferred;
  }

  private static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call) {
    call.close(Failures.status(EtcdError.NO_LEADER), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /** Looks again while calls wait, whether there is a leader, or will be none soon. */
  private void lookSoon() {
    if (looking.compareAndSet(false, true)) {
      clock.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void look() {
    looking.set(false);
    if (hasLeader.getAsBoolean() || checksWithoutLeader >= CHECKS_OF_CALLS) {
      Runnable next;
      while ((next = waiting.poll()) != null) {
        next.run();
      }
    }
    if (!waiting.isEmpty()) {
      lookSoon();
    }
  }

  /** Whether a client wants to be served only while a leader is known. */
  static boolean isWanted(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  private void check() {
    checksWithoutLeader = hasLeader.getAsBoolean() ? 0 : checksWithoutLeader + 1;
    if (checksWithoutLeader >= CHECKS_OF_STREAMS) {
      longCalls.end(Failures.status(EtcdError.NO_LEADER), LongCall::needsLeader);
    }
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
