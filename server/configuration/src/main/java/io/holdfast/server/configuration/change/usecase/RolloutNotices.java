package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutJson;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Timeline;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.configuration.model.ListHistory;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates a webhook notification for the events of drafts and rollouts that need attention. */
record RolloutNotices(StepRunner steps) implements Notice.Source {
  static final String SEE_CONSOLE = "; the console has the details";

  /** A revision has at most one of these for a rollout, so they need no subject of their own. */
  private static final Set<String> OF_STATE =
      Set.of(Webhook.APPROVAL, Webhook.COMPLETED, Webhook.ROLLED_BACK);

  @Override
  public void scan(
      PinnedView view,
      long fromRevision,
      Optional<ApplicationKeys> audience,
      Consumer<Notice.Candidate> found) {
    Optional<ListHistory> lists =
        audience.map(one -> new NamedLayers(view).historyOf(one, fromRevision));
    forEachEvent(
        view,
        fromRevision,
        (name, event, rollout, revision) ->
            offer(name, event, rollout, revision, lists.map(all -> all.at(revision)), found));
  }

  @Override
  public Set<ApplicationKeys> ownersSince(PinnedView view, long fromRevision) {
    Set<ApplicationKeys> owners = new HashSet<>();
    forEachEvent(
        view,
        fromRevision,
        (name, event, rollout, revision) -> owners.addAll(rollout.reach().owners()));
    return owners;
  }

  private interface EventVisitor {
    void visit(String name, Event event, Rollout rollout, long revision);
  }

  private static void forEachEvent(PinnedView view, long fromRevision, EventVisitor visitor) {
    List<Key> changed = new ArrayList<>();
    view.forEachChanged(
        KeyRange.prefix(RolloutKeys.RECORDS), fromRevision - 1, key -> changed.add(Key.of(key)));
    for (Key key : changed) {
      Optional<KeyValue> version = new RolloutReader(view).pair(key);
      while (version.isPresent() && version.get().modRevision() >= fromRevision) {
        long revision = version.get().modRevision();
        Optional<KeyValue> earlier = view.versionAt(key, revision - 1);
        RolloutJson.rollout(version.get(), 0)
            .ifPresent(
                rollout ->
                    eventsOf(rollout, earlier)
                        .forEach((name, event) -> visitor.visit(name, event, rollout, revision)));
        version = earlier;
      }
    }
  }

  /**
   * Returns the events that a version of a record has added, by their names in webhooks. If the
   * earlier version was compacted, all are new, so only those that still hold are returned.
   */
  private static Map<String, Event> eventsOf(Rollout rollout, Optional<KeyValue> earlier) {
    Timeline timeline = rollout.timeline();
    Timeline known =
        earlier
            .flatMap(pair -> RolloutJson.rollout(pair, 0))
            .filter(one -> one.draft().id().equals(rollout.draft().id()))
            .map(Rollout::timeline)
            .orElse(new Timeline(List.of()));
    Map<String, Event> named = new LinkedHashMap<>();
    for (Event event : timeline.since(known)) {
      if (timeline.run().events().contains(event)) {
        namesOf(event, rollout).stream()
            .filter(name -> !rollout.isRestartOnly() || name.equals(Webhook.RESTART_FAILED))
            .forEach(name -> named.put(name, event));
      }
    }
    return named;
  }

  private static List<String> namesOf(Event event, Rollout rollout) {
    return switch (event.kind()) {
      case CREATED ->
          rollout.state() == Rollout.State.DRAFT ? List.of(Webhook.APPROVAL) : List.of();
      case APPROVED -> List.of(Webhook.APPROVED);
      case APPROVAL_SKIPPED -> List.of(Webhook.APPROVAL_SKIPPED);
      // A list is not in the undo log, from which the other changes are reported.
      case COMPLETED ->
          rollout.is(Purpose.Kind.SHARED_LAYERS)
              ? List.of(Webhook.COMPLETED, Webhook.CHANGED)
              : List.of(Webhook.COMPLETED);
      case ABORTED, ROLLED_BACK -> List.of(Webhook.ROLLED_BACK);
      case RESTARTS_STOPPED, RESTARTS_FAILED -> List.of(Webhook.RESTART_FAILED);
      case RESTORE_FAILED -> List.of(Webhook.RESTORE_FAILED);
      default -> List.of();
    };
  }

  /**
   * Passes {@code found} a candidate for a webhook notification about a rollout's event, provided
   * that the application to notify reads a layer that the rollout changes.
   *
   * @param audience the application to notify; if empty, the rollout's own application
   */
  private void offer(
      String name,
      Event event,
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
              + (OF_STATE.contains(name) ? "" : " " + name);
      found.accept(
          new Notice.Candidate(
              revision, subject, () -> describe(name, event, rollout, revision, told)));
    }
  }

  private Optional<Notice> describe(
      String name, Event event, Rollout rollout, long revision, ApplicationKeys told) {
    MvccStore store = steps.member().store();
    RolloutReader reader =
        new RolloutReader(
            new PinnedView(store, Math.max(revision, store.compactRevision()), bytes -> {}));
    boolean isTarget = told.equals(rollout.place());
    List<String> layers =
        isTarget
            ? rollout.changedLayers()
            : steps.directory(reader, Caller.CLUSTER).layersReaching(told, rollout.reach());
    if (layers.isEmpty()) {
      return Optional.empty();
    }
    boolean whole =
        reader.count(RolloutKeys.parts(rollout.draft().id())) == rollout.draft().parts();
    List<Change> changes = whole ? reader.changes(rollout.draft()) : List.of();
    if (name.equals(Webhook.APPROVAL)
        && (rollout.isRejected()
            || reader.modRevision(RolloutKeys.emergency(rollout.draft().id())) > 0
            || !steps
                .approval(reader, changes)
                .isMissing(steps.member().applier().auth(), rollout))) {
      return Optional.empty();
    }
    Set<String> names = new TreeSet<>();
    changes.stream()
        .filter(change -> isTarget || layers.contains(rollout.layerOf(change.key().toString())))
        .forEach(change -> names.addAll(propertiesOf(rollout, change)));
    boolean approved = event.is(Event.Kind.APPROVED);
    return Optional.of(
        new Notice(
            name,
            told,
            layers,
            rollout.title(),
            rollout.draft().author(),
            names,
            rollout.draft().message(),
            // A reason can name the instances and keys of any application that uses a shared layer.
            isTarget ? detailOf(event, rollout, changes) : "",
            event.millis(),
            "rollout/" + Link.to(rollout).reference(),
            approved ? event.user() : "",
            rollout.timeline().skippedApproval().filter(any -> !approved),
            name.equals(Webhook.COMPLETED) && rollout.draft().purpose().changesValues()
                ? restartsOf(reader, rollout)
                : Notice.Restarts.NONE));
  }

  /** Returns the names of the properties that a change sets or removes in its key. */
  static Set<String> propertiesOf(Rollout rollout, Change change) {
    String key = change.key().toString();
    return rollout.is(Purpose.Kind.SHARED_LAYERS)
        ? Set.of()
        : Notice.propertiesOf(
            key.substring(rollout.layerOf(key).length()),
            change.before().map(Value::bytes),
            change.after().map(Value::bytes));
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

  private static String detailOf(Event event, Rollout rollout, List<Change> changes) {
    return switch (event.kind()) {
      case RESTARTS_STOPPED -> rollout.reason();
      case RESTARTS_FAILED -> rollout.draft().users().isEmpty() ? event.detail() : "";
      case RESTORE_FAILED ->
          (event.detail().isEmpty() ? "it is retried" : event.detail()) + SEE_CONSOLE;
      case ABORTED, ROLLED_BACK -> InstancesOfUsers.reasonOf(rollout);
      default ->
          Stream.of(
                  Stream.of(rollout.reason())
                      .filter(reason -> event.is(Event.Kind.COMPLETED) && !reason.isEmpty()),
                  DeadlineSteps.markOf(rollout.draft()).stream(),
                  changes.stream().limit(1).flatMap(one -> one.describeList().stream()),
                  Stream.of("it restarts the instances")
                      .filter(
                          any ->
                              rollout.canStart()
                                  && rollout.run().restartsAfterWrite()
                                  && rollout.run().isAutomatic()))
              .flatMap(Function.identity())
              .collect(Collectors.joining("; "));
    };
  }
}
