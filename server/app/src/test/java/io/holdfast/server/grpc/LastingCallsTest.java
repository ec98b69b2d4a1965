package io.holdfast.server.grpc;

import static io.holdfast.server.grpc.Users.permission;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.holdfast.api.authpb.Permission.Type;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveResponse;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.v3electionpb.CampaignRequest;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3electionpb.LeaderRequest;
import io.holdfast.api.v3electionpb.LeaderResponse;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.api.v3lockpb.LockRequest;
import io.holdfast.api.v3lockpb.LockResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls that outlive a token, a permission, or the time without users. */
@Tag("unit")
@Timeout(120)
class LastingCallsTest {
  private static final String UNKNOWN_TOKEN =
      "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";

  @TempDir Path directory;
  private LiveMember member;
  private Users users;

  @BeforeEach
  void start() throws Exception {
    member = LiveMember.start(directory);
    users = new Users(member.channel());
    users.add("root");
    users.add(
        "alice", permission(Type.READWRITE, "a/", "a0"), permission(Type.READWRITE, "b/", "b0"));
  }

  @AfterEach
  void stop() throws Exception {
    member.close();
  }

  private static StreamProbe<WatchRequest, WatchResponse> watch(Channel channel, String... keys) {
    StreamProbe<WatchRequest, WatchResponse> stream = new StreamProbe<>();
    WatchGrpc.newStub(channel).watch(stream);
    for (String key : keys) {
      watch(stream, key);
    }
    return stream;
  }

  private static void watch(StreamProbe<WatchRequest, WatchResponse> stream, String key) {
    stream.send(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
            .build());
  }

  private void put(String key) {
    KVGrpc.newBlockingStub(users.root())
        .put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v")).build());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static void assertRefused(String reason, WatchResponse response) {
    assertTrue(response.getCreated() && response.getCanceled(), response.toString());
    assertEquals(-1, response.getWatchId());
    assertEquals(reason, response.getCancelReason());
    assertTrue(response.getHeader().getRevision() > 0);
  }

  private static void assertSees(String key, WatchResponse response) {
    assertEquals(1, response.getEventsCount(), response.toString());
    assertEquals(bytes(key), response.getEvents(0).getKv().getKey());
  }

  @Test
  void aWatchWithoutATokenThatCountsIsCancelledAndTheStreamStays() throws Exception {
    users.turnOn();
    StreamProbe<WatchRequest, WatchResponse> unknown =
        watch(users.showing("abcdefghijklmnop.1"), "a/1", "a/2");
    assertRefused(UNKNOWN_TOKEN, unknown.next());
    assertRefused(UNKNOWN_TOKEN, unknown.next());
    StreamProbe<WatchRequest, WatchResponse> nobody = watch(member.channel(), "a/1", "a/2");
    String nameless = "rpc error: code = InvalidArgument desc = etcdserver: user name is empty";
    assertRefused(nameless, nobody.next());
    assertRefused(nameless, nobody.next());
  }

  @Test
  void aPermissionThatIsWithdrawnEndsItsWatchOnly() throws Exception {
    users.turnOn();
    StreamProbe<WatchRequest, WatchResponse> stream =
        watch(users.signedIn("alice"), "a/1", "b/1", "a/2");
    for (int i = 0; i < 3; i++) {
      assertTrue(stream.next().getCreated());
    }
    users.revoke("alice", "b/", "b0");
    put("b/1");
    put("a/2");
    WatchResponse cancelled = stream.next();
    assertEquals(1, cancelled.getWatchId());
    assertTrue(cancelled.getCanceled() && !cancelled.getCreated());
    assertEquals(
        "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
        cancelled.getCancelReason());
    assertSees("a/2", stream.next());
    assertEquals(0, stream.waiting());
  }

  @Test
  void whoWatchesWhenUsersAreTurnedOnHasToSignIn() throws Exception {
    StreamProbe<WatchRequest, WatchResponse> stream = watch(member.channel(), "a/1");
    assertTrue(stream.next().getCreated());
    users.turnOn();
    put("a/1");
    assertEquals(Status.Code.UNAVAILABLE, stream.end().getCode());
    assertEquals(0, stream.waiting());
  }

  @Test
  void aNewPasswordEndsTheWatchesOfTheOldOne() throws Exception {
    users.turnOn();
    StreamProbe<WatchRequest, WatchResponse> stream = watch(users.signedIn("alice"), "a/1");
    assertTrue(stream.next().getCreated());
    users.setPasswordAnew("alice");
    put("a/1");
    assertEquals(Status.Code.UNAVAILABLE, stream.end().getCode());
    assertEquals(0, stream.waiting());
  }

  @Test
  void aWatchOutlivesItsToken() throws Exception {
    users.turnOn();
    StreamProbe<WatchRequest, WatchResponse> stream = watch(users.signedIn("alice"), "a/1");
    assertTrue(stream.next().getCreated());
    users.turnOff();
    users.turnOn();
    watch(stream, "a/2");
    assertRefused(UNKNOWN_TOKEN, stream.next());
    put("a/1");
    assertSees("a/1", stream.next());
  }

  /** Turning users off ends their tokens. */
  @Test
  void aLeaseIsKeptAliveWhileUsersAreTurnedOffAndOn() throws Exception {
    users.turnOn();
    Channel alice = users.signedIn("alice");
    long lease =
        LeaseGrpc.newBlockingStub(alice)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
            .getID();
    StreamProbe<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = new StreamProbe<>();
    LeaseGrpc.newStub(alice).leaseKeepAlive(stream);
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    stream.send(renewal);
    assertEquals(60, stream.next().getTTL());
    users.turnOff();
    stream.send(renewal);
    assertEquals(60, stream.next().getTTL());
    users.turnOn();
    stream.send(renewal);
    assertEquals(60, stream.next().getTTL());
    users.setPasswordAnew("alice");
    stream.send(renewal);
    assertEquals(Status.Code.UNAUTHENTICATED, stream.end().getCode());
  }

  @Test
  void whoWaitsForALockKeepsThePlaceWhenTheTokenEnds() throws Exception {
    users.turnOn();
    LockRequest request = LockRequest.newBuilder().setName(bytes("a/lock")).build();
    ByteString held = LockGrpc.newBlockingStub(users.root()).lock(request).getKey();
    StreamProbe<LockRequest, LockResponse> waiting = new StreamProbe<>();
    LockGrpc.newStub(users.signedIn("alice")).lock(request, waiting);
    awaitPlaces(2);
    users.turnOff();
    users.turnOn();
    KVGrpc.newBlockingStub(users.root())
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(held).build());
    assertFalse(waiting.next().getKey().equals(held));
    assertTrue(waiting.end().isOk());
  }

  private void awaitPlaces(int count) throws InterruptedException {
    RangeRequest line =
        RangeRequest.newBuilder()
            .setKey(bytes("a/lock/"))
            .setRangeEnd(bytes("a/lock0"))
            .setCountOnly(true)
            .build();
    while (KVGrpc.newBlockingStub(users.root()).range(line).getCount() < count) {
      Thread.sleep(10);
    }
  }

  @Test
  void anObserverIsShownNobodyWhomItMayNotSee() throws Exception {
    users.turnOn();
    CampaignRequest campaign =
        CampaignRequest.newBuilder().setName(bytes("b/office")).setValue(bytes("first")).build();
    ByteString leader =
        ElectionGrpc.newBlockingStub(users.root()).campaign(campaign).getLeader().getKey();
    StreamProbe<LeaderRequest, LeaderResponse> observer = new StreamProbe<>();
    ElectionGrpc.newStub(users.signedIn("alice"))
        .observe(LeaderRequest.newBuilder().setName(bytes("b/office")).build(), observer);
    assertEquals(bytes("first"), observer.next().getKv().getValue());
    users.revoke("alice", "b/", "b0");
    put(leader.toStringUtf8());
    assertEquals("etcdserver: permission denied", observer.end().getDescription());
    assertEquals(0, observer.waiting());
  }
}
