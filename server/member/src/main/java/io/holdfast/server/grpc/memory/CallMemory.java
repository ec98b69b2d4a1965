package io.holdfast.server.grpc.memory;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.OpenCalls;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The memory that one gRPC call has reserved. As a stream tracer it sees the request as it arrives;
 * {@link MemoryGate} reports the responses to it. Thread-safe.
 */
public final class CallMemory extends ServerStreamTracer {
  private static final Context.Key<CallMemory> KEY = Context.key("holdfast-call-memory");

  private static final int CROWDED_CALLS = 256;

  private final Optional<GatewayCall> gateway;
  private final ResponseMemory memory;
  private final Reservation reservation;
  private Optional<Http2Streams.Stream> stream = Optional.empty();
  private Optional<OpenCalls.Kind> counted = Optional.empty();
  private boolean ended;
  private boolean oneRequest;
  private long arrivedBytes;
  private long admittedBytes;
  private long requestBytes;
  private long unsentBytes;
  private volatile boolean aborted;

  private CallMemory(MemoryBudget budget, Optional<GatewayCall> gateway) {
    this.gateway = gateway;
    this.memory =
        gateway.isPresent()
            ? gateway.get().memory()
            : new ResponseMemory(budget.open(), ResponseMemory.WHOLE);
    this.reservation = memory.reservation();
  }

  /** Returns a tracer factory that creates a {@code CallMemory} for each call. */
  public static ServerStreamTracer.Factory tracers(Supplier<MemoryBudget> budget) {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new CallMemory(budget.get(), GatewayCall.of(headers));
      }
    };
  }

  /** Returns the memory in which the current unary call reserves its response. */
  public static Optional<ResponseMemory> ofResponse() {
    return ofResponse(Context.current());
  }

  /** Like {@link #ofResponse()}, on any thread. */
  public static Optional<ResponseMemory> ofResponse(Context context) {
    return Optional.ofNullable(KEY.get(context)).map(call -> call.memory);
  }

  /** Whether the current call comes from the member's own HTTP server. */
  public static boolean isOfGateway() {
    return current().filter(call -> call.gateway.isPresent()).isPresent();
  }

  static Optional<CallMemory> current() {
    return Optional.ofNullable(KEY.get());
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  @Override
  public synchronized void serverCallStarted(ServerCallInfo<?, ?> info) {
    Http2Streams connection = info.getAttributes().get(Http2Streams.KEY);
    stream = connection == null ? Optional.empty() : connection.newest(reservation);
    oneRequest = info.getMethodDescriptor().getType().clientSendsOneMessage();
  }

  @Override
  public synchronized void inboundWireSize(long bytes) {
    if (stream.isEmpty() || aborted || bytes <= 0 || reservation.isClosed()) {
      return;
    }
    // Reserve the declared size of the first message at once. Clients interleave the frames of
    // their requests. If memory were reserved frame by frame, all requests could run out of it
    // together, and none would complete.
    arrivedBytes += bytes;
    long missing = Math.max(arrivedBytes, stream.get().firstMessageBytes()) - admittedBytes;
    if (missing > 0 && !admit(missing)) {
      reservation.budget().countRefusal();
      abort(EtcdError.TOO_MANY_REQUESTS);
      return;
    }
    reservation.clientProgressed();
    reservation.awaitClientUnlessTiny(this::drop);
  }

  private boolean admit(long bytes) {
    // Part of the memory budget is reserved for arriving requests (tryAddRequest). This request
    // may use that part only if it is small, or if the other requests on its connection hold little
    // memory. Otherwise one connection with many large requests could use it all up.
    boolean first =
        requestBytes + bytes <= MemoryBudget.SMALL_BYTES
            || stream.orElseThrow().requestBytesOfOthers(requestBytes) <= MemoryBudget.MEDIUM_BYTES;
    if (!(first ? reservation.tryAddRequest(bytes) : reservation.tryAdd(bytes))) {
      return false;
    }
    admittedBytes += bytes;
    countRequest(bytes);
    return true;
  }

  @Override
  public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
    long handled;
    synchronized (this) {
      if (unsentBytes == 0) {
        reservation.clientCaughtUp();
      }
      handled = oneRequest ? 0 : requestBytes;
      countRequest(-handled);
    }
    if (handled > 0) {
      reservation.release(handled);
    }
  }

  @Override
  public void streamClosed(Status status) {
    synchronized (this) {
      ended = true;
      counted.ifPresent(reservation.budget().calls()::close);
      counted = Optional.empty();
    }
    if (gateway.isEmpty()) {
      reservation.close();
      synchronized (this) {
        countRequest(-requestBytes);
      }
    }
  }

  private void countRequest(long bytes) {
    if (bytes != 0) {
      requestBytes += bytes;
      stream.orElseThrow().countRequest(bytes);
    }
  }

  /**
   * Counts this call against the member's limit on open calls. Returns false if the call exceeds
   * the limit and must be refused.
   */
  synchronized boolean tryOpen(OpenCalls.Kind kind) {
    if (ended) {
      return true;
    }
    boolean crowded = stream.isPresent() && stream.get().openCalls() > CROWDED_CALLS;
    if (!reservation.budget().calls().tryOpen(kind, crowded)) {
      reservation.budget().countRefusal();
      return false;
    }
    counted = Optional.of(kind);
    return true;
  }

  /** Whether the server has aborted the call, in which case its request must not be executed. */
  boolean isAborted() {
    return aborted;
  }

  /**
   * Returns the memory that a unary response takes until it is sent. The member's own HTTP server
   * keeps it as Java objects, whose size is estimated unless it was measured while they were built.
   */
  long bytesHeldBy(Object response, long encodedBytes) {
    return gateway.isPresent()
            && reservation.bytes() < encodedBytes
            && response instanceof Message message
        ? MessageMemory.of(message)
        : encodedBytes;
  }

  /**
   * Reserves memory for the response of a unary call. The memory that the call has already
   * reserved, for its request and for the data read from the store, is reused for the response.
   *
   * @param bytes see {@link #bytesHeldBy}
   * @param executed whether the request has changed something, so that it cannot be refused now
   * @return empty if the response fits; otherwise the error to send instead of it
   */
  Optional<EtcdError> reserveResponse(long bytes, boolean executed) {
    MemoryBudget budget = reservation.budget();
    long missing = bytes - reservation.bytes();
    boolean fits =
        missing <= MemoryBudget.SMALL_BYTES
            || reservation.tryAdd(missing)
            || (executed && !budget.isOverdrawn());
    if (!fits) {
      return Optional.of(budget.refuseResponse(bytes, executed));
    }
    if (gateway.isPresent()) {
      // This call comes from the member's own HTTP server, which keeps the response as Java
      // objects. They take more memory than the encoded size, so never shrink the reservation.
      reservation.resize(Math.max(bytes, reservation.bytes()));
    }
    return Optional.empty();
  }

  /** Called when a unary response has been encoded into the network buffers. */
  void responseSent(long bytes) {
    if (gateway.isEmpty()) {
      reservation.resize(bytes);
      reservation.awaitClientUnlessTiny(this::drop);
    }
  }

  /**
   * Called before a message of a streaming response is sent. If the call comes from the member's
   * own HTTP server, this reserves memory for the message until that server has written it out.
   */
  void sendingMessage(long bytes) {
    if (gateway.isPresent()) {
      gateway.get().sent(bytes);
    }
  }

  /**
   * Called after a message of a streaming response was sent. If the client reads too slowly, the
   * message stays buffered, so its bytes are reserved.
   */
  synchronized void messageSent(long bytes, ServerCall<?, ?> call) {
    if (gateway.isEmpty() && !call.isReady()) {
      unsentBytes += bytes;
      reservation.add(bytes);
      reservation.awaitClient(this::drop);
    }
  }

  /** Releases the bytes reserved for unsent stream messages, if the client has caught up. */
  void ready(ServerCall<?, ?> call) {
    long read;
    synchronized (this) {
      if (unsentBytes == 0 || !call.isReady()) {
        return;
      }
      read = unsentBytes;
      unsentBytes = 0;
      reservation.clientCaughtUp();
    }
    reservation.release(read);
  }

  private synchronized void drop() {
    stream.ifPresent(open -> SlowClients.dropped(open.client(), reservation.bytes()));
    abort(EtcdError.CLIENT_TOO_SLOW);
  }

  private void abort(EtcdError reason) {
    aborted = true;
    stream.ifPresent(open -> open.abort(MemoryGate.status(reason)));
  }
}
