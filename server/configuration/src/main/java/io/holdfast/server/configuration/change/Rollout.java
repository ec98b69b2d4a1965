package io.holdfast.server.rollout;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.member.usecase.SkippedApproval;
import io.holdfast.server.rollout.machine.Findings;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.machine.Turn;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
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
 * @param reason why the rollout was rolled back, who promoted it early, or why it has stopped
 *     restarting instances
 * @param findings what the instances that tried the changes reported; stored when the rollout ends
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
    Findings findings) {

  /** The state of a draft or rollout. A paused rollout is {@code ACTIVE} too. */
  public enum State {
    DRAFT,
    ACTIVE,
    COMPLETED,
    ROLLED_BACK
  }

  /**
   * Who started the rollout, when, and with which exemptions.
   *
   * @param overridesSchema whether the final write of the changes may violate a schema
   * @param emergency whether it was started or promoted without a required approval
   * @param skip who skipped the approval and why; see {@link Rollout#skippedApproval}
   */
  public record Start(
      String user,
      long millis,
      boolean overridesSchema,
      boolean emergency,
      Signature signature,
      SkippedApproval skip) {
    static final SkippedApproval NO_SKIP = new SkippedApproval("", "");

    public Start(
        String user, long millis, boolean overridesSchema, boolean emergency, Signature signature) {
      this(user, millis, overridesSchema, emergency, signature, NO_SKIP);
    }

    public Start skipping(SkippedApproval by) {
      return new Start(user, millis, overridesSchema, true, signature, by);
    }
  }

  public static Rollout of(String name, ApplicationKeys target, Draft draft) {
    return new Rollout(
        name,
        target.target(),
        draft,
        State.DRAFT,
        new Start("", 0, false, false, Signature.NONE),
        Run.of("", List.of(), 0, Run.Options.NONE),
        draft.createdMillis(),
        "",
        Findings.NONE);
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
    return draft.keys() == 0;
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

  public Rollout with(Draft approved) {
    return new Rollout(name, target, approved, state, start, run, updatedMillis, reason, findings);
  }

  /**
   * Returns a copy that records a skipped approval. It is used to promote a rollout in progress
   * whose approval is no longer valid.
   */
  public Rollout skipping(SkippedApproval by) {
    return new Rollout(
        name,
        target,
        draft.withoutApproval(),
        state,
        start.skipping(by),
        run,
        updatedMillis,
        reason,
        findings);
  }

  /**
   * Returns who skipped the required approval when the rollout was last started or promoted, and
   * why. The reason is empty if an earlier release last wrote the record.
   */
  public Optional<SkippedApproval> skippedApproval() {
    return Optional.of(start.skip())
        .filter(any -> start.emergency() && state != State.DRAFT)
        .map(
            skip ->
                skip.user().isEmpty() ? new SkippedApproval(start.user(), skip.reason()) : skip);
  }

  public Rollout with(Findings found) {
    return new Rollout(name, target, draft, state, start, run, updatedMillis, reason, found);
  }

  public Rollout started(Start by, Run first) {
    return new Rollout(
        name, target, draft, State.ACTIVE, by, first, by.millis(), "", Findings.NONE);
  }

  public Rollout at(Run next, long nowMillis) {
    return new Rollout(name, target, draft, state, start, next, nowMillis, reason, findings);
  }

  /**
   * Returns this rollout as ended. The deadline of a temporary change counts from its completion.
   */
  public Rollout ended(State outcome, String why, long nowMillis) {
    Draft timed =
        outcome == State.COMPLETED ? draft.with(draft.deadline().published(nowMillis)) : draft;
    return new Rollout(name, target, timed, outcome, start, run, nowMillis, why, findings);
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
