package io.holdfast.server.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.server.error.EtcdError;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The calls that may last for ever: streams, and those who wait for a lock or to be elected. Since
 * a member that stops cannot wait for them, it ends them with a status that every client takes for
 * a reason to go on at another member. Cutting the connection would do for some clients only, and
 * not for those behind a proxy.
 */
final class LongCalls implements ServerInterceptor {
  /** Those that end only when others do something. */
  private static final Set<String> WAITING =
      Set.of(
          WatchGrpc.getWatchMethod().getFullMethodName(),
          ElectionGrpc.getObserveMethod().getFullMethodName(),
          LockGrpc.getLockMethod().getFullMethodName(),
          ElectionGrpc.getCampaignMethod().getFullMethodName());

  private static final Status STOPPED = Failures.status(EtcdError.SERVER_STOPPED);

  private final Set<LongCall<?, ?>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean over;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    boolean streaming = method.getType() != MethodType.UNARY;
    if (!streaming && !mayWait(method)) {
      return next.startCall(call, headers);
    }
    if (over) {
      call.close(STOPPED, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    LongCall<Q, R> entry = new LongCall<>(call, streaming && LeaderGate.isWanted(headers));
    ServerCall.Listener<Q> handler = next.startCall(entry, headers);
    open.add(entry);
    if (over) {
      // Whoever ends all calls may have missed this one.
      entry.end(STOPPED);
    }
    return new SimpleForwardingServerCallListener<>(handler) {
      @Override
      public void onCancel() {
        super.onCancel();
        open.remove(entry);
      }

      @Override
      public void onComplete() {
        if (entry.wasEnded()) {
          super.onCancel();
        } else {
          super.onComplete();
        }
        open.remove(entry);
      }
    };
  }

  /** Whether a call may wait for others without an end. */
  static boolean mayWait(MethodDescriptor<?, ?> method) {
    return WAITING.contains(method.getFullMethodName());
  }

  /** Ends some of the calls. */
  void end(Status status, Predicate<LongCall<?, ?>> which) {
    open.stream().filter(which).forEach(call -> call.end(status));
  }

  /**
   * The member stops: ends all calls, and those that still come. Returns when their handlers know,
   * so that those who waited in a line have begun to leave it.
   *
   * @param millisMax how long to wait for that
   */
  void endAll(long millisMax) throws InterruptedException {
    over = true;
    end(STOPPED, call -> true);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    while (!open.isEmpty() && System.nanoTime() < end) {
      Thread.sleep(1);
    }
  }
}
