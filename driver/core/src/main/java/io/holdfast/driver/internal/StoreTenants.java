package io.holdfast.driver.internal;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.TenantDeleteRequest;
import io.holdfast.api.holdfastpb.TenantListRequest;
import io.holdfast.api.holdfastpb.TenantSetRequest;
import io.holdfast.api.holdfastpb.TenantsGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.admin.TenantUse;
import io.holdfast.driver.admin.Tenants;
import java.time.Duration;
import java.util.List;

/** Implements {@link Tenants} with gRPC calls to the store. */
final class StoreTenants implements Tenants {
  private final AdministrativeCalls calls;

  StoreTenants(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<TenantUse> list() {
    return list(Bytes.EMPTY);
  }

  @Override
  public List<TenantUse> list(Bytes key) {
    TenantListRequest request =
        TenantListRequest.newBuilder().setKey(ByteString.copyFrom(key.toByteArray())).build();
    return calls
        .read("tenants.list", TenantsGrpc.getListMethod(), request)
        .getTenantsList()
        .stream()
        .map(StoreTenants::use)
        .toList();
  }

  private static TenantUse use(io.holdfast.api.holdfastpb.TenantUse message) {
    io.holdfast.api.holdfastpb.Tenant tenant = message.getTenant();
    return new TenantUse(
        new Tenant(
            tenant.getName(),
            Bytes.of(tenant.getPrefix().toByteArray()),
            tenant.getOwner(),
            new TenantQuotas(
                tenant.getKeys(),
                tenant.getBytes(),
                tenant.getWatches(),
                tenant.getLeases(),
                tenant.getRequestsPerSecond()),
            Duration.ofSeconds(tenant.getDefaultTtl())),
        message.getKeys(),
        message.getBytes(),
        message.getWatches(),
        message.getLeases(),
        message.getRequests(),
        message.getRefusals());
  }

  @Override
  public void set(Tenant tenant) {
    TenantQuotas quotas = tenant.quotas();
    calls.change(
        "tenants.set",
        TenantsGrpc.getSetMethod(),
        TenantSetRequest.newBuilder()
            .setTenant(
                io.holdfast.api.holdfastpb.Tenant.newBuilder()
                    .setName(named(tenant.name()))
                    .setPrefix(ByteString.copyFrom(tenant.prefix().toByteArray()))
                    .setOwner(AdministrativeCalls.named("role", tenant.owner()))
                    .setKeys(quotas.keys())
                    .setBytes(quotas.bytes())
                    .setWatches(quotas.watches())
                    .setLeases(quotas.leases())
                    .setRequestsPerSecond(quotas.requestsPerSecond())
                    .setDefaultTtl(wholeSeconds(tenant.defaultTtl())))
            .build());
  }

  /** Rounds a TTL up to whole seconds, so that no key expires earlier than requested. */
  private static long wholeSeconds(Duration time) {
    return time.getNano() == 0 ? time.getSeconds() : time.getSeconds() + 1;
  }

  @Override
  public void delete(String name) {
    calls.change(
        "tenants.delete",
        TenantsGrpc.getDeleteMethod(),
        TenantDeleteRequest.newBuilder().setName(named(name)).build());
  }

  private static String named(String name) {
    return AdministrativeCalls.named("tenant", name);
  }
}
