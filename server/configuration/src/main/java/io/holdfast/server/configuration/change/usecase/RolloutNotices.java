package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.usecase.ListHistory;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.member.usecase.SkippedApproval;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.Deadline;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutJson;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates webhook notifications by comparing successive revisions of each rollout record. It
 * reports drafts that wait for approval, get it or skip it, rollouts that end, and restarts and
 * deadline restores that fail.
 */
record RolloutNotices(StepRunner steps) implements Notice.Source {
  /**
   * Matches the start of a rollback's reason that is safe to send to a webhook. It ends where the
   * reason quotes an instance or a schema, because that text can contain a value.
   */
  private static final Pattern OWN_WORDS =
      Pattern.compile("(?s)aborted.*|(?:stage \\d+ \\(.*?\\): |holdfast: )?.*?(?=: |; | \\(|$)");

  /**
   * The event that a temporary change was made permanent without the approval that this needs. The
   * name is only used internally: webhooks receive it as {@link Webhook#APPROVAL_SKIPPED}.
   */
  private static final String MADE_PERMANENT = "made-permanent";

  /**
   * The events that can occur in the same revision as another event of the same rollout. For
   * example, one write can skip the approval and complete the rollout. The event's name is added to
   * {@code Notice.Candidate.subject}, so that the two get separate notifications.
   */
  private static final Set<String> FURTHER_EVENTS =
      Set.of(
          Webhook.APPROVED,
          Webhook.APPROVAL_SKIPPED,
          MADE_PERMANENT,
          Webhook.RESTART_FAILED,
          Webhook.RESTORE_FAILED);

  @Override
  public void scan(
      PinnedView view,
      long fromRevision,
      Optional<ApplicationKeys> audience,
      Consumer<Notice.Candidate> found) {
    Optional<ListHistory> lists =
        audience.map(one -> new NamedLayers(view).historyOf(one, fromRevision));
    view.forEach(
        KeyRange.prefix(RolloutKeys.RECORDS),
        false,
        latest -> {
          Key key = Key.of(latest.key());
          Optional<KeyValue> version =
              latest.modRevision() < fromRevision
                  ? Optional.empty()
                  : new RolloutReader(view).pair(key);
          while (version.isPresent() && version.get().modRevision() >= fromRevision) {
            long revision = version.get().modRevision();
            Optional<KeyValue> earlier = view.versionAt(key, revision - 1);
            Optional<Rollout> rollout = RolloutJson.rollout(version.get(), 0);
            if (rollout.isPresent()) {
              for (String event : eventsOf(view, version.get(), rollout.get(), earlier)) {
                offer(event, rollout.get(), revision, lists.map(all -> all.at(revision)), found);
              }
            }
            version = earlier;
          }
        });
  }

  /** Returns the events between two versions of a record. */
  private static List<String> eventsOf(
      PinnedView view, KeyValue version, Rollout rollout, Optional<KeyValue> earlier) {
    List<String> events = new ArrayList<>();
    Optional<String> failure = AutomaticRestarts.failureOf(rollout);
    if (failure.isPresent()
        && !failure.equals(
            earlier
                .flatMap(pair -> RolloutJson.rollout(pair, 0))
                .flatMap(AutomaticRestarts::failureOf))) {
      events.add(Webhook.RESTART_FAILED);
    }
    if (rollout.isRestartOnly()) {
      return events;
    }
    if (!rollout.isActive() && isNew(rollout, earlier)) {
      events.add(
          switch (rollout.state()) {
            case COMPLETED -> Webhook.COMPLETED;
            case ROLLED_BACK -> Webhook.ROLLED_BACK;
            default -> Webhook.APPROVAL;
          });
    }
    // Detect an approval by the write of its approvedEffect key, because a second approval by the
    // same user leaves the approver unchanged.
    if (rollout.canStart()
        && !rollout.draft().approver().isEmpty()
        && earlier.filter(pair -> Arrays.equals(pair.value(), version.value())).isEmpty()
        && view.versionAt(RolloutKeys.approvedEffect(rollout.draft().id()), version.modRevision())
            .filter(effect -> effect.modRevision() == version.modRevision())
            .isPresent()) {
      events.add(Webhook.APPROVED);
    }
    if (rollout.skippedApproval().isPresent()
        && earlier
            .flatMap(pair -> RolloutJson.rollout(pair, 0))
            .filter(one -> one.skippedApproval().isPresent())
            .filter(one -> one.run().id().equals(rollout.run().id()))
            .isEmpty()) {
      events.add(Webhook.APPROVAL_SKIPPED);
    }
    if (skipOfDeadline(rollout).isPresent()
        && earlier
            .flatMap(pair -> RolloutJson.rollout(pair, 0))
            .flatMap(RolloutNotices::skipOfDeadline)
            .isEmpty()) {
      events.add(MADE_PERMANENT);
    }
    if (isOverdue(rollout)
        && earlier
            .flatMap(pair -> RolloutJson.rollout(pair, 0))
            .filter(RolloutNotices::isOverdue)
            .isEmpty()) {
      events.add(Webhook.RESTORE_FAILED);
    }
    return events;
  }

  private static boolean isOverdue(Rollout rollout) {
    return rollout.draft().deadline().state() == Deadline.State.FAILING;
  }

  /** Returns who has cancelled the rollout's deadline without the approval that this needs. */
  private static Optional<SkippedApproval> skipOfDeadline(Rollout rollout) {
    Deadline deadline = rollout.draft().deadline();
    return deadline.state() == Deadline.State.CANCELLED
        ? SkippedApproval.parse(deadline.detail())
        : Optional.empty();
  }

  /**
   * Passes {@code found} a candidate for a webhook notification about a rollout's event, provided
   * that the application to notify reads a layer that the rollout changes.
   *
   * @param audience the application to notify; if empty, the rollout's own application
   */
  private void offer(
      String event,
      Rollout rollout,
      long revision,
      Optional<ApplicationKeys> audience,
      Consumer<Notice.Candidate> found) {
    Reach reach = rollout.reach();
    ApplicationKeys told = audience.orElseGet(rollout::place);
    if (!reach.readBy(told).isEmpty()) {
      String subject =
          RolloutKeys.record(rollout.name())
              + (told.equals(rollout.place()) ? "" : " " + told.target())
              + (FURTHER_EVENTS.contains(event) ? " " + event : "");
      found.accept(
          new Notice.Candidate(revision, subject, () -> describe(event, rollout, revision, told)));
    }
  }

  private static boolean isNew(Rollout rollout, Optional<KeyValue> earlier) {
    return earlier
        .flatMap(pair -> RolloutJson.rollout(pair, 0))
        .filter(
            one -> one.state() == rollout.state() && one.draft().id().equals(rollout.draft().id()))
        .isEmpty();
  }

  private Optional<Notice> describe(
      String event, Rollout rollout, long revision, ApplicationKeys told) {
    MvccStore store = steps.member().store();
    RolloutReader reader =
        new RolloutReader(
            new PinnedView(store, Math.max(revision, store.compactRevision()), bytes -> {}));
    boolean isTarget = told.equals(rollout.place());
    List<String> layers =
        isTarget
            ? (rollout.isWide() ? rollout.draft().reached() : rollout.draft().layers())
            : steps.directory(reader, Caller.CLUSTER).layersReaching(told, rollout.reach());
    if (layers.isEmpty()) {
      return Optional.empty();
    }
    boolean whole =
        reader.count(RolloutKeys.parts(rollout.draft().id())) == rollout.draft().parts();
    List<Change> changes = whole ? reader.changes(rollout.draft()) : List.of();
    if (event.equals(Webhook.APPROVAL)
        && (rollout.draft().isRejected()
            || reader.modRevision(RolloutKeys.emergency(rollout.draft().id())) > 0
            || !steps
                .approval(reader, changes)
                .isMissing(steps.member().applier().auth(), rollout))) {
      return Optional.empty();
    }
    Set<String> names = new TreeSet<>();
    for (Change change : changes) {
      String key = change.key().toString();
      String layer = rollout.layerOf(key);
      if (isTarget || layers.contains(layer)) {
        names.addAll(
            Notice.propertiesOf(
                key.substring(layer.length()),
                change.before().map(Value::bytes),
                change.after().map(Value::bytes)));
      }
    }
    // The reason why a rollout ended can name the instances and keys of any affected application.
    // So only the rollout's own application gets it in full. An application that merely uses the
    // changed shared layer gets a separate text.
    String detail =
        isTarget ? detailOf(event, rollout) : detailForUser(event, reader, rollout, told);
    boolean approved = event.equals(Webhook.APPROVED);
    boolean permanent = event.equals(MADE_PERMANENT);
    return Optional.of(
        new Notice(
            permanent ? Webhook.APPROVAL_SKIPPED : event,
            told,
            layers,
            rollout.title(),
            rollout.draft().author(),
            names,
            rollout.draft().message(),
            permanent ? "its deadline was cancelled" : detail,
            // The time of the event. The rollout's record has none for an approval, a cancelled
            // deadline or a failed undo. Pass 0 for those, so that the notification shows the time
            // at which it is sent.
            approved || permanent || Webhook.isFailedUndo(event) ? 0 : rollout.updatedMillis(),
            "rollout/" + rollout.title() + "@" + rollout.draft().id(),
            approved ? rollout.draft().approver() : "",
            permanent
                ? skipOfDeadline(rollout)
                : rollout.skippedApproval().filter(any -> !approved),
            event.equals(Webhook.COMPLETED) ? restartsOf(reader, rollout) : Notice.Restarts.NONE));
  }

  private static Notice.Restarts restartsOf(RolloutReader reader, Rollout completed) {
    if (completed.run().restartsAfterWrite() && completed.isRestarting()) {
      return Notice.Restarts.RUNNING;
    }
    if (!reader.outdatedBy(completed).isEmpty()) {
      return Notice.Restarts.REQUIRED;
    }
    return completed.run().stages().isEmpty() && reader.hasReports(completed)
        ? Notice.Restarts.UNKNOWN
        : Notice.Restarts.NONE;
  }

  private static String detailForUser(
      String event, RolloutReader reader, Rollout rollout, ApplicationKeys user) {
    return event.equals(Webhook.COMPLETED) && rollout.reach().users().contains(user)
        ? reader.unreachedBy(rollout, List.of(user)).orElse("")
        : "";
  }

  private static String detailOf(String event, Rollout rollout) {
    if (event.equals(Webhook.RESTART_FAILED)) {
      return rollout.draft().users().isEmpty()
          ? ownWords(AutomaticRestarts.failureOf(rollout).orElseThrow())
          : "";
    }
    if (event.equals(Webhook.RESTORE_FAILED)) {
      return ownWords(rollout.draft().deadline().detail());
    }
    String reason =
        FURTHER_EVENTS.contains(event) ? "" : ownWords(InstancesOfUsers.reasonOf(rollout));
    return DeadlineSteps.markOf(rollout.draft())
        .filter(any -> !event.equals(Webhook.ROLLED_BACK))
        .map(mark -> reason.isEmpty() ? mark : reason + "; " + mark)
        .orElse(reason);
  }

  private static String ownWords(String reason) {
    Matcher own = OWN_WORDS.matcher(reason);
    String start = own.lookingAt() ? own.group() : "";
    return start.equals(reason)
        ? reason
        : start.replaceFirst("\\): instance \\S+$", "$0 failed") + "; the console has the details";
  }
}
