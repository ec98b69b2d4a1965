package io.holdfast.server.cli.bench;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.Channels;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Endpoint;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A store under load: open connections to its endpoints and the processes that serve them.
 *
 * <p>Thread-safe after construction.
 */
final class Target implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 256 * 1024 * 1024;

  private final String name;
  private final Access access;
  private final List<Long> pids;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Channel> signedIn = new ArrayList<>();
  private final EventLoopGroup eventLoops;

  /**
   * @param access its endpoints, which connections go round
   * @param pids processes whose processor time and memory are read; may be empty
   * @throws CommandFailure when the store does not let the user in
   */
  Target(String name, Access access, List<Long> pids, int connections) {
    this.name = name;
    this.access = access;
    this.pids = List.copyOf(pids);
    int threads = Math.min(connections, Runtime.getRuntime().availableProcessors());
    this.eventLoops = new NioEventLoopGroup(threads);
    Channels reach = new Channels(access);
    for (int i = 0; i < connections; i++) {
      Endpoint endpoint = access.endpoints().get(i % access.endpoints().size());
      channels.add(
          reach
              .builder(endpoint, eventLoops)
              .directExecutor()
              .maxInboundMessageSize(MESSAGE_BYTES_MAX)
              .build());
    }
    try {
      UnaryOperator<Channel> user = reach.signIn(channels.get(0));
      channels.forEach(channel -> signedIn.add(user.apply(channel)));
    } catch (StatusRuntimeException refused) {
      close();
      throw access.explain(new Action("measure", "the store", ""), refused);
    }
  }

  String name() {
    return name;
  }

  /** The channel that client number {@code client} uses. */
  Channel channel(int client) {
    return signedIn.get(client % signedIn.size());
  }

  EventLoopGroup eventLoops() {
    return eventLoops;
  }

  /**
   * Sends one request, before thousands fail for the same reason.
   *
   * @throws CommandFailure saying what stands in the way
   */
  void tryOut(Action action, TxnRequest request) {
    try {
      KVGrpc.newBlockingStub(channel(0))
          .withDeadlineAfter(access.commandTimeout().toMillis(), TimeUnit.MILLISECONDS)
          .txn(request);
    } catch (StatusRuntimeException failure) {
      throw access.explain(action, failure);
    }
  }

  ProcessUsage usage() {
    return ProcessUsage.of(pids);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    for (ManagedChannel channel : channels) {
      try {
        channel.awaitTermination(5, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
