package io.holdfast.server.grpc.listener;

import io.holdfast.server.grpc.memory.SlowClients;
import io.holdfast.server.memory.Reservation;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.nio.AbstractNioChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An HTTP/1.1 connection to the HTTP server inside the process, on behalf of a client's {@linkplain
 * Splice HTTP/1.1 connection} or {@linkplain StreamSplice HTTP/2 stream}.
 *
 * <p>Three channels take part: the client's socket, and the two ends of the in-process connection.
 * The client-side end ({@code outer}) runs on the socket's event loop. The server-side end ({@code
 * inner}) runs on an event loop of the HTTP server.
 *
 * <p>The bytes in flight are counted in each direction. The sender is paused above a high
 * watermark, and resumed below a low one. So neither an endless request nor a client that reads
 * slowly can fill the memory.
 */
abstract sealed class InnerConnection permits Splice, StreamSplice {
  static final long HIGH_BYTES = 256 * 1024;
  static final long LOW_BYTES = 64 * 1024;
  private static final int WRITABILITY_INDEX = 1;
  private static final long WRITE_RETRY_MILLIS = 250;

  final Channel socket;
  final Reservation unread;
  final OuterChannel outer = new OuterChannel(this);
  private final AtomicLong responseBytes = new AtomicLong();
  private volatile Channel inner;
  private boolean writeRetryScheduled;

  InnerConnection(Channel socket, Reservation unread) {
    this.socket = socket;
    this.unread = unread;
  }

  /** Called on the HTTP server's event loop when it has taken in bytes of a request. */
  abstract void requestTaken(int bytes);

  /**
   * Ends the client's connection or stream, and discards what it has not read. May be called on any
   * thread.
   */
  abstract void dropClient();

  /**
   * Opens the in-process connection to the HTTP server; {@code fromServer} receives the responses.
   */
  final ChannelFuture connect(LocalAddress server, ChannelHandler fromServer) {
    return new Bootstrap()
        .group(socket.eventLoop())
        .channelFactory(() -> outer)
        .handler(fromServer)
        .connect(server, InProcessTransport.clientAddress(socket.remoteAddress()));
  }

  void innerIs(Channel channel) {
    inner = channel;
    channel.attr(CertifiedName.OF_CHANNEL).set(socket.attr(CertifiedName.OF_CHANNEL).get());
  }

  /**
   * Called on the HTTP server's event loop when it writes bytes of a response.
   *
   * @return whether the HTTP server should stop writing until the client has read more
   */
  boolean responseGiven(int bytes) {
    long total = responseBytes.addAndGet(bytes);
    unread.add(bytes);
    unread.awaitClientUnlessTiny(this::cutOff);
    // These bytes cannot be refused, so each client gets fewer of them as memory gets short.
    long pauseBytes = unread.budget().isHalfUsed() ? LOW_BYTES : HIGH_BYTES;
    if (total > pauseBytes && inner.isWritable()) {
      setInnerWritable(false);
      return true;
    }
    return false;
  }

  private void cutOff() {
    SlowClients.dropped(socket.remoteAddress(), unread.bytes());
    dropClient();
  }

  final void responseSent(int bytes) {
    long left = responseBytes.addAndGet(-bytes);
    unread.release(bytes);
    unread.clientCaughtUp();
    if (responseBytes.get() > 0) {
      unread.awaitClientUnlessTiny(this::cutOff);
    }
    Channel channel = inner;
    if (left <= LOW_BYTES && left + bytes > LOW_BYTES && channel != null) {
      channel.eventLoop().execute(this::resumeInner);
    }
  }

  /**
   * Retries writing periodically while the socket is blocked. The kernel reports a socket as
   * writable only when a third of its buffer is free, so a client that reads slowly but steadily
   * could be dropped as stalled. A write attempt succeeds as soon as there is any room.
   */
  final void retryWriteWhileBlocked() {
    if (!writeRetryScheduled
        && responseBytes.get() > 0
        && socket.isActive()
        && socket.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
      writeRetryScheduled = true;
      Runnable retry =
          () -> {
            writeRetryScheduled = false;
            nio.forceFlush();
            retryWriteWhileBlocked();
          };
      socket
          .eventLoop()
          .schedule(retry, WRITE_RETRY_MILLIS, TimeUnit.MILLISECONDS)
          .addListener(done -> {});
    }
  }

  private void resumeInner() {
    if (responseBytes.get() <= LOW_BYTES) {
      setInnerWritable(true);
    }
  }

  private void setInnerWritable(boolean writable) {
    ChannelOutboundBuffer buffer = inner.unsafe().outboundBuffer();
    if (buffer != null) {
      buffer.setUserDefinedWritability(WRITABILITY_INDEX, writable);
    }
  }

  /**
   * The client's end of the in-process connection to the HTTP server. It refers to its {@code
   * InnerConnection}, so that the code that accepts the connection can find that object.
   */
  static final class OuterChannel extends LocalChannel {
    private final InnerConnection splice;

    private OuterChannel(InnerConnection splice) {
      this.splice = splice;
    }

    InnerConnection splice() {
      return splice;
    }
  }
}
