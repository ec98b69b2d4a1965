package io.holdfast.server.configuration;

import com.google.common.collect.Iterables;
import io.grpc.BindableService;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.configuration.api.ResponseCache;
import io.holdfast.server.configuration.api.Rpcs;
import io.holdfast.server.configuration.api.application.ApplicationsGrpcService;
import io.holdfast.server.configuration.api.history.ActivityGrpcService;
import io.holdfast.server.configuration.api.history.HistoryGrpcService;
import io.holdfast.server.configuration.api.rollout.AlertsGrpcService;
import io.holdfast.server.configuration.api.rollout.PreviewsGrpcService;
import io.holdfast.server.configuration.api.rollout.RolloutsGrpcService;
import io.holdfast.server.configuration.api.rollout.StartsGrpcService;
import io.holdfast.server.configuration.api.schema.SchemasGrpcService;
import io.holdfast.server.configuration.change.LayerAlerts;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.usecase.ApprovalCheck;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Checks;
import io.holdfast.server.configuration.change.usecase.UrgentReports;
import io.holdfast.server.configuration.check.EffectModel;
import io.holdfast.server.configuration.check.FullCheck;
import io.holdfast.server.configuration.check.LayerList;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.check.ProfileCheck;
import io.holdfast.server.configuration.check.SchemaCache;
import io.holdfast.server.configuration.check.SchemaDeletion;
import io.holdfast.server.configuration.check.StoredSecrets;
import io.holdfast.server.configuration.check.instance.OutdatedInstances;
import io.holdfast.server.configuration.check.usecase.SchemaCheck;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.EncryptionService;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.configuration.history.ChangeNotices;
import io.holdfast.server.configuration.history.HistoryContext;
import io.holdfast.server.configuration.history.HistoryDeletion;
import io.holdfast.server.configuration.manage.FenceCheck;
import io.holdfast.server.configuration.manage.ManageContext;
import io.holdfast.server.configuration.manage.RecordPurge;
import io.holdfast.server.configuration.manage.RoleIndex;
import io.holdfast.server.configuration.manage.UnfinishedDeletions;
import io.holdfast.server.configuration.manage.UsedLayerDeletions;
import io.holdfast.server.configuration.model.DeletedApplications;
import io.holdfast.server.configuration.model.Masking;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.WriteHeaders;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.HiddenRevisions;
import io.holdfast.server.member.usecase.HiddenValues;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.RoleDependents;
import io.holdfast.server.service.SecretService;
import io.holdfast.server.service.WritePhase;
import java.util.List;
import java.util.Optional;

/**
 * Builds the parts of the configuration product in the order of their dependencies, passes each to
 * the constructors of those that need it, and installs them in a member. Within one {@link
 * WritePhase}, the write checks run in the order in which they are added here.
 */
public final class ConfigurationFeature implements GrpcFeature {
  @Override
  public void install(FeatureContext context) {
    MemberContext member = context.member();
    Masking masking = new Masking(member);
    SchemaCache cache =
        new SchemaCache(
            member.environment().memoryPlan().schemaCacheBytes(),
            key -> masking.covers(Key.of(key)));
    Checks checks =
        new Checks(
            FullCheck.directories(member, cache),
            new EffectModel(member, cache),
            new PlanService(member, cache),
            new StoredSecrets(member, cache),
            new OutdatedInstances(member));
    context.add(SecretService.class, checks.secrets());
    ResponseCache responses =
        new ResponseCache(
            context.replica(), member.environment().memoryPlan().responseCacheBytes());
    context.add(
        ResourceServices.class,
        new ResourceServices(
            context.replica().clientWork(),
            (store, caller) ->
                new LayerList(member, store, caller, checks.directories().open(store, caller)),
            masking,
            responses));

    RolloutUseCases rollouts = installRollouts(context, checks);
    SchemasGrpcService schemas = installSchemas(context, cache, checks, rollouts.pendingRestores());
    HistoryContext history = installHistory(context, checks, rollouts);
    installApplications(context, checks, rollouts, schemas, history);
    member.applier().addListener(responses);
  }

  private static RolloutUseCases installRollouts(FeatureContext context, Checks checks) {
    ApprovalCheck approvals = new ApprovalCheck(context.replica());
    context.member().applier().addListener(approvals);
    RolloutUseCases rollouts = new RolloutUseCases(context, approvals, checks);
    context.add(RolloutUseCases.class, rollouts);
    context.addCheck(WritePhase.APPROVAL, approvals);
    context.add(RoleDependents.class, approvals::rulesNaming);
    context.addCheck(WritePhase.APPROVAL, new UrgentReports());
    context.addCheck(WritePhase.VALIDATION, rollouts.newDeadlineGuard());
    context.addCheck(WritePhase.APPROVED_EFFECTS, rollouts.guard());

    HiddenValues hidden = context.useCases().hiddenValues();
    hidden.hide(KeyRange.prefix(RolloutKeys.DATA));
    // Also hide the rollout records, because they reveal the size of the changed values and the
    // reason for a rollback.
    hidden.hide(KeyRange.prefix(RolloutKeys.RECORDS));
    hidden.hide(KeyRange.prefix(LayerAlerts.PREFIX));

    context.add(BindableService.class, new AlertsGrpcService(rollouts.alerts()));
    context.add(
        BindableService.class, WriteHeaders.around(new PreviewsGrpcService(rollouts.previews())));
    context.add(BindableService.class, new StartsGrpcService(rollouts.starts()));
    context.add(BindableService.class, WriteHeaders.around(new RolloutsGrpcService(rollouts)));
    context.add(Notice.Source.class, rollouts.notices());
    context.add(Duty.class, Duty.atEveryTick("rollouts", rollouts::tick));
    context.add(MetricSource.class, rollouts.starts()::addTo);
    context.add(MetricSource.class, families -> rollouts.metrics().addTo(families));
    context.add(MetricSource.class, rollouts.waiting()::addTo);
    context.add(MetricSource.class, rollouts.deadlines()::addTo);
    return rollouts;
  }

  private static SchemasGrpcService installSchemas(
      FeatureContext context, SchemaCache cache, Checks checks, PendingRestores restores) {
    ClientWork work = context.replica().clientWork();
    SchemaUseCases schemas =
        new SchemaUseCases(
            context.member(),
            context.useCases().keyValues(),
            context.useCases().leases(),
            work,
            cache,
            context.useCases().others(),
            Optional.empty());
    context.add(SchemaUseCases.class, schemas);
    context.addCheck(
        WritePhase.VALIDATION, new ProfileCheck(context.member(), work, checks.directories()));
    context.addCheck(WritePhase.VALIDATION, new SchemaCheck(context.replica(), cache, restores));
    SchemasGrpcService service = new SchemasGrpcService(schemas, restores);
    context.add(BindableService.class, service);
    return service;
  }

  private static HistoryContext installHistory(
      FeatureContext context, Checks checks, RolloutUseCases rollouts) {
    HistoryContext history =
        new HistoryContext(
            context.replica(),
            context.useCases(),
            checks.directories(),
            checks.plans(),
            rollouts.activity(),
            List.of(rollouts.records(), new RecordPurge(context.useCases().keyValues())));
    HistoryGrpcService service = new HistoryGrpcService(history);
    context.add(BindableService.class, service);
    context.add(BindableService.class, new ActivityGrpcService(history, service));
    context.add(Notice.Source.class, new ChangeNotices(history));

    return history;
  }

  private static void installApplications(
      FeatureContext context,
      Checks checks,
      RolloutUseCases rollouts,
      SchemasGrpcService schemas,
      HistoryContext history) {
    MemberContext member = context.member();
    List<ApplicationDeletion.Part> ownParts =
        List.of(
            rollouts.deletion(),
            new SchemaDeletion(context.useCases().keyValues()),
            new HistoryDeletion(history));
    Extensions otherFeatures = context.useCases().extensions();
    ManageContext manage =
        new ManageContext(
            context.replica(),
            context.useCases(),
            checks.directories(),
            checks.plans(),
            checks.secrets(),
            rollouts.shared(),
            rollouts.pendingRestores(),
            Iterables.concat(ownParts, otherFeatures.all(ApplicationDeletion.Part.class)),
            () -> otherFeatures.get(EncryptionService.class),
            new RoleIndex());
    context.add(
        BindableService.class, WriteHeaders.around(new ApplicationsGrpcService(manage, schemas)));

    FenceCheck fences = new FenceCheck(member);
    context.addCheck(WritePhase.ADMISSION, fences::admit);
    context.addCheck(WritePhase.CAPACITY, fences::propose);
    DeletedApplications deleted = new DeletedApplications(member);
    context.add(HiddenRevisions.class, deleted);
    context.addCheck(WritePhase.MASKING, deleted);
    context.addCheck(WritePhase.VALIDATION, new UnfinishedDeletions(member));
    context.addCheck(WritePhase.VALIDATION, new UsedLayerDeletions(member));
  }

  @Override
  public List<Rpc> rpcs() {
    return Rpcs.all();
  }
}
