package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.harness.MemberProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Clients that stop reading lose their own streams and take nothing away from the others. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class StalledClientsIT {
  private static final int WATCHERS = 80;
  private static final int READERS = 16;
  private static final int IDLE_STREAMS = 16_000;
  private static final String DROPPED = "holdfast_slow_clients_dropped_total";
  private static final String RESERVED = "holdfast_memory_reserved_bytes";

  /** More than the kernel buffers for a socket, so the rest stays in the member. */
  private static final DataSet UNREAD = new DataSet("unread/", 10, DataSet.MEGABYTE);

  private static final DataSet EVENTS = new DataSet("events/", 5, DataSet.MEGABYTE);
  private static final DataSet LARGE = new DataSet("large/", 40, DataSet.MEGABYTE);

  @TempDir static Path directory;

  @RegisterExtension static final SmallMember MEMBER = new SmallMember(() -> directory);

  private double droppedBefore;

  @BeforeEach
  void fill() {
    MEMBER.fill(LARGE);
    MEMBER.fill(UNREAD);
    droppedBefore = MEMBER.process().metric(DROPPED);
  }

  @Test
  void grpcWatchers() {
    assertOthersAreServed(StalledCalls.watching(MEMBER.process(), WATCHERS, UNREAD.watch()));
  }

  @Test
  void gatewayWatchers() throws IOException {
    WatchRequest watch = WatchRequest.newBuilder().setCreateRequest(UNREAD.watch()).build();
    assertOthersAreServed(StalledSockets.post(MEMBER.process(), WATCHERS, "/v3/watch", watch));
  }

  @Test
  void eventStreams() throws IOException {
    assertOthersAreServed(
        StalledSockets.get(MEMBER.process(), WATCHERS, "/api/v1/watch?prefix=" + UNREAD.prefix()));
  }

  @Test
  void unreadGrpcRanges() {
    assertOthersAreServed(
        StalledCalls.reading(
            MEMBER.process(),
            READERS,
            KVGrpc.getRangeMethod(),
            UNREAD.range().build(),
            () -> false));
  }

  @Test
  void unreadGatewayRanges() throws IOException {
    assertOthersAreServed(
        StalledSockets.post(MEMBER.process(), READERS, "/v3/kv/range", UNREAD.range().build()));
  }

  @Test
  void idleStreamsBeyondTheirMemoryAreRefused() {
    try (StalledCalls idle =
        StalledCalls.watching(MEMBER.process(), IDLE_STREAMS, EVENTS.watch())) {
      assertTrue(
          idle.refused() > 0 && idle.refused() < IDLE_STREAMS / 2,
          idle.refused() + " were refused");
      assertTrue(MEMBER.grpc().kv().put(UNREAD.put(0)).hasHeader());
    }
    Waiting.until(
        () -> MEMBER.process().metric("etcd_debugging_mvcc_watch_stream_total") == 0,
        () -> "streams stay open after their clients have gone");
    try (StalledCalls again = StalledCalls.watching(MEMBER.process(), WATCHERS, EVENTS.watch())) {
      assertEquals(0, again.refused());
    }
  }

  private void assertOthersAreServed(StalledClients stalled) {
    MemberProcess process = MEMBER.process();
    try (stalled;
        Watcher healthy = Watcher.open(MEMBER, Watcher.Transport.GRPC, EVENTS.watch())) {
      MEMBER.grpc().write(UNREAD);
      MEMBER.grpc().write(EVENTS);
      List<WatchLog.Change> changes = healthy.log().awaitChanges(0, EVENTS.count());
      assertEquals(EVENTS.keys(), changes.stream().map(WatchLog.Change::key).sorted().toList());
      changes.forEach(change -> assertEquals(EVENTS.valueBytes(), change.valueBytes()));
      LARGE.assertPairs(MEMBER.grpc().kv().range(LARGE.range().build()).getKvsList());

      Waiting.until(
          () -> process.metric(DROPPED) > droppedBefore,
          () -> DROPPED + " did not rise from " + droppedBefore);
      stalled.assertSomeWereDropped();
    }
    Waiting.until(
        () -> process.metric(RESERVED) < DataSet.MEGABYTE,
        () -> RESERVED + " is " + process.metric(RESERVED) + " after all clients have gone");
  }
}
