package io.holdfast.server.history;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityRollout;
import io.holdfast.api.holdfastpb.ActivitySkippedApproval;
import io.holdfast.api.holdfastpb.ActivityUndo;
import io.holdfast.api.holdfastpb.ApplicationPlan;
import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.api.holdfastpb.ProfilePlan;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.history.Listing.Change;
import io.holdfast.server.member.usecase.RolloutActivity;
import io.holdfast.server.member.usecase.RolloutActivity.Progress;
import io.holdfast.server.member.usecase.SkippedApproval;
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

  private static boolean hasPublished(RolloutActivity.Entry rollout) {
    return rollout.progress() == Progress.COMPLETED && !rollout.restartOnly();
  }

  private ActivityEntry.Builder ofChange(Change known) {
    ApplicationPlan all = known.entry().getChanges();
    ActivityEntry.Builder entry =
        ActivityEntry.newBuilder()
            .setDetails(known.entry().toBuilder().setChanges(firstChanges(all)))
            .setOmittedChanges(Math.max(0, all.getChangesCount() - CHANGES_MAX))
            .setUndo(undoOf(known));
    SkippedApproval.in(known.write().annotation()).ifPresent(skipped -> mark(entry, skipped));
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

  private ActivityEntry.Builder ofRollout(RolloutActivity.Entry rollout) {
    ActivityEntry.Builder entry =
        change
            .filter(any -> hasPublished(rollout))
            .map(this::ofChange)
            .orElseGet(() -> ActivityEntry.newBuilder().setDetails(detailsOf(rollout)));
    if (RolloutActivity.isByDeadline(rollout.origin())) {
      entry.getDetailsBuilder().clearUser();
    }
    if (!entry.hasApprovalSkipped()) {
      rollout.skipped().ifPresent(skipped -> mark(entry, skipped));
    }
    return entry
        .setKind(rollout.restartOnly() ? ActivityEntry.Kind.RESTART : ActivityEntry.Kind.ROLLOUT)
        .setRollout(
            ActivityRollout.newBuilder()
                .setName(rollout.name())
                .setDraftId(rollout.draftId())
                .setState(rollout.state())
                .setStartedMillis(rollout.startedMillis())
                .setRestart(rollout.restart())
                .setRestarting(rollout.restarting())
                .setAwaitingRestart(rollout.awaitingRestart())
                .setReason(rollout.reason()))
        .setUndo(undoOf(rollout));
  }

  private HistoryEntry.Builder detailsOf(RolloutActivity.Entry rollout) {
    return HistoryEntry.newBuilder()
        .setRevision(revision)
        .setTimeMillis(rollout.updatedMillis())
        .setUser(rollout.user())
        .setMessage(rollout.message())
        .setOrigin(rollout.restartOnly() ? "" : rollout.origin())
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
    if (rollout.restartOnly()) {
      return undo(ActivityUndo.Kind.NONE, "a restart changes no value");
    } else if (rollout.progress() == Progress.ROLLED_BACK) {
      return undo(ActivityUndo.Kind.NONE, "it was rolled back before it changed any key");
    }
    boolean completed = rollout.progress() == Progress.COMPLETED;
    // Ignore a history entry whose changed properties were too large to compute. The rollout can
    // still be reverted, because a revert does not use the history.
    Optional<Change> known =
        change.filter(one -> completed && one.status() != ChangeStatus.TOO_LARGE);
    if (known.isPresent() && !(known.get().status().canBeUndone() && rollout.mayUndo())) {
      return undoOf(known.get());
    } else if (!rollout.mayUndo()) {
      return undo(ActivityUndo.Kind.NONE, "you may not write all keys that it changes");
    }
    return undo(
        completed ? ActivityUndo.Kind.REVERT : ActivityUndo.Kind.ABORT,
        known.map(one -> one.status().note()).orElse(""),
        rollout.wide() ? "this undoes the rollout in all of its applications" : sharedNote());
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
