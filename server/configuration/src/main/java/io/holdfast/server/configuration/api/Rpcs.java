package io.holdfast.server.configuration.api;

import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.HistoryGrpc;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.api.holdfastpb.StartsGrpc;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.Rpc.Trait;
import java.util.List;
import java.util.stream.Stream;

/** Lists each RPC of the module with its JSON route, and with who may call it. */
public final class Rpcs {
  private Rpcs() {}

  public static List<Rpc> all() {
    return Stream.of(ofRollouts(), ofSchemas(), ofHistory(), ofApplications())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Rpc> ofRollouts() {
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
        Rpc.forUsers("rollout/lasting", RolloutsGrpc.getLastingValuesMethod(), Trait.READ_ONLY),
        Rpc.forUsers("preview", PreviewsGrpc.getPreviewMethod(), Trait.READ_ONLY),
        Rpc.forUsers("preview/parts", PreviewsGrpc.getPreviewInPartsMethod(), Trait.READ_ONLY),
        Rpc.forUsers("preview/keys", PreviewsGrpc.getMaskedKeysMethod(), Trait.READ_ONLY),
        Rpc.forUsers("start/report", StartsGrpc.getReportMethod()),
        Rpc.forUsers("alert/report", AlertsGrpc.getReportMethod()),
        Rpc.forUsers("alert/clear", AlertsGrpc.getClearMethod()),
        Rpc.forUsers("alert/list", AlertsGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forRoot("rollout/rule/set", RolloutsGrpc.getSetApprovalRuleMethod()),
        Rpc.forRoot("rollout/rule/delete", RolloutsGrpc.getDeleteApprovalRuleMethod()),
        Rpc.forUsers(
            "rollout/rule/list", RolloutsGrpc.getListApprovalRulesMethod(), Trait.READ_ONLY));
  }

  private static List<Rpc> ofSchemas() {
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

  private static List<Rpc> ofHistory() {
    return List.of(
        Rpc.forUsers("activity/list", ActivityGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forUsers("history/list", HistoryGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forUsers("history/rollback", HistoryGrpc.getPlanRollbackMethod(), Trait.READ_ONLY),
        Rpc.forRoot("history/purge", HistoryGrpc.getPurgeMethod()),
        Rpc.forRoot("history/record", HistoryGrpc.getRecordMethod()));
  }

  private static List<Rpc> ofApplications() {
    return List.of(
        Rpc.forUsers("application/create", ApplicationsGrpc.getCreateMethod()),
        Rpc.forUsers("application/describe", ApplicationsGrpc.getDescribeMethod(), Trait.READ_ONLY),
        Rpc.forUsers("application/list", ApplicationsGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forUsers(
            "application/coordination", ApplicationsGrpc.getCoordinationMethod(), Trait.READ_ONLY),
        Rpc.forUsers("application/promote", ApplicationsGrpc.getPromoteMethod()),
        Rpc.forUsers("application/use", ApplicationsGrpc.getUseMethod()),
        Rpc.forUsers("application/share", ApplicationsGrpc.getShareMethod()),
        Rpc.forRoot("application/delete", ApplicationsGrpc.getDeleteMethod()));
  }
}
