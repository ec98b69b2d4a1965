package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.emptyToNull;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.PropertyEvidence;
import io.holdfast.api.holdfastpb.RolloutEvent;
import io.holdfast.api.holdfastpb.RolloutInfo;
import io.holdfast.api.holdfastpb.RolloutInstance;
import io.holdfast.api.holdfastpb.RolloutStage;
import io.holdfast.server.configuration.api.DeadlineBody;
import io.holdfast.server.configuration.api.Fields;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A draft or a rollout in a response. Null fields are left out. */
public record Rollout(
    String name,
    @Schema(
            description =
                "Changes when the draft is replaced, and for an approver when its effect changes.")
        String draftId,
    String target,
    @Schema(enumeration = {"keys", "shared-layers", "keep", "restore", "restart"}) String kind,
    @Schema(description = "The rollout that it undoes or keeps, as NAME@ID.") String original,
    StatusBody status,
    @Schema(description = "Only after a get: what has happened to it, the oldest first.")
        List<Event> events,
    @Schema(description = "Only after a get: what the caller can do with it now.")
        List<Action> actions,
    @Schema(description = "Present if it waits for the caller. Not in a listing without review.")
        Boolean inInbox,
    @Schema(enumeration = {"draft", "running", "paused", "completed", "rolled-back"}) String state,
    String message,
    @Schema(description = "Absent without authentication.") String author,
    @Schema(format = "date-time") String createdAt,
    @Schema(description = "The number of keys that it changes.") int keys,
    List<String> layers,
    @Schema(
            description =
                "Only if the target is a folder above applications: their layers that it changes and the caller may read.")
        List<String> reachedLayers,
    String approver,
    @Schema(description = "Present if it cannot start yet. Not in a listing without review.")
        Boolean needsApproval,
    @Schema(
            description =
                "Present if the caller may approve or reject it. Only after a get or reject, and in a listing with review.")
        Boolean mayApprove,
    @Schema(description = "Present from a rejection until the next approval.") Rejection rejection,
    @Schema(description = "Present if its latest run has skipped a required approval.")
        Skip approvalSkipped,
    @Schema(description = "Present for a temporary change.") DeadlineBody deadline,
    List<Stage> stages,
    @Schema(description = "The index of the current or last stage in stages.") Integer stage,
    @Schema(
            description = "What the current stage waits for.",
            enumeration = {"choosing", "delivering", "baking", "confirming"})
        String phase,
    @Schema(description = "Of the current stage.") Double bakedSeconds,
    @Schema(description = "The number of instances that the stages have selected.") Integer chosen,
    String startedBy,
    @Schema(format = "date-time") String startedAt,
    @Schema(format = "date-time") String endedAt,
    @Schema(
            description =
                "Why it was rolled back, who promoted it early, or why its restarts have stopped.")
        String reason,
    @Schema(description = "Only after a get: up to 1,000 instances, the selected ones first.")
        List<Instance> instances,
    Integer instanceCount,
    @Schema(description = "Only after a get: up to 100 keys that changed after the draft was made.")
        List<String> conflicts,
    @Schema(description = "Present if the stages take only instances that start during them.")
        Boolean restart,
    @Schema(description = "Present if a property that no instance has read rolls it back.")
        Boolean requireTried,
    @Schema(
            description =
                "Only after a get, while it is in progress or still restarts instances: for people, such as: a report from shop-1.")
        String waitingFor,
    @Schema(
            description =
                "Only after a get: up to 100 entries, the applied ones last; 20 once it has ended. Requires read permission on the changed layers, and on the instances' reports or layers.")
        List<Evidence> evidence,
    @Schema(description = "The changed properties that no selected instance has read.")
        Names unread,
    @Schema(description = "The selected instances whose library reports no evidence.")
        Names withoutEvidence,
    @Schema(
            description =
                "The instances that started with the change and still run, although it was rolled back.")
        Names stillRunning,
    @Schema(
            description =
                "Once it has completed: the instances that get its values only when they restart.")
        Names awaitingRestart,
    @Schema(
            description =
                "Present if it has ended, but the leader still restarts instances for it.")
        Boolean restarting,
    @Schema(
            description =
                "Once it has completed: how many instances have not reported yet that they have applied its revision.")
        Integer unconfirmed,
    @Schema(description = "The name of the revert that has undone it.") String revertedBy) {

  /** Something that has happened to the draft. */
  @Schema(name = "RolloutEvent")
  public record Event(
      @Schema(description = "Such as approved, paused or rolled-back.") String kind,
      @Schema(description = "Absent if it was automatic, or without authentication.") String user,
      @Schema(format = "date-time") String at,
      @Schema(description = "For people, such as: paused by ann.") String text) {
    static Event of(RolloutEvent one) {
      return new Event(
          one.getKind(), emptyToNull(one.getUser()), Fields.time(one.getMillis()), one.getText());
    }
  }

  /** A request that would succeed now. */
  @Schema(name = "RolloutAction")
  public record Action(
      @Schema(
              enumeration = {
                "approve",
                "reject",
                "start",
                "emergency-start",
                "pause",
                "resume",
                "promote",
                "emergency-promote",
                "abort",
                "restart",
                "revert",
                "force-revert",
                "cancel-deadline",
                "delete"
              })
          String name,
      @Schema(description = "What to know first.") String note) {}

  /** The selected instances that report one state for a changed property. */
  @Schema(name = "RolloutEvidence")
  public record Evidence(
      String property,
      @Schema(
              enumeration = {
                "applied",
                "startup",
                "build-time",
                "overridden",
                "rejected",
                "unread"
              })
          String state,
      @Schema(description = "From the first instance, such as the source that overrides it.")
          String detail,
      Names instances) {}

  /** A number of instances or properties, and the first few names that the caller may see. */
  @Schema(name = "RolloutNames")
  public record Names(int count, List<String> names) {}

  /** Who has rejected the draft, why and when. */
  @Schema(name = "DraftRejection")
  public record Rejection(String user, String message, @Schema(format = "date-time") String at) {}

  /**
   * The user who published a draft without its required approval, as an emergency, and the reason
   * that they gave.
   */
  @Schema(name = "ApprovalSkip")
  public record Skip(String user, String reason) {}

  /**
   * One stage of a rollout: which instances get the change, and how long they run it before the
   * rollout continues.
   */
  @Schema(name = "RolloutStage")
  public record Stage(
      @Schema(description = "Such as 1, 50% or zone=a.") String selector,
      double bakeSeconds,
      double bakedSeconds,
      StatusBody.Label label) {}

  /** An instance that reads a changed layer. */
  @Schema(name = "RolloutInstance")
  public record Instance(
      String name,
      String application,
      @Schema(description = "Each as name=value.") List<String> labels,
      long revision,
      @Schema(enumeration = {"waiting", "pending", "healthy", "not-ready", "failed", "ineligible"})
          String state,
      StatusBody.Label label,
      String failure) {}

  /**
   * Converts a rollout for a response, without its instances, their reports on properties, and its
   * conflicting keys.
   */
  static Rollout of(RolloutInfo info) {
    return of(info, false);
  }

  static Rollout withInstances(RolloutInfo info) {
    return of(info, true);
  }

  private static Rollout of(RolloutInfo info, boolean whole) {
    boolean staged = info.getStagesCount() > 0;
    return new Rollout(
        info.getName(),
        info.getDraftId(),
        info.getTarget(),
        info.getKind(),
        emptyToNull(info.getOriginal()),
        StatusBody.of(info.getStatus()),
        whole ? info.getEventsList().stream().map(Event::of).toList() : null,
        whole
            ? info.getActionsList().stream()
                .map(one -> new Action(one.getName(), emptyToNull(one.getNote())))
                .toList()
            : null,
        info.getInInbox() ? true : null,
        Fields.word(info.getState()),
        emptyToNull(info.getMessage()),
        emptyToNull(info.getAuthor()),
        Fields.time(info.getCreatedMillis()),
        info.getKeys(),
        List.copyOf(info.getLayersList()),
        info.getReachedLayersCount() == 0 ? null : List.copyOf(info.getReachedLayersList()),
        emptyToNull(info.getApprover()),
        info.getNeedsApproval() ? true : null,
        info.getMayApprove() ? true : null,
        info.hasRejection()
            ? new Rejection(
                info.getRejection().getUser(),
                info.getRejection().getMessage(),
                Fields.time(info.getRejection().getMillis()))
            : null,
        skip(info),
        info.hasDeadline() ? DeadlineBody.of(info.getDeadline()) : null,
        info.getStagesList().stream().map(Rollout::stage).toList(),
        staged ? info.getStage() : null,
        info.getPhase() == RolloutInfo.Phase.NONE ? null : Fields.word(info.getPhase()),
        staged ? info.getBakedMillis() / 1000.0 : null,
        staged ? info.getChosen() : null,
        emptyToNull(info.getStartedBy()),
        Fields.time(info.getStartedMillis()),
        Fields.time(info.getEndedMillis()),
        emptyToNull(info.getReason()),
        whole ? info.getInstancesList().stream().map(Rollout::instance).toList() : null,
        whole ? info.getInstanceCount() : null,
        whole ? info.getConflictsList().stream().map(ByteString::toStringUtf8).toList() : null,
        info.getRestart() ? true : null,
        info.getRequireTried() ? true : null,
        emptyToNull(info.getWaitingFor()),
        whole ? info.getEvidenceList().stream().map(Rollout::evidence).toList() : null,
        names(info.getUnread()),
        names(info.getWithoutEvidence()),
        names(info.getStillRunning()),
        names(info.getAwaitingRestart()),
        info.getRestarting() ? true : null,
        info.getUnconfirmed() == 0 ? null : info.getUnconfirmed(),
        emptyToNull(info.getRevertedBy()));
  }

  private static Stage stage(RolloutStage one) {
    return new Stage(
        one.getSelector(),
        one.getBakeMillis() / 1000.0,
        one.getBakedMillis() / 1000.0,
        StatusBody.Label.of(one.getLabel()));
  }

  private static Skip skip(RolloutInfo info) {
    return info.hasApprovalSkipped()
        ? new Skip(
            emptyToNull(info.getApprovalSkipped().getUser()),
            emptyToNull(info.getApprovalSkipped().getReason()))
        : null;
  }

  private static Evidence evidence(PropertyEvidence one) {
    return new Evidence(
        one.getProperty(), one.getState(), emptyToNull(one.getDetail()), names(one.getInstances()));
  }

  private static Names names(io.holdfast.api.holdfastpb.Names some) {
    return some.getCount() == 0
        ? null
        : new Names(some.getCount(), List.copyOf(some.getNamesList()));
  }

  private static Instance instance(RolloutInstance one) {
    return new Instance(
        one.getName(),
        one.getApplication(),
        List.copyOf(one.getLabelsList()),
        one.getRevision(),
        Fields.word(one.getState()),
        StatusBody.Label.of(one.getLabel()),
        emptyToNull(one.getFailure()));
  }
}
