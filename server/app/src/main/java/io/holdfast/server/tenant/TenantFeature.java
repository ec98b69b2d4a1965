package io.holdfast.server.tenant;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.TenantsGrpc;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.usecase.ReadCheck;
import io.holdfast.server.member.usecase.WatchCheck;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.service.RoleDependents;
import io.holdfast.server.service.WritePhase;
import java.util.List;

/** Installs quotas, default TTLs and the API for tenants. */
public final class TenantFeature implements GrpcFeature {
  @Override
  public void install(FeatureContext context) {
    Replica replica = context.replica();
    QuotaEnforcer quotas = new QuotaEnforcer(replica, context.thread("-tenants"));
    // Count usage before watchers are notified, so that a write made in response to an event is
    // checked against the new usage.
    context.member().applier().addFirstListener(quotas);
    replica.watches().observe(quotas);
    quotas.start();
    context.addCheck(WritePhase.RATE_LIMIT, quotas::checkRate);
    context.addCheck(WritePhase.QUOTA, quotas::checkQuota);
    context.add(ReadCheck.class, quotas);
    context.add(
        WatchCheck.Factory.class,
        sink -> sink.isMerged() ? new MergedWatchQuota(quotas) : quotas::admitWatch);
    context.add(MetricSource.class, families -> TenantStats.addTo(families, quotas.stats()));

    DefaultTtl defaultTtl = new DefaultTtl(context.member(), replica.commands(), replica.lessor());
    context.member().applier().addListener(defaultTtl);
    context.addCheck(WritePhase.DEFAULTS, defaultTtl);

    TenantUseCases tenants = new TenantUseCases(context, quotas);
    context.add(TenantUseCases.class, tenants);
    context.add(ApplicationDeletion.Part.class, new TenantDeletion(context.member(), tenants));
    context.add(RoleDependents.class, tenants::ownedBy);
    context.add(BindableService.class, new TenantsGrpcService(tenants));
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forRoot("tenant/set", TenantsGrpc.getSetMethod()),
        Rpc.forRoot("tenant/delete", TenantsGrpc.getDeleteMethod()),
        Rpc.forUsers("tenant/list", TenantsGrpc.getListMethod()));
  }
}
