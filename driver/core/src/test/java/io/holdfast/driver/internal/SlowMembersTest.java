package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.shared.internal.PatientLeaseListener;
import io.holdfast.driver.testing.RecordingListener;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code stickyHost}, connected members that are slow to respond get no additional work. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class SlowMembersTest {
  private record SignIn(FakeStore member, StreamObserver<AuthenticateResponse> response) {
    FakeStore accept() {
      FakeStore.reply(response, AuthenticateResponse.newBuilder().setToken("token").build());
      return member;
    }
  }

  private final List<FakeStore> members = new ArrayList<>();
  private final BlockingQueue<SignIn> signIns = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (FakeStore member : members) {
      member.close();
    }
  }

  @Test
  void aClientThatHasJustMovedDoesNotMoveAgain() throws IOException {
    try (Connection connection = connect(3, "requestTimeout=3s", false)) {
      PatientLeaseListener ofReport = (reason, deadline) -> {};
      connection.lease(Duration.ofHours(1), ofReport);
      connection.lease(Duration.ofHours(1), (reason, deadline) -> {}).abandon();
      timeOutOnce(connection);
      timeOutOnce(connection);
      connection.get("a");
      assertEquals(
          List.of(0, 2, 3), members.stream().map(member -> member.ranges.get()).sorted().toList());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaseSurvivesAFrozenMemberRightAfterAMove(boolean batched) throws Exception {
    try (Connection connection = connect(3, "requestTimeout=2s&batchRenewals=" + batched, false)) {
      timeOutOnce(connection);
      CompletableFuture<String> outcome = new CompletableFuture<>();
      CompletableFuture<FakeStore> frozen = new CompletableFuture<>();
      for (FakeStore member : members) {
        member.onKeepAlive =
            (request, stream) -> {
              frozen.complete(member);
              if (!frozen.join().equals(member)) {
                outcome.complete("renewed at another member");
              }
            };
      }
      connection.lease(Duration.ofSeconds(12), (reason, deadline) -> outcome.complete("lost"));
      assertEquals("renewed at another member", outcome.get());
    }
  }

  @Test
  void aWatchWaitsForALongSignInWithoutABackoff() throws Exception {
    try (Connection connection =
        connect(1, "requestTimeout=3s&backoffMin=1h&backoffMax=1h", true)) {
      RecordingListener listener = new RecordingListener();
      connection.watch(WatchRequest.of(KeyRange.prefix("a")).listingFirst(), listener);
      assertTrue(listener.nextDisconnected().getMessage().contains("authentication"));
      signIns.take().accept();
      assertEquals(2, listener.nextResync().revision());
      assertTrue(signIns.isEmpty());
    }
  }

  @Test
  void aRequestFollowsItsSignInToAnotherMember() throws Exception {
    try (Connection connection =
        connect(2, "requestTimeout=1m&backoffMin=1h&backoffMax=1h", true)) {
      CompletableFuture<?> read = connection.async().get("a").toCompletableFuture();
      Status busy = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");
      signIns.take().response().onError(busy.asRuntimeException());
      FakeStore second = signIns.take().accept();
      read.get();
      assertEquals(1, second.ranges.get());
    }
  }

  @Test
  void aRequestThatMostlyWaitedForItsSignInDoesNotCountAgainstTheMember() throws Exception {
    try (Connection connection = connect(2, "requestTimeout=10s", true)) {
      ignoreReads();
      CompletableFuture<?> read = connection.async().get("a").toCompletableFuture();
      TimeUnit.SECONDS.sleep(6);
      FakeStore member = signIns.take().accept();
      assertThrows(RuntimeException.class, read::join);
      answerReads();
      connection.get("a");
      assertEquals(2, member.ranges.get());
    }
  }

  private void timeOutOnce(Connection connection) {
    connection.get("a");
    ignoreReads();
    assertThrows(HoldfastException.class, () -> connection.get("a"));
    answerReads();
  }

  private void ignoreReads() {
    members.forEach(member -> member.onRange = (request, answer) -> {});
  }

  private void answerReads() {
    members.forEach(member -> member.holds(FakeStore.header(2)));
  }

  private Connection connect(int count, String settings, boolean signsIn) throws IOException {
    while (members.size() < count) {
      FakeStore member = FakeStore.start();
      member.onSignIn = (request, response) -> signIns.add(new SignIn(member, response));
      members.add(member);
    }
    String url =
        members.stream().map(FakeStore::endpoint).collect(Collectors.joining(",", "etcd://", "?"));
    // The first call of a JVM loads many classes, and could time out.
    try (Connection first = Drivers.connect(url + "requestTimeout=1m")) {
      first.put("a", "1");
    }
    Properties user = new Properties();
    if (signsIn) {
      user.setProperty("user", "shop");
      user.setProperty("password", "a password");
    }
    return Drivers.connect(url + "stickyHost=true&attemptTimeout=1m&" + settings, user);
  }
}
