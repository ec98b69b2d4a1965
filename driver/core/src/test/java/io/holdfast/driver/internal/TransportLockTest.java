package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.failover.CallKind;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The transport calls the driver with its lock held. A request that is sent from there can deadlock
 * with a thread that closes the connection, or with the transport of another member.
 */
@Tag("unit")
@Timeout(60)
class TransportLockTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** For each request that was sent, where its thread had taken a lock of the transport. */
  private final List<List<String>> locksAtSending = new CopyOnWriteArrayList<>();

  private final MethodDescriptor<RangeRequest, RangeResponse> range =
      KVGrpc.getRangeMethod().toBuilder(
              new LockRecorder(), KVGrpc.getRangeMethod().getResponseMarshaller())
          .build();
  private final DriverThreads threads = new DriverThreads(1);
  private FakeStore member;
  private Caller caller;

  @BeforeEach
  void startMember() throws IOException {
    member = FakeStore.start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    caller.close();
    caller.endpoints().close(1000);
    threads.close();
    member.close();
  }

  @Test
  void aRequestThatWaitedForTheConnectionIsSentWithoutTheLock() {
    connect("", new Properties());
    read().join();
    assertEquals(List.of(List.of()), locksAtSending);
  }

  @Test
  void aRequestThatWaitedForTheSignInIsSentWithoutTheLock() {
    member.onSignIn =
        (request, answer) ->
            FakeStore.reply(answer, AuthenticateResponse.newBuilder().setToken("t").build());
    Properties login = new Properties();
    login.setProperty("user", "app");
    login.setProperty("password", "secret");
    connect("", login);
    read().join();
    assertEquals(List.of(List.of()), locksAtSending);
  }

  @Test
  void aRefusedRequestIsSentToTheNextMemberWithoutTheLock() throws Exception {
    try (FakeStore other = FakeStore.start()) {
      connect("," + other.endpoint(), new Properties());
      for (Endpoint endpoint : caller.endpoints().all()) {
        probe(endpoint).join();
      }
      AtomicBoolean refused = new AtomicBoolean();
      var answering = member.onRange;
      member.onRange =
          (request, answer) -> {
            if (refused.getAndSet(true)) {
              answering.accept(request, answer);
            } else {
              answer.onError(Status.UNAVAILABLE.asException());
            }
          };
      other.onRange = member.onRange;
      locksAtSending.clear();
      read().join();
      assertEquals(List.of(List.of(), List.of()), locksAtSending);
    }
  }

  @Test
  void requestsThatFollowAResponseAreSentWithoutTheLock() {
    connect("", new Properties());
    read().join();
    CountDownLatch chained = new CountDownLatch(1);
    member.readsWaitFor(chained);
    locksAtSending.clear();
    CompletableFuture<RangeResponse> last =
        read()
            .thenCompose(first -> read())
            .thenCompose(second -> probe(caller.endpoints().all().get(0)))
            .thenCompose(third -> read());
    chained.countDown();
    last.join();
    assertEquals(List.of(List.of(), List.of(), List.of(), List.of()), locksAtSending);
  }

  private void connect(String furtherEndpoints, Properties properties) {
    Settings settings =
        ConnectionUrl.parse(
            "etcd://"
                + member.endpoint()
                + furtherEndpoints
                + "?requestTimeout=30s&connectTimeout=20s&attemptTimeout=20s",
            properties);
    caller =
        new Caller(
            settings, new EndpointPool(settings, new OkHttpChannels(settings), threads), threads);
  }

  private CompletableFuture<RangeResponse> read() {
    return caller.call(
        range, List.of(RangeRequest.getDefaultInstance()), CallKind.REPEATABLE, TIMEOUT);
  }

  private CompletableFuture<RangeResponse> probe(Endpoint endpoint) {
    return MemberDiscovery.send(
        endpoint, range, RangeRequest.getDefaultInstance(), Optional.empty(), TIMEOUT.toNanos());
  }

  private final class LockRecorder implements MethodDescriptor.Marshaller<RangeRequest> {
    @Override
    @SuppressWarnings("deprecation") // Java 17 has no Thread.threadId().
    public InputStream stream(RangeRequest request) {
      long[] thread = {Thread.currentThread().getId()};
      MonitorInfo[] held =
          ManagementFactory.getThreadMXBean()
              .getThreadInfo(thread, true, false)[0]
              .getLockedMonitors();
      locksAtSending.add(
          Arrays.stream(held)
              .map(monitor -> String.valueOf(monitor.getLockedStackFrame()))
              .filter(frame -> frame.contains("io.grpc.okhttp."))
              .toList());
      return KVGrpc.getRangeMethod().streamRequest(request);
    }

    @Override
    public RangeRequest parse(InputStream request) {
      return KVGrpc.getRangeMethod().parseRequest(request);
    }
  }
}
