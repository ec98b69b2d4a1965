package io.holdfast.benchmarks.fleet;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.internal.StoreConnection;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;

/**
 * Opens connections of the real driver that share event loops, a timer and a callback thread. With
 * the driver's own transport, each would start several threads and use the JDK's TLS, and a fleet
 * on the members' machine would mostly measure itself. Thread-safe.
 */
public final class SharedTransport implements AutoCloseable {
  /** The flow-control window, which is the same as in the driver's transport. */
  private static final int WINDOW_BYTES = 1 << 20;

  /**
   * Identifies an event loop. Connections that the loss of one member breaks must not delay those
   * of the others.
   */
  private record LoopKey(HostAndPort member, int crowd) {}

  private final Map<LoopKey, EventLoopGroup> eventLoops = new ConcurrentHashMap<>();
  private final AtomicInteger crowds = new AtomicInteger();
  private final DriverThreads threads = new DriverThreads(1);
  private final Map<Optional<Path>, SslContext> contextsByCertificate = new ConcurrentHashMap<>();

  /**
   * Puts later connections on other event loops, so that a burst of them delays no existing ones.
   */
  void separateNewConnections() {
    crowds.incrementAndGet();
  }

  private EventLoopGroup eventLoopOf(HostAndPort member) {
    return eventLoops.computeIfAbsent(
        new LoopKey(member, crowds.get()),
        first -> new NioEventLoopGroup(1, new DefaultThreadFactory("fleet", true)));
  }

  /** Opens a connection, which must not be closed, because that would stop the shared threads. */
  Connection connect(String url, Properties properties) {
    Settings settings = ConnectionUrl.parse(url, properties);
    Optional<SslContext> tls =
        settings.isTls()
            ? Optional.of(
                contextsByCertificate.computeIfAbsent(
                    settings.file(DriverProperty.CERT), first -> context(settings)))
            : Optional.empty();
    return new StoreConnection(settings, (member, same) -> open(member, settings, tls), threads);
  }

  DriverThreads threads() {
    return threads;
  }

  private ManagedChannel open(HostAndPort member, Settings settings, Optional<SslContext> tls) {
    AtomicReference<Optional<Channel>> latest = new AtomicReference<>(Optional.empty());
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(new InetSocketAddress(member.host(), member.port()))
            .eventLoopGroup(eventLoopOf(member))
            .channelFactory(() -> socket(tls, latest), InetSocketAddress.class)
            .usePlaintext()
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) settings.connectTimeout().toMillis())
            .disableRetry()
            .directExecutor()
            .keepAliveTime(settings.keepAliveTime().toMillis(), MILLISECONDS)
            .keepAliveTimeout(settings.keepAliveTimeout().toMillis(), MILLISECONDS)
            .idleTimeout(settings.keepAliveTime().toMillis(), MILLISECONDS)
            .flowControlWindow(WINDOW_BYTES);
    // Otherwise each channel searches the class path for OpenCensus.
    InternalNettyChannelBuilder.setStatsEnabled(builder, false);
    InternalNettyChannelBuilder.setTracingEnabled(builder, false);
    ManagedChannel channel = builder.build();
    OkHttpChannels.closeIfUnfinished(
        channel, () -> latest.get().ifPresent(SharedTransport::close), ConnectivityState.IDLE);
    return channel;
  }

  /** Closes a socket directly, bypassing the handlers, which would first wait for the handshake. */
  private static void close(Channel socket) {
    if (socket.isRegistered()) {
      socket.eventLoop().execute(() -> socket.unsafe().close(socket.voidPromise()));
    }
  }

  /** Adds TLS below gRPC, whose own handshake has a timeout that the driver's transport has not. */
  private static Channel socket(
      Optional<SslContext> tls, AtomicReference<Optional<Channel>> latest) {
    Channel socket = new NioSocketChannel();
    latest.set(Optional.of(socket));
    tls.ifPresent(
        context -> {
          SslHandler handler = context.newHandler(socket.alloc());
          handler.setHandshakeTimeoutMillis(0);
          socket.pipeline().addFirst(handler);
        });
    return socket;
  }

  private static SslContext context(Settings settings) {
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.OPENSSL)
            // Use JKS, because PKCS12 would derive a key from an empty password in 10,000 rounds.
            .keyStoreType("JKS")
            // Verifying the members would only add to this process's share of the cores.
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            // Offer the groups that a JDK offers first. etcd would otherwise get a costlier key
            // exchange.
            .option(OpenSslContextOption.GROUPS, new String[] {"X25519", "P-256"})
            .option(OpenSslContextOption.USE_TASKS, false);
    settings
        .file(DriverProperty.CERT)
        .ifPresent(
            certificate ->
                builder.keyManager(
                    certificate.toFile(),
                    settings.file(DriverProperty.KEY).orElseThrow().toFile()));
    try {
      SslContext context = builder.build();
      // Separate processes cannot resume each other's sessions.
      ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
      return context;
    } catch (SSLException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  /** Drops all connections, as a crash of their processes would. */
  @Override
  public void close() {
    threads.close();
    eventLoops
        .values()
        .forEach(loop -> loop.shutdownGracefully(0, 0, MILLISECONDS).awaitUninterruptibly());
  }
}
