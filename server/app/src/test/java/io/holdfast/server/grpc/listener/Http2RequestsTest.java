package io.holdfast.server.grpc.listener;

import static io.holdfast.server.grpc.wire.RawHttp2.ascii;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.server.grpc.wire.RawHttp2;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.memory.Reservation;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests other than gRPC calls on an HTTP/2 connection of the client port. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class Http2RequestsTest {
  private static final String HTTP = "/holdfast-http2-requests-test";
  private static final String TEXT = "text/plain";
  private static final int CHUNK_BYTES = 16 * 1024;
  private static final int MIB = 1 << 20;

  private final Vertx vertx =
      Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(1));
  private final AtomicLong now = new AtomicLong();
  private final MemoryBudget budget = new MemoryBudget(32 * MIB, 0, now::get);

  /** The requests that the test itself responds to. */
  private final BlockingQueue<HttpServerRequest> waiting = new LinkedBlockingQueue<>();

  private final AtomicLong writtenBytes = new AtomicLong();
  private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
  private ClientListener listener;
  private HttpClient client;

  @BeforeEach
  void start() throws Exception {
    result(
        vertx
            .createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
            .requestHandler(this::respond)
            .listen(SocketAddress.domainSocketAddress(HTTP)));
    listen(options -> options.withHttpServer(HTTP));
    client =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
  }

  private void listen(UnaryOperator<ListenerOptions> options) {
    if (listener != null) {
      listener.close();
    }
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener =
        ClientListener.start(
            options.apply(ListenerOptions.defaults(List.of(anyPort))),
            List.of(new EmptyPuts().bindService()),
            List.of(),
            () -> budget);
  }

  @AfterEach
  void nothingStaysReserved() throws Exception {
    listener.close();
    result(vertx.close());
    await(() -> budget.reservedBytes() == 0);
  }

  private void respond(HttpServerRequest request) {
    HttpServerResponse response = request.response();
    switch (request.path()) {
      case "/echo" -> request.body().onSuccess(response::end);
      case "/describe" ->
          response
              .putHeader("Connection", "close")
              .putHeader("Keep-Alive", "timeout=5")
              .putHeader("Holdfast-Note", "kept")
              .setChunked(true)
              .end(
                  String.join(
                      " ",
                      request.remoteAddress().hostAddress(),
                      request.headers().getAll("Host").toString(),
                      request.headers().getAll("Cookie").toString(),
                      request.uri()));
      case "/endless" -> {
        response.closeHandler(abandoned::complete);
        response.setChunked(true).drainHandler(drained -> produce(response));
        produce(response);
      }
      case "/broken" ->
          response.setChunked(true).write("half").onSuccess(done -> request.connection().close());
      case "/file" -> response.end("x".repeat(MIB));
      case "/wait" -> waiting.add(request.pause());
      default -> response.setStatusCode(404).putHeader("Content-Length", "4").end("none");
    }
  }

  private void produce(HttpServerResponse response) {
    while (!response.closed() && !response.writeQueueFull()) {
      writtenBytes.addAndGet(CHUNK_BYTES);
      response.write(Buffer.buffer(new byte[CHUNK_BYTES]));
    }
  }

  @Test
  void oneConnectionCarriesGrpcAndOtherRequests() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/echo", TEXT);
      data(wire, 1, "be", false);
      assertGrpcIsServed(wire, 3);
      data(wire, 1, "side", true);
      assertEquals("beside", new String(wire.answer(1).data(), UTF_8));
      assertGrpcIsServed(wire, 5);
    }
  }

  @Test
  void headersAreConvertedInBothDirections() throws Exception {
    try (RawHttp2 wire = connect()) {
      byte[] cookie = ascii("cookie");
      wire.open(1, "/describe?a=%2F", TEXT, cookie, ascii("a=1"), cookie, ascii("b=2"));
      RawHttp2.Answer answer = wire.answer(1);
      assertEquals("127.0.0.1 [a] [a=1; b=2] /describe?a=%2F", new String(answer.data(), UTF_8));
      assertEquals("{:status=200, holdfast-note=kept}", answer.headers().toString());
      wire.open(3, "/describe", TEXT, ascii("host"), ascii("A"));
      assertEquals("127.0.0.1 [a] [] /describe", new String(wire.answer(3).data(), UTF_8));
      wire.open(5, "/describe", TEXT, ascii("host"), ascii("b"));
      assertEquals("127.0.0.1 [a, b] [] /describe", new String(wire.answer(5).data(), UTF_8));
    }
  }

  @Test
  void aMalformedRequestResetsOnlyItsStream() throws Exception {
    Optional<Integer> malformed = reset(Http2Error.PROTOCOL_ERROR);
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/echo", TEXT, ascii("note"), ascii("two\r\nlines: 2"));
      assertEquals(malformed, wire.answer(1).reset());
      wire.open(3, "/echo two words", TEXT);
      assertEquals(malformed, wire.answer(3).reset());
      wire.open(5, "/echo", TEXT, ascii("transfer-encoding"), ascii("chunked"));
      assertEquals(malformed, wire.answer(5).reset());
      wire.open(7, "/echo", TEXT, ascii("content-length"), ascii("1"));
      data(wire, 7, "longer", true);
      assertEquals(malformed, wire.answer(7).reset());
      assertGrpcIsServed(wire, 9);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBodyLargerThanTheWindowsArrivesWhole(boolean chunked) throws Exception {
    byte[] bytes = new byte[5 * MIB + 1];
    new Random(7).nextBytes(bytes);
    Buffer body = Buffer.buffer(bytes);
    HttpClientRequest put = result(request(HttpMethod.PUT, "/echo")).setChunked(chunked);
    Future<Buffer> echo = put.response().compose(HttpClientResponse::body);
    put.end(body);
    assertTrue(body.equals(result(echo)));
  }

  @Test
  void headHasALengthAndNoBody() throws Exception {
    HttpClientRequest request = result(request(HttpMethod.HEAD, "/none"));
    Future<String> head =
        request
            .response()
            .compose(got -> got.body().map(body -> got.getHeader("content-length") + body));
    request.end();
    assertEquals("4", result(head));
  }

  @Test
  void anInterimResponseComesBeforeTheFinalOne() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/wait", TEXT, ascii("expect"), ascii("100-continue"));
      HttpServerRequest request = waiting.take();
      request.response().writeContinue();
      assertEquals(0, wire.next(Http2FrameTypes.HEADERS).flags() & Http2Flags.END_STREAM);
      request.response().setStatusCode(204).end();
      assertEquals("204", wire.answer(1).headers().get(":status"));
    }
  }

  @Test
  void aPausedRequestStopsItsClientAndNoOtherStream() throws Exception {
    HttpClientRequest upload = result(request(HttpMethod.PUT, "/wait")).setChunked(true);
    Future<Void> sent = upload.end(Buffer.buffer(new byte[8 * MIB]));
    HttpServerRequest paused = waiting.take();
    await(() -> budget.reservedBytes() > MIB / 2);
    HttpClientRequest other = result(request(HttpMethod.GET, "/none"));
    assertEquals(upload.connection(), other.connection());
    assertEquals(404, result(other.send()).statusCode());
    assertFalse(sent.isComplete());
    assertTrue(budget.reservedBytes() <= MIB + CHUNK_BYTES, budget.reservedBytes() + " bytes");
    Future<Buffer> body =
        onEventLoop(
            () -> {
              Future<Buffer> whole = paused.body();
              paused.resume();
              return whole;
            });
    assertEquals(8 * MIB, result(body).length());
  }

  @Test
  void aPausedRequestIsResetWhenMemoryIsOverdrawn() throws Exception {
    try (RawHttp2 wire = connect();
        Reservation others = budget.open()) {
      others.add(budget.limitBytes());
      wire.open(1, "/wait", TEXT);
      wire.next(RawHttp2.SETTINGS);
      for (int sent = 0; sent < MIB; sent += CHUNK_BYTES) {
        wire.frame(Http2FrameTypes.DATA, 0, 1, new byte[CHUNK_BYTES]);
      }
      assertEquals(reset(Http2Error.ENHANCE_YOUR_CALM), wire.answer(1).reset());
    }
  }

  @Test
  void anUnreadResponsePausesAndIsDroppedWhenMemoryIsShort() throws Exception {
    try (RawHttp2 wire = connect();
        Reservation others = budget.open()) {
      wire.open(1, "/endless", TEXT);
      await(() -> budget.reservedBytes() > InnerConnection.HIGH_BYTES / 2);
      others.add(budget.limitBytes());
      await(
          () -> {
            budget.tick(now.addAndGet(MemoryBudget.STALL_TIME.toNanos()));
            return budget.dropsTotal() > 0;
          });
      assertEquals(reset(Http2Error.CANCEL), wire.answer(1).reset());
      abandoned.get();
      assertTrue(writtenBytes.get() < MIB, writtenBytes + " bytes");
    }
  }

  @Test
  void aResponseInOnePieceIsRefusedWhenMemoryIsShort() throws Exception {
    try (Reservation others = budget.open()) {
      others.add(budget.limitBytes() - 4 * MIB - MIB / 2);
      assertEquals("429 etcdserver: too many requests\n", statusAndBody("/file"));
    }
    assertEquals("200 " + "x".repeat(MIB), statusAndBody("/file"));
  }

  @Test
  void aClientMayPingAsOftenAsItLikes() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/wait", TEXT);
      data(wire, 1, "", true);
      HttpServerRequest request = waiting.take();
      for (int ping = 0; ping < 10; ping++) {
        wire.ping();
        wire.next(RawHttp2.PING);
      }
      request.response().end("still open");
      assertEquals("still open", new String(wire.answer(1).data(), UTF_8));
    }
  }

  @Test
  void aResponseFlowsAsTheClientReadsUntilItCancels() throws Exception {
    HttpClientRequest request = result(request(HttpMethod.GET, "/endless"));
    AtomicLong readBytes = new AtomicLong();
    request.response().onSuccess(got -> got.handler(part -> readBytes.addAndGet(part.length())));
    request.end();
    await(() -> readBytes.get() > 4 * MIB);
    request.reset(Http2Error.CANCEL.code());
    abandoned.get();
    await(() -> budget.reservedBytes() == 0);
  }

  @Test
  void aClosedSocketEndsItsRequests() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/endless", TEXT);
      wire.next(Http2FrameTypes.DATA);
    }
    abandoned.get();
  }

  @Test
  void aBrokenResponseIsNotTakenForAWholeOne() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/broken", TEXT);
      RawHttp2.Answer answer = wire.answer(1);
      assertEquals("half", new String(answer.data(), UTF_8));
      assertEquals(reset(Http2Error.INTERNAL_ERROR), answer.reset());
      assertGrpcIsServed(wire, 3);
    }
  }

  @Test
  void theRestOfARefusedRequestIsDiscardedForAWhile() throws Exception {
    HttpClientRequest upload = result(request(HttpMethod.PUT, "/none"));
    result(upload.end(Buffer.buffer(new byte[3 * MIB])));
    assertEquals(404, result(upload.response()).statusCode());
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/none", TEXT);
      assertEquals("404", wire.answer(1).headers().get(":status"));
      assertEquals(reset(Http2Error.NO_ERROR), wire.answer(1).reset());
    }
  }

  @Test
  void aDepartingPortSendsGoAwayAfterTheResponse() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/wait", TEXT);
      data(wire, 1, "", true);
      HttpServerRequest request = waiting.take();
      listener.depart();
      request.response().end("late");
      assertEquals("late", new String(wire.answer(1).data(), UTF_8));
      wire.next(RawHttp2.GOAWAY);
      wire.frame(RawHttp2.PING, Http2Flags.ACK, 0, wire.next(RawHttp2.PING).payload());
      assertTrue(listener.awaitGone(60_000));
    }
  }

  @Test
  void aDepartingPortSendsGoAwayAtAFurtherRequestAndServesTheOpenOne() throws Exception {
    try (RawHttp2 wire = connect()) {
      wire.open(1, "/wait", TEXT);
      HttpServerRequest request = waiting.take();
      listener.depart();
      // The departure reaches the connection a moment later.
      for (int stream = 3; wire.next().orElseThrow().type() != RawHttp2.GOAWAY; stream += 2) {
        wire.open(stream, "/none", TEXT);
        data(wire, stream, "", true);
      }
      request.response().end("late");
      assertEquals("late", new String(wire.answer(1).data(), UTF_8));
    }
  }

  @Test
  void anIdleConnectionIsClosedUnlessItCarriedGrpc() throws Exception {
    listen(
        options ->
            options.withHttpServer(HTTP).withLimits(new ListenerOptions.Limits(MIB, 9, 60_000, 1)));
    try (RawHttp2 mixed = connect();
        RawHttp2 plain = connect()) {
      assertGrpcIsServed(mixed, 1);
      for (RawHttp2 wire : List.of(mixed, plain)) {
        wire.open(3, "/echo", TEXT);
        data(wire, 3, "", true);
        assertEquals("200", wire.answer(3).headers().get(":status"));
      }
      plain.next(RawHttp2.GOAWAY);
      assertNull(plain.next().orElse(null));
      assertGrpcIsServed(mixed, 5);
    }
  }

  @Test
  void aPortWithoutAnHttpServerSaysWhy() throws Exception {
    listen(options -> options);
    assertEquals("501 this port serves gRPC only\n", statusAndBody("/"));
    listen(options -> options.withHttpServer(HTTP + "-stopped"));
    assertEquals("503 the member is starting or stopping\n", statusAndBody("/"));
  }

  private String statusAndBody(String path) throws Exception {
    HttpClientRequest request = result(request(HttpMethod.GET, path));
    Future<String> text =
        request.response().compose(got -> got.body().map(body -> got.statusCode() + " " + body));
    request.end();
    return result(text);
  }

  private InetSocketAddress address() {
    return (InetSocketAddress) listener.addresses().get(0);
  }

  private RawHttp2 connect() throws IOException {
    return new RawHttp2(address());
  }

  private Future<HttpClientRequest> request(HttpMethod method, String path) {
    return client.request(method, address().getPort(), "127.0.0.1", path);
  }

  private <T> Future<T> onEventLoop(Supplier<Future<T>> work) {
    return Future.future(done -> vertx.runOnContext(turn -> work.get().onComplete(done)));
  }

  private static void data(RawHttp2 wire, int stream, String text, boolean last)
      throws IOException {
    wire.frame(Http2FrameTypes.DATA, last ? Http2Flags.END_STREAM : 0, stream, ascii(text));
  }

  private static void assertGrpcIsServed(RawHttp2 wire, int stream) throws IOException {
    wire.open(stream, "/etcdserverpb.KV/Put");
    wire.message(stream, new byte[0], true);
    assertEquals("0", wire.answer(stream).headers().get("grpc-status"));
  }

  private static Optional<Integer> reset(Http2Error error) {
    return Optional.of((int) error.code());
  }

  private static <T> T result(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** The test's timeout ends the wait. */
  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(5);
    }
  }

  private static final class EmptyPuts extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> response) {
      response.onNext(PutResponse.getDefaultInstance());
      response.onCompleted();
    }
  }
}
