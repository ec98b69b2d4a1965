package io.holdfast.server.grpc.listener;

import io.holdfast.server.tls.TlsMaterial;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;

/**
 * What stands before the first byte of a connection.
 *
 * @param plaintextToo whether the client chooses: what does not begin with a handshake is passed on
 */
public record Protection(TlsMaterial material, boolean plaintextToo) {
  /** The handshake has no timeout: {@link ProtocolSniffer} has the deadline. */
  ChannelHandler handler(ChannelHandlerContext connection, Executor steps) {
    return plaintextToo
        ? new AsTheClientChooses(material, steps)
        : handshake(material, connection, steps);
  }

  private static SslHandler handshake(
      TlsMaterial material, ChannelHandlerContext connection, Executor steps) {
    return material.serverHandler(
        connection.alloc(), connection.channel().remoteAddress(), 0, steps);
  }

  private static final class AsTheClientChooses extends OptionalSslHandler {
    private final TlsMaterial material;
    private final Executor steps;

    AsTheClientChooses(TlsMaterial material, Executor steps) {
      super(material.server());
      this.material = material;
      this.steps = steps;
    }

    @Override
    protected SslHandler newSslHandler(ChannelHandlerContext connection, SslContext unused) {
      return handshake(material, connection, steps);
    }
  }
}
