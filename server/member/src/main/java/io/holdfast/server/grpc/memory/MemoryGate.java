package io.holdfast.server.grpc.memory;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.memory.OpenCalls;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Limits the number of open gRPC calls, and reserves memory for each response in the call's {@link
 * CallMemory}.
 */
public final class MemoryGate implements ServerInterceptor {
  /**
   * A gRPC response that reports its own size, so that memory can be reserved for it. Responses
   * that are not protobuf messages implement this.
   */
  public interface Sized {
    /** Returns the encoded size of the response. */
    int sizeBytes();
  }

  private static final SparseLog LOG = SparseLog.of(System.getLogger(MemoryGate.class.getName()));

  private final Predicate<MethodDescriptor<?, ?>> mayWait;
  private final Predicate<MethodDescriptor<?, ?>> mayWrite;

  /**
   * Creates the interceptor for a gRPC server.
   *
   * @param mayWait whether a method's calls can block indefinitely, such as while another client
   *     holds a lock; these calls count against the limit on open watches
   * @param mayWrite whether a method's calls may have changed something when their response is
   *     ready
   */
  public MemoryGate(
      Predicate<MethodDescriptor<?, ?>> mayWait, Predicate<MethodDescriptor<?, ?>> mayWrite) {
    this.mayWrite = mayWrite;
    this.mayWait = mayWait;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<CallMemory> current = CallMemory.current();
    if (current.isEmpty()) {
      return next.startCall(call, headers);
    }
    CallMemory memory = current.get();
    OpenCalls.Kind kind = kindOf(call.getMethodDescriptor());
    if (!memory.tryOpen(kind)) {
      LOG.say(
          () ->
              "refused a call from client "
                  + call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                  + ": too many calls are open for this member's heap");
      call.close(
          status(
              kind == OpenCalls.Kind.WATCH
                  ? EtcdError.TOO_MANY_WATCHERS
                  : EtcdError.TOO_MANY_REQUESTS),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(
        next.startCall(new Counted<>(call, memory), headers)) {
      @Override
      public void onMessage(Q message) {
        if (!memory.isAborted()) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!memory.isAborted()) {
          super.onHalfClose();
        }
      }

      @Override
      public void onReady() {
        memory.ready(call);
        super.onReady();
      }
    };
  }

  private OpenCalls.Kind kindOf(MethodDescriptor<?, ?> method) {
    if (mayWait.test(method)) {
      return OpenCalls.Kind.WATCH;
    }
    return method.getType() == MethodDescriptor.MethodType.UNARY
        ? OpenCalls.Kind.REQUEST
        : OpenCalls.Kind.STREAM;
  }

  static Status status(EtcdError error) {
    return Status.fromCodeValue(error.code().number()).withDescription(error.text());
  }

  private final class Counted<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final CallMemory memory;
    private boolean refused;

    Counted(ServerCall<Q, R> call, CallMemory memory) {
      super(call);
      this.memory = memory;
    }

    @Override
    public void sendMessage(R message) {
      long bytes =
          message instanceof Sized sized
              ? sized.sizeBytes()
              : ((MessageLite) message).getSerializedSize();
      MethodDescriptor<Q, R> method = getMethodDescriptor();
      if (!method.getType().serverSendsOneMessage()) {
        memory.sendingMessage(bytes);
        super.sendMessage(message);
        memory.messageSent(bytes, this);
        return;
      }
      Optional<EtcdError> refusal =
          memory.reserveResponse(memory.bytesHeldBy(message, bytes), mayWrite.test(method));
      if (refusal.isPresent()) {
        refused = true;
        super.close(status(refusal.get()), new Metadata());
      } else {
        super.sendMessage(message);
        memory.responseSent(bytes);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!refused) {
        super.close(status, trailers);
      }
    }
  }
}
