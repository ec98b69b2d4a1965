package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.harness.RealStore;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader of a real store is found, and its successor. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealTargetServerTypeTest {
  @Test
  void findsTheLeaderAndItsSuccessor() throws Exception {
    List<RealStore> members = RealStore.startCluster(3);
    String endpoints = String.join(",", members.stream().map(RealStore::endpoint).toList());
    String url = "etcd://" + endpoints + "?requestTimeout=10s&targetServerType=";
    try (Connection toLeader = Drivers.connect(url + "leader");
        Connection toFollowers = Drivers.connect(url + "follower");
        Connection fromOne =
            Drivers.connect(
                members.get(0).url()
                    + "?requestTimeout=10s&targetServerType=leader&followMembers=true")) {
      RealStore first = leader(members);
      awaitWatchedAt(toLeader, first.endpoint()::equals);
      awaitWatchedAt(fromOne, first.endpoint()::equals);
      awaitWatchedAt(toFollowers, endpoint -> !endpoint.equals(first.endpoint()));
      toLeader.put("a", "1");
      first.kill();
      List<RealStore> others = members.stream().filter(member -> member != first).toList();
      // Answered only once somebody leads again.
      assertEquals("1", toLeader.get("a").orElseThrow().value().asUtf8());
      RealStore second = leader(others);
      assertNotEquals(first, second);
      awaitWatchedAt(toLeader, second.endpoint()::equals);
      awaitWatchedAt(fromOne, second.endpoint()::equals);
      assertEquals("1", toFollowers.get("a").orElseThrow().value().asUtf8());
    } finally {
      members.forEach(RealStore::close);
    }
  }

  /** Watches tell where they are served. */
  private static void awaitWatchedAt(Connection connection, Predicate<String> wanted)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    int inARow = 0;
    while (inARow < 6) {
      assertTrue(System.nanoTime() < deadline, "never watched where it should be");
      connection.get("a");
      RecordingListener listener = new RecordingListener();
      connection.watch(WatchRequest.of(KeyRange.all()), listener);
      inARow = wanted.test(listener.nextConnected()) ? inARow + 1 : 0;
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private static RealStore leader(List<RealStore> members) {
    for (RealStore member : members) {
      Settings settings = ConnectionUrl.parse(member.url(), new Properties());
      try (DriverThreads threads = new DriverThreads(1)) {
        ManagedChannel channel =
            new OkHttpChannels(settings).open(settings.endpoints().get(0), threads);
        StatusResponse status =
            MaintenanceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .status(StatusRequest.getDefaultInstance());
        channel.shutdownNow();
        if (status.getLeader() == status.getHeader().getMemberId()) {
          return member;
        }
      }
    }
    throw new AssertionError("nobody leads");
  }
}
