package io.holdfast.server.grpc.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a gRPC client sees of a listener that goes away. */
@Tag("unit")
@Timeout(60)
class DepartureTest {
  private final BlockingQueue<Long> answers = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> end = new CompletableFuture<>();
  private ClientListener listener;
  private ManagedChannel channel;
  private ClientCall<WatchRequest, WatchResponse> call;

  @BeforeEach
  void openACall() throws Exception {
    listener =
        ClientListener.start(
            ListenerOptions.defaults(
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))),
            List.of(new Endless().bindService()));
    channel = NettyChannelBuilder.forAddress(listener.addresses().get(0)).usePlaintext().build();
    call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse message) {
            answers.add(message.getWatchId());
            call.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    ask();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    listener.close();
  }

  @Test
  void newCallsAreSentElsewhereWhileOpenOnesGoOn() throws Exception {
    CountDownLatch left = new CountDownLatch(1);
    assertEquals(ConnectivityState.READY, channel.getState(false));
    channel.notifyWhenStateChanged(ConnectivityState.READY, left::countDown);
    listener.depart();
    left.await();
    ask();
  }

  @Test
  void aCallThatDoesNotEndIsToldThatTheMemberIsUnavailable() throws Exception {
    listener.close();
    assertEquals(Status.Code.UNAVAILABLE, end.get(20, TimeUnit.SECONDS).getCode());
  }

  private void ask() throws InterruptedException {
    call.sendMessage(WatchRequest.getDefaultInstance());
    assertEquals(7L, answers.poll(20, TimeUnit.SECONDS));
  }

  /** Answers each request, and never ends. */
  private static final class Endless extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          observer.onNext(WatchResponse.newBuilder().setWatchId(7).build());
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
