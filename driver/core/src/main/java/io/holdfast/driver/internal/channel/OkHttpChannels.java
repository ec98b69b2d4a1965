package io.holdfast.driver.internal.channel;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.holdfast.driver.internal.credential.Certificates;
import io.holdfast.driver.internal.settings.HostAndPort;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.settings.Version;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Real channels, over TCP with or without TLS. */
public final class OkHttpChannels implements ChannelFactory {
  /**
   * What a server may send ahead. The transport's own 64 KiB are for all streams together: two
   * answers of a hundred keys fill them, and each further one waits for a round trip.
   */
  private static final int WINDOW_BYTES = 1 << 20;

  private final Settings settings;
  // Null in plain text.
  private final TlsSocketFactory tls;
  private final HostResolver.Lookup lookup;

  public OkHttpChannels(Settings settings) {
    this(settings, InetAddress::getAllByName);
  }

  public OkHttpChannels(Settings settings, HostResolver.Lookup lookup) {
    this.settings = settings;
    this.lookup = lookup;
    this.tls = settings.isTls() ? new TlsSocketFactory(settings) : null;
  }

  // The way that is not deprecated is a registry for the whole process, which is not the driver's.
  @SuppressWarnings("deprecation")
  @Override
  public ManagedChannel open(HostAndPort endpoint, DriverThreads threads) {
    OkHttpChannelBuilder builder =
        OkHttpChannelBuilder.forTarget("member:///")
            .nameResolverFactory(HostResolver.factory(endpoint, lookup, threads.transport()));
    if (tls == null) {
      builder.usePlaintext();
    } else {
      builder.useTransportSecurity().sslSocketFactory(tls);
      builder.hostnameVerifier(
          settings.isHostNameVerified() ? Certificates::verifyName : (name, session) -> true);
    }
    CompletableFuture<ManagedChannel> opened = new CompletableFuture<>();
    Runnable renewal = () -> opened.thenAcceptAsync(ManagedChannel::enterIdle, threads.transport());
    TimedSocketFactory sockets =
        new TimedSocketFactory(
            endpoint.host(), settings.connectTimeout(), !settings.isTls(), renewal);
    builder
        // To the transport, a request whose connection was lost is one that was refused: it would
        // send it again, even a write that was executed. That is for UnaryCall to decide.
        .disableRetry()
        // Responses are handled without blocking, so they need no thread of their own.
        .executor(DriverThreads::runForTransport)
        .offloadExecutor(threads.transport())
        .transportExecutor(FrameLogging.disabledOn(threads.transport()))
        .scheduledExecutorService(threads.timer())
        .socketFactory(sockets)
        .keepAliveTime(settings.keepAliveTime().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(settings.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveWithoutCalls(false)
        // Who is not pinged may be forgotten by what stands in between, without a word to us.
        .idleTimeout(settings.keepAliveTime().toMillis(), TimeUnit.MILLISECONDS)
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(settings.messageBytesMax())
        .userAgent(userAgent(settings.applicationName()));
    ManagedChannel channel = builder.build();
    opened.complete(channel);
    closeIfUnfinished(channel, sockets::closeLatest, ConnectivityState.IDLE);
    return channel;
  }

  /** After a shutdown, the transport would still wait for the end of its TLS handshake. */
  public static void closeIfUnfinished(
      ManagedChannel channel, Runnable closeSocket, ConnectivityState before) {
    channel.notifyWhenStateChanged(
        before,
        () -> {
          ConnectivityState now = channel.getState(false);
          if (now != ConnectivityState.SHUTDOWN) {
            closeIfUnfinished(channel, closeSocket, now);
          } else if (before == ConnectivityState.CONNECTING) {
            closeSocket.run();
          }
        });
  }

  private static String userAgent(Optional<String> applicationName) {
    return applicationName.map(name -> name + " ").orElse("") + "holdfast/" + Version.TEXT;
  }
}
