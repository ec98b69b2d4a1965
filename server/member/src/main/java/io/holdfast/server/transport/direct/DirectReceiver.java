package io.holdfast.server.transport.direct;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;

/** The receiving end of a direct connection, from the time that its ticket is issued. */
public final class DirectReceiver {
  /** Called on the connection's thread. */
  public interface Events {
    /** Creates the engine for a caller, or nothing if the port has no TLS. */
    Optional<SSLEngine> tls(SocketAddress caller);

    /** Handles a frame of messages. */
    void received(byte[] frame) throws IOException;

    /**
     * The connection has ended.
     *
     * @param wasReady whether the peer may have used it for messages
     */
    void ended(Exception cause, boolean wasReady);
  }

  /** Counted in checks, not in time, so that a pause of this process does not end connections. */
  private static final int SILENT_CHECKS_MAX = 4;

  private final int frameBytesMax;
  private final Events events;
  private final AtomicReference<FrameSocket> socket = new AtomicReference<>();
  private Optional<SocketChannel> channel = Optional.empty();
  private int silentChecks;

  public DirectReceiver(int frameBytesMax, Events events) {
    this.frameBytesMax = frameBytesMax;
    this.events = events;
  }

  /** Takes ownership of the socket that presented the ticket. On the event loop. */
  void start(SocketChannel accepted) {
    channel = Optional.of(accepted);
    try {
      DirectPort.startThread("holdfast-peer-in", () -> run(accepted));
    } catch (RejectedExecutionException e) {
      close();
      events.ended(e, false);
    }
  }

  /**
   * Closes a connection on which nothing arrives any more. On the event loop, as often as the peer
   * calls {@link DirectSender#keepAlive}.
   */
  void closeIfSilent() {
    FrameSocket open = socket.get();
    silentChecks = open == null || open.takeReceived() ? 0 : silentChecks + 1;
    if (silentChecks >= SILENT_CHECKS_MAX) {
      close();
    }
  }

  /** On the event loop. */
  void close() {
    channel.ifPresent(DirectPort::close);
  }

  private void run(SocketChannel accepted) {
    boolean ready = false;
    try (accepted;
        FrameSocket opened = new FrameSocket(accepted, events.tls(accepted.getRemoteAddress()))) {
      socket.set(opened);
      accepted.configureBlocking(true);
      accepted.write(ByteBuffer.wrap(new byte[] {DirectPort.ACCEPTED}));
      opened.handshake();
      opened.write(DirectPort.NO_MESSAGES);
      ready = true;
      while (true) {
        events.received(opened.read(frameBytesMax));
      }
    } catch (IOException | RuntimeException e) {
      events.ended(e, ready);
    }
  }
}
