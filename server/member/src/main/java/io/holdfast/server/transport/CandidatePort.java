package io.holdfast.server.transport;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.transport.wire.PeerMembersResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The peer port of a process that has no data and waits for a cluster. It tells whoever asks that
 * it is empty, which silence could not, and under which ID it wants to become a member.
 */
public final class CandidatePort implements AutoCloseable {
  private static final long CLOSE_MILLIS_MAX = 2_000;

  private final EventLoopGroup eventLoop =
      new NioEventLoopGroup(1, new DefaultThreadFactory("holdfast-candidate", true));
  private final Server server;

  /**
   * Opens the port.
   *
   * @throws StartupException when an address cannot be listened on
   */
  public CandidatePort(List<SocketAddress> addresses, PeerSecurity security, long candidateId) {
    PeerMembersResponse response =
        PeerMembersResponse.newBuilder()
            .setAvailability(MembershipMessages.availability(Availability.EMPTY))
            .setCandidateId(candidateId)
            .build();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                addresses.get(0), security.ofServer(new RefusalLog()::refused))
            .bossEventLoopGroup(eventLoop)
            .workerEventLoopGroup(eventLoop)
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .addService(
                ServerServiceDefinition.builder(PeerMethods.SERVICE)
                    .addMethod(
                        PeerMethods.MEMBERS,
                        ServerCalls.asyncUnaryCall(
                            (request, answer) -> {
                              answer.onNext(response);
                              answer.onCompleted();
                            }))
                    .build());
    addresses.stream().skip(1).forEach(builder::addListenAddress);
    try {
      server = builder.build().start();
    } catch (IOException e) {
      stopEventLoop();
      throw new StartupException(PeerServer.complaint(addresses.get(0), e), e);
    }
  }

  /** Returns when the port is free for the member. */
  @Override
  public void close() {
    server.shutdownNow();
    stopEventLoop();
  }

  private void stopEventLoop() {
    eventLoop
        .shutdownGracefully(MemberInquiry.QUIET_MILLIS, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly();
  }
}
