package io.holdfast.server.grpc.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.grpc.memory.MemoryGate;
import io.holdfast.server.memory.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that sends many requests on one connection sends a frame of each in turn. */
@Tag("unit")
class InterleavedRequestsTest {
  private static final int REQUESTS = 20;
  private static final int FITTING = 3;
  private static final int VALUE_BYTES = 10_000;
  private static final int FRAME_BYTES = 100;

  private final MemoryBudget budget = new MemoryBudget(FITTING * VALUE_BYTES + 500, 0, () -> 0);

  @ParameterizedTest
  @ValueSource(ints = {2, 5, FRAME_BYTES})
  void theFirstRequestsThatFitAreServedAndTheOthersRefused(int firstFrameBytes) throws IOException {
    byte[] message = framedPut();
    try (ClientListener listener = listen();
        RawHttp2 wire = new RawHttp2((InetSocketAddress) listener.addresses().get(0))) {
      for (int i = 0; i < REQUESTS; i++) {
        wire.open(stream(i), "/etcdserverpb.KV/Put");
      }
      sendInTurns(wire, REQUESTS, Arrays.copyOf(message, firstFrameBytes));
      sendInTurns(wire, REQUESTS, Arrays.copyOfRange(message, firstFrameBytes, VALUE_BYTES / 4));
      wire.ping();
      wire.next(RawHttp2.PING);
      assertEquals(REQUESTS - FITTING, budget.refusalsTotal(), "refused requests");
      sendInTurns(wire, FITTING, Arrays.copyOfRange(message, VALUE_BYTES / 4, message.length));
      for (int i = 0; i < FITTING; i++) {
        wire.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream(i), new byte[0]);
        assertEquals(Status.Code.OK.value(), wire.answer(stream(i)).grpcStatus());
      }
    }
  }

  private static void sendInTurns(RawHttp2 wire, int requests, byte[] bytes) throws IOException {
    for (int from = 0; from < bytes.length; from += FRAME_BYTES) {
      byte[] frame = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + FRAME_BYTES));
      for (int i = 0; i < requests; i++) {
        wire.frame(RawHttp2.DATA, 0, stream(i), frame);
      }
    }
  }

  private static int stream(int request) {
    return 2 * request + 1;
  }

  private static byte[] framedPut() {
    byte[] put =
        PutRequest.newBuilder()
            .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
            .build()
            .toByteArray();
    return ByteBuffer.allocate(5 + put.length).put((byte) 0).putInt(put.length).put(put).array();
  }

  private ClientListener listen() {
    KVGrpc.KVImplBase store =
        new KVGrpc.KVImplBase() {
          @Override
          public void put(PutRequest request, StreamObserver<PutResponse> response) {
            response.onNext(PutResponse.getDefaultInstance());
            response.onCompleted();
          }
        };
    return ClientListener.start(
        ListenerOptions.defaults(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))),
        List.of(
            ServerInterceptors.intercept(store, new MemoryGate(method -> false, method -> true))),
        List.of(),
        () -> budget);
  }
}
