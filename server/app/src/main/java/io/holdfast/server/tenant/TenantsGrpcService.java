package io.holdfast.server.tenant;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.TenantDeleteRequest;
import io.holdfast.api.holdfastpb.TenantDeleteResponse;
import io.holdfast.api.holdfastpb.TenantListRequest;
import io.holdfast.api.holdfastpb.TenantListResponse;
import io.holdfast.api.holdfastpb.TenantSetRequest;
import io.holdfast.api.holdfastpb.TenantSetResponse;
import io.holdfast.api.holdfastpb.TenantUse;
import io.holdfast.api.holdfastpb.TenantsGrpc;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.Bytes;
import io.holdfast.server.grpc.Credential;
import io.holdfast.server.mvcc.Key;

/** Implements the gRPC service {@code holdfastpb.Tenants}. */
final class TenantsGrpcService extends TenantsGrpc.TenantsImplBase {
  private final TenantUseCases tenants;

  TenantsGrpcService(TenantUseCases tenants) {
    this.tenants = tenants;
  }

  private static Caller caller() {
    return Credential.current().caller();
  }

  @Override
  public void set(TenantSetRequest request, StreamObserver<TenantSetResponse> observer) {
    Answers.send(
        observer,
        () -> tenants.set(caller(), tenant(request.getTenant())),
        (header, nothing) -> TenantSetResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void delete(TenantDeleteRequest request, StreamObserver<TenantDeleteResponse> observer) {
    Answers.send(
        observer,
        () -> tenants.delete(caller(), request.getName()),
        (header, nothing) -> TenantDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void list(TenantListRequest request, StreamObserver<TenantListResponse> observer) {
    Answers.send(
        observer,
        () -> tenants.list(caller(), request.getKey().toByteArray()),
        (header, all) -> {
          TenantListResponse.Builder response = TenantListResponse.newBuilder().setHeader(header);
          all.forEach(stats -> response.addTenants(message(stats)));
          return response.build();
        });
  }

  private static Tenant tenant(io.holdfast.api.holdfastpb.Tenant message) {
    if (message.getDefaultTtl() < 0) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
    try {
      return new Tenant(
          message.getName(),
          Key.of(Bytes.of(message.getPrefix())),
          message.getOwner(),
          new TenantQuotas(
              message.getKeys(),
              message.getBytes(),
              message.getWatches(),
              message.getLeases(),
              message.getRequestsPerSecond()),
          message.getDefaultTtl());
    } catch (IllegalArgumentException negative) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
  }

  private static TenantUse message(TenantStats stats) {
    return TenantUse.newBuilder()
        .setTenant(message(stats.tenant()))
        .setKeys(stats.keys())
        .setBytes(stats.bytes())
        .setWatches(stats.watches())
        .setLeases(stats.leases())
        .setRequests(stats.requestsTotal())
        .setRefusals(stats.refusalsTotal())
        .build();
  }

  private static io.holdfast.api.holdfastpb.Tenant message(Tenant tenant) {
    TenantQuotas quotas = tenant.quotas();
    return io.holdfast.api.holdfastpb.Tenant.newBuilder()
        .setName(tenant.name())
        .setPrefix(ByteString.copyFrom(tenant.prefix().bytes()))
        .setOwner(tenant.owner())
        .setKeys(quotas.keys())
        .setBytes(quotas.bytes())
        .setWatches(quotas.watches())
        .setLeases(quotas.leases())
        .setRequestsPerSecond(quotas.requestsPerSecond())
        .setDefaultTtl(tenant.defaultTtlSeconds())
        .build();
  }
}
