package io.holdfast.server.grpc.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.BooleanSupplier;

/**
 * Keeps back the close of a stopping member, which gRPC's handler turns into a GOAWAY frame. Some
 * clients, such as the HttpClient of older JDKs, fail their open requests when they get one. A
 * client needs the frame only when it has its responses, or sends a further request.
 *
 * <p>At the end of the connection's pipeline, on its event loop.
 */
final class DeferredGoAway extends ChannelOutboundHandlerAdapter {
  private final BooleanSupplier hasOpenRequests;
  private Runnable deferred;

  DeferredGoAway(BooleanSupplier hasOpenRequests) {
    this.hasOpenRequests = hasOpenRequests;
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    Runnable close = () -> context.close(promise);
    if (deferred == null && hasOpenRequests.getAsBoolean()) {
      // As a task, because a stream opens and closes in the middle of other frames.
      deferred = () -> context.executor().execute(close);
    } else {
      close.run();
    }
  }

  /** Lets the close go on, if there was one. */
  void send() {
    if (deferred != null) {
      deferred.run();
      deferred = null;
    }
  }
}
