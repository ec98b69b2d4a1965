package io.holdfast.server.member.usecase;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.lease.KeepAlive;
import io.holdfast.server.lease.LeaseStatus;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.transport.LeaseAuthority;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What this member says about leases while it leads; answers its own clients and its followers.
 *
 * <p>The leadership is confirmed by a quorum first, so that a member that was deposed without
 * knowing it does not renew a lease which the real leader lets run out.
 */
final class LocalLeases implements LeaseAuthority {
  /** A follower that asks holds the keys several times while it passes them on. */
  private static final int COPIES = 3;

  private static final int KEY_OVERHEAD_BYTES = 16;

  private final MemberContext member;
  private final ReadPath reads;
  private final Lessor lessor;

  LocalLeases(MemberContext member, ReadPath reads, Lessor lessor) {
    this.reads = reads;
    this.member = member;
    this.lessor = lessor;
  }

  @Override
  public CompletionStage<Long> keepAlive(long leaseId) {
    if (!lessor.isPrimary()) {
      return CompletableFuture.failedStage(EtcdError.NOT_LEADER.asException());
    }
    return member.node().readIndex().thenCompose(index -> renew(leaseId));
  }

  @Override
  public CompletionStage<Optional<LeaseTimes>> timeToLive(long leaseId, boolean keysWanted) {
    if (!lessor.isPrimary()) {
      return CompletableFuture.failedStage(EtcdError.NOT_LEADER.asException());
    }
    return reads.read(
        true,
        Optional.empty(),
        (store, meter) -> {
          if (keysWanted) {
            meter.examined(lessor.keyCount(leaseId));
            lessor
                .unsortedKeys(leaseId)
                .forEach(
                    key -> meter.add(COPIES * ((long) KEY_OVERHEAD_BYTES + key.bytes().length)));
          }
          return times(leaseId, keysWanted);
        });
  }

  private CompletionStage<Long> renew(long leaseId) {
    return lessor
        .keepAlive(leaseId, member.nanoTime())
        .thenApply(
            outcome -> {
              if (outcome instanceof KeepAlive.Renewed renewed) {
                return renewed.ttlSeconds();
              }
              if (outcome instanceof KeepAlive.NotPrimary) {
                throw new StoreException(EtcdError.NOT_LEADER);
              }
              return 0L;
            });
  }

  private Optional<LeaseTimes> times(long leaseId, boolean keysWanted) {
    Optional<LeaseStatus> status = lessor.timeToLive(leaseId, member.nanoTime(), keysWanted);
    return status.map(
        lease ->
            new LeaseTimes(
                lease.grantedTtlSeconds(),
                lease.remainingSeconds(),
                lease.keys().stream().map(Key::bytes).toList()));
  }
}
