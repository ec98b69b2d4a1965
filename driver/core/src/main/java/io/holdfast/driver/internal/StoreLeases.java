package io.holdfast.driver.internal;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseKeepAliveRequest;
import io.holdfast.api.etcdserverpb.LeaseLeasesRequest;
import io.holdfast.api.etcdserverpb.LeaseRevokeRequest;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.LeaseStatus;
import io.holdfast.driver.admin.Leases;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Implements {@link Leases} with gRPC calls to the store. */
final class StoreLeases implements Leases {
  private final AdministrativeCalls calls;

  StoreLeases(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<Long> list() {
    return calls
        .read(
            "leases.list",
            LeaseGrpc.getLeaseLeasesMethod(),
            LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(io.holdfast.api.etcdserverpb.LeaseStatus::getID)
        .toList();
  }

  @Override
  public Optional<LeaseStatus> get(long id) {
    return find(id, false);
  }

  @Override
  public Optional<LeaseStatus> getWithKeys(long id) {
    return find(id, true);
  }

  private Optional<LeaseStatus> find(long id, boolean withKeys) {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys).build();
    LeaseTimeToLiveResponse found =
        calls.read(
            withKeys ? "leases.getWithKeys" : "leases.get",
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            request);
    // A negative TTL means that the lease does not exist. An expired one has 0 until its keys are
    // deleted.
    if (found.getTTL() < 0) {
      return Optional.empty();
    }
    return Optional.of(
        new LeaseStatus(
            found.getID(),
            Duration.ofSeconds(found.getTTL()),
            Duration.ofSeconds(found.getGrantedTTL()),
            found.getKeysList().stream().map(StoreLeases::bytes).toList()));
  }

  private static Bytes bytes(ByteString key) {
    return Bytes.of(key.toByteArray());
  }

  @Override
  public void revoke(long id) {
    calls.change(
        "leases.revoke",
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  @Override
  public Optional<Duration> renew(long id) {
    long ttl =
        calls
            .read(
                "leases.renew",
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(id).build())
            .getTTL();
    return ttl > 0 ? Optional.of(Duration.ofSeconds(ttl)) : Optional.empty();
  }
}
