package io.holdfast.server.grpc.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether an HTTP/1 client that has stopped sending still waits for its response, or has
 * left. Only a write shows the difference, so this sends the bytes that every response starts with
 * ({@code HTTP/1.}) in advance, one at a time. For a client that has left, the write fails and
 * closes the connection.
 *
 * <p>It sits between the HTTP codec and the connection, and runs on its event loop.
 */
final class HangUpProbe extends ChannelOutboundHandlerAdapter {
  private static final byte[] START = "HTTP/1.".getBytes(StandardCharsets.US_ASCII);
  private static final long PERIOD_MILLIS = 200;

  private final BooleanSupplier responseIsNext;
  private int sent;

  /**
   * Creates a probe. {@code responseIsNext} says whether the next bytes will be the start of a
   * response.
   */
  HangUpProbe(BooleanSupplier responseIsNext) {
    this.responseIsNext = responseIsNext;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Future<?> timer =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> probe(context), PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    context.channel().closeFuture().addListener(closed -> timer.cancel(false));
  }

  private void probe(ChannelHandlerContext context) {
    if (sent < START.length && responseIsNext.getAsBoolean()) {
      context.writeAndFlush(Unpooled.wrappedBuffer(START, sent++, 1));
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf bytes) {
      int skipped = Math.min(sent, bytes.readableBytes());
      bytes.skipBytes(skipped);
      sent -= skipped;
    }
    context.write(message, promise);
  }
}
