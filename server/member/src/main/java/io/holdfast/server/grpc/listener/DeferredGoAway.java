package io.holdfast.server.grpc.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.BooleanSupplier;

/**
 * Delays the GOAWAY frame of an HTTP/2 connection while the member stops. Some clients, such as the
 * HttpClient of older JDKs, fail their open requests when they get that frame. gRPC's handler sends
 * it when the connection is closed, so this handler holds the close back. It passes the close on
 * once the open requests have ended, or the client sends a new request.
 *
 * <p>It is the last handler in the connection's pipeline, and runs on its event loop.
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
      // Close in a separate task. send() is called when a stream opens or closes, which happens in
      // the middle of processing frames.
      deferred = () -> context.executor().execute(close);
    } else {
      close.run();
    }
  }

  /** Performs the deferred close, if there is one. */
  void send() {
    if (deferred != null) {
      deferred.run();
      deferred = null;
    }
  }
}
