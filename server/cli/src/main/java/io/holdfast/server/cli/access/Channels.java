package io.holdfast.server.cli.access;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.MemberNames;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.net.UnixDomainSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Connections for what the driver has no calls for: one member each, protected and signed in as an
 * {@link Access} says.
 */
public final class Channels {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final int MESSAGE_BYTES_MAX = 64 << 20;

  private final Access access;
  // Null in plain text.
  private final SslContext tls;

  public Channels(Access access) {
    this.access = access;
    this.tls = access.secure() ? ClientTls.of(access) : null;
  }

  /** A channel to one member that is still to be built; its threads belong to the caller. */
  public NettyChannelBuilder builder(Endpoint endpoint, EventLoopGroup eventLoops) {
    NettyChannelBuilder builder;
    if (endpoint.isUnixSocket()) {
      builder =
          NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(endpoint.host()))
              .overrideAuthority("localhost")
              .channelType(NioDomainSocketChannel.class);
    } else {
      builder =
          MemberNames.channelTo(endpoint.url())
              .channelType(NioSocketChannel.class)
              .withOption(
                  ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) access.dialTimeout().toMillis());
    }
    builder.eventLoopGroup(eventLoops);
    return tls == null ? builder.usePlaintext() : builder.sslContext(tls);
  }

  /** Makes calls on a channel of their own, which is closed afterwards. */
  <T> T call(Endpoint endpoint, Function<Channel, T> calls) {
    EventLoopGroup eventLoops = new NioEventLoopGroup(1);
    ManagedChannel channel =
        builder(endpoint, eventLoops).maxInboundMessageSize(MESSAGE_BYTES_MAX).build();
    try {
      return calls.apply(channel);
    } finally {
      channel.shutdownNow();
      eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  /** Makes such calls as the user, and explains their failure. */
  public <T> T use(Endpoint endpoint, Action action, Function<Channel, T> calls) {
    try {
      return call(endpoint, channel -> calls.apply(signIn(channel).apply(channel)));
    } catch (StatusRuntimeException failure) {
      throw access.explain(action, failure);
    }
  }

  /**
   * Signs the user in, if one is given; a store without users needs none.
   *
   * @return what makes channels to any member of the store speak for the user
   * @throws StatusRuntimeException when the store does not let the user in
   */
  public UnaryOperator<Channel> signIn(Channel member) {
    return token(member)
        .<UnaryOperator<Channel>>map(
            token -> {
              Metadata headers = new Metadata();
              headers.put(TOKEN, token);
              return channel ->
                  ClientInterceptors.intercept(
                      channel, MetadataUtils.newAttachHeadersInterceptor(headers));
            })
        .orElse(UnaryOperator.identity());
  }

  private Optional<String> token(Channel member) {
    if (access.login().isEmpty()) {
      return Optional.empty();
    }
    Login login = access.login().get();
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder()
            .setName(login.name())
            .setPassword(login.password())
            .build();
    try {
      return Optional.of(
          AuthGrpc.newBlockingStub(member)
              .withDeadlineAfter(access.commandTimeout().toMillis(), TimeUnit.MILLISECONDS)
              .authenticate(request)
              .getToken());
    } catch (StatusRuntimeException refused) {
      if (StoreException.is(
          refused.getStatus().getDescription(), EtcdError.AUTHENTICATION_IS_NOT_ENABLED)) {
        return Optional.empty();
      }
      throw refused;
    }
  }
}
