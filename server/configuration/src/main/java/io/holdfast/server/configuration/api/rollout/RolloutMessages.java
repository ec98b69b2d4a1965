package io.holdfast.server.rollout.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.ApprovalRulesResponse;
import io.holdfast.api.holdfastpb.ChangeSet;
import io.holdfast.api.holdfastpb.DeadlineInfo;
import io.holdfast.api.holdfastpb.DraftDiffResponse;
import io.holdfast.api.holdfastpb.JoinRequest;
import io.holdfast.api.holdfastpb.JoinResponse;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.KeyDiff;
import io.holdfast.api.holdfastpb.OverlayResponse;
import io.holdfast.api.holdfastpb.RolloutInfo;
import io.holdfast.api.holdfastpb.RolloutInstance;
import io.holdfast.api.holdfastpb.RolloutResponse;
import io.holdfast.api.holdfastpb.TypedValue;
import io.holdfast.api.holdfastpb.WaitingLayerList;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.rollout.ApprovalRule;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Deadline;
import io.holdfast.server.rollout.Draft;
import io.holdfast.server.rollout.Joining;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.Value;
import io.holdfast.server.rollout.machine.Findings;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Names;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.usecase.RolloutUseCases;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Converts between the protobuf messages of the rollout API and the server's own types. */
final class RolloutMessages {
  private static final int INSTANCES_MAX = 1_000;
  private static final int CONFLICTS_MAX = 100;

  private RolloutMessages() {}

  static RolloutUseCases.ChangeSet changeSet(ChangeSet set) {
    return new RolloutUseCases.ChangeSet(
        set.getUploadId(), set.getUploadedParts(), changes(set.getChangesList()));
  }

  static List<Change> changes(List<KeyChange> changes) {
    return changes.stream().map(RolloutMessages::change).toList();
  }

  private static Change change(KeyChange change) {
    TypedValue put = change.getPut();
    return new Change(
        Key.of(change.getKey().toByteArray()),
        Optional.empty(),
        change.hasPut()
            ? Optional.of(
                Value.of(put.getValue().toByteArray(), put.getContentType().toByteArray()))
            : Optional.empty(),
        change.getConditional() ? OptionalLong.of(change.getModRevision()) : OptionalLong.empty());
  }

  static List<ByteString> conflicts(List<Key> keys) {
    return keys.stream().limit(CONFLICTS_MAX).map(RolloutMessages::string).toList();
  }

  static RolloutResponse response(ResponseHeader header, Status status) {
    return RolloutResponse.newBuilder().setHeader(header).setRollout(info(status)).build();
  }

  static RolloutResponse ifAny(ResponseHeader header, Optional<Status> status) {
    return status
        .map(one -> response(header, one))
        .orElseGet(() -> RolloutResponse.newBuilder().setHeader(header).build());
  }

  static RolloutResponse withEvidence(ResponseHeader header, Status status) {
    RolloutInfo.Builder info = info(status);
    for (Findings.Finding one : status.rollout().findings().evidence()) {
      info.addEvidenceBuilder()
          .setProperty(one.property())
          .setState(one.state().label())
          .setDetail(one.detail())
          .setInstances(names(one.instances()));
    }
    return RolloutResponse.newBuilder().setHeader(header).setRollout(info).build();
  }

  /**
   * Converts a rollout for a list response. A list has up to 1,000 entries, so the instances and
   * properties in its findings are only counted, not named.
   */
  static RolloutInfo listed(Status status) {
    return info(status, status.rollout().findings().onlyCounted()).build();
  }

  static WaitingLayerList waiting(RolloutUseCases.ListRequest list) {
    return WaitingLayerList.newBuilder()
        .setPrefix(list.application().root())
        .setApplication(list.application().application())
        .addAllSharedLayers(list.proposal().uses())
        .setAuthor(list.proposal().author())
        .setMessage(list.proposal().message())
        .setCreatedMillis(list.proposal().millis())
        .setMayApprove(list.mayApprove())
        .build();
  }

  private static io.holdfast.api.holdfastpb.Names names(Names some) {
    return io.holdfast.api.holdfastpb.Names.newBuilder()
        .setCount(some.count())
        .addAllNames(some.first())
        .build();
  }

  private static void setIfAny(Names some, Consumer<io.holdfast.api.holdfastpb.Names> field) {
    if (some.count() > 0) {
      field.accept(names(some));
    }
  }

  private static RolloutInfo.Builder info(Status status) {
    return info(status, status.rollout().findings());
  }

  private static RolloutInfo.Builder info(Status status, Findings findings) {
    Rollout rollout = status.rollout();
    Draft draft = rollout.draft();
    Run run = rollout.run();
    RolloutInfo.Builder info =
        RolloutInfo.newBuilder()
            .setName(rollout.title())
            .setDraftId(status.draftId())
            .setTarget(rollout.target())
            .setMessage(draft.message())
            .setAuthor(draft.author())
            .setCreatedMillis(draft.createdMillis())
            .setKeys(draft.keys())
            .addAllLayers(draft.layers())
            .addAllReachedLayers(draft.reached())
            .setApprover(draft.approver())
            .setNeedsApproval(status.needsApproval())
            .setMayApprove(status.mayApprove())
            .setState(state(rollout))
            .setStage(run.stage())
            .setBakedMillis(bakedMillis(rollout))
            .setChosen(run.chosen())
            .setStartedBy(rollout.start().user())
            .setStartedMillis(rollout.start().millis())
            .setEndedMillis(rollout.hasEnded() ? rollout.updatedMillis() : 0)
            .setReason(rollout.reason())
            .setInstanceCount(status.instances().size())
            .addAllConflicts(conflicts(status.conflicts()))
            .setRestart(run.options().restart())
            .setRequireTried(run.options().requireTried())
            .setWaitingFor(status.waitingFor());
    setIfAny(findings.unread(), info::setUnread);
    setIfAny(findings.withoutEvidence(), info::setWithoutEvidence);
    addRestarts(status, info);
    rollout
        .skippedApproval()
        .ifPresent(
            skip -> info.getApprovalSkippedBuilder().setUser(skip.user()).setReason(skip.reason()));
    if (draft.deadline().exists()) {
      info.setDeadline(deadline(draft.deadline()));
    }
    if (draft.isRejected()) {
      info.getRejectionBuilder()
          .setUser(draft.rejection().user())
          .setMessage(draft.rejection().message())
          .setMillis(draft.rejection().millis());
    }
    if (rollout.state() == Rollout.State.ACTIVE) {
      info.setPhase(RolloutInfo.Phase.valueOf(run.phase().name()));
    }
    run.stages()
        .forEach(
            one ->
                info.addStagesBuilder()
                    .setSelector(one.selector())
                    .setBakeMillis(one.bakeMillis()));
    status.instances().stream()
        .sorted(
            Comparator.comparing((Instance one) -> !status.chosen().contains(one.id()))
                .thenComparing(Instance::name))
        .limit(INSTANCES_MAX)
        .forEach(one -> info.addInstances(instance(status, one)));
    return info;
  }

  private static void addRestarts(Status status, RolloutInfo.Builder info) {
    Rollout rollout = status.rollout();
    info.setUnconfirmed(status.unconfirmed());
    info.setRevertedBy(status.revertedBy());
    info.setRestarting(rollout.hasEnded() && rollout.isRestarting());
    setIfAny(
        status.stillRunning(),
        rollout.state() == Rollout.State.COMPLETED
            ? info::setAwaitingRestart
            : info::setStillRunning);
    setIfAny(status.restartCandidates(), info::setRestartCandidates);
  }

  private static DeadlineInfo.Builder deadline(Deadline deadline) {
    return DeadlineInfo.newBuilder()
        .setDurationMillis(deadline.durationMillis())
        .setState(deadline.state().name().toLowerCase(Locale.ROOT))
        .setDueMillis(deadline.dueMillis())
        .setDetail(deadline.detail())
        .setCancelRequestedBy(deadline.cancelRequestedBy().name());
  }

  private static RolloutInfo.State state(Rollout rollout) {
    return switch (rollout.state()) {
      case DRAFT -> RolloutInfo.State.DRAFT;
      case ACTIVE -> rollout.run().paused() ? RolloutInfo.State.PAUSED : RolloutInfo.State.RUNNING;
      case COMPLETED -> RolloutInfo.State.COMPLETED;
      case ROLLED_BACK -> RolloutInfo.State.ROLLED_BACK;
    };
  }

  /**
   * Estimates from wall clocks how much of the stage's bake time has passed. This is only for
   * display; the leader ends the stage by its monotonic clock.
   */
  private static long bakedMillis(Rollout rollout) {
    Run run = rollout.run();
    if (state(rollout) != RolloutInfo.State.RUNNING || run.phase() != Run.Phase.BAKING) {
      return run.bakedMillis();
    }
    long since = Math.max(0, System.currentTimeMillis() - rollout.updatedMillis());
    return Math.min(run.current().bakeMillis(), run.bakedMillis() + since);
  }

  private static RolloutInstance instance(Status status, Instance instance) {
    Optional<Instance.Trial> trial =
        instance
            .trialOf(status.rollout().run())
            .filter(any -> status.chosen().contains(instance.id()));
    RolloutInstance.State state;
    if (trial.isPresent() && !trial.get().failure().isEmpty()) {
      state = RolloutInstance.State.FAILED;
    } else if (trial.isPresent() && !instance.starting()) {
      state = trial.get().ready() ? RolloutInstance.State.HEALTHY : RolloutInstance.State.NOT_READY;
    } else if (status.chosen().contains(instance.id())) {
      state = RolloutInstance.State.PENDING;
    } else if (!instance.isEligible() || instance.stopping()) {
      state = RolloutInstance.State.INELIGIBLE;
    } else if (instance.starting()
        && !status.rollout().isActive()
        && status.rollout().run().options().restart()) {
      state = RolloutInstance.State.PENDING;
    } else {
      state = RolloutInstance.State.WAITING;
    }
    return RolloutInstance.newBuilder()
        .setId(instance.id())
        .setName(instance.name())
        .setApplication(instance.application())
        .addAllLabels(instance.labels())
        .setRevision(instance.revision())
        .setState(state)
        .setFailure(trial.map(Instance.Trial::failure).orElse(""))
        .build();
  }

  static DraftDiffResponse diff(ResponseHeader header, RolloutUseCases.Diff diff, boolean reveal) {
    DraftDiffResponse.Builder response =
        DraftDiffResponse.newBuilder()
            .setHeader(header)
            .setDraftId(diff.draftId())
            .setParts(diff.parts());
    for (RolloutUseCases.KeyDiff one : diff.keys()) {
      boolean masked = one.secret() && !reveal;
      KeyDiff.Builder key =
          response
              .addKeysBuilder()
              .setKey(string(one.change().key()))
              .setConflict(one.conflict())
              .setMasked(masked);
      one.change().before().ifPresent(value -> key.setBefore(value(value, masked)));
      one.change().after().ifPresent(value -> key.setAfter(value(value, masked)));
    }
    return response.build();
  }

  static OverlayResponse overlay(ResponseHeader header, RolloutUseCases.Overlay overlay) {
    OverlayResponse.Builder response =
        OverlayResponse.newBuilder()
            .setHeader(header)
            .setParts(overlay.parts())
            .setCompletedRevision(overlay.completedRevision());
    for (Change change : overlay.changes()) {
      KeyChange.Builder key = response.addChangesBuilder().setKey(string(change.key()));
      change.after().ifPresent(value -> key.setPut(value(value, false)));
    }
    return response.build();
  }

  static Joining joining(JoinRequest request) {
    return new Joining(
        request.getApplication(),
        request.getId(),
        request.getName(),
        request.getLabelsList(),
        request.getPrefixesList(),
        request.getProfilesList(),
        request.getLease());
  }

  static JoinResponse joined(ResponseHeader header, List<Assignment> assignments) {
    JoinResponse.Builder response = JoinResponse.newBuilder().setHeader(header);
    for (Assignment one : assignments) {
      response
          .addAssignmentsBuilder()
          .setKey(ByteString.copyFromUtf8(one.key()))
          .getPutBuilder()
          .setValue(ByteString.copyFromUtf8(one.value()));
    }
    return response.build();
  }

  static ApprovalRulesResponse rules(ResponseHeader header, List<ApprovalRule> rules) {
    ApprovalRulesResponse.Builder response = ApprovalRulesResponse.newBuilder().setHeader(header);
    rules.forEach(
        one ->
            response.addRulesBuilder().setPrefix(one.prefix()).setApproverRole(one.approverRole()));
    return response.build();
  }

  private static TypedValue value(Value value, boolean masked) {
    return TypedValue.newBuilder()
        .setValue(
            masked
                ? ByteString.EMPTY
                : UnsafeByteOperations.unsafeWrap(value.bytes().toByteArray()))
        .setContentType(ByteString.copyFrom(value.contentType().toByteArray()))
        .build();
  }

  private static ByteString string(Key key) {
    return ByteString.copyFrom(key.bytes());
  }
}
