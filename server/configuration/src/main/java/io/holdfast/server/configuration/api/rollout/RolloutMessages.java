package io.holdfast.server.configuration.api.rollout;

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
import io.holdfast.api.holdfastpb.LastingValuesResponse;
import io.holdfast.api.holdfastpb.OverlayResponse;
import io.holdfast.api.holdfastpb.RolloutInfo;
import io.holdfast.api.holdfastpb.RolloutInstance;
import io.holdfast.api.holdfastpb.RolloutResponse;
import io.holdfast.api.holdfastpb.TypedValue;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Joining;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Names;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.change.usecase.StatusText;
import io.holdfast.server.configuration.change.usecase.Uptake;
import io.holdfast.server.configuration.history.StatusMessages;
import io.holdfast.server.mvcc.Key;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
    for (Event one : status.rollout().events()) {
      info.addEventsBuilder()
          .setKind(Fields.word(one.kind()))
          .setUser(one.user())
          .setMillis(one.millis())
          .setText(one.describe());
    }
    status
        .actions()
        .forEach(
            (action, note) -> info.addActionsBuilder().setName(Fields.word(action)).setNote(note));
    return RolloutResponse.newBuilder().setHeader(header).setRollout(info).build();
  }

  /**
   * Converts a rollout for a list response. A list has up to 1,000 entries, so the instances and
   * properties in its findings are only counted, not named.
   */
  static RolloutInfo listed(Status status) {
    return info(status.with(status.rollout().with(status.rollout().findings().onlyCounted())))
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

    Rollout rollout = status.rollout();
    Draft draft = rollout.draft();
    Run run = rollout.runAt(System.currentTimeMillis());
    Findings findings = rollout.findings();
    Status.Review review = status.review();
    StatusText text = new StatusText(status);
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
            .setKind(Fields.word(draft.purpose().kind()))
            .setOriginal(draft.purpose().original().reference())
            .setStatus(StatusMessages.of(status))
            .setApprover(String.join(", ", review.approvers()))
            .setNeedsApproval(review.needsApproval())
            .setMayApprove(review.mayApprove())
            .setInInbox(review.inInbox())
            .addAllConflicts(conflicts(review.conflicts()))
            .setState(state(rollout))
            .setStage(run.stage())
            .setBakedMillis(run.bakedMillis())
            .setChosen(run.chosen())
            .setStartedBy(rollout.is(Purpose.Kind.RESTORE) ? "" : rollout.start().user())
            .setStartedMillis(rollout.start().millis())
            .setEndedMillis(rollout.hasEnded() ? rollout.updatedMillis() : 0)
            .setReason(rollout.describeReason())
            .setRestart(run.options().restart())
            .setRequireTried(run.options().requireTried());
    setIfAny(findings.unread(), info::setUnread);
    setIfAny(findings.withoutEvidence(), info::setWithoutEvidence);
    addUptake(status, info);
    rollout
        .timeline()
        .skippedApproval()
        .ifPresent(
            skip -> info.getApprovalSkippedBuilder().setUser(skip.user()).setReason(skip.reason()));
    if (draft.deadline().exists()) {
      info.setDeadline(deadline(draft.deadline()).setCancelRequestedBy(status.keepRequestedBy()));
    }
    rollout
        .timeline()
        .rejection()
        .ifPresent(
            one ->
                info.getRejectionBuilder()
                    .setUser(one.user())
                    .setMessage(one.detail())
                    .setMillis(one.millis()));
    if (rollout.state() == Rollout.State.ACTIVE) {
      info.setPhase(RolloutInfo.Phase.valueOf(run.phase().name()));
    }
    addStages(run, text, info);
    return info;
  }

  private static void addStages(Run run, StatusText text, RolloutInfo.Builder info) {
    for (int at = 0; at < run.stages().size(); at++) {
      Stage stage = run.stages().get(at);
      info.addStagesBuilder()
          .setSelector(stage.selector())
          .setBakeMillis(stage.bakeMillis())
          .setLabel(StatusMessages.of(text.ofStage(at)))
          .setBakedMillis(
              at == run.stage() ? run.bakedMillis() : at < run.stage() ? stage.bakeMillis() : 0);
    }
  }

  private static void addUptake(Status status, RolloutInfo.Builder info) {
    Rollout rollout = status.rollout();
    Uptake uptake = status.uptake();
    info.setWaitingFor(uptake.waitingFor())
        .setInstanceCount(uptake.instances().size())
        .setUnconfirmed(uptake.unconfirmed())
        .setRevertedBy(status.revertedBy())
        .setRestarting(rollout.hasEnded() && rollout.isRestarting());
    setIfAny(
        uptake.with(Uptake.Gap.RESTART_REQUIRED),
        rollout.state() == Rollout.State.COMPLETED
            ? info::setAwaitingRestart
            : info::setStillRunning);
    setIfAny(uptake.restartCandidates(), info::setRestartCandidates);
    uptake.instances().stream()
        .sorted(
            Comparator.comparing((Instance one) -> !uptake.chosen().contains(one.id()))
                .thenComparing(Instance::name))
        .limit(INSTANCES_MAX)
        .forEach(one -> info.addInstances(instance(status, one)));
  }

  private static DeadlineInfo.Builder deadline(Deadline deadline) {
    return DeadlineInfo.newBuilder()
        .setDurationMillis(deadline.durationMillis())
        .setState(Fields.word(deadline.state()))
        .setDueMillis(deadline.dueMillis())
        .setDetail(deadline.detail());
  }

  private static RolloutInfo.State state(Rollout rollout) {
    return switch (rollout.state()) {
      case DRAFT -> RolloutInfo.State.DRAFT;
      case ACTIVE -> rollout.run().paused() ? RolloutInfo.State.PAUSED : RolloutInfo.State.RUNNING;
      case COMPLETED -> RolloutInfo.State.COMPLETED;
      case ROLLED_BACK -> RolloutInfo.State.ROLLED_BACK;
    };
  }

  private static RolloutInstance instance(Status status, Instance instance) {
    Optional<Instance.Trial> trial =
        instance
            .trialOf(status.rollout().run())
            .filter(any -> status.uptake().chosen().contains(instance.id()));
    RolloutInstance.State state;
    if (trial.isPresent() && !trial.get().failure().isEmpty()) {
      state = RolloutInstance.State.FAILED;
    } else if (trial.isPresent() && !instance.starting()) {
      state = trial.get().ready() ? RolloutInstance.State.HEALTHY : RolloutInstance.State.NOT_READY;
    } else if (status.uptake().chosen().contains(instance.id())) {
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
        .setLabel(StatusMessages.of(new StatusText(status).of(instance)))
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

  static LastingValuesResponse lastingValues(
      ResponseHeader header, Map<Octets, Optional<StoredValue>> values) {
    LastingValuesResponse.Builder response = LastingValuesResponse.newBuilder().setHeader(header);
    values.forEach(
        (key, lasting) -> {
          KeyChange.Builder change =
              response.addChangesBuilder().setKey(ByteString.copyFrom(key.toByteArray()));
          lasting.ifPresent(
              one -> change.setModRevision(one.modRevision()).setPut(value(Value.of(one), false)));
        });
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

  static ApprovalRule rule(io.holdfast.api.holdfastpb.ApprovalRule given) {
    return new ApprovalRule(
        given.getPrefix(),
        given.getApproverRole(),
        new ApprovalRule.Policy(
            given.getApprovers() == 0 ? 1 : given.getApprovers(),
            Stage.parse(given.getStages(), 0)));
  }

  static ApprovalRulesResponse rules(ResponseHeader header, List<ApprovalRule> rules) {
    ApprovalRulesResponse.Builder response = ApprovalRulesResponse.newBuilder().setHeader(header);
    rules.forEach(
        one ->
            response
                .addRulesBuilder()
                .setPrefix(one.prefix())
                .setApproverRole(one.approverRole())
                .setApprovers(one.policy().approvers())
                .setStages(Stage.format(one.policy().stages())));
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
