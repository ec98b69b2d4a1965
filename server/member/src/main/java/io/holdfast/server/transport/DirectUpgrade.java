package io.holdfast.server.transport;

import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.transport.direct.DirectSender;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The one attempt to move a stream's messages to a direct connection. If the peer offers none, or
 * it cannot be opened, they stay on the stream. If it breaks later, the stream is cancelled too.
 * Thread-safe.
 */
final class DirectUpgrade {
  /** In the response headers of a stream. */
  static final Metadata.Key<byte[]> TICKET =
      Metadata.Key.of("holdfast-ticket-bin", Metadata.BINARY_BYTE_MARSHALLER);

  static final String ENDED = "the direct connection ended";

  private static final System.Logger LOGGER = System.getLogger(DirectUpgrade.class.getName());

  private final PeerTransportConfig config;
  private final MemberUrl url;
  private final PeerTraffic traffic;
  private final EventLoop eventLoop;
  private volatile Optional<DirectSender> sender = Optional.empty();
  private boolean closed;

  DirectUpgrade(
      PeerTransportConfig config, MemberUrl url, PeerTraffic traffic, EventLoop eventLoop) {
    this.config = config;
    this.url = url;
    this.traffic = traffic;
    this.eventLoop = eventLoop;
  }

  /** The peer has accepted the stream with these headers. */
  synchronized void start(ClientCall<?, ?> stream, Metadata headers) {
    byte[] ticket = headers.get(TICKET);
    if (closed
        || ticket == null
        || (url.isSecure() && config.security().ofCalls().isEmpty())
        || !(stream.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
            instanceof InetSocketAddress peer)) {
      return;
    }
    try {
      DirectSender opened = new DirectSender(config.queueBytesMax(), new Events(stream));
      sender = Optional.of(opened);
      opened.start(peer, ticket, this::engine);
      eventLoop.schedule(
          this::abandonUnlessReady, TlsNegotiator.HANDSHAKE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (IOException | RejectedExecutionException e) {
      close();
      logUnavailable(e.toString());
    }
  }

  boolean isReady() {
    Optional<DirectSender> current = sender;
    return current.isPresent() && current.get().isReady();
  }

  /** Once this is ready. Returns false if the message was dropped. */
  boolean send(Message message) {
    Optional<DirectSender> current = sender;
    return current.isPresent() && current.get().send(message);
  }

  void keepAlive() {
    sender.ifPresent(DirectSender::keepAlive);
  }

  /** Returns the messages that were never written. */
  synchronized List<Message> close() {
    closed = true;
    Optional<DirectSender> closing = sender;
    sender = Optional.empty();
    return closing.map(DirectSender::close).orElse(List.of());
  }

  private synchronized void abandonUnlessReady() {
    // If it becomes ready just now, the peer sees it close and ends the stream.
    if (!closed && !isReady()) {
      close();
      logUnavailable("timed out");
    }
  }

  private Optional<SSLEngine> engine() {
    if (!url.isSecure()) {
      return Optional.empty();
    }
    SSLEngine engine =
        config
            .security()
            .ofCalls()
            .orElseThrow()
            .client()
            .newEngine(ByteBufAllocator.DEFAULT, url.host(), url.port());
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return Optional.of(engine);
  }

  private void logUnavailable(String cause) {
    LOGGER.log(
        System.Logger.Level.INFO,
        "no direct connection to {0} ({1}); Raft messages use gRPC, which is slower",
        url.hostAndPort(),
        cause);
  }

  /** An event loop that has stopped has closed its streams already. */
  static void runUnlessClosed(Executor eventLoop, Runnable endStream) {
    try {
      eventLoop.execute(endStream);
    } catch (RejectedExecutionException e) {
      LOGGER.log(System.Logger.Level.DEBUG, "the transport is closed", e);
    }
  }

  private final class Events implements DirectSender.Events {
    private final ClientCall<?, ?> stream;

    Events(ClientCall<?, ?> stream) {
      this.stream = stream;
    }

    @Override
    public void sent(int bytes) {
      traffic.sent(bytes);
    }

    @Override
    public void failed(Exception cause, boolean wasReady) {
      if (wasReady) {
        runUnlessClosed(eventLoop, () -> stream.cancel(ENDED, cause));
      } else {
        close();
        logUnavailable(cause.toString());
      }
    }
  }
}
