package io.holdfast.driver.internal.wire;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.DeadlineInfo;
import io.holdfast.api.holdfastpb.Names;
import io.holdfast.api.holdfastpb.RolloutAction;
import io.holdfast.api.holdfastpb.RolloutEvent;
import io.holdfast.api.holdfastpb.RolloutInfo;
import io.holdfast.api.holdfastpb.RolloutInstance;
import io.holdfast.api.holdfastpb.TypedValue;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.rollout.Deadline;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Converts the messages of drafts and rollouts. */
public final class RolloutMessages {
  private RolloutMessages() {}

  /** Converts a put or delete of a key to its protobuf message. */
  public static io.holdfast.api.holdfastpb.KeyChange message(KeyChange change) {
    io.holdfast.api.holdfastpb.KeyChange.Builder message =
        io.holdfast.api.holdfastpb.KeyChange.newBuilder()
            .setKey(string(change.key()))
            .setConditional(change.modRevision().isPresent())
            .setModRevision(change.modRevision().orElse(0));
    change
        .value()
        .ifPresent(
            value ->
                message
                    .getPutBuilder()
                    .setValue(string(value.bytes()))
                    .setContentType(string(value.contentType().orElse(Bytes.EMPTY))));
    return message.build();
  }

  /** Decodes a put or delete of a key from its protobuf message, without its revision condition. */
  public static KeyChange change(io.holdfast.api.holdfastpb.KeyChange message) {
    return new KeyChange(
        bytes(message.getKey()), value(message.hasPut(), message.getPut()), OptionalLong.empty());
  }

  /** Decodes one key of a diff. */
  public static KeyDiff diff(io.holdfast.api.holdfastpb.KeyDiff message) {
    return new KeyDiff(
        bytes(message.getKey()),
        value(message.hasBefore(), message.getBefore()),
        value(message.hasAfter(), message.getAfter()),
        message.getConflict(),
        message.getMasked());
  }

  /** Converts keys from protobuf's byte strings to the driver's {@link Bytes}. */
  public static List<Bytes> keys(List<ByteString> keys) {
    return keys.stream().map(RolloutMessages::bytes).toList();
  }

  /** Decodes a rollout. */
  public static Rollout rollout(RolloutInfo info) {
    return new Rollout(
        info.getName(),
        Rollout.State.valueOf(info.getState().name()),
        new Rollout.Content(
            info.getDraftId(),
            info.getTarget(),
            info.getMessage(),
            unlessEmpty(info.getAuthor()),
            Instant.ofEpochMilli(info.getCreatedMillis()),
            info.getKeys(),
            List.copyOf(info.getLayersList()),
            unlessEmpty(info.getApprover()),
            info.getNeedsApproval(),
            Optional.of(info.getRejection())
                .filter(any -> info.hasRejection())
                .map(
                    one ->
                        new Rollout.Rejection(
                            one.getUser(),
                            one.getMessage(),
                            Instant.ofEpochMilli(one.getMillis()))),
            info.hasDeadline() ? Optional.of(deadline(info.getDeadline())) : Optional.empty()),
        info.getState() == RolloutInfo.State.DRAFT ? Optional.empty() : Optional.of(run(info)),
        info.getInstancesList().stream().map(RolloutMessages::instance).toList(),
        info.getInstanceCount(),
        keys(info.getConflictsList()),
        findings(info),
        new Rollout.Status(
            info.getStatus().getLabel().getText(),
            info.getStatus().getSummary(),
            List.copyOf(info.getStatus().getRemarksList()),
            List.copyOf(info.getStatus().getProblemsList())),
        info.getEventsList().stream().map(RolloutMessages::event).toList(),
        info.getActionsList().stream()
            .map(RolloutAction::getName)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static Rollout.Event event(RolloutEvent one) {
    return new Rollout.Event(
        one.getKind(),
        unlessEmpty(one.getUser()),
        Optional.of(one.getMillis()).filter(at -> at > 0).map(Instant::ofEpochMilli),
        one.getText());
  }

  /** Decodes the deadline of a temporary change. */
  public static Deadline deadline(DeadlineInfo info) {
    return new Deadline(
        Duration.ofMillis(info.getDurationMillis()),
        info.getState(),
        info.getDueMillis() == 0
            ? Optional.empty()
            : Optional.of(Instant.ofEpochMilli(info.getDueMillis())),
        unlessEmpty(info.getDetail()),
        unlessEmpty(info.getCancelRequestedBy()),
        unlessEmpty(info.getRollout()),
        List.copyOf(info.getPropertiesList()));
  }

  private static Rollout.Findings findings(RolloutInfo info) {
    return new Rollout.Findings(
        unlessEmpty(info.getWaitingFor()),
        info.getEvidenceList().stream()
            .map(
                one ->
                    new Rollout.Evidence(
                        one.getProperty(),
                        one.getState(),
                        one.getDetail(),
                        names(one.getInstances())))
            .toList(),
        names(info.getUnread()),
        names(info.getWithoutEvidence()),
        names(info.getStillRunning()),
        names(info.getRestartCandidates()),
        names(info.getAwaitingRestart()),
        info.getRestarting(),
        info.getUnconfirmed(),
        unlessEmpty(info.getRevertedBy()));
  }

  private static Rollout.Names names(Names names) {
    return new Rollout.Names(names.getCount(), List.copyOf(names.getNamesList()));
  }

  private static Rollout.Run run(RolloutInfo info) {
    return new Rollout.Run(
        info.getStagesList().stream()
            .map(
                one -> new Rollout.Stage(one.getSelector(), Duration.ofMillis(one.getBakeMillis())))
            .toList(),
        info.getStage(),
        Rollout.Phase.valueOf(info.getPhase().name()),
        Duration.ofMillis(info.getBakedMillis()),
        info.getChosen(),
        unlessEmpty(info.getStartedBy()),
        Instant.ofEpochMilli(info.getStartedMillis()),
        Optional.of(info.getEndedMillis()).filter(at -> at > 0).map(Instant::ofEpochMilli),
        unlessEmpty(info.getReason()),
        info.getRestart(),
        info.getRequireTried(),
        info.hasApprovalSkipped()
            ? Optional.of(
                new Rollout.Skip(
                    info.getApprovalSkipped().getUser(), info.getApprovalSkipped().getReason()))
            : Optional.empty());
  }

  private static Rollout.Instance instance(RolloutInstance instance) {
    return new Rollout.Instance(
        instance.getName(),
        instance.getApplication(),
        List.copyOf(instance.getLabelsList()),
        instance.getRevision(),
        Rollout.Health.valueOf(instance.getState().name()),
        unlessEmpty(instance.getFailure()),
        unlessEmpty(instance.getId()),
        instance.getLabel().getText());
  }

  /** Maps the empty string, which protobuf uses for an absent value, to an empty optional. */
  public static Optional<String> unlessEmpty(String text) {
    return Optional.of(text).filter(one -> !one.isEmpty());
  }

  private static Optional<Value> value(boolean present, TypedValue message) {
    Optional<Bytes> type =
        Optional.of(bytes(message.getContentType())).filter(one -> one.length() > 0);
    return present ? Optional.of(new Value(bytes(message.getValue()), type)) : Optional.empty();
  }

  private static ByteString string(Bytes bytes) {
    return ByteString.copyFrom(bytes.toByteArray());
  }

  private static Bytes bytes(ByteString string) {
    return Bytes.of(string.toByteArray());
  }
}
