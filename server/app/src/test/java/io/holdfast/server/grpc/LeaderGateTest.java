package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("unit")
@Timeout(60)
class LeaderGateTest {
  private static final PutResponse ANSWER =
      PutResponse.newBuilder()
          .setPrevKv(io.holdfast.api.mvccpb.KeyValue.getDefaultInstance())
          .build();

  @Test
  void whoNeedsALeaderDoesNotNoticeThatOneFollowsAnother() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    String name = InProcessServerBuilder.generateName();
    Metadata wish = new Metadata();
    wish.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    // Without a leader for the first looks; the time in which calls are refused never comes.
    try (LeaderGate gate =
        new LeaderGate(() -> asked.incrementAndGet() > 3, 600_000, new LongCalls())) {
      Server server =
          InProcessServerBuilder.forName(name)
              .addService(ServerInterceptors.intercept(new Answering(), gate))
              .build()
              .start();
      ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
      assertEquals(
          ANSWER,
          KVGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(wish))
              .put(PutRequest.getDefaultInstance()));
      assertTrue(asked.get() > 3);
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static final class Answering extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      observer.onNext(ANSWER);
      observer.onCompleted();
    }
  }
}
