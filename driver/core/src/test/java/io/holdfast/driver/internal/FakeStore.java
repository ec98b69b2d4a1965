package io.holdfast.driver.internal;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrantResponse;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.holdfastpb.SchemaCheckRequest;
import io.holdfast.api.holdfastpb.SchemaCheckResponse;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.testing.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** A server over real sockets that misbehaves as told. */
final class FakeStore implements AutoCloseable {
  /** A watch as the server sees it. */
  record Opened(WatchCreateRequest request, StreamObserver<WatchResponse> responses) {
    void created(long revision) {
      created(header(revision));
    }

    void created(ResponseHeader header) {
      responses.onNext(WatchResponse.newBuilder().setCreated(true).setHeader(header).build());
    }
  }

  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** The header of the call that is being handled; empty without one. */
  static final Context.Key<String> RENEWAL_DELAY = Context.key("delay");

  private static boolean warm;

  final int port;
  private final AtomicInteger nextLease = new AtomicInteger(7);
  final AtomicInteger puts = new AtomicInteger();
  final AtomicInteger ranges = new AtomicInteger();
  final BlockingQueue<Opened> watches = new LinkedBlockingQueue<>();
  final BlockingQueue<String> leaderRequired = new LinkedBlockingQueue<>();
  volatile BiConsumer<PutRequest, StreamObserver<PutResponse>> onPut =
      (request, answer) -> reply(answer, PutResponse.newBuilder().setHeader(header(2)).build());
  volatile BiConsumer<RangeRequest, StreamObserver<RangeResponse>> onRange =
      (request, answer) -> reply(answer, RangeResponse.newBuilder().setHeader(header(2)).build());
  volatile BiConsumer<LeaseKeepAliveRequest, StreamObserver<LeaseKeepAliveResponse>> onKeepAlive =
      (request, answer) ->
          reply(
              answer, LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(2).build());
  volatile BiConsumer<AuthenticateRequest, StreamObserver<AuthenticateResponse>> onSignIn =
      failing(Status.Code.UNIMPLEMENTED, "no sign-in is expected");

  private Server server;

  /**
   * Answers no read before the latch is open: so that a callback is there before the answer, which
   * then runs on the driver's thread and not on that of whoever adds it.
   */
  void readsWaitFor(CountDownLatch latch) {
    BiConsumer<RangeRequest, StreamObserver<RangeResponse>> answering = onRange;
    onRange =
        (request, answer) -> {
          try {
            latch.await();
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          }
          answering.accept(request, answer);
        };
  }

  private FakeStore(int port) {
    this.port = port;
  }

  static FakeStore start() throws IOException {
    warmUp();
    return listening();
  }

  private static FakeStore listening() throws IOException {
    FakeStore store = new FakeStore(FreePort.next());
    store.restart();
    return store;
  }

  /**
   * A JVM's first request loads the transport. On a busy machine, that takes longer than the short
   * timeouts of the tests.
   */
  private static synchronized void warmUp() throws IOException {
    if (warm) {
      return;
    }
    FakeStore store = listening();
    try (Connection connection =
        Drivers.connect("etcd://" + store.endpoint() + "?requestTimeout=60s")) {
      connection.get("a");
      connection.put("a", "");
    } finally {
      store.server.shutdownNow();
    }
    warm = true;
  }

  String endpoint() {
    return "127.0.0.1:" + port;
  }

  void restart() throws IOException {
    server =
        OkHttpServerBuilder.forPort(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                InsecureServerCredentials.create())
            .addService(new Auth())
            .addService(new Kv())
            .addService(new Watches())
            .addService(new Leases())
            .addService(new SlowChecks())
            .intercept(new LeaderHeader())
            .build()
            .start();
  }

  /** Each check takes 300 ms. */
  private static final class SlowChecks extends SchemasGrpc.SchemasImplBase {
    @Override
    public void check(SchemaCheckRequest request, StreamObserver<SchemaCheckResponse> answer) {
      CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                answer.onNext(SchemaCheckResponse.newBuilder().setChecked(true).build());
                answer.onCompleted();
              });
    }
  }

  /** Cuts every connection. */
  void stop() throws InterruptedException {
    server.shutdownNow();
    server.awaitTermination(10, TimeUnit.SECONDS);
  }

  /** Says goodbye to every connection, and finishes what is under way. */
  void stopGracefully() throws InterruptedException {
    server.shutdown();
    server.awaitTermination(10, TimeUnit.SECONDS);
  }

  Opened nextWatch() throws InterruptedException {
    Opened opened = watches.poll(30, TimeUnit.SECONDS);
    if (opened == null) {
      throw new AssertionError("no watch within 30 s");
    }
    return opened;
  }

  /** Answers reads with these keys, whatever is asked. */
  void holds(ResponseHeader header, KeyValue... keyValues) {
    onRange =
        (request, answer) ->
            reply(
                answer,
                RangeResponse.newBuilder()
                    .setHeader(header)
                    .addAllKvs(List.of(keyValues))
                    .setCount(keyValues.length)
                    .build());
  }

  static ResponseHeader header(long clusterId, long revision) {
    return ResponseHeader.newBuilder().setClusterId(clusterId).setRevision(revision).build();
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  static <A> void reply(StreamObserver<A> answer, A message) {
    answer.onNext(message);
    answer.onCompleted();
  }

  static <Q, A> BiConsumer<Q, StreamObserver<A>> failing(Status.Code code, String text) {
    return (request, answer) ->
        answer.onError(Status.fromCode(code).withDescription(text).asRuntimeException());
  }

  @Override
  public void close() throws InterruptedException {
    stop();
  }

  private final class Auth extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      onSignIn.accept(request, answer);
    }
  }

  private final class Kv extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      puts.incrementAndGet();
      onPut.accept(request, answer);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      ranges.incrementAndGet();
      onRange.accept(request, answer);
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
      return new Ignoring<>() {
        @Override
        public void onNext(WatchRequest request) {
          watches.add(new Opened(request.getCreateRequest(), responses));
        }
      };
    }
  }

  private final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> answer) {
      reply(
          answer,
          LeaseGrantResponse.newBuilder()
              .setID(nextLease.getAndIncrement())
              .setTTL(request.getTTL())
              .build());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> answer) {
      return new Ignoring<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          onKeepAlive.accept(request, answer);
        }
      };
    }
  }

  private final class LeaderHeader implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      String wanted = headers.get(HAS_LEADER);
      if (wanted != null) {
        leaderRequired.add(call.getMethodDescriptor().getBareMethodName() + "=" + wanted);
      }
      String delay =
          headers.get(Metadata.Key.of("holdfast-renewal-delay", Metadata.ASCII_STRING_MARSHALLER));
      return Contexts.interceptCall(
          Context.current().withValue(RENEWAL_DELAY, delay == null ? "" : delay),
          call,
          headers,
          next);
    }
  }

  private abstract static class Ignoring<T> implements StreamObserver<T> {
    @Override
    public void onError(Throwable gone) {
      // The client went away, which tests bring about on purpose.
    }

    @Override
    public void onCompleted() {
      // Watches stay open until the client cancels them; renewals were answered at once.
    }
  }
}
