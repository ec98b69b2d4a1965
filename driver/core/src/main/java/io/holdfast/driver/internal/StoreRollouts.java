package io.holdfast.driver.internal;

import io.grpc.MethodDescriptor;
import io.holdfast.api.holdfastpb.ApplyRequest;
import io.holdfast.api.holdfastpb.ApplyResponse;
import io.holdfast.api.holdfastpb.ApprovalRulesRequest;
import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.api.holdfastpb.CreateDraftRequest;
import io.holdfast.api.holdfastpb.DraftDiffRequest;
import io.holdfast.api.holdfastpb.DraftDiffResponse;
import io.holdfast.api.holdfastpb.DraftPlanRequest;
import io.holdfast.api.holdfastpb.JoinRequest;
import io.holdfast.api.holdfastpb.JoinResponse;
import io.holdfast.api.holdfastpb.OverlayRequest;
import io.holdfast.api.holdfastpb.OverlayResponse;
import io.holdfast.api.holdfastpb.RejectRequest;
import io.holdfast.api.holdfastpb.RolloutAbortRequest;
import io.holdfast.api.holdfastpb.RolloutListRequest;
import io.holdfast.api.holdfastpb.RolloutOptionsRequest;
import io.holdfast.api.holdfastpb.RolloutRequest;
import io.holdfast.api.holdfastpb.RolloutResponse;
import io.holdfast.api.holdfastpb.RolloutRestartRequest;
import io.holdfast.api.holdfastpb.RolloutRevertRequest;
import io.holdfast.api.holdfastpb.RolloutStartRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.UploadRequest;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Plan.Options;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.internal.wire.RolloutMessages;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Implements {@link Rollouts} with gRPC calls to the store. */
final class StoreRollouts implements Rollouts {
  /**
   * The size of one upload request for a large set of changes. It is below the server's default
   * request size limit.
   */
  private static final int PART_BYTES = 1 << 20;

  private static final int FIELD_BYTES = 4;

  private final AdministrativeCalls calls;
  private final boolean hasNamespace;

  StoreRollouts(AdministrativeCalls calls, boolean hasNamespace) {
    this.hasNamespace = hasNamespace;
    this.calls = calls;
  }

  /**
   * Uploads a large set of changes in chunks, and returns a change set that holds the last chunk
   * and refers to the others. A small set is returned whole, without an upload.
   */
  private ChangeSet upload(List<KeyChange> changes) {
    long total = changes.stream().mapToLong(StoreRollouts::size).sum();
    if (changes.size() > KEYS_MAX || total > BYTES_MAX) {
      throw HoldfastException.invalidArgument(
          changes.size()
              + " keys with "
              + total
              + " bytes exceed the limit of 10,000 keys and 8 MiB: split the changes");
    }
    ChangeSet.Builder set = ChangeSet.newBuilder();
    int bytes = 0;
    for (KeyChange change : changes) {
      io.holdfast.api.holdfastpb.KeyChange message = RolloutMessages.message(change);
      if (bytes > 0 && bytes + message.getSerializedSize() > PART_BYTES) {
        UploadRequest part =
            UploadRequest.newBuilder()
                .setUploadId(set.getUploadId())
                .setPart(set.getUploadedParts())
                .addAllChanges(set.getChangesList())
                .build();
        // Safe to retry like a read, because uploading a chunk again replaces it.
        set.setUploadId(
                calls.read("rollouts.upload", RolloutsGrpc.getUploadMethod(), part).getUploadId())
            .setUploadedParts(part.getPart() + 1)
            .clearChanges();
        bytes = 0;
      }
      set.addChanges(message);
      bytes += message.getSerializedSize() + FIELD_BYTES;
    }
    return set.build();
  }

  private static long size(KeyChange change) {
    return change.key().length()
        + change
            .value()
            .map(
                one -> (long) one.bytes().length() + one.contentType().map(Bytes::length).orElse(0))
            .orElse(0L);
  }

  @Override
  public Applied apply(List<KeyChange> changes) {
    ApplyRequest request = ApplyRequest.newBuilder().setChanges(upload(changes)).build();
    ApplyResponse done = calls.change("rollouts.apply", RolloutsGrpc.getApplyMethod(), request);
    return new Applied(
        done.getHeader().getRevision(), RolloutMessages.keys(done.getConflictsList()));
  }

  @Override
  public Rollout create(Draft draft) {
    return create(RolloutsGrpc.getCreateDraftMethod(), draft, 0);
  }

  @Override
  public Rollout createTemporary(Draft draft, Duration duration) {
    return create(RolloutsGrpc.getCreateTemporaryDraftMethod(), draft, duration.toMillis());
  }

  @Override
  public Rollout cancelDeadline(String name) {
    return change("cancelDeadline", RolloutsGrpc.getCancelDeadlineMethod(), named(name));
  }

  private Rollout create(
      MethodDescriptor<CreateDraftRequest, RolloutResponse> method,
      Draft draft,
      long durationMillis) {
    return change(
        "create",
        method,
        CreateDraftRequest.newBuilder()
            .setDurationMillis(durationMillis)
            .setName(draft.name())
            .setTarget(draft.target())
            .setMessage(draft.message())
            .setChanges(upload(draft.changes()))
            .setReplace(draft.replace())
            .build());
  }

  private <Q> Rollout change(String name, MethodDescriptor<Q, RolloutResponse> method, Q request) {
    return RolloutMessages.rollout(calls.change("rollouts." + name, method, request).getRollout());
  }

  private static RolloutRequest named(String name) {
    return RolloutRequest.newBuilder().setName(AdministrativeCalls.named("rollout", name)).build();
  }

  @Override
  public Optional<Rollout> get(String name) {
    return AdministrativeCalls.unless(
            ErrorReason.DRAFT_NOT_FOUND,
            () -> calls.read("rollouts.get", RolloutsGrpc.getGetMethod(), named(name)))
        .map(found -> RolloutMessages.rollout(found.getRollout()));
  }

  @Override
  public List<Rollout> list(String target) {
    return list(RolloutListRequest.newBuilder().setTarget(target));
  }

  @Override
  public List<Rollout> listReaching(String target) {
    return list(RolloutListRequest.newBuilder().setTarget(target).setReaching(true));
  }

  private List<Rollout> list(RolloutListRequest.Builder request) {
    return calls
        .read("rollouts.list", RolloutsGrpc.getListMethod(), request.setReview(true).build())
        .getRolloutsList()
        .stream()
        .map(RolloutMessages::rollout)
        .toList();
  }

  @Override
  public List<KeyDiff> diff(String name, boolean reveal) {
    DraftDiffRequest.Builder request =
        DraftDiffRequest.newBuilder().setName(name).setReveal(reveal);
    List<KeyDiff> keys = new ArrayList<>();
    DraftDiffResponse part;
    do {
      part = calls.read("rollouts.diff", RolloutsGrpc.getDiffMethod(), request.build());
      part.getKeysList().stream().map(RolloutMessages::diff).forEach(keys::add);
      request.setDraftId(part.getDraftId()).setPart(request.getPart() + 1);
    } while (request.getPart() < part.getParts());
    return List.copyOf(keys);
  }

  @Override
  public Rollout approve(String name, String draftId) {
    return change(
        "approve",
        RolloutsGrpc.getApproveMethod(),
        named(name).toBuilder().setDraftId(draftId).build());
  }

  @Override
  public io.holdfast.driver.admin.Plan plan(String name, Options options) {
    DraftPlanRequest.Builder request = DraftPlanRequest.newBuilder().setName(named(name).getName());
    return PlanMessages.allPages(
        options,
        page ->
            calls.read(
                "rollouts.plan", RolloutsGrpc.getPlanMethod(), request.setOptions(page).build()));
  }

  @Override
  public Rollout reject(String name, String draftId, String message) {
    return change(
        "reject",
        RolloutsGrpc.getRejectMethod(),
        RejectRequest.newBuilder()
            .setName(named(name).getName())
            .setDraftId(draftId)
            .setMessage(message)
            .build());
  }

  @Override
  public void delete(String name) {
    calls.change("rollouts.delete", RolloutsGrpc.getDeleteMethod(), named(name));
  }

  @Override
  public Rollout start(String name, Plan plan) {
    return start(name, plan, RolloutOptionsRequest.newBuilder());
  }

  @Override
  public Rollout startAndRestart(String name, Plan plan, boolean allowDowntime) {
    return start(
        name,
        plan.withRestart(plan.startTimeout()),
        RolloutOptionsRequest.newBuilder().setAutomatic(true).setAllowDowntime(allowDowntime));
  }

  private Rollout start(String name, Plan plan, RolloutOptionsRequest.Builder options) {
    RolloutStartRequest start =
        RolloutStartRequest.newBuilder()
            .setName(name)
            .setStages(plan.stages())
            .setBakeMillis(plan.bake().toMillis())
            .setReportTimeoutMillis(plan.reportTimeout().toMillis())
            .setIgnoreAlerts(plan.ignoreAlerts())
            .build();
    if (!plan.restart() && !plan.requireTried() && plan.startTimeout().isZero()) {
      return change("start", RolloutsGrpc.getStartMethod(), start);
    }
    return change(
        "start",
        RolloutsGrpc.getStartWithOptionsMethod(),
        options
            .setStart(start)
            .setRestart(plan.restart())
            .setRequireTried(plan.requireTried())
            .setStartTimeoutMillis(plan.startTimeout().toMillis())
            .build());
  }

  @Override
  public Rollout pause(String name) {
    return change("pause", RolloutsGrpc.getPauseMethod(), named(name));
  }

  @Override
  public Rollout resume(String name) {
    return change("resume", RolloutsGrpc.getResumeMethod(), named(name));
  }

  @Override
  public Rollout promote(String name) {
    return change("promote", RolloutsGrpc.getPromoteMethod(), named(name));
  }

  @Override
  public Rollout abort(String name, String reason) {
    return change(
        "abort",
        RolloutsGrpc.getAbortMethod(),
        RolloutAbortRequest.newBuilder().setName(named(name).getName()).setReason(reason).build());
  }

  @Override
  public Rollout revert(String name, boolean force) {
    return revert(name, force, RolloutRevertRequest.newBuilder());
  }

  private Rollout revert(String name, boolean force, RolloutRevertRequest.Builder request) {
    return change(
        "revert", RolloutsGrpc.getRevertMethod(), request.setName(name).setForce(force).build());
  }

  @Override
  public Rollout revertWithoutRestarts(String name, boolean force) {
    return revert(name, force, RolloutRevertRequest.newBuilder().setNoRestart(true));
  }

  @Override
  public Rollout revertAndRestart(String name, boolean force) {
    return revert(name, force, RolloutRevertRequest.newBuilder().setRestart(true));
  }

  @Override
  public Optional<Rollout> restart(String layer, Duration startTimeout, boolean allowDowntime) {
    RolloutRestartRequest request =
        RolloutRestartRequest.newBuilder()
            .setLayer(layer)
            .setStartTimeoutMillis(startTimeout.toMillis())
            .setAllowDowntime(allowDowntime)
            .build();
    RolloutResponse done =
        calls.change("rollouts.restart", RolloutsGrpc.getRestartMethod(), request);
    return done.hasRollout()
        ? Optional.of(RolloutMessages.rollout(done.getRollout()))
        : Optional.empty();
  }

  @Override
  public Overlay overlay(String draftId) {
    OverlayRequest.Builder request = OverlayRequest.newBuilder().setDraftId(draftId);
    List<KeyChange> changes = new ArrayList<>();
    OverlayResponse part;
    do {
      part = calls.read("rollouts.overlay", RolloutsGrpc.getOverlayMethod(), request.build());
      part.getChangesList().stream().map(RolloutMessages::change).forEach(changes::add);
      request.setPart(request.getPart() + 1);
    } while (request.getPart() < part.getParts());
    long completed = part.getCompletedRevision();
    return new Overlay(
        part.getParts() == 0 ? List.of() : List.copyOf(changes),
        completed == 0 ? OptionalLong.empty() : OptionalLong.of(completed));
  }

  @Override
  public Joined join(Joining instance) {
    if (hasNamespace) {
      throw new HoldfastException(
          ErrorState.NOT_SUPPORTED,
          "a connection with a namespace cannot join rollouts: its keys and reports are elsewhere");
    }
    JoinRequest.Builder request =
        JoinRequest.newBuilder()
            .setApplication(instance.application())
            .setId(instance.id())
            .setName(instance.name())
            .addAllPrefixes(instance.prefixes())
            .addAllProfiles(instance.profiles())
            .setLease(instance.lease());
    instance.labels().forEach((name, value) -> request.addLabels(name + "=" + value));
    // A join writes to the store, but is safe to retry like a read: repeating it assigns the
    // instance to the same rollouts.
    JoinResponse joined =
        calls.read("rollouts.join", RolloutsGrpc.getJoinMethod(), request.build());
    return new Joined(
        joined.getHeader().getRevision(),
        joined.getAssignmentsList().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    one -> one.getKey().toStringUtf8(),
                    one -> one.getPut().getValue().toStringUtf8())));
  }

  @Override
  public void requireApproval(ApprovalRule rule) {
    calls.change(
        "rollouts.requireApproval", RolloutsGrpc.getSetApprovalRuleMethod(), message(rule));
  }

  @Override
  public void removeApproval(String prefix) {
    calls.change(
        "rollouts.removeApproval",
        RolloutsGrpc.getDeleteApprovalRuleMethod(),
        message(new ApprovalRule(prefix, Optional.empty())));
  }

  private static io.holdfast.api.holdfastpb.ApprovalRule message(ApprovalRule rule) {
    return io.holdfast.api.holdfastpb.ApprovalRule.newBuilder()
        .setPrefix(rule.prefix())
        .setApproverRole(rule.approverRole().orElse(""))
        .setApprovers(rule.approvers())
        .setStages(rule.stages())
        .build();
  }

  @Override
  public List<ApprovalRule> approvalRules() {
    return calls
        .read(
            "rollouts.approvalRules",
            RolloutsGrpc.getListApprovalRulesMethod(),
            ApprovalRulesRequest.getDefaultInstance())
        .getRulesList()
        .stream()
        .map(
            rule ->
                new ApprovalRule(
                    rule.getPrefix(),
                    RolloutMessages.unlessEmpty(rule.getApproverRole()),
                    Math.max(1, rule.getApprovers()),
                    rule.getStages()))
        .toList();
  }
}
