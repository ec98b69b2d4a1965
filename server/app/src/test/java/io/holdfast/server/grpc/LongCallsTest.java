package io.holdfast.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.LeaseLeasesRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.v3electionpb.CampaignRequest;
import io.holdfast.api.v3electionpb.CampaignResponse;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3electionpb.LeaderRequest;
import io.holdfast.api.v3electionpb.LeaderResponse;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.api.v3lockpb.LockRequest;
import io.holdfast.api.v3lockpb.LockResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What open calls receive when their member stops on purpose. */
@Tag("unit")
@Timeout(120)
class LongCallsTest {
  @TempDir Path directory;

  @Test
  void clientsAreToldToGoOnElsewhereAndLeaveTheirLines() throws Exception {
    try (LiveMember member = LiveMember.start(directory)) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(member.channel());
      LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(member.channel());
      long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
      LockGrpc.newBlockingStub(member.channel()).lock(lock(lease));
      ElectionGrpc.newBlockingStub(member.channel()).campaign(campaign(lease));

      StreamProbe<WatchRequest, WatchResponse> watch = new StreamProbe<>();
      WatchGrpc.newStub(member.channel()).watch(watch);
      watch.send(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k")))
              .build());
      assertTrue(watch.next().getCreated());
      StreamProbe<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals = new StreamProbe<>();
      LeaseGrpc.newStub(member.channel()).leaseKeepAlive(renewals);
      renewals.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      assertEquals(600, renewals.next().getTTL());
      StreamProbe<LeaderRequest, LeaderResponse> observer = new StreamProbe<>();
      ElectionGrpc.newStub(member.channel())
          .observe(LeaderRequest.newBuilder().setName(bytes("e")).build(), observer);
      observer.next();
      StreamProbe<HealthCheckRequest, HealthCheckResponse> health = new StreamProbe<>();
      HealthGrpc.newStub(member.channel()).watch(HealthCheckRequest.getDefaultInstance(), health);
      health.next();
      StreamProbe<LockRequest, LockResponse> locks = new StreamProbe<>();
      LockGrpc.newStub(member.channel()).lock(lock(0), locks);
      StreamProbe<CampaignRequest, CampaignResponse> campaigns = new StreamProbe<>();
      ElectionGrpc.newStub(member.channel()).campaign(campaign(0), campaigns);
      awaitCounts(kv, leases, 4, 3);

      member.endLongCalls();
      for (StreamProbe<?, ?> probe : List.of(watch, renewals, observer, health, locks, campaigns)) {
        assertEquals(Status.Code.UNAVAILABLE, probe.end().getCode());
        assertEquals("etcdserver: server stopped", probe.end().getDescription());
      }
      // Calls that end by themselves are served still; those who waited have left nothing behind.
      kv.put(PutRequest.newBuilder().setKey(bytes("k")).build());
      awaitCounts(kv, leases, 2, 1);
      assertEquals(0, member.watchers());

      StreamProbe<WatchRequest, WatchResponse> late = new StreamProbe<>();
      WatchGrpc.newStub(member.channel()).watch(late);
      assertEquals(Status.Code.UNAVAILABLE, late.end().getCode());
    }
  }

  /** Waits until so many stand in the two lines, and there are so many leases. */
  private static void awaitCounts(
      KVGrpc.KVBlockingStub kv, LeaseGrpc.LeaseBlockingStub leases, long places, int leaseCount)
      throws InterruptedException {
    RangeRequest lines =
        RangeRequest.newBuilder()
            .setKey(bytes("e/"))
            .setRangeEnd(bytes("f0"))
            .setCountOnly(true)
            .build();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (kv.range(lines).getCount() != places
        || leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount()
            != leaseCount) {
      assertTrue(System.nanoTime() < end, () -> kv.range(lines).getCount() + " stand in line");
      Thread.sleep(2);
    }
  }

  private static LockRequest lock(long lease) {
    return LockRequest.newBuilder().setName(bytes("f")).setLease(lease).build();
  }

  private static CampaignRequest campaign(long lease) {
    return CampaignRequest.newBuilder().setName(bytes("e")).setLease(lease).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
