package io.holdfast.server.configuration.change.usecase;

import com.google.common.base.Ascii;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Names;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.usecase.Uptake.Gap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Puts a status into words. Every client prints these, and derives nothing. */
public record StatusText(Status status) {
  private static final String GOOD = "good";
  private static final String BUSY = "busy";
  private static final String WARNING = "warning";
  private static final String BAD = "bad";

  /**
   * A state in a few words.
   *
   * @param level good, busy, warning or bad; empty for a neutral state
   */
  public record Label(String text, String level) {}

  private Rollout rollout() {
    return status.rollout();
  }

  private static Label label(String text, String level) {
    return new Label(text, level);
  }

  private Optional<Gap> worstGap() {
    return status.uptake().gaps().values().stream().min(Comparator.naturalOrder());
  }

  private static Label label(Gap gap) {
    return label(
        Ascii.toLowerCase(gap.name()).replace('_', ' '), gap == Gap.REJECTED ? BAD : WARNING);
  }

  public Label label() {
    Optional<Label> unfinished =
        rollout().isRestarting()
            ? Optional.of(label("restarting", BUSY))
            : worstGap().map(StatusText::label);
    return switch (rollout().state()) {
      case DRAFT -> ofDraft();
      case ACTIVE -> label(rollout().describeState(), rollout().run().paused() ? WARNING : BUSY);
      case ROLLED_BACK ->
          label("rolled back" + unfinished.map(one -> ", " + one.text()).orElse(""), BAD);
      case COMPLETED ->
          status.revertedBy().isEmpty()
              ? withDeadline(unfinished.orElse(label("completed", GOOD)))
              : label("reverted", "");
    };
  }

  private Label ofDraft() {
    Status.Review review = status.review();
    if (!review.conflicts().isEmpty() || !review.outdated().isEmpty()) {
      return label(review.outdated().isEmpty() ? "draft, conflict" : "draft, outdated", BAD);
    } else if (rollout().isRejected()) {
      return label("draft, rejected", BAD);
    }
    return withDeadline(
        review.needsApproval() ? label("draft, needs approval", WARNING) : label("draft", ""));
  }

  private Label withDeadline(Label plain) {
    String text = plain.text();
    return switch (rollout().draft().deadline().state()) {
      case UNPUBLISHED ->
          rollout().draft().deadline().exists()
              ? label(text + ", temporary", plain.level())
              : plain;
      case PENDING -> label(text + ", temporary", plain.level().equals(BAD) ? BAD : WARNING);
      case FAILING -> label(text + ", overdue", BAD);
      case RESTORED -> label("restored", "");
      case CANCELLED -> label(text + ", permanent", plain.level());
    };
  }

  /** Returns the status in one line, which changes only when the rollout progresses. */
  public String summary() {
    String reason = rollout().describeReason().isEmpty() ? "" : ": " + rollout().describeReason();
    Optional<String> rejection = rollout().timeline().rejection().map(Event::describe);
    Status.Review review = status.review();
    String text =
        switch (rollout().state()) {
          case DRAFT ->
              "draft"
                  + (review.approvers().isEmpty()
                      ? ""
                      : ", approved by " + String.join(" and ", review.approvers()))
                  + rejection.map(why -> ", " + why).orElseGet(() -> describeObstacle(review));
          case ACTIVE -> describeStage(rollout().run());
          case COMPLETED ->
              describeCompletion()
                  + reason
                  + (status.revertedBy().isEmpty() ? "" : "; reverted since");
          case ROLLED_BACK ->
              "rolled back"
                  + reason
                  + describeRollback()
                  + rejection.map(why -> "; " + why).orElse("");
        };
    return text
        + (rollout().draft().deadline().exists() && status.revertedBy().isEmpty()
            ? "; " + describeDeadline()
            : "");
  }

  private static String describeObstacle(Status.Review review) {
    if (!review.conflicts().isEmpty()) {
      return ", in conflict with later changes";
    } else if (!review.outdated().isEmpty()) {
      return ", outdated";
    }
    return review.needsApproval() ? ", needs approval" : "";
  }

  private static String describeStage(Run run) {
    String instances = instances(run.chosen());
    String phase =
        switch (run.phase()) {
          case CHOOSING ->
              run.options().restart() ? "waiting for instances to start" : "selecting instances";
          case DELIVERING -> "delivering to " + instances;
          case BAKING ->
              "baking for " + Texts.duration(run.current().bakeMillis()) + " on " + instances;
          case CONFIRMING -> "checking " + instances;
        };
    return "stage %d of %d (%s), %s"
        .formatted(
            run.stage() + 1,
            run.stages().size(),
            run.current().selector(),
            run.paused() ? "paused on " + instances : phase);
  }

  private String describeCompletion() {
    boolean onlyRestarts = rollout().isRestartOnly();
    if (rollout().isRestarting()) {
      return (onlyRestarts ? "" : "published, ") + "restarting instances";
    }
    Optional<String> gap =
        worstGap().filter(any -> status.revertedBy().isEmpty()).map(this::describe);
    return rollout().timeline().hasStoppedRestarts()
        ? (onlyRestarts ? "stopped" : "published, but stopped")
            + gap.map(text -> ", and " + text).orElse("")
        : "completed" + gap.map(text -> ", but " + text).orElse("");
  }

  private String describe(Gap gap) {
    int count = status.uptake().with(gap).count();
    return switch (gap) {
      case REJECTED -> instances(count, "rejects", "reject") + " a value";
      case RESTART_REQUIRED -> instances(count, "waits", "wait") + " for a restart";
      case UNCONFIRMED -> instances(count, "has", "have") + " not confirmed it";
      case OVERRIDDEN -> instances(count, "overrides", "override") + " a value";
    };
  }

  private String describeRollback() {
    int count = status.uptake().with(Gap.RESTART_REQUIRED).count();
    if (rollout().isRestarting()) {
      return "; restarting instances";
    }
    return count == 0 ? "" : "; " + instances(count, "still runs", "still run") + " its values";
  }

  private String describeDeadline() {
    Deadline deadline = rollout().draft().deadline();
    String state =
        switch (deadline.state()) {
          case UNPUBLISHED -> "temporary for " + deadline.describeDuration();
          case PENDING -> "temporary until " + deadline.describeDue();
          case FAILING ->
              "overdue since " + deadline.describeDue() + ", the restore fails and is retried";
          case RESTORED -> "ended at its deadline " + deadline.describeDue();
          case CANCELLED -> "deadline cancelled";
        };
    return state
        + (deadline.detail().isEmpty() ? "" : " (" + deadline.detail() + ")")
        + (status.keepRequestedBy().isEmpty()
            ? ""
            : "; " + status.keepRequestedBy() + " asks to make it permanent, which needs approval");
  }

  public List<String> remarks() {
    Rollout rollout = rollout();
    Uptake uptake = status.uptake();
    List<String> lines = new ArrayList<>();
    add(lines, "Waiting for ", uptake.waitingFor());
    add(lines, "Reverted by the rollout ", status.revertedBy());
    add(lines, "It cannot start: ", status.review().outdated());
    // After an early rollback, the instances may not have had the time to read a property.
    if (rollout.state() != Rollout.State.ROLLED_BACK || rollout.run().options().requireTried()) {
      add(
          lines,
          rollout.isActive()
              ? "Properties that no instance has read so far"
              : "Properties that no instance has read, and that were not applied",
          rollout.findings().unread());
    }
    add(
        lines,
        "Instances without evidence, because their ConfigSource is of an earlier release",
        rollout.findings().withoutEvidence());
    if (rollout.state() == Rollout.State.COMPLETED) {
      add(lines, "Instances that reject a value", uptake.with(Gap.REJECTED));
      add(lines, "Instances that override a value", uptake.with(Gap.OVERRIDDEN));
      add(lines, "Instances that wait for a restart", uptake.with(Gap.RESTART_REQUIRED));
    } else {
      add(
          lines,
          rollout.hasEnded() && rollout.isRestarting()
              ? "Instances that still run with what they read from the draft at startup"
              : "Restart these instances, which still run with what they read from the draft at startup",
          uptake.with(Gap.RESTART_REQUIRED));
    }
    add(
        lines,
        "Instances that have not reported the stored values yet",
        uptake.with(Gap.UNCONFIRMED));
    return lines;
  }

  private static void add(List<String> lines, String start, String rest) {
    if (!rest.isEmpty()) {
      lines.add(start + rest + ".");
    }
  }

  private static void add(List<String> lines, String heading, Names some) {
    if (some.count() > 0) {
      lines.add(
          heading
              + ": "
              + (some.first().isEmpty() ? some.count() + " (not named)" : some.listed()));
    }
  }

  private static String instances(int count) {
    return count + (count == 1 ? " instance" : " instances");
  }

  private static String instances(int count, String singular, String plural) {
    return instances(count) + " " + (count == 1 ? singular : plural);
  }

  /** Says what an instance runs. */
  public Label of(Instance instance) {
    Optional<Gap> gap = status.uptake().gapOf(instance);
    if (gap.isPresent()) {
      return label(gap.get());
    } else if (instance.stopping()) {
      return label("stopping", "");
    } else if (status.uptake().chosen().contains(instance.id())) {
      return instance
          .trialOf(rollout().run())
          .filter(trial -> !trial.failure().isEmpty() || !instance.starting())
          .map(StatusText::ofTrial)
          .orElse(label("applying", WARNING));
    }
    return label(
        instance.isEligible() || rollout().hasEnded()
            ? "using stored values"
            : "excluded from stages",
        "");
  }

  private static Label ofTrial(Instance.Trial trial) {
    if (!trial.failure().isEmpty()) {
      return label("failed", BAD);
    }
    return trial.ready() ? label("healthy", GOOD) : label("not ready, as before", WARNING);
  }

  /** Says how far a stage has got. */
  public Label ofStage(int index) {
    Run run = rollout().run();
    boolean completed = rollout().state() == Rollout.State.COMPLETED;
    if (index < run.stage()
        || (completed && rollout().timeline().run().last(Event.Kind.PROMOTED).isEmpty())) {
      return label("Passed", GOOD);
    } else if (completed) {
      return label("Skipped", "");
    } else if (index > run.stage()) {
      return label(rollout().isActive() ? "Not started" : "Not reached", "");
    } else if (!rollout().isActive() || run.paused()) {
      return rollout().isActive() ? label("Paused", WARNING) : label("Rolled back", BAD);
    }
    return label(
        switch (run.phase()) {
          case CHOOSING -> "Selecting instances";
          case DELIVERING -> "Waiting for the instances to report";
          case BAKING -> "Baking";
          case CONFIRMING -> "Checking readiness";
        },
        BUSY);
  }
}
