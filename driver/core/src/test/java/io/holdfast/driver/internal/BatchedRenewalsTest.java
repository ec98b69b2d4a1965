package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.PutResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Lease;
import io.holdfast.driver.LeaseListener;
import io.holdfast.driver.shared.internal.PatientLeaseListener;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The properties {@code batchRenewals} and {@code stickyHost}, with two scripted members. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class BatchedRenewalsTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private record Renewal(
      FakeStore member, String delay, long id, StreamObserver<LeaseKeepAliveResponse> stream) {
    Renewal answer() {
      stream.onNext(LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(TTL.toSeconds()).build());
      if (delay.isEmpty()) {
        stream.onCompleted();
      }
      return this;
    }
  }

  private final BlockingQueue<Renewal> renewals = new LinkedBlockingQueue<>();
  private FakeStore first;
  private FakeStore second;

  @BeforeEach
  void start() throws IOException {
    first = member();
    second = member();
  }

  private FakeStore member() throws IOException {
    FakeStore member = FakeStore.start();
    member.onKeepAlive =
        (request, stream) ->
            renewals.add(
                new Renewal(member, FakeStore.RENEWAL_DELAY.get(), request.getID(), stream));
    return member;
  }

  @AfterEach
  void stop() throws InterruptedException {
    first.close();
    second.close();
  }

  private Connection connect(String properties) {
    return Drivers.connect(
        "etcd://" + first.endpoint() + "," + second.endpoint() + "?" + properties);
  }

  private static Lease lease(Connection connection, Duration ttl) {
    return connection.lease(ttl, (reason, deadline) -> {});
  }

  @Test
  void leasesShareOneStreamUntilTheLastEnds() throws Exception {
    try (Connection connection = connect("batchRenewals=true&stickyHost=true")) {
      List<Lease> leases = List.of(lease(connection, TTL), lease(connection, TTL));
      Renewal one = renewals.take().answer();
      Renewal other = renewals.take().answer();
      assertEquals(Set.of(leases.get(0).id(), leases.get(1).id()), Set.of(one.id, other.id));
      assertEquals("1000", one.delay);
      assertEquals(one.stream, other.stream);
      leases.get(0).abandon();
      assertEquals(
          new Renewal(one.member, "1000", leases.get(1).id(), one.stream),
          renewals.take().answer());
      leases.get(1).abandon();
      while (!((ServerCallStreamObserver<LeaseKeepAliveResponse>) one.stream).isCancelled()) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
  }

  @Test
  void aShortLeaseIsNotDelayedNorAnyByDefault() throws Exception {
    try (Connection batching = connect("batchRenewals=true");
        Connection plain = connect("applicationName=plain")) {
      lease(batching, Duration.ofSeconds(9));
      lease(plain, TTL);
      assertEquals(List.of("", ""), List.of(renewals.take().delay, renewals.take().delay));
    }
  }

  @Test
  void aRenewalThatFailsOnTheStreamIsRetriedWithoutDelay() throws Exception {
    try (Connection connection = connect("batchRenewals=true&backoffMin=1m&backoffMax=1m")) {
      Lease lease = lease(connection, TTL);
      Renewal failed = renewals.take();
      failed.stream.onError(
          Status.UNAVAILABLE.withDescription("etcdserver: no leader").asRuntimeException());
      Renewal retried = renewals.take().answer();
      assertEquals("", retried.delay);
      assertNotEquals(failed.member, retried.member);
      Renewal next = renewals.take().answer();
      assertEquals(List.of("1000", retried.member), List.of(next.delay, next.member));
      assertTrue(lease.isAlive());
    }
  }

  @Test
  void aSilentMemberIsLeftBeforeTheLeaseExpires() throws Exception {
    try (Connection connection = connect("batchRenewals=true&stickyHost=true&attemptTimeout=1s")) {
      Lease lease = lease(connection, TTL);
      Renewal unanswered = renewals.take();
      assertEquals("1000", unanswered.delay);
      Renewal retried = renewals.take().answer();
      assertNotEquals(unanswered.member, retried.member);
      assertEquals(retried.member, renewals.take().answer().member);
      assertTrue(lease.isAlive());
    }
  }

  @Test
  void aPatientLeaseIsLostOnlyWhenTheStoreSaysSo() throws Exception {
    CompletableFuture<LeaseListener.Reason> lost = new CompletableFuture<>();
    PatientLeaseListener listener = (reason, deadline) -> lost.complete(reason);
    try (Connection connection = connect("requestTimeout=1s")) {
      Lease lease = connection.lease(Duration.ofSeconds(1), listener);
      while (Instant.now().isBefore(lease.deadline().plusSeconds(1))) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      assertTrue(lease.isAlive());
      first.onKeepAlive =
          (request, stream) -> FakeStore.reply(stream, LeaseKeepAliveResponse.getDefaultInstance());
      second.onKeepAlive = first.onKeepAlive;
      assertEquals(LeaseListener.Reason.REVOKED, lost.get());
    }
  }

  @Test
  void eachConnectionKeepsARandomMember() {
    for (int count = 0; count < 40; count++) {
      try (Connection connection = connect("stickyHost=true")) {
        int before = first.puts.get();
        List.of("a", "b", "c").forEach(key -> connection.put(key, ""));
        assertEquals(0, (first.puts.get() - before) % 3);
      }
    }
    assertTrue(first.puts.get() > 0 && second.puts.get() > 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stickyHost=true", "loadBalanceHosts=true", "loadBalanceHosts=false"})
  void aMemberIsAvoidedAfterATimeout(String balancing) {
    try (Connection connection = connect(balancing + "&requestTimeout=2s")) {
      List.of("a", "b").forEach(connection::get);
      first.onPut = (request, answer) -> {};
      second.onPut = first.onPut;
      assertThrows(HoldfastException.class, () -> connection.put("a", ""));
      FakeStore other = first.puts.get() == 1 ? second : first;
      other.onPut = (request, answer) -> FakeStore.reply(answer, PutResponse.getDefaultInstance());
      List.of("a", "b", "c").forEach(key -> connection.put(key, ""));
      assertEquals(3, other.puts.get());
    }
  }
}
