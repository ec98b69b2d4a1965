package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.etcdserverpb.DeleteRangeResponse;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseRevokeRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.mvccpb.Event;
import io.holdfast.harness.MemberProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One revision whose events, with their previous values, are too large for one response. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class LargeDeleteIT {
  private static final DataSet DELETED = new DataSet("deleted/", 80, DataSet.MEGABYTE);
  private static final DataSet OTHER = new DataSet("other/", 1, 10);
  private static final long FRAGMENTED = 1;
  private static final long UNFRAGMENTED = 2;
  private static final long UNRELATED = 3;
  private static final Map<MemberProcess, Long> DELETES = new HashMap<>();

  @TempDir static Path directory;

  @RegisterExtension static final SmallMember MEMBER = new SmallMember(() -> directory);

  @Test
  void liveWatchersOnEveryApi() {
    MEMBER.grpc().write(DELETED);
    try (Watcher grpc = watch(Watcher.Transport.GRPC, 0);
        Watcher gateway = watch(Watcher.Transport.GATEWAY, 0);
        Watcher events =
            Watcher.openEventStream(MEMBER, "previous=true&prefix=" + DELETED.prefix())) {
      long revision = delete();
      assertFragmentedOrCancelled(grpc, revision);
      assertFragmentedOrCancelled(gateway, revision);
      assertDeleted(events.log(), 0, DELETED, revision);
    }
  }

  @ParameterizedTest
  @EnumSource
  void watchFromAnOldRevision(Watcher.Transport transport) {
    long revision = earlierDelete();
    try (Watcher watcher = watch(transport, revision)) {
      assertFragmentedOrCancelled(watcher, revision);
    }
  }

  @Test
  void eventStreamFromAnOldRevision() {
    long revision = earlierDelete();
    try (Watcher watcher =
        Watcher.openEventStream(
            MEMBER, "previous=true&prefix=" + DELETED.prefix() + "&revision=" + revision)) {
      assertDeleted(watcher.log(), 0, DELETED, revision);
    }
  }

  @Test
  void changesListTheDelete() {
    long revision = earlierDelete();
    JsonNode change =
        MEMBER
            .web()
            .get("/api/v1/changes?limit=1&prefix=" + DELETED.prefix())
            .json()
            .at("/changes/0");
    assertEquals(revision, change.path("modRevision").asLong());
    assertEquals(DELETED.count(), change.path("count").asInt());
    assertTrue(
        DELETED.value(0).toStringUtf8().equals(change.at("/keys/0/before/value").asText()),
        "wrong previous value");
  }

  @Test
  void revokesALeaseWithManyKeysUnderAWatcher() {
    DataSet leased = new DataSet("leased/", 100_000, 700);
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(MEMBER.grpc().channel());
    long lease =
        GrpcClient.withDeadline(leases)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())
            .getID();
    MEMBER.grpc().write(leased, lease);
    try (Watcher watcher =
        Watcher.open(
            MEMBER, Watcher.Transport.GRPC, leased.watch().setPrevKv(true).setFragment(true))) {
      long revision =
          GrpcClient.withDeadline(leases)
              .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build())
              .getHeader()
              .getRevision();
      assertDeleted(watcher.log(), 0, leased, revision);
    }
    assertEquals(List.of(), MEMBER.grpc().keysOf(leased));
  }

  /** The revision of the latest delete in this member's history, made now if there is none. */
  private static long earlierDelete() {
    if (!DELETES.containsKey(MEMBER.process())) {
      MEMBER.grpc().write(DELETED);
      return delete();
    }
    return DELETES.get(MEMBER.process());
  }

  private static long delete() {
    DeleteRangeResponse response = MEMBER.grpc().kv().deleteRange(DELETED.delete());
    assertEquals(DELETED.count(), response.getDeleted());
    DELETES.put(MEMBER.process(), response.getHeader().getRevision());
    return response.getHeader().getRevision();
  }

  private static Watcher watch(Watcher.Transport transport, long startRevision) {
    WatchCreateRequest deleted =
        DELETED.watch().setPrevKv(true).setStartRevision(startRevision).build();
    return Watcher.open(
        MEMBER,
        transport,
        OTHER.watch().setWatchId(UNRELATED),
        deleted.toBuilder().setWatchId(UNFRAGMENTED),
        deleted.toBuilder().setWatchId(FRAGMENTED).setFragment(true));
  }

  private static void assertFragmentedOrCancelled(Watcher watcher, long revision) {
    assertDeleted(watcher.log(), FRAGMENTED, DELETED, revision);
    String reason = watcher.log().awaitCancellation(UNFRAGMENTED);
    assertTrue(reason.contains("fragment"), reason);

    long later = MEMBER.grpc().write(OTHER);
    Waiting.until(
        () ->
            watcher.log().awaitChanges(UNRELATED, 1).stream()
                .anyMatch(change -> change.revision() == later),
        () -> "the other watch of the stream did not receive revision " + later);
  }

  /** Every key once, with its previous value, and only the last event completes the revision. */
  private static void assertDeleted(WatchLog log, long watchId, DataSet data, long revision) {
    List<WatchLog.Change> changes = log.awaitChanges(watchId, data.count());
    assertEquals(data.count(), changes.size());
    for (int i = 0; i < data.count(); i++) {
      assertEquals(
          new WatchLog.Change(
              data.key(i),
              Event.EventType.DELETE,
              revision,
              0,
              data.valueBytes(),
              i == data.count() - 1),
          changes.get(i));
    }
  }
}
