package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.api.mvccpb.KeyValue;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of a burst of puts that is larger than the heap, each is either applied or refused. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class WriteBurstIT {
  private static final int PUTS = 300;
  private static final int PAUSED_UPLOADS = 50;
  private static final String DROPPED = "holdfast_slow_clients_dropped_total";
  private static final ByteString VALUE = DataSet.valueOf("burst", DataSet.MEGABYTE);

  @TempDir static Path directory;

  @RegisterExtension static final SmallMember MEMBER = new SmallMember(() -> directory);

  @Test
  void grpc() {
    DataSet burst = new DataSet("grpc/", PUTS, VALUE.size());
    List<Future<PutResponse>> responses = new ArrayList<>();
    for (int i = 0; i < PUTS; i++) {
      responses.add(MEMBER.grpc().asyncKv().put(burst.put(i).toBuilder().setValue(VALUE).build()));
    }
    assertOnlyAcknowledgedPutsAreStored(burst, i -> GrpcClient.servedOrRefused(responses.get(i)));
  }

  @Test
  void gateway() {
    DataSet burst = new DataSet("gateway/", PUTS, VALUE.size());
    ByteString value = ByteString.copyFromUtf8("\",\"value\":\"" + Json.base64(VALUE) + "\"}");
    sendAll(
        burst,
        key -> {
          ByteString start =
              ByteString.copyFromUtf8("{\"key\":\"" + Json.base64(ByteString.copyFromUtf8(key)));
          return MEMBER.web().postRequest("/v3/kv/put", body(start.concat(value)));
        });
  }

  @Test
  void rest() {
    sendAll(
        new DataSet("rest/", PUTS, VALUE.size()),
        key -> MEMBER.web().request("/api/v1/keys/" + key).PUT(body(VALUE)).build());
  }

  /** On a busy machine, an upload can pause for seconds through no fault of its client. */
  @ParameterizedTest
  @ValueSource(strings = {"POST /v3/kv/put", "PUT /api/v1/keys/paused"})
  void anUploadThatPausesWhileMemoryIsShortIsRefused(String request) throws IOException {
    String start = "{\"key\":\"cGF1c2Vk\",\"value\":\"" + "A".repeat(DataSet.MEGABYTE);
    URI address = URI.create("http://" + MEMBER.process().endpoint());
    byte[] unfinished =
        (request
                + " HTTP/1.1\r\nHost: "
                + address.getAuthority()
                + "\r\nContent-Length: "
                + (start.length() + 2)
                + "\r\n\r\n"
                + start)
            .getBytes(StandardCharsets.UTF_8);
    double dropped = MEMBER.process().metric(DROPPED);
    List<Socket> uploads = new ArrayList<>();
    try {
      while (uploads.size() < PAUSED_UPLOADS) {
        Socket socket = new Socket(address.getHost(), address.getPort());
        uploads.add(socket);
        socket.setSoTimeout((int) Waiting.TIMEOUT.toMillis());
        socket.getOutputStream().write(unfinished);
      }
      Waiting.until(
          () -> MEMBER.process().metric(DROPPED) > dropped, () -> "no upload lost its memory");
      for (Socket socket : uploads) {
        socket.getOutputStream().write("\"}".getBytes(StandardCharsets.UTF_8));
        String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8);
        assertTrue(status.matches("HTTP/1.1 (20.|429)"), "status line: " + status);
      }
    } finally {
      for (Socket socket : uploads) {
        socket.close();
      }
    }
  }

  /** A body with a Content-Length that the client does not copy for each request. */
  private static HttpRequest.BodyPublisher body(ByteString bytes) {
    return HttpRequest.BodyPublishers.fromPublisher(
        HttpRequest.BodyPublishers.ofInputStream(bytes::newInput), bytes.size());
  }

  private static void sendAll(DataSet burst, Function<String, HttpRequest> put) {
    List<CompletableFuture<WebClient.Response>> responses =
        burst.keys().stream().map(put).map(MEMBER.web()::send).toList();
    assertOnlyAcknowledgedPutsAreStored(burst, i -> Waiting.result(responses.get(i)).servedOr(429));
  }

  private static void assertOnlyAcknowledgedPutsAreStored(
      DataSet burst, IntPredicate acknowledged) {
    List<String> expected =
        IntStream.range(0, PUTS).filter(acknowledged).mapToObj(burst::key).toList();
    assertFalse(expected.isEmpty(), "every put was refused");
    GrpcClient grpc = MEMBER.grpc();
    assertEquals(
        expected, grpc.keysOf(burst).stream().map(pair -> pair.getKey().toStringUtf8()).toList());
    KeyValue first = grpc.kv().range(burst.range().setLimit(1).build()).getKvs(0);
    assertTrue(VALUE.equals(first.getValue()), "wrong value");
    assertTrue(grpc.kv().put(burst.put(0)).hasHeader());
  }
}
