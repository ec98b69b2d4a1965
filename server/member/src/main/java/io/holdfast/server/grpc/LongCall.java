package io.holdfast.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A call that may be ended from outside. To its handler it is cancelled then, and what the handler
 * still sends goes nowhere.
 */
final class LongCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private final boolean needsLeader;
  private boolean closed;
  private volatile boolean ended;

  /**
   * @param needsLeader whether the client wants to be served only while a leader is known
   */
  LongCall(ServerCall<Q, R> call, boolean needsLeader) {
    super(call);
    this.needsLeader = needsLeader;
  }

  boolean needsLeader() {
    return needsLeader;
  }

  /** Ends the call, unless it has ended by itself; any thread. */
  synchronized void end(Status status) {
    if (!closed) {
      ended = true;
      close(status, new Metadata());
    }
  }

  /** Whether it was ended from outside. */
  boolean wasEnded() {
    return ended;
  }

  @Override
  public boolean isCancelled() {
    return ended || super.isCancelled();
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!closed) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(R message) {
    if (!closed) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      super.close(status, trailers);
    }
  }
}
