package io.holdfast.server.grpc.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.member.replica.ClientWork;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** HTTP/1.1 connections of which one side has had enough. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class HttpExchangesTest {
  private static final String HEALTH = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String LOCK = "{\"name\":\"bA==\"}";

  @TempDir static Path directory;
  private static LiveMember member;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static Socket connect(LiveMember to, String request) throws IOException {
    Socket socket = new Socket(to.address().getAddress(), to.address().getPort());
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** All that comes until the member closes the connection. */
  private static String rest(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String upTo(Socket socket, String end) throws IOException {
    InputStream in = socket.getInputStream();
    StringBuilder read = new StringBuilder();
    while (read.indexOf(end) < 0) {
      int b = in.read();
      assertTrue(b >= 0, () -> "the connection ended after: " + read);
      read.append((char) b);
    }
    return read.toString();
  }

  private static String post(String path, String body) {
    return "POST "
        + path
        + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  private static void await(long expected, LongSupplier figure) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (figure.getAsLong() != expected) {
      assertTrue(System.nanoTime() < end, () -> "it stays at " + figure.getAsLong());
      Thread.sleep(2);
    }
  }

  /** How many stand in the line of the lock {@code l}. */
  private static long standing(LiveMember at) {
    return KVGrpc.newBlockingStub(at.channel())
        .range(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("l/"))
                .setRangeEnd(ByteString.copyFromUtf8("l0"))
                .setCountOnly(true)
                .build())
        .getCount();
  }

  @Test
  void whoHasNothingMoreToAskGetsAllAnswers() throws Exception {
    String put = post("/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}");
    try (Socket socket = connect(member, HEALTH + put + HEALTH)) {
      socket.shutdownOutput();
      String answers = rest(socket);
      assertEquals(4, answers.split("HTTP/1.1 200", -1).length, answers);
      assertTrue(answers.matches("(?s).*\"health\".*\"revision\".*\"health\".*"), answers);
    }
  }

  @Test
  void aRequestEndsWhenItsClientLeavesButNotWhenItOnlyStopsSending() throws Exception {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    member
        .served()
        .useCases()
        .extensions()
        .get(ClientWork.class)
        .compute(Caller.ANONYMOUS, Optional.empty(), 0, release::join);
    String change = "{\"changes\":[{\"key\":\"left\",\"value\":\"" + "v".repeat(100_000) + "\"}]}";
    LongSupplier heldRequests =
        () -> Math.min(1, member.served().memory().reservedBytes() / 100_000);
    try {
      try (Socket leaving = connect(member, post("/api/v1/apply", change))) {
        await(1, heldRequests);
      }
      await(0, heldRequests);
      try (Socket waiting =
          connect(
              member,
              post("/api/v1/parse", "a: 1")
                  + "GET /api/v1/keys/left HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
        waiting.shutdownOutput();
        String start = upTo(waiting, "HT");
        release.complete(true);
        String answers = start + rest(waiting);
        assertTrue(answers.matches("(?s)HTTP/1.1 200 .*HTTP/1.1 404 .*"), answers);
      }
    } finally {
      release.complete(true);
    }
  }

  @Test
  void whoClosesBeforeTheRequestIsWholeIsNotWaitedFor() throws Exception {
    String half = post("/v3/kv/put", "{\"key\":\"aw==\"}").replace("}", "");
    try (Socket socket = connect(member, half)) {
      socket.shutdownOutput();
      assertEquals("", rest(socket));
    }
  }

  @Test
  void anIdleConnectionEndsWithItsClient() throws Exception {
    try (Socket socket = connect(member, HEALTH)) {
      upTo(socket, "}");
      socket.shutdownOutput();
      assertEquals("", rest(socket).strip());
    }
  }

  @Test
  void whoHangsUpWhileWaitingLeavesNothingBehind() throws Exception {
    try (Socket holder = connect(member, post("/v3/lock/lock", LOCK))) {
      upTo(holder, "}");
      List<Socket> clients =
          List.of(
              connect(member, post("/v3/lock/lock", LOCK)),
              connect(member, "GET /api/v1/watch?key=k HTTP/1.1\r\nHost: localhost\r\n\r\n"),
              connect(member, post("/v3/watch", "{\"create_request\":{\"key\":\"aw==\"}}")));
      upTo(clients.get(1), "event: progress");
      upTo(clients.get(2), "\"created\":true");
      await(2, () -> standing(member));
      for (Socket client : clients) {
        client.close();
      }
      await(1, () -> standing(member));
      await(0, member::watchers);
    }
  }

  @Test
  void aDepartingMemberSendsClientsElsewhereBetweenTwoRequests(@TempDir Path own) throws Exception {
    try (LiveMember departing = LiveMember.start(own);
        Socket idle = connect(departing, HEALTH);
        Socket holder = connect(departing, post("/v3/lock/lock", LOCK));
        Socket watching =
            connect(departing, "GET /api/v1/watch?key=k HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
      upTo(idle, "}");
      upTo(holder, "}");
      upTo(watching, "event: progress");
      try (Socket waiting = connect(departing, post("/v3/lock/lock", LOCK))) {
        // Its request has arrived when the lock's line has two places.
        await(2, () -> standing(departing));
        departing.depart();
        assertEquals("", rest(idle).strip());
        departing.endLongCalls();
        String refused = rest(waiting);
        assertTrue(refused.startsWith("HTTP/1.1 503"), refused);
        assertTrue(refused.toLowerCase(Locale.ROOT).contains("connection: close"), refused);
        String events = rest(watching);
        assertFalse(events.contains("event: error"), events);
      }
    }
  }
}
