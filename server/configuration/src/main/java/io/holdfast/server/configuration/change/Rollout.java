package io.holdfast.server.configuration.change;

import com.google.common.primitives.Longs;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.change.machine.Progression;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Turn;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The record of a draft and of its rollout. It is stored as JSON, so renaming a component of this
 * record, or of a nested one, changes the stored format.
 *
 * @param name unique in the store: the name that the author chose ({@link #title}). If another
 *     record had that name, a tilde and a digest of the changed layers ({@link #scope}) follow.
 * @param run the progress through the rollout's stages; it has no stages before the rollout starts,
 *     or if the draft was published at once
 * @param updatedMillis when this record was stored, by the clock of the member that stored it; only
 *     for display
 * @param reason why the latest run has ended early; only for display
 * @param findings what the instances that tried the changes reported; stored when the rollout ends
 * @param events what has happened so far, the oldest first; see {@link Timeline}
 */
public record Rollout(
    String name,
    String target,
    Draft draft,
    State state,
    Start start,
    Run run,
    long updatedMillis,
    String reason,
    Findings findings,
    List<Event> events) {
  static final String RESTARTS_FAILED = "no further instance is restarted: ";

  /** The state of a draft or rollout. A paused rollout is {@code ACTIVE} too. */
  public enum State {
    DRAFT,
    ACTIVE,
    COMPLETED,
    ROLLED_BACK
  }

  /**
   * Who started the rollout, and when. The leader's writes have this user's permissions.
   *
   * @param overridesSchema whether the final write of the changes may violate a schema
   */
  public record Start(String user, long millis, boolean overridesSchema, Signature signature) {}

  public static Rollout of(String name, ApplicationKeys target, Draft draft) {
    return new Rollout(
        name,
        target.target(),
        draft,
        State.DRAFT,
        new Start("", 0, false, Signature.NONE),
        Run.of("", List.of(), 0, Run.Options.NONE),
        draft.createdMillis(),
        "",
        Findings.NONE,
        List.of(Event.of(Event.Kind.CREATED, draft.author(), draft.createdMillis(), "")));
  }

  public Timeline timeline() {
    return new Timeline(events);
  }

  public boolean is(Purpose.Kind kind) {
    return draft.purpose().kind() == kind;
  }

  public boolean isRejected() {
    return timeline().rejection().isPresent();
  }

  public ApplicationKeys place() {
    return ApplicationKeys.of(target);
  }

  /**
   * Returns the name that the author gave the draft, without the {@code ~} suffix that makes it
   * unique in the store.
   */
  public String title() {
    int end = name.indexOf(RolloutKeys.SCOPE_MARK);
    return end < 0 ? name : name.substring(0, end);
  }

  /**
   * Returns a digest of the set of layers that the draft changes. It groups the rollouts that
   * change the same layers, such as all those of {@code config/shop,prod/} alone.
   */
  public String scope() {
    return Texts.digest(String.join("\0", new TreeSet<>(draft.layers())));
  }

  /**
   * Returns the changed layers without their common prefix, such as {@code shop,prod} or {@code
   * shop+shop,prod}.
   */
  public String environment() {
    return place().environmentOf(draft.layers());
  }

  /** Returns the applications and profiles that its changes can affect. */
  public Reach reach() {
    return Reach.of(Stream.concat(draft.reached().stream(), draft.layers().stream()).toList())
        .usedBy(draft.users());
  }

  /**
   * Whether the draft's target is a folder that contains applications, such as {@code config/}, and
   * not one application.
   */
  public boolean isWide() {
    return !draft.reached().isEmpty();
  }

  /** Returns the layers of applications that it changes, whatever its target is. */
  public List<String> changedLayers() {
    return isWide() ? draft.reached() : draft.layers();
  }

  /**
   * Returns the common prefix of the layers of the applications that it changes, such as {@code
   * config/}.
   */
  public String root() {
    return ApplicationKeys.of(isWide() ? draft.reached().get(0) : target).root();
  }

  /**
   * Returns the prefix of the layer that contains a key of this draft, such as {@code
   * config/shop,prod/}.
   */
  public String layerOf(String key) {
    return Layer.of(key)
        .filter(any -> isWide())
        .map(Layer::prefix)
        .or(() -> place().layerOf(key))
        .orElse(target);
  }

  /**
   * Whether this draft and one of the given layers affect the same profile of the same application.
   * A base layer, such as {@code config/shop/}, affects every profile of its application.
   *
   * @param layers layer prefixes, such as {@code config/shop,prod/}
   */
  public boolean meets(Collection<String> layers) {
    return reach().meets(layers);
  }

  public boolean isActive() {
    return state == State.ACTIVE;
  }

  /**
   * Whether the leader may still restart an instance for this rollout, or is waiting for a
   * restarted instance to come back.
   */
  public boolean isRestarting() {
    Turn.Phase phase = run.turn().phase();
    return run.isAutomatic()
        && state != State.DRAFT
        && phase != Turn.Phase.ENDED
        && (state != State.COMPLETED || phase != Turn.Phase.IDLE || run.restartsAfterWrite());
  }

  /** Whether it changes no key, and only restarts instances. */
  public boolean isRestartOnly() {
    return is(Purpose.Kind.RESTART);
  }

  /**
   * Whether this is a completed revert with restarts: its values are stored, but instances that
   * were already running get them only when they restart.
   */
  public boolean isRevertWithRestarts() {
    return state == State.COMPLETED && run.restartsAfterWrite() && !isRestartOnly();
  }

  public boolean hasEnded() {
    return state == State.COMPLETED || state == State.ROLLED_BACK;
  }

  public boolean canStart() {
    return state == State.DRAFT || state == State.ROLLED_BACK;
  }

  public Rollout with(Draft other) {
    return new Rollout(
        name, target, other, state, start, run, updatedMillis, reason, findings, events);
  }

  public Rollout with(Findings found) {
    return new Rollout(
        name, target, draft, state, start, run, updatedMillis, reason, found, events);
  }

  /** Returns this rollout after one more event. */
  public Rollout with(Event event) {
    return showing(reason, Stream.concat(events.stream(), Stream.of(event)).toList());
  }

  /** Returns a copy with other texts, for a user who may not see the stored ones. */
  public Rollout showing(String shownReason, List<Event> shownEvents) {
    return new Rollout(
        name, target, draft, state, start, run, updatedMillis, shownReason, findings, shownEvents);
  }

  public Rollout because(String why) {
    return showing(why, events);
  }

  public Rollout started(Start by, Run first) {
    return new Rollout(
            name, target, draft, State.ACTIVE, by, first, by.millis(), "", Findings.NONE, events)
        .with(
            Event.of(
                Event.Kind.STARTED, is(Purpose.Kind.RESTORE) ? "" : by.user(), by.millis(), ""));
  }

  public Rollout at(Run next, long nowMillis) {
    return new Rollout(
        name, target, draft, state, start, next, nowMillis, reason, findings, events);
  }

  /**
   * Returns the progress with the bake time that has passed since the leader last stored it. That
   * is measured by wall clocks, so it counts for at most the interval of those writes.
   */
  public Run runAt(long nowMillis) {
    if (!isActive() || run.paused() || run.phase() != Run.Phase.BAKING) {
      return run;
    }
    long since =
        Longs.constrainToRange(
            nowMillis - updatedMillis, 0, Progression.BAKE_RECORDED_EVERY_MILLIS);
    return run.baking(Math.min(run.current().bakeMillis(), run.bakedMillis() + since));
  }

  /** Returns this rollout as published. The deadline of a temporary change counts from now. */
  public Rollout completed(String why, long nowMillis) {
    return with(draft.with(draft.deadline().published(nowMillis)))
        .ended(State.COMPLETED, why, Event.of(Event.Kind.COMPLETED, "", nowMillis, ""));
  }

  public Rollout ended(State outcome, String why, Event end) {
    return new Rollout(
            name,
            target,
            draft,
            outcome,
            start,
            runAt(end.millis()),
            end.millis(),
            why,
            findings,
            events)
        .with(end);
  }

  /** Returns why the latest run has ended early, and why its restarts have stopped. */
  public String describeReason() {
    return timeline()
        .run()
        .last(Event.Kind.RESTARTS_FAILED)
        .map(one -> (reason.isEmpty() ? "" : reason + "; ") + RESTARTS_FAILED + one.detail())
        .orElse(reason);
  }

  /**
   * Returns the record that tells an application instance to take part in this rollout. It asks the
   * instance to apply the draft's changes, and to answer the latest request for a readiness check.
   *
   * @param spreadMillis the period over which the instances spread their reports of success, so
   *     that they do not all write to the store at once
   */
  public Assignment assignment(Instance instance, int spreadMillis) {
    return new Assignment(
        instance.application(),
        instance.id(),
        run.id(),
        draft.id(),
        run.check(),
        title(),
        spreadMillis,
        instance.name());
  }

  /** Returns the state as text for messages. */
  public String describeState() {
    return switch (state) {
      case DRAFT -> "a draft";
      case ACTIVE -> run.paused() ? "paused" : "running";
      case COMPLETED -> "completed";
      case ROLLED_BACK -> "rolled back";
    };
  }
}
