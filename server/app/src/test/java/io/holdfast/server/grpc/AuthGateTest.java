package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.listener.ClientListener;
import io.holdfast.server.grpc.listener.ListenerOptions;
import io.holdfast.server.grpc.listener.Protection;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.tls.TestAuthority;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import io.netty.channel.DefaultEventLoop;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls by whom this member does not know yet. */
@Tag("unit")
@Timeout(60)
class AuthGateTest {
  private final CompletableFuture<Long> caughtUp = new CompletableFuture<>();
  private final AtomicInteger handled = new AtomicInteger();
  private final AtomicReference<Caller> caller = new AtomicReference<>();
  private final AtomicReference<Thread> thread = new AtomicReference<>();
  private final CountDownLatch waiting = new CountDownLatch(1);
  private ServerServiceDefinition service;
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    AuthService auth =
        (AuthService)
            Proxy.newProxyInstance(
                AuthService.class.getClassLoader(),
                new Class<?>[] {AuthService.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "isEnabled" -> true;
                      case "isAhead" -> !caughtUp.isDone();
                      case "catchUp" -> {
                        waiting.countDown();
                        yield caughtUp;
                      }
                      case "recognize" -> new Caller.SignedIn("alice", 1);
                      case "checkUser" -> {
                        if (arguments[0] == Caller.ANONYMOUS && !caughtUp.isDone()) {
                          throw EtcdError.USER_NAME_IS_EMPTY.asException();
                        }
                        yield null;
                      }
                      case "isUser" -> caughtUp.isDone();
                      case "certified" -> new Caller.SignedIn((String) arguments[0], 2);
                      default -> null;
                    });
    KVGrpc.KVImplBase handler =
        new KVGrpc.KVImplBase() {
          @Override
          public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            handled.incrementAndGet();
            thread.set(Thread.currentThread());
            caller.set(Credential.current().caller());
            observer.onNext(PutResponse.getDefaultInstance());
            observer.onCompleted();
          }
        };
    service = ServerInterceptors.intercept(handler, new AuthGate(auth, false, Failures::of));
    String name = InProcessServerBuilder.generateName();
    server =
        InProcessServerBuilder.forName(name).directExecutor().addService(service).build().start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  private StreamProbe<PutRequest, PutResponse> put() {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "secret.7");
    StreamProbe<PutRequest, PutResponse> probe = new StreamProbe<>();
    KVGrpc.newStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
        .put(PutRequest.getDefaultInstance(), probe);
    return probe;
  }

  @Test
  void waitUntilTheMemberHasCaughtUp() throws Exception {
    StreamProbe<PutRequest, PutResponse> call = put();
    assertEquals(0, handled.get());
    caughtUp.complete(7L);
    call.next();
    assertTrue(call.end().isOk());
    assertEquals(new Caller.SignedIn("alice", 1), caller.get());
  }

  /** Another member may have made a user of whom the certificate names. */
  @Test
  void waitAsWellWhenTheCertificateNamesNobodyWhoIsKnownYet(@TempDir Path directory)
      throws Exception {
    TestAuthority authority = new TestAuthority(directory, "authority");
    TlsOptions options =
        TlsOptions.ofServer(authority.issue("server", "server", "127.0.0.1"))
            .identifying(authority.authorityFile());
    ListenerOptions anyPort =
        ListenerOptions.defaults(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    TlsMaterial material = TlsMaterial.load(options, List.of("h2"), null);
    try (ClientListener listener =
        ClientListener.start(
            anyPort.withProtection(new Protection(material, false)), List.of(service))) {
      SslContextBuilder client = authority.client(authority.issue("client", "bob"));
      ManagedChannel certified =
          NettyChannelBuilder.forAddress(
                  "127.0.0.1", ((InetSocketAddress) listener.addresses().get(0)).getPort())
              .sslContext(GrpcSslContexts.configure(client, SslProvider.JDK).build())
              .build();
      StreamProbe<PutRequest, PutResponse> call = new StreamProbe<>();
      KVGrpc.newStub(certified).put(PutRequest.getDefaultInstance(), call);
      assertTrue(waiting.await(60, TimeUnit.SECONDS));
      assertEquals(0, handled.get());
      caughtUp.complete(7L);
      call.next();
      assertEquals(new Caller.SignedIn("bob", 2), caller.get());
      certified.shutdownNow();
    }
  }

  /** Handlers go on where they begin, and whoever tells that it has caught up may hold locks. */
  @Test
  void beginOnTheEventLoopOfTheirConnection() throws Exception {
    DefaultEventLoop loop = new DefaultEventLoop();
    try {
      StreamProbe<PutRequest, PutResponse> call = loop.submit(this::put).get();
      caughtUp.complete(7L);
      call.next();
      assertTrue(loop.inEventLoop(thread.get()), thread.get().getName());
    } finally {
      loop.shutdownGracefully();
    }
  }

  @Test
  void neverBeginOnTheThreadThatTellsOfTheProgress() throws Exception {
    StreamProbe<PutRequest, PutResponse> call = put();
    caughtUp.complete(7L);
    call.next();
    assertNotSame(Thread.currentThread(), thread.get());
  }

  /** Another member may have let everybody in again. */
  @Test
  void areRefusedOnlyByWhatHoldsNow() throws Exception {
    StreamProbe<PutRequest, PutResponse> call = new StreamProbe<>();
    KVGrpc.newStub(channel).put(PutRequest.getDefaultInstance(), call);
    assertEquals(0, handled.get());
    caughtUp.complete(7L);
    call.next();
    assertTrue(call.end().isOk());
  }

  @Test
  void areRefusedAsBeforeWhenNobodyKnowsBetter() throws Exception {
    StreamProbe<PutRequest, PutResponse> call = new StreamProbe<>();
    KVGrpc.newStub(channel).put(PutRequest.getDefaultInstance(), call);
    caughtUp.completeExceptionally(EtcdError.NO_LEADER.asException());
    assertEquals("etcdserver: user name is empty", call.end().getDescription());
  }

  @Test
  void areRefusedWhenItCannotCatchUp() throws Exception {
    StreamProbe<PutRequest, PutResponse> call = put();
    caughtUp.completeExceptionally(EtcdError.NO_LEADER.asException());
    Status end = call.end();
    assertEquals(Status.Code.UNAVAILABLE, end.getCode());
    assertEquals("etcdserver: no leader", end.getDescription());
    assertEquals(0, handled.get());
  }

  @Test
  void areForgottenWhenTheClientGoesAwayMeanwhile() throws Exception {
    StreamProbe<PutRequest, PutResponse> call = put();
    call.cancel();
    assertEquals(Status.Code.CANCELLED, call.end().getCode());
    caughtUp.complete(7L);
    assertEquals(0, handled.get());
  }

  @Test
  void beginAtOnceOtherwise() throws Exception {
    caughtUp.complete(7L);
    StreamProbe<PutRequest, PutResponse> call = put();
    assertFalse(call.next().hasHeader());
    assertEquals(1, handled.get());
  }
}
