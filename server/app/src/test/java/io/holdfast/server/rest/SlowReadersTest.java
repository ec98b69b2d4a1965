package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.server.app.FrameworkHttp;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.rest.http.ServedMember;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that watch, read well for a while and then stop, while others write much: little is kept
 * for them, and when they read on they miss nothing.
 */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class SlowReadersTest {
  private static final int VALUE_BYTES = 200_000;
  private static final int VALUES = 60;

  private static final long KEPT_BYTES_MAX = 4 << 20;

  /** Counts what a watch asks for and gets. */
  private static final class Watched implements ClientInterceptor {
    private final AtomicLong asked = new AtomicLong();
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      ClientCall<Q, R> call = next.newCall(method, options);
      if (!method.getFullMethodName().equals(WatchGrpc.getWatchMethod().getFullMethodName())) {
        return call;
      }
      return new SimpleForwardingClientCall<>(call) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(R message) {
                  messages.incrementAndGet();
                  bytes.addAndGet(((MessageLite) message).getSerializedSize());
                  super.onMessage(message);
                }
              },
              headers);
        }

        @Override
        public void request(int count) {
          asked.addAndGet(count);
          super.request(count);
        }
      };
    }
  }

  @TempDir private Path directory;
  private final Watched watched = new Watched();
  private FrameworkHttp http;
  private LiveMember member;
  private ClientListener port;

  @BeforeEach
  void start() throws Exception {
    member = LiveMember.start(directory);
    Channel services = ClientInterceptors.intercept(member.channel(), watched);
    http =
        new FrameworkHttp(
            new ServedMember(
                services, member.served().useCases(), MemoryBudget.unlimited(), false));
    port =
        ClientListener.start(
            ListenerOptions.defaults(
                    List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
                .withHttpServer(FrameworkHttp.name()),
            List.of());
  }

  @AfterEach
  void stop() throws Exception {
    port.close();
    http.close();
    member.close();
  }

  @Test
  void eventStreamsKeepLittle() throws Exception {
    keepsLittle(
        "GET /api/v1/watch?prefix= HTTP/1.1\r\nHost: localhost\r\n\r\n", new byte[0], false);
  }

  @Test
  void streamsOfJsonKeepLittle() throws Exception {
    String create = everything();
    keepsLittle(
        "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
            + create.length()
            + "\r\n\r\n",
        create.getBytes(StandardCharsets.US_ASCII),
        true);
  }

  @Test
  void webSocketsKeepLittle() throws Exception {
    String create = everything();
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    // One text message, masked with nothing.
    frame.writeBytes(new byte[] {(byte) 0x81, (byte) (0x80 | create.length()), 0, 0, 0, 0});
    frame.writeBytes(create.getBytes(StandardCharsets.US_ASCII));
    keepsLittle(
        "GET /v3/watch HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n\r\n",
        frame.toByteArray(),
        true);
  }

  private static String everything() {
    return "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\"}}";
  }

  private void keepsLittle(String head, byte[] body, boolean base64) throws Exception {
    try (Socket socket = new Socket()) {
      socket.setReceiveBufferSize(64 << 10);
      socket.setSoTimeout(60_000);
      socket.connect(port.addresses().get(0));
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      InputStream in = socket.getInputStream();
      if (head.startsWith("GET /v3/")) {
        // A WebSocket is open when the server has said so.
        readUpTo(in, "\r\n\r\n", false);
      }
      socket.getOutputStream().write(body);
      while (member.watchers() == 0) {
        Thread.sleep(1);
      }
      Thread writer = new Thread(() -> write("while-it-reads"));
      writer.start();
      readUpTo(in, "while-it-reads", base64);
      writer.join();
      assertTrue(
          watched.asked.get() <= watched.messages.get() + 1,
          () -> watched.asked + " messages were asked for, " + watched.messages + " came");
      long before = watched.bytes.get();
      write("while-it-does-not");
      long kept = watched.bytes.get() - before;
      assertTrue(kept < KEPT_BYTES_MAX, () -> "kept " + kept + " bytes");
      readUpTo(in, "while-it-does-not", base64);
    }
  }

  /** Much, and then a key of this name. */
  private void write(String last) {
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(member.channel());
    ByteString value = ByteString.copyFrom(new byte[VALUE_BYTES]);
    for (int i = 0; i < VALUES; i++) {
      keys.put(
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("large")).setValue(value).build());
    }
    keys.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(last)).build());
  }

  private static void readUpTo(InputStream in, String key, boolean base64) throws IOException {
    String wanted =
        base64 ? Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)) : key;
    byte[] part = new byte[1 << 16];
    String end = "";
    while (!end.contains(wanted)) {
      int count = in.read(part);
      assertTrue(count > 0, "the stream ended before " + key);
      end =
          end.substring(Math.max(0, end.length() - wanted.length()))
              + new String(part, 0, count, StandardCharsets.ISO_8859_1);
    }
  }
}
