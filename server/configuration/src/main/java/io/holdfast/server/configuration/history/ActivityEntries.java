package io.holdfast.server.configuration.history;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityRollout;
import io.holdfast.api.holdfastpb.ActivitySkippedApproval;
import io.holdfast.api.holdfastpb.ActivityUndo;
import io.holdfast.api.holdfastpb.ApplicationPlan;
import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.api.holdfastpb.ProfilePlan;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.Timeline;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.change.usecase.Uptake;
import io.holdfast.server.configuration.history.Listing.Change;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.SkippedApproval;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes what happened to one application in one revision, and decides how to undo it.
 *
 * @param change what the application's history has for that revision
 */
record ActivityEntries(
    HistoryReader reader, ApplicationKeys application, long revision, Optional<Change> change) {
  private static final int CHANGES_MAX = 20;

  /**
   * Returns the activity list's entries for this application and revision: one for each given
   * rollout, and one for the change of keys, if any. A change that one of the rollouts published
   * gets no entry of its own.
   */
  List<ActivityEntry> with(List<RolloutActivity.Entry> rollouts) {
    return Stream.concat(
            rollouts.stream().map(this::ofRollout),
            change
                .filter(any -> rollouts.stream().noneMatch(ActivityEntries::hasPublished))
                .stream()
                .map(this::ofChange))
        .map(
            entry ->
                entry
                    .setPrefix(application.root())
                    .setApplication(application.application())
                    .build())
        .toList();
  }

  private static boolean hasPublished(RolloutActivity.Entry entry) {
    Rollout rollout = entry.status().rollout();
    return rollout.state() == Rollout.State.COMPLETED && rollout.draft().purpose().changesValues();
  }

  private ActivityEntry.Builder ofChange(Change known) {
    ApplicationPlan all = known.entry().getChanges();
    ActivityEntry.Builder entry =
        ActivityEntry.newBuilder()
            .setDetails(known.entry().toBuilder().setChanges(firstChanges(all)))
            .setOmittedChanges(Math.max(0, all.getChangesCount() - CHANGES_MAX))
            .setUndo(undoOf(known));
    SkippedApproval.in(known.write()).ifPresent(skipped -> mark(entry, skipped));
    return entry;
  }

  private static ApplicationPlan firstChanges(ApplicationPlan all) {
    ApplicationPlan.Builder first = all.toBuilder().clearChanges();
    all.getChangesList().stream().limit(CHANGES_MAX).forEach(first::addChanges);
    for (ProfilePlan.Builder profile : first.getProfilesBuilderList()) {
      List<Integer> kept =
          profile.getChangesList().stream().filter(at -> at < CHANGES_MAX).toList();
      profile.clearChanges().addAllChanges(kept);
    }
    return first.build();
  }

  private ActivityEntry.Builder ofRollout(RolloutActivity.Entry listed) {
    Status status = listed.status();
    Rollout rollout = status.rollout();
    Event cause = causeOfState(rollout);
    ActivityEntry.Builder entry =
        change
            .filter(any -> hasPublished(listed))
            .map(this::ofChange)
            .orElseGet(() -> ActivityEntry.newBuilder().setDetails(detailsOf(listed)));
    entry.getDetailsBuilder().setUser(cause.user());
    if (!rollout.is(Purpose.Kind.SHARED_LAYERS) || !hasPublished(listed)) {
      entry
          .getDetailsBuilder()
          .setOrigin(rollout.isRestartOnly() ? "" : listed.annotation().origin());
    } else if (!rollout.draft().author().equals(cause.user())) {
      entry
          .getDetailsBuilder()
          .setOrigin(entry.getDetails().getOrigin() + ", written by " + rollout.draft().author());
    }
    rollout.timeline().skippedApproval().ifPresent(skipped -> mark(entry, skipped));
    Deadline deadline = rollout.draft().deadline();
    return entry
        .setKind(rollout.isRestartOnly() ? ActivityEntry.Kind.RESTART : ActivityEntry.Kind.ROLLOUT)
        .setRollout(
            ActivityRollout.newBuilder()
                .setName(rollout.title())
                .setDraftId(rollout.draft().id())
                .setState(rollout.describeState())
                .setStatus(StatusMessages.of(status))
                .setAutomatic(cause.is(Event.Kind.ROLLED_BACK) || rollout.is(Purpose.Kind.RESTORE))
                .setDueMillis(
                    deadline.isPending() && status.revertedBy().isEmpty()
                        ? deadline.dueMillis()
                        : 0)
                .setStartedMillis(rollout.start().millis())
                .setRestart(rollout.run().options().restart())
                .setRestarting(rollout.isRestarting())
                .setAwaitingRestart(status.uptake().with(Uptake.Gap.RESTART_REQUIRED).count())
                .setReason(rollout.describeReason()))
        .setUndo(undoOf(listed));
  }

  /**
   * Returns the event that has put a rollout into its state. Its starter answers for a completion.
   */
  private static Event causeOfState(Rollout rollout) {
    Timeline timeline = rollout.timeline();
    return (rollout.isActive() && rollout.run().paused()
            ? timeline
                .last(Event.Kind.PAUSED, Event.Kind.RESUMED, Event.Kind.STARTED)
                .map(
                    one -> one.is(Event.Kind.PAUSED) ? one : Event.of(Event.Kind.PAUSED, "", 0, ""))
            : timeline.last(
                Event.Kind.STARTED,
                Event.Kind.PROMOTED,
                Event.Kind.ABORTED,
                Event.Kind.ROLLED_BACK))
        .orElseThrow();
  }

  private HistoryEntry.Builder detailsOf(RolloutActivity.Entry rollout) {
    return HistoryEntry.newBuilder()
        .setRevision(revision)
        .setTimeMillis(rollout.status().rollout().updatedMillis())
        .setMessage(rollout.annotation().message())
        .addAllKeys(rollout.keys())
        .addAllLayers(rollout.layers());
  }

  private static void mark(ActivityEntry.Builder entry, SkippedApproval skipped) {
    entry.setApprovalSkipped(
        ActivitySkippedApproval.newBuilder().setUser(skipped.user()).setReason(skipped.reason()));
  }

  private ActivityUndo undoOf(Change known) {
    List<String> own = known.entry().getLayersList().stream().filter(application::isOwn).toList();
    if (!known.status().canBeUndone()) {
      return undo(ActivityUndo.Kind.NONE, known.status().note());
    } else if (!own.stream().allMatch(reader::mayWriteSome)) {
      return notPermitted(own.stream().filter(layer -> !reader.mayWriteSome(layer)).toList());
    } else if (!reader.mayRead(application.target())) {
      return undo(ActivityUndo.Kind.NONE, "you may not read " + application.target());
    }
    return undo(ActivityUndo.Kind.ROLLBACK, known.status().note(), sharedNote());
  }

  private ActivityUndo undoOf(RolloutActivity.Entry rollout) {
    Rollout record = rollout.status().rollout();
    if (!record.draft().purpose().changesValues()) {
      return undo(
          ActivityUndo.Kind.NONE,
          record.isRestartOnly() ? "a restart changes no value" : "it has changed no value");
    } else if (record.state() == Rollout.State.ROLLED_BACK) {
      return undo(
          ActivityUndo.Kind.NONE,
          rollout.status().uptake().gaps().isEmpty()
              ? "it was rolled back before it changed any key"
              : "no key has its values, but instances still may");
    }
    boolean completed = record.state() == Rollout.State.COMPLETED;
    // Ignore a history entry whose changed properties were too large to compute. The rollout can
    // still be reverted, because a revert does not use the history.
    Optional<Change> known =
        change.filter(
            one -> completed && one.status() != ChangeStatus.TOO_LARGE && !isPresentList(record));
    if (known.isPresent() && !(known.get().status().canBeUndone() && rollout.mayUndo())) {
      return undoOf(known.get());
    } else if (!rollout.status().revertedBy().isEmpty()
        || record.draft().deadline().state() == Deadline.State.RESTORED) {
      return undo(ActivityUndo.Kind.NONE, "it has been undone");
    } else if (!rollout.mayUndo()) {
      return undo(ActivityUndo.Kind.NONE, "you may not write all keys that it changes");
    }
    return undo(
        completed ? ActivityUndo.Kind.REVERT : ActivityUndo.Kind.ABORT,
        known.map(one -> one.status().note()).orElse(""),
        record.isWide() ? "this undoes the rollout in all of its applications" : sharedNote());
  }

  /** Whether a rollout has stored the application's latest list of shared layers. */
  private boolean isPresentList(Rollout rollout) {
    return rollout.is(Purpose.Kind.SHARED_LAYERS)
        && Lifecycle.modRevision(reader.store(), NamedLayers.listOf(application)) == revision;
  }

  /** Returns the entry for the deletion of an application. */
  static ActivityEntry ofDeletion(
      ApplicationKeys application, long revision, Lifecycle.Deleted deleted) {
    return ActivityEntry.newBuilder()
        .setKind(ActivityEntry.Kind.DELETION)
        .setPrefix(application.root())
        .setApplication(application.application())
        .setDetails(
            HistoryEntry.newBuilder()
                .setRevision(revision)
                .setTimeMillis(deleted.millis())
                .setUser(deleted.user())
                .setMessage(deleted.message())
                .addLayers(application.target()))
        .setUndo(undo(ActivityUndo.Kind.NONE, "only a backup has its values"))
        .build();
  }

  private String sharedNote() {
    if (application.isShared()) {
      return "this reaches all applications that read the shared layers";
    }
    return reader.resolve(application).used()
        ? "this reaches all applications that use this layer"
        : "";
  }

  private static ActivityUndo notPermitted(List<String> layers) {
    return undo(ActivityUndo.Kind.NONE, "you may not write " + String.join(", ", layers));
  }

  private static ActivityUndo undo(ActivityUndo.Kind kind, String... notes) {
    return ActivityUndo.newBuilder()
        .setKind(kind)
        .setNote(Stream.of(notes).filter(note -> !note.isEmpty()).collect(Collectors.joining("; ")))
        .build();
  }
}
