package io.holdfast.server.rollout;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.StartsGrpc;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.Rpc.Trait;
import io.holdfast.server.grpc.WriteHeaders;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.member.usecase.ApplicationDeletion;
import io.holdfast.server.member.usecase.ApplicationRecords;
import io.holdfast.server.member.usecase.DraftService;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.member.usecase.PendingRestores;
import io.holdfast.server.member.usecase.RolloutActivity;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.rollout.api.AlertsGrpcService;
import io.holdfast.server.rollout.api.PreviewsGrpcService;
import io.holdfast.server.rollout.api.RolloutsGrpcService;
import io.holdfast.server.rollout.api.StartsGrpcService;
import io.holdfast.server.rollout.usecase.ApprovalCheck;
import io.holdfast.server.rollout.usecase.RolloutUseCases;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.WritePhase;
import java.util.List;
import java.util.Set;

/** Installs drafts, staged rollouts, approval rules, and the previews of writes and drafts. */
public final class RolloutFeature implements GrpcFeature {
  private static final KeyRange REPORTS = KeyRange.prefix(RolloutKeys.INSTANCES);
  private static final int URGENT_REPORT_BYTES_MAX = 32 << 10;

  @Override
  public void install(FeatureContext context) {
    ApprovalCheck approvals = new ApprovalCheck(context.replica());
    context.member().applier().addListener(approvals);
    RolloutUseCases rollouts = new RolloutUseCases(context, approvals);
    context.addCheck(WritePhase.APPROVAL, approvals);
    context.addCheck(WritePhase.APPROVAL, (write, next) -> next.proceed(urgentIfReport(write)));
    context.addCheck(WritePhase.VALIDATION, rollouts.newDeadlineGuard());
    context.addCheck(WritePhase.APPROVED_EFFECTS, rollouts.guard());
    context.useCases().hiddenValues().hide(KeyRange.prefix(RolloutKeys.DATA));
    // Also hide the rollout records, because they reveal the size of the changed values and the
    // reason for a rollback.
    context.useCases().hiddenValues().hide(KeyRange.prefix(RolloutKeys.RECORDS));
    context.useCases().hiddenValues().hide(KeyRange.prefix(LayerAlerts.PREFIX));
    context.add(BindableService.class, new AlertsGrpcService(rollouts.alerts()));
    context.add(
        BindableService.class, WriteHeaders.around(new PreviewsGrpcService(rollouts.previews())));
    context.add(BindableService.class, new StartsGrpcService(rollouts.starts()));
    context.add(MetricSource.class, rollouts.starts()::addTo);
    context.add(RolloutUseCases.class, rollouts);
    context.add(DraftService.class, rollouts.shared());
    context.add(PendingRestores.class, rollouts.pendingRestores());
    context.add(ApplicationDeletion.Part.class, rollouts.deletion());
    context.add(RolloutActivity.class, rollouts.activity());
    context.add(ApplicationRecords.class, rollouts.records());
    context.add(Notice.Source.class, rollouts.notices());
    context.add(Duty.class, Duty.atEveryTick("rollouts", rollouts::tick));
    context.add(MetricSource.class, families -> rollouts.metrics().addTo(families));
    context.add(MetricSource.class, rollouts.waiting()::addTo);
    context.add(MetricSource.class, rollouts.deadlines()::addTo);
    context.add(BindableService.class, WriteHeaders.around(new RolloutsGrpcService(rollouts)));
  }

  /**
   * Marks the write of an instance's status report as urgent unless it is large. It then does not
   * queue behind other writes, which would delay the rollback of a failing rollout.
   */
  private static WriteRequest urgentIfReport(WriteRequest write) {
    boolean report =
        write.command() instanceof Command.Put put
            && REPORTS.contains(put.key())
            && WriteCost.requestBytes(put) <= URGENT_REPORT_BYTES_MAX
            && !WriteCost.dependsOnStore(put);
    return report ? write.by(write.requester().with(Set.of(Exemption.URGENT))) : write;
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forUsers("rollout/upload", RolloutsGrpc.getUploadMethod(), Trait.AUDITED_ON_ARRIVAL),
        Rpc.forUsers("rollout/apply", RolloutsGrpc.getApplyMethod()),
        Rpc.forUsers("rollout/create", RolloutsGrpc.getCreateDraftMethod()),
        Rpc.forUsers("rollout/createtemporary", RolloutsGrpc.getCreateTemporaryDraftMethod()),
        Rpc.forUsers("rollout/canceldeadline", RolloutsGrpc.getCancelDeadlineMethod()),
        Rpc.forUsers("rollout/approve", RolloutsGrpc.getApproveMethod()),
        Rpc.forUsers("rollout/reject", RolloutsGrpc.getRejectMethod()),
        Rpc.forUsers("rollout/delete", RolloutsGrpc.getDeleteMethod()),
        Rpc.forUsers("rollout/start", RolloutsGrpc.getStartMethod()),
        Rpc.forUsers("rollout/startwithoptions", RolloutsGrpc.getStartWithOptionsMethod()),
        Rpc.forUsers("rollout/join", RolloutsGrpc.getJoinMethod()),
        Rpc.forUsers("rollout/pause", RolloutsGrpc.getPauseMethod()),
        Rpc.forUsers("rollout/resume", RolloutsGrpc.getResumeMethod()),
        Rpc.forUsers("rollout/promote", RolloutsGrpc.getPromoteMethod()),
        Rpc.forUsers("rollout/abort", RolloutsGrpc.getAbortMethod()),
        Rpc.forUsers("rollout/revert", RolloutsGrpc.getRevertMethod()),
        Rpc.forUsers("rollout/restart", RolloutsGrpc.getRestartMethod()),
        Rpc.forUsers("rollout/get", RolloutsGrpc.getGetMethod(), Trait.READ_ONLY),
        Rpc.forUsers("rollout/list", RolloutsGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forUsers("rollout/diff", RolloutsGrpc.getDiffMethod(), Trait.READ_ONLY),
        Rpc.forUsers("rollout/plan", RolloutsGrpc.getPlanMethod(), Trait.READ_ONLY),
        Rpc.forUsers("rollout/overlay", RolloutsGrpc.getOverlayMethod(), Trait.READ_ONLY),
        Rpc.forUsers("preview", PreviewsGrpc.getPreviewMethod(), Trait.READ_ONLY),
        Rpc.forUsers("preview/parts", PreviewsGrpc.getPreviewInPartsMethod(), Trait.READ_ONLY),
        Rpc.forUsers("start/report", StartsGrpc.getReportMethod()),
        Rpc.forUsers("alert/report", AlertsGrpc.getReportMethod()),
        Rpc.forUsers("alert/clear", AlertsGrpc.getClearMethod()),
        Rpc.forUsers("alert/list", AlertsGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forRoot("rollout/rule/set", RolloutsGrpc.getSetApprovalRuleMethod()),
        Rpc.forRoot("rollout/rule/delete", RolloutsGrpc.getDeleteApprovalRuleMethod()),
        Rpc.forUsers(
            "rollout/rule/list", RolloutsGrpc.getListApprovalRulesMethod(), Trait.READ_ONLY));
  }
}
