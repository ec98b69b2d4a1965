package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.testing.RecordingListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** etcd refuses an empty range, and any range on a closing stream, with the same reason. */
@Tag("unit")
@Timeout(60)
class EmptyWatchRangeTest {
  private static final String REASON = "mvcc: watcher range is empty";

  private final RecordingListener listener = new RecordingListener();

  @Test
  void aValidRangeIsWatchedAgain() throws Exception {
    try (FakeStore member = FakeStore.start();
        Connection connection = Drivers.connect("etcd://" + member.endpoint())) {
      connection.watch(WatchRequest.of(KeyRange.prefix("a")), listener);
      refuse(member);
      member.watches.take().created(2);
      assertEquals(member.endpoint(), listener.nextConnected());
    }
  }

  @Test
  void anEmptyRangeEndsTheWatch() throws Exception {
    try (FakeStore member = FakeStore.start();
        Connection connection = Drivers.connect("etcd://" + member.endpoint())) {
      connection.watch(WatchRequest.of(KeyRange.of("b", "a")), listener);
      refuse(member);
      assertTrue(listener.nextClosed().orElseThrow().getMessage().contains(REASON));
    }
  }

  private static void refuse(FakeStore member) throws InterruptedException {
    WatchResponse.Builder refusal = WatchResponse.newBuilder().setCreated(true).setCanceled(true);
    member.watches.take().responses().onNext(refusal.setCancelReason(REASON).build());
  }
}
