package io.holdfast.server.rest.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.server.app.FrameworkHttp;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.memory.MemoryBudget;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reader that goes while the store is still asked whether it has the reader's revision. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class VanishedReaderTest {
  @TempDir private Path directory;

  /** Lets calls end only once the client has gone. */
  private static final class AnswersTooLate implements ClientInterceptor {
    private final CompletableFuture<Void> asked = new CompletableFuture<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  super.onClose(status, trailers);
                  answered.complete(null);
                }
              },
              headers);
        }

        @Override
        public void halfClose() {
          asked.complete(null);
          gone.thenRun(super::halfClose);
        }
      };
    }
  }

  /** Reports the end of the request that has this test's header. */
  @Singleton
  static class EndOfRequest {
    private final CompletableFuture<Exchange> ended = new CompletableFuture<>();

    void addTo(@Observes Router router) {
      router
          .route()
          .order(Integer.MIN_VALUE)
          .handler(
              routing -> {
                if (routing.request().headers().contains("Vanishes")) {
                  routing.addEndHandler(end -> ended.complete(Exchange.of(routing)));
                }
                routing.next();
              });
    }
  }

  @Inject EndOfRequest request;

  @Test
  void leavesNoStreamBehind() throws Exception {
    AnswersTooLate calls = new AnswersTooLate();
    request.ended.thenRun(() -> calls.gone.complete(null));
    try (LiveMember member = LiveMember.start(directory);
        FrameworkHttp http =
            new FrameworkHttp(
                new ServedMember(
                    ClientInterceptors.intercept(member.channel(), calls),
                    member.served().useCases(),
                    MemoryBudget.unlimited(),
                    false))) {
      try (Socket socket =
          new Socket(InetAddress.getLoopbackAddress(), member.address().getPort())) {
        socket.setSoLinger(true, 0);
        socket
            .getOutputStream()
            .write(
                "GET /api/v1/watch?prefix= HTTP/1.1\r\nHost: localhost\r\nLast-Event-ID: 1\r\nVanishes: 1\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
        calls.asked.get(60, TimeUnit.SECONDS);
      }
      calls.answered.get(60, TimeUnit.SECONDS);
      assertEquals(0, request.ended.get().streams().open());
    }
  }
}
