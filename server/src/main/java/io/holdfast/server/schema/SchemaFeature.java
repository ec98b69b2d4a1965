package io.holdfast.server.schema;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.Rpc.Trait;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.Masking;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.ApplicationDeletion;
import io.holdfast.server.member.usecase.ApplicationDirectory;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.EffectModel;
import io.holdfast.server.member.usecase.OutdatedInstances;
import io.holdfast.server.member.usecase.PendingRestores;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.schema.api.SchemasGrpcService;
import io.holdfast.server.schema.application.PartialExpansion;
import io.holdfast.server.schema.instance.ReportedOutdated;
import io.holdfast.server.schema.usecase.Plans;
import io.holdfast.server.schema.usecase.SchemaCheck;
import io.holdfast.server.schema.usecase.SchemaUseCases;
import io.holdfast.server.service.ExpansionService;
import io.holdfast.server.service.PlanService;
import io.holdfast.server.service.SecretService;
import io.holdfast.server.service.WritePhase;
import java.util.List;
import java.util.Optional;

/** Checks writes against schemas, and serves the API that manages them. */
public final class SchemaFeature implements GrpcFeature {
  @Override
  public void install(FeatureContext context) {
    MemberContext member = context.member();
    Masking masking = new Masking(member);
    context.add(Masking.class, masking);
    SchemaCache cache =
        new SchemaCache(
            member.environment().memoryPlan().schemaCacheBytes(),
            key -> masking.covers(Key.of(key)));
    SchemaUseCases schemas =
        new SchemaUseCases(
            member,
            context.useCases().keyValues(),
            context.useCases().leases(),
            context.replica().clientWork(),
            cache,
            context.useCases().others(),
            Optional.empty());
    context.addCheck(WritePhase.VALIDATION, new ProfileCheck(context));
    context.addCheck(
        WritePhase.VALIDATION,
        new SchemaCheck(
            context.replica(),
            cache,
            () -> context.useCases().extensions().get(PendingRestores.class)));
    context.add(SchemaUseCases.class, schemas);
    ApplicationDirectory.Source directories = FullCheck.directories(member, cache);
    context.add(ApplicationDirectory.Source.class, directories);
    context.add(
        LayerList.Source.class,
        (store, caller) -> new LayerList(member, store, caller, directories.open(store, caller)));
    context.add(PlanService.class, new Plans(member, cache));
    context.add(SecretService.class, new StoredSecrets(member, cache));
    context.add(EffectModel.class, new StoredEffects(member, cache));
    context.add(ExpansionService.class, new PartialExpansion());
    context.add(OutdatedInstances.class, new ReportedOutdated(member));
    context.add(ApplicationDeletion.Part.class, new SchemaDeletion(context.useCases().keyValues()));
    SchemasGrpcService service =
        new SchemasGrpcService(
            schemas, () -> context.useCases().extensions().get(DraftService.class));
    context.add(BindableService.class, service);
    context.add(SchemasGrpc.AsyncService.class, service);
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forUsers("schema/set", SchemasGrpc.getSetMethod()),
        Rpc.forUsers("schema/set-next", SchemasGrpc.getSetNextMethod()),
        Rpc.forUsers("schema/check-version", SchemasGrpc.getCheckVersionMethod(), Trait.READ_ONLY),
        Rpc.forUsers("schema/delete", SchemasGrpc.getDeleteMethod()),
        Rpc.forUsers("schema/list", SchemasGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forUsers("schema/check", SchemasGrpc.getCheckMethod(), Trait.READ_ONLY),
        Rpc.forUsers("schema/instances", SchemasGrpc.getInstancesMethod(), Trait.READ_ONLY),
        Rpc.forUsers("schema/layers", SchemasGrpc.getLayersMethod(), Trait.READ_ONLY),
        Rpc.forUsers("schema/plan", SchemasGrpc.getPlanMethod(), Trait.READ_ONLY),
        Rpc.forUsers("schema/properties", SchemasGrpc.getPropertiesMethod(), Trait.READ_ONLY));
  }
}
