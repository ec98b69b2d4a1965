package io.holdfast.server.transport;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.server.admission.Admission;
import io.holdfast.server.admission.Door;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.disk.SocketFile;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.node.port.SnapshotStore;
import io.holdfast.server.node.port.TransportListener;
import io.holdfast.server.raft.message.ForwardPropose;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.ReadIndex;
import io.holdfast.server.transport.direct.DirectPort;
import io.holdfast.server.transport.direct.DirectReceiver;
import io.holdfast.server.transport.message.MessageCodec;
import io.holdfast.server.transport.wire.PeerLeaseRequest;
import io.holdfast.server.transport.wire.PeerLeaseResponse;
import io.holdfast.server.transport.wire.PeerMembersRequest;
import io.holdfast.server.transport.wire.PeerMembersResponse;
import io.holdfast.server.transport.wire.PeerMembershipRequest;
import io.holdfast.server.transport.wire.PeerMembershipResponse;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import javax.net.ssl.SSLEngine;

/** The listening side of the peer port. */
final class PeerServer {
  private static final System.Logger LOGGER = System.getLogger(PeerServer.class.getName());
  private static final int HEADER_BYTES_MAX = 8 << 10;
  private static final long KEEPALIVE_SECONDS_MIN = 5;
  private static final int STREAMS_PER_PEER = 2;
  private static final int CALLS_PER_CONNECTION_MAX = 1024;

  /**
   * The most that gRPC would arrive at by itself. To estimate a window, it sends pings after
   * incoming messages, each of which wakes both members once more.
   */
  private static final int WINDOW_BYTES = 8 << 20;

  private static final int RESETS_PER_WINDOW_MAX = 10_000;
  private static final int RESET_WINDOW_SECONDS = 10;

  /** Longer than TLS may take, so that a stalled handshake is refused with its reason. */
  private static final long GREETING_MILLIS_MAX = TlsNegotiator.HANDSHAKE_MILLIS_MAX + 3_000;

  private static final ServerStreamTracer UNCOUNTED = new ServerStreamTracer() {};

  private final PeerTransportConfig config;
  private final TransportListener listener;
  private final LocalMember member;
  private final PeerBook book;
  private final Handshake.Callers callers;
  private final RefusalLog refusals;

  /** The streams that each peer has open to this member. */
  private final Map<Long, Set<FrameStream>> streams = new ConcurrentHashMap<>();

  /** Counts a peer's calls; those of others are not counted. */
  private final LongFunction<Optional<PeerLink>> links;

  /** Told of a peer that opens more streams than one connection has. */
  private final LongConsumer calledAgain;

  private final DirectPort directPort = new DirectPort();

  private Server server;
  private volatile SnapshotReceiver snapshotReceiver;

  PeerServer(
      PeerTransportConfig config,
      TransportListener listener,
      LocalMember member,
      PeerBook book,
      Handshake.Callers callers,
      RefusalLog refusals,
      LongFunction<Optional<PeerLink>> links,
      LongConsumer calledAgain) {
    this.calledAgain = calledAgain;
    this.links = links;
    this.config = config;
    this.listener = listener;
    this.member = member;
    this.book = book;
    this.callers = callers;
    this.refusals = refusals;
  }

  /**
   * Opens the port.
   *
   * @throws StartupException when an address cannot be listened on
   */
  void start(EventLoopGroup eventLoops, SnapshotStore snapshots, Executor disk) {
    SocketAddress first = config.listenAddresses().get(0);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(first, config.security().ofServer(refusals::refused))
            .bossEventLoopGroup(eventLoops)
            .workerEventLoopGroup(eventLoops)
            .channelFactory(Admission.ofProcess().guarding(Door.PEERS, this::newChannel))
            .directExecutor()
            .flowControlWindow(WINDOW_BYTES)
            .maxInboundMessageSize(config.frameBytesMax())
            .maxInboundMetadataSize(HEADER_BYTES_MAX)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
            .maxRstFramesPerWindow(RESETS_PER_WINDOW_MAX, RESET_WINDOW_SECONDS)
            .handshakeTimeout(GREETING_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(KEEPALIVE_SECONDS_MIN, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addStreamTracerFactory(counting())
            .addService(
                ServerInterceptors.intercept(
                    service(snapshots, disk, eventLoops),
                    Handshake.server(
                        config.clusterId(), config.memberId(), book, this::admit, refusals)));
    for (SocketAddress address : config.listenAddresses().subList(1, addresses())) {
      builder.addListenAddress(address);
    }
    if (!unixSockets().isEmpty()) {
      // Removes gRPC's TCP option, about which Netty would warn at each connection.
      builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
    }
    try {
      for (UnixDomainSocketAddress socket : unixSockets()) {
        SocketFile.removeStale(socket);
      }
      server = builder.build().start();
      for (UnixDomainSocketAddress socket : unixSockets()) {
        SocketFile.restrict(socket);
      }
    } catch (IOException e) {
      close();
      throw new StartupException(complaint(first, e), e);
    }
  }

  private List<UnixDomainSocketAddress> unixSockets() {
    return config.listenAddresses().stream()
        .filter(UnixDomainSocketAddress.class::isInstance)
        .map(UnixDomainSocketAddress.class::cast)
        .toList();
  }

  private ServerChannel newChannel() {
    return unixSockets().isEmpty() ? directPort.newChannel() : new NioServerDomainSocketChannel();
  }

  /** A caller from the network must not make this member connect to a local socket file. */
  private boolean admit(long memberId, List<String> urls) {
    return callers.admit(
        memberId,
        unixSockets().isEmpty()
            ? urls.stream().filter(url -> !MemberUrl.parse(url).isUnixSocket()).toList()
            : urls);
  }

  private ServerStreamTracer.Factory counting() {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return Handshake.id(headers)
            .flatMap(links::apply)
            .map(PeerLink::traffic)
            .map(PeerTraffic::ofServer)
            .orElse(UNCOUNTED);
      }
    };
  }

  /** Whether the peer has a stream open, so that its process lives. */
  boolean isHeard(long peerId) {
    Set<FrameStream> open = streams.get(peerId);
    return open != null && !open.isEmpty();
  }

  /** The index of the snapshot that is being received or installed. */
  OptionalLong incomingSnapshot() {
    SnapshotReceiver receiver = snapshotReceiver;
    return receiver == null ? OptionalLong.empty() : receiver.underWay();
  }

  /** Closes the direct connections that have stopped working. On the event loop. */
  void closeSilent() {
    directPort.closeSilent();
  }

  void close() {
    if (server != null) {
      server.shutdownNow();
    }
  }

  /** Ends the streams of a member that was removed, and tells it why. On the event loop. */
  void dismiss(long memberId) {
    Set<FrameStream> open = streams.get(memberId);
    if (open != null) {
      open.forEach(
          stream ->
              stream.close(Handshake.removed(memberId), Handshake.removal(config.clusterId())));
    }
  }

  /** Waits until the closed server needs its event loop no more. */
  void awaitEnd(long millisMax) throws InterruptedException {
    if (server != null) {
      server.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Tells before anything is written whether the port can be had.
   *
   * @throws StartupException when it cannot
   */
  static void checkFree(List<SocketAddress> addresses) {
    for (SocketAddress address : addresses) {
      try {
        probe(address);
      } catch (IOException e) {
        throw new StartupException(complaint(address, e), e);
      }
    }
  }

  private static void probe(SocketAddress address) throws IOException {
    if (address instanceof UnixDomainSocketAddress socket) {
      SocketFile.check(socket);
      return;
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(address);
    }
  }

  private int addresses() {
    return config.listenAddresses().size();
  }

  static String complaint(SocketAddress address, IOException e) {
    String text =
        address instanceof InetSocketAddress network
            ? network.getHostString() + ":" + network.getPort()
            : "unix://" + address;
    Throwable cause = e.getCause() == null ? e : e.getCause();
    String reason = String.valueOf(cause.getMessage());
    return reason.contains("in use")
        ? "address "
            + text
            + " is in use: stop the process that listens there, or change --listen-peer-urls"
        : "cannot listen on " + text + " (" + reason + "): correct --listen-peer-urls";
  }

  private ServerServiceDefinition service(
      SnapshotStore snapshots, Executor disk, EventLoopGroup eventLoops) {
    snapshotReceiver = new SnapshotReceiver(snapshots, listener, disk, eventLoops);
    return ServerServiceDefinition.builder(PeerMethods.SERVICE)
        .addMethod(PeerMethods.URGENT, new FrameHandler(eventLoops))
        .addMethod(PeerMethods.BULK, new FrameHandler(eventLoops))
        .addMethod(PeerMethods.SNAPSHOT, snapshotReceiver)
        .addMethod(PeerMethods.KEEP_LEASE_ALIVE, ServerCalls.asyncUnaryCall(this::keepAlive))
        .addMethod(PeerMethods.LEASE_TIME_TO_LIVE, ServerCalls.asyncUnaryCall(this::timeToLive))
        .addMethod(PeerMethods.MEMBERS, ServerCalls.asyncUnaryCall(this::members))
        .addMethod(
            PeerMethods.CHANGE_MEMBERSHIP, ServerCalls.asyncUnaryCall(this::changeMembership))
        .addMethod(
            PeerMethods.INTEGRITY,
            ServerCalls.asyncUnaryCall(
                (request, observer) ->
                    IntegrityCalls.answer(member.integrity(), request, observer)))
        .build();
  }

  private void keepAlive(PeerLeaseRequest request, StreamObserver<PeerLeaseResponse> answer) {
    LeaseCalls.answerKeepAlive(member.leases(), request, answer);
  }

  private void timeToLive(PeerLeaseRequest request, StreamObserver<PeerLeaseResponse> answer) {
    LeaseCalls.answerTimeToLive(member.leases(), request, answer);
  }

  private void members(PeerMembersRequest request, StreamObserver<PeerMembersResponse> answer) {
    Membership known = member.membership();
    PeerMembersResponse.Builder response =
        PeerMembersResponse.newBuilder()
            .setClusterId(config.clusterId())
            .setAvailability(MembershipMessages.availability(member.availability()))
            .addAllRemovedIds(known.removedIds());
    known.members().values().forEach(one -> response.addMembers(MembershipMessages.member(one)));
    answer.onNext(response.build());
    answer.onCompleted();
  }

  private void changeMembership(
      PeerMembershipRequest request, StreamObserver<PeerMembershipResponse> answer) {
    member
        .memberships()
        .change(MembershipMessages.change(request))
        .whenComplete(
            (changed, failure) -> {
              if (failure == null) {
                PeerMembershipResponse.Builder response =
                    PeerMembershipResponse.newBuilder().setIndex(changed.index());
                changed
                    .members()
                    .forEach(one -> response.addMembers(MembershipMessages.member(one)));
                answer.onNext(response.build());
                answer.onCompleted();
              } else {
                answer.onError(PeerCalls.status(failure).asRuntimeException());
              }
            });
  }

  /** Opens streams of messages. */
  private final class FrameHandler implements ServerCallHandler<byte[], byte[]> {
    private final Executor eventLoop;

    FrameHandler(Executor eventLoop) {
      this.eventLoop = eventLoop;
    }

    @Override
    public ServerCall.Listener<byte[]> startCall(
        ServerCall<byte[], byte[]> call, Metadata headers) {
      FrameStream stream = new FrameStream(call, Handshake.FROM.get(), eventLoop);
      streams.computeIfAbsent(stream.from, peer -> ConcurrentHashMap.newKeySet()).add(stream);
      if (streams.get(stream.from).size() > STREAMS_PER_PEER) {
        calledAgain.accept(stream.from);
      }
      links.apply(stream.from).ifPresent(PeerLink::retryNow);
      // Tells the caller that it was accepted.
      Metadata accepted = new Metadata();
      accepted.put(DirectUpgrade.TICKET, directPort.expect(stream.direct));
      call.sendHeaders(accepted);
      call.request(1);
      return stream;
    }
  }

  /**
   * Hands the messages of one stream to the node; on the stream's event loop, except for the events
   * of its direct connection.
   */
  private final class FrameStream extends ServerCall.Listener<byte[]>
      implements DirectReceiver.Events {
    private final ServerCall<byte[], byte[]> call;
    private final long from;
    private final Executor eventLoop;
    private final DirectReceiver direct = new DirectReceiver(config.frameBytesMax(), this);
    private volatile boolean closed;

    FrameStream(ServerCall<byte[], byte[]> call, long from, Executor eventLoop) {
      this.call = call;
      this.from = from;
      this.eventLoop = eventLoop;
    }

    @Override
    public Optional<SSLEngine> tls(SocketAddress caller) {
      return config
          .security()
          .ofPort()
          .map(tls -> tls.serverHandler(ByteBufAllocator.DEFAULT, caller, 0).engine());
    }

    @Override
    public void received(byte[] frame) throws IOException {
      links.apply(from).ifPresent(link -> link.traffic().received(frame.length));
      if (!closed) {
        deliver(frame);
      }
    }

    @Override
    public void ended(Exception cause, boolean wasReady) {
      System.Logger.Level level =
          cause instanceof IOException || cause instanceof RejectedExecutionException
              ? System.Logger.Level.DEBUG
              : System.Logger.Level.WARNING;
      LOGGER.log(level, "a direct connection from " + Long.toHexString(from) + " ended", cause);
      if (wasReady && !closed) {
        Status status = Status.UNAVAILABLE.withDescription(DirectUpgrade.ENDED);
        DirectUpgrade.runUnlessClosed(eventLoop, () -> close(status, new Metadata()));
      }
    }

    // One of these two is called once, when the stream has ended.
    @Override
    public void onCancel() {
      forget();
    }

    @Override
    public void onComplete() {
      forget();
    }

    @Override
    public void onMessage(byte[] frame) {
      if (closed) {
        return;
      }
      try {
        deliver(frame);
        call.request(1);
      } catch (IOException logged) {
        close(Status.INVALID_ARGUMENT.withDescription("invalid frame"), new Metadata());
      }
    }

    @Override
    public void onHalfClose() {
      if (!closed) {
        call.sendMessage(PeerMethods.EMPTY);
        close(Status.OK, new Metadata());
      }
    }

    void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        directPort.remove(direct);
        call.close(status, trailers);
      }
    }

    private void forget() {
      closed = true;
      directPort.remove(direct);
      streams.get(from).remove(this);
    }

    private void deliver(byte[] frame) throws IOException {
      try {
        deliver(MessageCodec.decode(frame));
      } catch (IOException e) {
        refusals.refused(
            "invalid frame from peer " + Long.toHexString(from) + ": " + e.getMessage());
        throw e;
      }
    }

    private void deliver(List<Message> messages) throws IOException {
      for (int i = 0; i < messages.size(); i++) {
        Message message = messages.get(i);
        if (message.from() != from || message.to() != config.memberId()) {
          throw new IOException("a message has another member's ID as its sender");
        }
        if (message instanceof ForwardPropose || message instanceof ReadIndex) {
          links.apply(from).ifPresent(PeerLink::asked);
        }
        listener.receive(message);
      }
    }
  }
}
