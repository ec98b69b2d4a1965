package io.holdfast.server.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.holdfast.server.logging.DurationHistogram;
import java.util.concurrent.atomic.LongAdder;

/**
 * What goes to and comes from one peer, whoever opened the connection: bytes of messages, messages
 * that could not be sent, and how long a question takes to be answered, in etcd's buckets.
 * Thread-safe; counting takes no lock.
 */
final class PeerTraffic {

  private final LongAdder sentBytes = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sendFailures = new LongAdder();
  private final LongAdder disconnections = new LongAdder();
  private final DurationHistogram roundTrips = DurationHistogram.ofMicros(100, 16);
  private final ClientStreamTracer asClient = new AsClient();
  private final ServerStreamTracer asServer = new AsServer();

  /** Counts what was written to a direct connection. */
  void sent(int bytes) {
    sentBytes.add(bytes);
  }

  /** Counts what was read from a direct connection. */
  void received(int bytes) {
    receivedBytes.add(bytes);
  }

  void sendFailed() {
    sendFailures.increment();
  }

  /** A connection that stood was lost. */
  void disconnected() {
    disconnections.increment();
  }

  void roundTrip(long nanos) {
    roundTrips.accept(nanos);
  }

  /** The figures as of now. */
  PeerFigures figures(long peerId, boolean connected) {

    return new PeerFigures(
        peerId,
        connected,
        disconnections.sum(),
        sentBytes.sum(),
        receivedBytes.sum(),
        sendFailures.sum(),
        roundTrips.boundsSeconds(),
        roundTrips.cumulativeCounts(),
        roundTrips.sumSeconds());
  }

  /** Counts what this member's own calls carry. */
  ClientInterceptor counting() {
    ClientStreamTracer.Factory factory =
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            return asClient;
          }
        };
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(factory));
      }
    };
  }

  /** Counts what the peer's calls carry. */
  ServerStreamTracer ofServer() {
    return asServer;
  }

  private final class AsClient extends ClientStreamTracer {
    @Override
    public void outboundWireSize(long bytes) {
      sentBytes.add(bytes);
    }

    @Override
    public void inboundWireSize(long bytes) {
      receivedBytes.add(bytes);
    }
  }

  private final class AsServer extends ServerStreamTracer {
    @Override
    public void outboundWireSize(long bytes) {
      sentBytes.add(bytes);
    }

    @Override
    public void inboundWireSize(long bytes) {
      receivedBytes.add(bytes);
    }
  }
}
