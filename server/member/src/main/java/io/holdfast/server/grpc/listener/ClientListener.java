package io.holdfast.server.grpc.listener;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.holdfast.server.admission.Admission;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.memory.MemoryBudget;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The client port. One gRPC server over Netty listens on every address; its protocol negotiator,
 * the step in which TLS is set up elsewhere, looks at the first bytes of each connection. HTTP/1.1
 * connections, and the HTTP/2 streams that are not gRPC calls, go to the process's HTTP server.
 *
 * <p>Calls are handled on the event loop itself: a hand-over to another thread would cost several
 * times what a typical request does. So no handler may block.
 */
public final class ClientListener implements AutoCloseable {
  private static final int EVENT_LOOP_THREADS =
      Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  /** What etcd allows a message to exceed the request limit by. */
  private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

  private static final int METADATA_BYTES_MAX = 32 * 1024;
  private static final int RESETS_PER_WINDOW_MAX = 10_000;
  private static final int RESET_WINDOW_SECONDS = 10;
  private static final int ACCEPT_BACKLOG = 4096;
  private static final long GRACE_MILLIS = 500;

  private final Server server;
  private final Connections connections;
  private final EventLoopGroup eventLoops;

  private ClientListener(Server server, Connections connections, EventLoopGroup eventLoops) {
    this.server = server;
    this.connections = connections;
    this.eventLoops = eventLoops;
  }

  /** Starts to listen without anybody who watches the calls, and without a memory limit. */
  public static ClientListener start(
      ListenerOptions options, List<ServerServiceDefinition> services) {
    return start(options, services, List.of(), MemoryBudget::unlimited);
  }

  /**
   * Starts to listen on every address of the options.
   *
   * @param tracers told of every call
   * @param memory what calls and unread HTTP responses are accounted in; asked for each
   * @throws StartupException if an address cannot be listened on; nothing is left open then
   */
  public static ClientListener start(
      ListenerOptions options,
      List<ServerServiceDefinition> services,
      List<? extends ServerStreamTracer.Factory> tracers,
      Supplier<MemoryBudget> memory) {
    EventLoopGroup eventLoops =
        new NioEventLoopGroup(
            EVENT_LOOP_THREADS, new DefaultThreadFactory("holdfast-client", true));
    // Starts their threads: when clients come, there may be none to be had.
    eventLoops.forEach(loop -> loop.execute(() -> {}));
    Connections connections = new Connections();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                options.addresses().get(0),
                InternalNettyServerCredentials.create(
                    new SniffingNegotiator(
                        options, connections, StreamRouter.Targets.of(options, services, memory))))
            .directExecutor()
            .bossEventLoopGroup(eventLoops)
            .workerEventLoopGroup(eventLoops)
            .withOption(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
            .withChildOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(64 * 1024, 256 * 1024))
            // The sniffer sets its own, shorter deadline; this one would also hit HTTP/1.1.
            .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
            .maxInboundMessageSize(options.limits().requestBytesMax() + MESSAGE_OVERHEAD_BYTES)
            // Fixed: to estimate a window, gRPC would send a ping after incoming requests.
            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
            .maxInboundMetadataSize(METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(options.limits().concurrentStreamsMax())
            .maxRstFramesPerWindow(RESETS_PER_WINDOW_MAX, RESET_WINDOW_SECONDS)
            .permitKeepAliveTime(options.keepAlive().minTimeSeconds(), TimeUnit.SECONDS)
            .keepAliveTime(options.keepAlive().intervalSeconds(), TimeUnit.SECONDS)
            .keepAliveTimeout(options.keepAlive().timeoutSeconds(), TimeUnit.SECONDS);
    Admission admission = Admission.ofProcess();
    if (options.onUnixSockets()) {
      builder.channelFactory(admission.guarding(options.door(), NioServerDomainSocketChannel::new));
    } else {
      builder
          .channelFactory(admission.guarding(options.door(), NioServerSocketChannel::new))
          .withOption(ChannelOption.SO_REUSEADDR, true)
          .withChildOption(ChannelOption.TCP_NODELAY, true);
    }
    options.addresses().stream().skip(1).forEach(builder::addListenAddress);
    builder.addServices(services);
    tracers.forEach(builder::addStreamTracerFactory);
    builder.addStreamTracerFactory(CallMemory.tracers(memory));
    Server server = builder.build();
    try {
      server.start();
    } catch (IOException e) {
      server.shutdownNow();
      eventLoops.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
      throw cannotListen(options, e);
    }
    return new ClientListener(server, connections, eventLoops);
  }

  private static StartupException cannotListen(ListenerOptions options, IOException cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String where =
        options.addresses().stream().map(ClientListener::text).collect(Collectors.joining(", "));
    return new StartupException(
        "cannot listen on "
            + where
            + ": "
            + root.getMessage()
            + "; stop the process that uses the address or choose another",
        cause);
  }

  private static String text(SocketAddress address) {
    return address instanceof InetSocketAddress network
        ? network.getHostString() + ":" + network.getPort()
        : "unix://" + address;
  }

  /** Where this really listens: port 0 is replaced by the port that was chosen. */
  public List<SocketAddress> addresses() {
    return List.copyOf(server.getListenSockets());
  }

  /**
   * Stops listening, and tells the clients to make new calls elsewhere: calls that are open or
   * still come go on. Returns at once.
   */
  public void depart() {
    server.shutdown();
  }

  /**
   * After the departure: returns when all connections are closed, which clients do when their calls
   * have ended.
   *
   * @param millisMax how long to wait for that; not at all where it is not positive
   * @return whether they are closed
   */
  public boolean awaitGone(long millisMax) throws InterruptedException {
    return server.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
  }

  /**
   * Departs, gives running calls half a second to end, then closes the connections. Clients take
   * that for a member that went away, and try another; a call that is cancelled they would give up.
   */
  @Override
  public void close() {
    depart();
    try {
      if (!server.awaitTermination(GRACE_MILLIS, TimeUnit.MILLISECONDS)) {
        connections.close();
        server.awaitTermination(GRACE_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      connections.close();
      Thread.currentThread().interrupt();
    } finally {
      eventLoops.shutdownGracefully(0, GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Puts a {@link ProtocolSniffer} where gRPC would otherwise expect HTTP/2 at once. */
  private static final class SniffingNegotiator implements ProtocolNegotiator {
    private final ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();
    private final HandshakeQueue handshakes = new HandshakeQueue(2 * EVENT_LOOP_THREADS);
    private final RefusedHandshakes refusals = RefusedHandshakes.logged();
    private final ListenerOptions options;
    private final Connections connections;
    private final StreamRouter.Targets targets;

    SniffingNegotiator(
        ListenerOptions options, Connections connections, StreamRouter.Targets targets) {
      this.options = options;
      this.connections = connections;
      this.targets = targets;
    }

    @Override
    public AsciiString scheme() {
      return plaintext.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
      return new ProtocolSniffer(
          grpcHandler,
          plaintext,
          targets,
          options.protection(),
          handshakes,
          refusals,
          connections,
          targets.memory().get(),
          options.limits().openingTimeoutMillis());
    }

    @Override
    public void close() {
      plaintext.close();
    }
  }
}
