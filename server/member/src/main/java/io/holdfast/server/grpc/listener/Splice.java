package io.holdfast.server.grpc.listener;

import io.holdfast.server.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes an HTTP/1.1 connection to the HTTP server, byte for byte. The socket is not read while the
 * server is behind with a request.
 */
final class Splice extends InnerConnection {
  private final AtomicLong requestBytes = new AtomicLong();

  /** Writes start here: the pipeline's end belongs to gRPC, which holds back what is not HTTP/2. */
  private ChannelHandlerContext socketContext;

  private Splice(Channel socket, Reservation unread) {
    super(socket, unread);
  }

  /**
   * Connects the socket to the HTTP server. The caller has stopped reading from the socket.
   *
   * @param unread holds what the client leaves unread; closed with the socket
   * @param whenJoined called on the socket's event loop: with the handler that takes the socket's
   *     bytes from then on, or with the reason why there is no server
   */
  static void open(Channel socket, LocalAddress server, Reservation unread, Joined whenJoined) {
    Splice splice = new Splice(socket, unread);
    socket.closeFuture().addListener(closed -> unread.close());
    splice
        .connect(server, splice.new FromServer())
        .addListener(
            connected -> {
              if (connected.isSuccess() && !socket.isActive()) {
                splice.outer.close();
              } else if (connected.isSuccess()) {
                whenJoined.joined(splice.new FromClient());
              } else {
                whenJoined.failed(connected.cause());
              }
            });
  }

  /** What became of an attempt to join. */
  interface Joined {
    void joined(ChannelInboundHandlerAdapter fromClient);

    void failed(Throwable cause);
  }

  @Override
  void requestTaken(int bytes) {
    long left = requestBytes.addAndGet(-bytes);
    if (left <= LOW_BYTES && left + bytes > LOW_BYTES) {
      socket.eventLoop().execute(this::resumeSocket);
    }
  }

  @Override
  void dropClient() {
    socketContext.close();
  }

  private void resumeSocket() {
    if (requestBytes.get() <= LOW_BYTES) {
      socket.config().setAutoRead(true);
    }
  }

  /** On the socket: hands a request's bytes to the HTTP server. */
  private final class FromClient extends ChannelDuplexHandler {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      socketContext = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (!outer.isActive()) {
        ReferenceCountUtil.release(message);
        return;
      }
      long total = requestBytes.addAndGet(((ByteBuf) message).readableBytes());
      outer.writeAndFlush(message);
      if (total > HIGH_BYTES) {
        context.channel().config().setAutoRead(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        outer.writeAndFlush(HttpExchanges.Signal.END_OF_INPUT);
      }
    }

    /**
     * gRPC closes the connections that it does not use when its server departs. This one is closed
     * by the HTTP server, when an answer that is under way has been given.
     */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
      outer.writeAndFlush(HttpExchanges.Signal.DEPARTURE);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      outer.close();
      super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      // The socket is broken (mostly: reset by the client); closing it closes the other end.
      context.close();
    }
  }

  /** On our outer end: hands a response's bytes to the client. */
  private final class FromServer extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      int bytes = ((ByteBuf) message).readableBytes();
      socketContext.write(message).addListener(written -> responseSent(bytes));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      socketContext.flush();
      retryWriteWhileBlocked();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      socketContext
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(written -> socketContext.close());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
