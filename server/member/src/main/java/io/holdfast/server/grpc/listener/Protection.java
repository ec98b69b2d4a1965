package io.holdfast.server.grpc.listener;

import io.holdfast.server.tls.TlsMaterial;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * What stands before the first byte of a connection.
 *
 * @param plaintextToo whether the client chooses: what does not begin with a handshake is passed on
 */
public record Protection(TlsMaterial material, boolean plaintextToo) {
  /**
   * The handshake has no timeout: {@link ProtocolSniffer} has the deadline.
   *
   * @param full whether an HTTP/2 connection would be refused, without a response. A client that
   *     also offers HTTP/1.1 then gets that, so that browsers and probes are served or see why not
   */
  ChannelHandler handler(ChannelHandlerContext connection, Executor steps, boolean full) {
    if (!plaintextToo) {
      return handshake(connection, steps, full);
    }
    return new OptionalSslHandler(material.server()) {
      @Override
      protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext unused) {
        return handshake(context, steps, full);
      }
    };
  }

  private SslHandler handshake(ChannelHandlerContext connection, Executor steps, boolean full) {
    SslHandler handler =
        material.serverHandler(connection.alloc(), connection.channel().remoteAddress(), 0, steps);
    if (full) {
      handler
          .engine()
          .setHandshakeApplicationProtocolSelector(
              (engine, offered) ->
                  Stream.of(ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2)
                      .filter(offered::contains)
                      .findFirst()
                      .orElse(""));
    }
    return handler;
  }
}
