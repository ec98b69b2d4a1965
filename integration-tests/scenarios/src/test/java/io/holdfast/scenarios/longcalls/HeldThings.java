package io.holdfast.scenarios.longcalls;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseRevokeRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.v3electionpb.CampaignRequest;
import io.holdfast.api.v3electionpb.ElectionGrpc;
import io.holdfast.api.v3lockpb.LockGrpc;
import io.holdfast.api.v3lockpb.LockRequest;
import java.util.concurrent.TimeUnit;

/**
 * What long calls are about: a key that is watched, a lock and an office that somebody else has,
 * and a lease that is renewed.
 */
final class HeldThings {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long TTL_SECONDS = 600;

  private final PatientClient client;
  private final String name;
  private final long holder;
  private final long renewed;
  private final ByteString officeKey;

  /**
   * @param client asks whatever member answers
   * @param name under which everything lies
   */
  HeldThings(PatientClient client, String name) throws InterruptedException {
    this.client = client;
    this.name = name;
    holder = grant();
    renewed = grant();
    PutRequest watched = PutRequest.newBuilder().setKey(watchedKey()).build();
    client.ask(channel -> KVGrpc.newBlockingStub(channel).put(watched));
    LockRequest locked = LockRequest.newBuilder().setName(lock()).setLease(holder).build();
    client.ask(channel -> LockGrpc.newBlockingStub(channel).lock(locked));
    CampaignRequest elected =
        CampaignRequest.newBuilder().setName(office()).setLease(holder).build();
    officeKey =
        client
            .ask(channel -> ElectionGrpc.newBlockingStub(channel).campaign(elected))
            .getLeader()
            .getKey();
  }

  private long grant() throws InterruptedException {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    return client.ask(channel -> LeaseGrpc.newBlockingStub(channel).leaseGrant(request)).getID();
  }

  ByteString watchedKey() {
    return ByteString.copyFromUtf8(name + "-watched");
  }

  ByteString lock() {
    return ByteString.copyFromUtf8(name + "-lock");
  }

  ByteString office() {
    return ByteString.copyFromUtf8(name + "-office");
  }

  /** The key of who has the office at first. */
  ByteString officeKey() {
    return officeKey;
  }

  ByteString writtenKey() {
    return ByteString.copyFromUtf8(name + "-written");
  }

  long renewedLease() {
    return renewed;
  }

  /** Returns when one more waits for the lock, and one for the office. */
  void awaitTwoInLine() throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (inLine(lock()) < 2 || inLine(office()) < 2) {
      if (System.nanoTime() > end) {
        throw new AssertionError("nobody waits for " + name);
      }
      Thread.sleep(20);
    }
  }

  private long inLine(ByteString line) throws InterruptedException {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(line.concat(ByteString.copyFromUtf8("/")))
            .setRangeEnd(line.concat(ByteString.copyFromUtf8("0")))
            .setCountOnly(true)
            .build();
    return client.ask(channel -> KVGrpc.newBlockingStub(channel).range(request)).getCount();
  }

  /** The key is deleted, and whoever has the lock and the office gives them up. */
  void release() throws InterruptedException {
    DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder().setKey(watchedKey()).build();
    client.ask(channel -> KVGrpc.newBlockingStub(channel).deleteRange(deletion));
    LeaseRevokeRequest end = LeaseRevokeRequest.newBuilder().setID(holder).build();
    client.ask(
        channel -> {
          try {
            return LeaseGrpc.newBlockingStub(channel).leaseRevoke(end).getHeader();
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
              // An attempt whose answer was lost has done it.
              return "";
            }
            throw e;
          }
        });
  }
}
