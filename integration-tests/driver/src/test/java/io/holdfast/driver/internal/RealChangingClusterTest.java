package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.ClusterGrpc;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.Member;
import io.holdfast.api.etcdserverpb.MemberAddRequest;
import io.holdfast.api.etcdserverpb.MemberListRequest;
import io.holdfast.api.etcdserverpb.MoveLeaderRequest;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.harness.Ports;
import io.holdfast.harness.RealStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store whose members change their parts: applications notice nothing of it. */
@Tag("process")
@Tag("driver-features")
class RealChangingClusterTest {
  private static final int MOVES = 5;
  private static final int WRITERS = 4;
  private static final int WRITES_BETWEEN = 20;

  private final List<RealStore> members = new ArrayList<>();

  @AfterEach
  void stop() {
    members.forEach(RealStore::close);
  }

  private Connection connect(String requestTimeout) {
    String endpoints = String.join(",", members.stream().map(RealStore::endpoint).toList());
    return Drivers.connect("etcd://" + endpoints + "?requestTimeout=" + requestTimeout);
  }

  @Test
  void aLearnerAmongTheAddressesIsPassedOver() throws Exception {
    members.add(RealStore.start());
    String peerUrl = "http://127.0.0.1:" + Ports.free();
    try (Channel channel = new Channel(members.get(0))) {
      ClusterGrpc.newBlockingStub(channel.open)
          .withWaitForReady()
          .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build());
    }
    members.add(RealStore.join(members, peerUrl));
    try (Connection connection = connect("30s")) {
      for (int watch = 0; watch < members.size(); watch++) {
        RecordingListener listener = new RecordingListener();
        connection.watch(WatchRequest.of(KeyRange.all()), listener);
        assertEquals(members.get(0).endpoint(), listener.nextConnected());
      }
      for (int request = 0; request < 100; request++) {
        connection.put("a", "" + request);
        assertEquals("" + request, connection.get("a").orElseThrow().value().asUtf8());
      }
    }
  }

  @Test
  void writesGoOnWhileTheLeadershipMoves() throws Exception {
    members.addAll(RealStore.startCluster(3));
    AtomicInteger written = new AtomicInteger();
    AtomicBoolean over = new AtomicBoolean();
    try (Connection connection = connect("2s")) {
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int writer = 0; writer < WRITERS; writer++) {
        writers.add(
            CompletableFuture.runAsync(
                () -> {
                  while (!over.get()) {
                    write(connection, written);
                  }
                }));
      }
      for (int move = 0; move < MOVES; move++) {
        insistOnMove();
        int before = written.get();
        while (written.get() < before + WRITES_BETWEEN) {
          assertTrue(writers.stream().noneMatch(CompletableFuture::isDone), "a writer gave up");
          TimeUnit.MILLISECONDS.sleep(5);
        }
      }
      over.set(true);
      writers.forEach(CompletableFuture::join);
    }
  }

  private static void write(Connection connection, AtomicInteger written) {
    try {
      connection.put("a", "1");
      written.incrementAndGet();
    } catch (HoldfastException failed) {
      // What an etcd follower passes on to a leader that is just leaving is lost without a word.
      assertEquals(ErrorState.TIMED_OUT, failed.errorState(), failed.getMessage());
      assertTrue(failed.outcomeUnknown(), failed.getMessage());
    }
  }

  /** A leader gives a transfer up if its successor does not catch up within an election timeout. */
  private void insistOnMove() {
    for (int attempt = 1; ; attempt++) {
      try {
        moveLeader();
        return;
      } catch (StatusRuntimeException givenUp) {
        if (attempt == 3 || givenUp.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          throw givenUp;
        }
      }
    }
  }

  /** Hands the leadership to the first member that is not the leader. */
  private void moveLeader() {
    for (RealStore member : members) {
      try (Channel channel = new Channel(member)) {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance =
            MaintenanceGrpc.newBlockingStub(channel.open).withWaitForReady();
        StatusResponse status = maintenance.status(StatusRequest.getDefaultInstance());
        if (status.getLeader() == status.getHeader().getMemberId()) {
          long target =
              ClusterGrpc.newBlockingStub(channel.open)
                  .memberList(MemberListRequest.getDefaultInstance())
                  .getMembersList()
                  .stream()
                  .mapToLong(Member::getID)
                  .filter(id -> id != status.getLeader())
                  .findFirst()
                  .orElseThrow();
          maintenance.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
          return;
        }
      }
    }
  }

  /** A channel of the test's own to one member. */
  private static final class Channel implements AutoCloseable {
    private final DriverThreads threads = new DriverThreads(1);
    private final ManagedChannel open;

    Channel(RealStore member) {
      Settings settings = ConnectionUrl.parse(member.url(), new Properties());
      open = new OkHttpChannels(settings).open(settings.endpoints().get(0), threads);
    }

    @Override
    public void close() {
      open.shutdownNow();
      threads.close();
    }
  }
}
