package io.holdfast.server.grpc.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;

/**
 * The HTTP server's side of connections inside the process. Netty's local channels hand buffers
 * over without any limit; the channels made here also keep the books of a {@link InnerConnection},
 * so that a slow reader on one side slows the writer on the other.
 */
final class SpliceServerChannel extends LocalServerChannel {
  @Override
  protected LocalChannel newLocalChannel(LocalChannel peer) {
    if (!(peer instanceof InnerConnection.OuterChannel outer)) {
      throw new IllegalStateException("a connection that does not come from the client port");
    }
    InnerChannel channel = new InnerChannel(this, outer);
    outer.splice().innerIs(channel);
    channel.pipeline().addFirst(new Books(outer.splice()));
    return channel;
  }

  /** The accepted end; exists because a local channel's constructor is protected. */
  private static final class InnerChannel extends LocalChannel {
    InnerChannel(LocalServerChannel parent, LocalChannel peer) {
      super(parent, peer);
    }
  }

  /**
   * Tells the splice what the HTTP server has taken in and what it gives out, and the connection's
   * {@link HttpExchanges} what the splice signals.
   */
  private static final class Books extends ChannelDuplexHandler {
    private final InnerConnection splice;
    private final HttpExchanges exchanges;
    private boolean begun;

    Books(InnerConnection splice) {
      this.splice = splice;
      this.exchanges = new HttpExchanges(splice.unread);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
      if (!begun) {
        begun = true;
        // The HTTP server has set up its pipeline, since it speaks nothing but HTTP/1.1.
        ChannelHandlerContext codec = context.pipeline().context(HttpResponseEncoder.class);
        context.pipeline().addAfter(codec.name(), null, exchanges);
      }
      if (message instanceof HttpExchanges.Signal signal) {
        exchanges.signal(signal);
        return;
      }
      int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
      super.channelRead(context, message);
      splice.requestTaken(bytes);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
        throws Exception {
      boolean full =
          message instanceof ByteBuf buffer && splice.responseGiven(buffer.readableBytes());
      super.write(context, message, promise);
      if (full) {
        // Netty would tell it in a later task; a writer that loops needs to know at once.
        context.fireChannelWritabilityChanged();
      }
    }
  }
}
