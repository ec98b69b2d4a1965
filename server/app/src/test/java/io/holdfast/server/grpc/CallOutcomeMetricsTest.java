package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.ops.RpcMetrics;
import io.holdfast.server.ops.SlowWork;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The code under which a stream is counted, by who ended it. */
@Tag("unit")
@Timeout(60)
class CallOutcomeMetricsTest {
  private static final RpcMetrics.Method WATCH =
      new RpcMetrics.Method("etcdserverpb.Watch", "Watch", "bidi_stream");
  private static final List<String> CODES = List.of("Canceled", "Unavailable", "Unknown");

  private final RpcMetrics counts = new RpcMetrics();
  private final CompletableFuture<StreamObserver<WatchResponse>> served = new CompletableFuture<>();
  private final NioSocketChannel socket = new NioSocketChannel();

  enum Ending {
    CLIENT_CANCELS,
    CLIENT_CLOSES_ITS_SOCKET,
    CLIENT_RESETS_ITS_SOCKET,
    MEMBER_LOSES_ITS_LEADER
  }

  @ParameterizedTest
  @CsvSource({
    "CLIENT_CANCELS,Canceled",
    "CLIENT_CLOSES_ITS_SOCKET,Canceled",
    "CLIENT_RESETS_ITS_SOCKET,Canceled",
    "MEMBER_LOSES_ITS_LEADER,Unavailable"
  })
  void onlyFailuresOfTheMemberCountAsUnavailable(Ending ending, String code) throws Exception {
    EventLoopGroup loop = new NioEventLoopGroup(1);
    try (ClientListener listener = listen()) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(listener.addresses().get(0))
              .eventLoopGroup(loop)
              .channelFactory(() -> socket, InetSocketAddress.class)
              .usePlaintext()
              .build();
      try {
        ClientCall<WatchRequest, WatchResponse> call =
            channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        end(ending, call, served.get());
        while (counted().isEmpty()) {
          Thread.sleep(5);
        }
        assertEquals(List.of(code), counted());
      } finally {
        channel.shutdownNow();
      }
    } finally {
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }

  private void end(Ending ending, ClientCall<?, ?> call, StreamObserver<WatchResponse> member)
      throws InterruptedException {
    switch (ending) {
      case CLIENT_CANCELS -> call.cancel("done", null);
      case CLIENT_CLOSES_ITS_SOCKET -> closeSocket();
      case CLIENT_RESETS_ITS_SOCKET -> {
        socket.config().setSoLinger(0);
        closeSocket();
      }
      case MEMBER_LOSES_ITS_LEADER ->
          member.onError(
              Status.UNAVAILABLE.withDescription(EtcdError.NO_LEADER.text()).asException());
    }
  }

  /** Closes it below gRPC, as the exit of a process does. */
  private void closeSocket() throws InterruptedException {
    socket.pipeline().firstContext().close().sync();
  }

  private List<String> counted() {
    return CODES.stream().filter(code -> counts.handled(WATCH, code).sum() > 0).toList();
  }

  private ClientListener listen() {
    List<ServerServiceDefinition> services = List.of(new IdleWatches().bindService());
    return ClientListener.start(
        ListenerOptions.defaults(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))),
        services,
        List.of(new CallMetrics(services, counts, SlowWork.unlimited())),
        MemoryBudget::unlimited);
  }

  private final class IdleWatches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
      served.complete(responses);
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
