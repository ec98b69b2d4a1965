package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.WatchResync;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tokens are refused on the transport's thread while other threads sign in. */
@Tag("unit")
@Tag("slow")
class TokenRenewalTest {
  private static final int THREADS = 8;
  private static final int REQUESTS = 150;
  private static final Status EXPIRED =
      Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");

  @Test
  void noRequestHangsWhenEveryTokenIsRefused() throws IOException {
    Server server =
        OkHttpServerBuilder.forPort(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InsecureServerCredentials.create())
            .addService(new Tokens())
            .addService(new Refusals())
            .build()
            .start();
    try {
      assertTimeoutPreemptively(Duration.ofSeconds(60), () -> putFromManyThreads(server.getPort()));
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  @Timeout(60)
  void aTokenThatHasExpiredDuringAnOutageIsNotReportedAsAFailure() throws Exception {
    List<ErrorState> failures = new CopyOnWriteArrayList<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void onEvents(WatchBatch batch) {}

          @Override
          public void onResync(WatchResync listing) {}

          @Override
          public void onRetryFailed(HoldfastException cause) {
            failures.add(cause.errorState());
          }
        };
    try (FakeStore member = FakeStore.start();
        Connection store = Drivers.connect("etcd://" + member.endpoint(), login())) {
      member.onSignIn = new Tokens()::authenticate;
      store.watch(WatchRequest.of(KeyRange.prefix("a")), listener);
      Status outage = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
      for (Status refusal : List.of(outage, outage, outage, EXPIRED)) {
        member.watches.take().responses().onError(refusal.asException());
      }
      member.watches.take();
      assertEquals(1, failures.size(), failures::toString);
    }
  }

  private static Properties login() {
    Properties login = new Properties();
    login.setProperty("user", "app");
    login.setProperty("password", "secret");
    return login;
  }

  private static void putFromManyThreads(int port) {
    try (Connection store =
        Drivers.connect(
            "etcd://127.0.0.1:" + port + "/?requestTimeout=30s&backoffMin=1ms&backoffMax=1ms",
            login())) {
      Runnable puts =
          () -> {
            for (int i = 0; i < REQUESTS; i++) {
              assertThrows(HoldfastException.class, () -> store.put("a", "b"));
            }
          };
      Stream.generate(() -> CompletableFuture.runAsync(puts, work -> new Thread(work).start()))
          .limit(THREADS)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static final class Tokens extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      answer.onNext(AuthenticateResponse.newBuilder().setToken("token").build());
      answer.onCompleted();
    }
  }

  private static final class Refusals extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      answer.onError(EXPIRED.asException());
    }
  }
}
