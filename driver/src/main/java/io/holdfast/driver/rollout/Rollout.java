package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A draft, and what has become of it.
 *
 * @param run empty for a draft that was never started
 * @param instances only from {@link Rollouts#get}: up to 1,000, the chosen ones first
 * @param instanceCount only from {@link Rollouts#get}: how many read a changed layer
 * @param conflicts only from {@link Rollouts#get}: up to 100 keys that keep it from starting
 */
public record Rollout(
    String name,
    State state,
    Content draft,
    Optional<Run> run,
    List<Instance> instances,
    int instanceCount,
    List<Bytes> conflicts,
    Findings findings) {

  /** Creates one without findings. */
  public Rollout(
      String name,
      State state,
      Content draft,
      Optional<Run> run,
      List<Instance> instances,
      int instanceCount,
      List<Bytes> conflicts) {
    this(name, state, draft, run, instances, instanceCount, conflicts, Findings.NONE);
  }

  /** The lifecycle state of a rollout. */
  public enum State {
    DRAFT,
    RUNNING,
    PAUSED,
    COMPLETED,
    ROLLED_BACK;

    /** Whether instances may be running with its changes on top of the stored values. */
    public boolean isActive() {
      return this == RUNNING || this == PAUSED;
    }
  }

  /** What the current stage waits for. */
  public enum Phase {
    NONE,
    CHOOSING,
    DELIVERING,
    BAKING,
    CONFIRMING
  }

  /** The status of the change on one instance. */
  public enum Health {
    /** It runs with the stored values. */
    WAITING,
    /**
     * It is chosen, and has not reported the change yet. After a rollout with restarts, it is still
     * starting.
     */
    PENDING,
    HEALTHY,
    /** It runs with the change, and was not ready before it either. */
    NOT_READY,
    FAILED,
    /** It cannot be chosen, and gets the change in the last step. */
    INELIGIBLE
  }

  /**
   * The draft.
   *
   * @param id changes when the draft is replaced. For a user who may approve it, {@code get} adds a
   *     suffix while other changes have altered its effect
   * @param author empty without authentication
   * @param needsApproval whether it cannot start yet for that reason; false in a listing
   * @param rejection present from a rejection until the next approval
   * @param deadline present for a temporary change
   */
  public record Content(
      String id,
      String target,
      String message,
      Optional<String> author,
      Instant created,
      int keys,
      List<String> layers,
      Optional<String> approver,
      boolean needsApproval,
      Optional<Rejection> rejection,
      Optional<Deadline> deadline) {
    /** Creates one without a deadline. */
    public Content(
        String id,
        String target,
        String message,
        Optional<String> author,
        Instant created,
        int keys,
        List<String> layers,
        Optional<String> approver,
        boolean needsApproval,
        Optional<Rejection> rejection) {
      this(
          id,
          target,
          message,
          author,
          created,
          keys,
          layers,
          approver,
          needsApproval,
          rejection,
          Optional.empty());
    }

    /** Creates one that is not rejected. */
    public Content(
        String id,
        String target,
        String message,
        Optional<String> author,
        Instant created,
        int keys,
        List<String> layers,
        Optional<String> approver,
        boolean needsApproval) {
      this(
          id,
          target,
          message,
          author,
          created,
          keys,
          layers,
          approver,
          needsApproval,
          Optional.empty());
    }
  }

  /** Who has rejected a draft, why and when. */
  public record Rejection(String user, String message, Instant time) {}

  /** Who has skipped a required approval, and why. The reason may be empty. */
  public record Skip(String user, String reason) {}

  /** One stage, with a selector such as {@code 1}, {@code 50%} or {@code zone=a}. */
  public record Stage(String selector, Duration bake) {}

  /**
   * The latest attempt to publish the draft.
   *
   * @param stages none if it was published at once
   * @param stage the current or last one, from 0
   * @param baked of the current stage
   * @param chosen the number of instances that all stages so far have chosen
   * @param reason why it was rolled back, or who promoted it early
   * @param approvalSkipped present if it was started or promoted without a required approval
   */
  public record Run(
      List<Stage> stages,
      int stage,
      Phase phase,
      Duration baked,
      int chosen,
      Optional<String> startedBy,
      Instant started,
      Optional<Instant> ended,
      Optional<String> reason,
      boolean restart,
      boolean requireTried,
      Optional<Skip> approvalSkipped) {
    /** Creates one that has skipped no approval. */
    public Run(
        List<Stage> stages,
        int stage,
        Phase phase,
        Duration baked,
        int chosen,
        Optional<String> startedBy,
        Instant started,
        Optional<Instant> ended,
        Optional<String> reason,
        boolean restart,
        boolean requireTried) {
      this(
          stages,
          stage,
          phase,
          baked,
          chosen,
          startedBy,
          started,
          ended,
          reason,
          restart,
          requireTried,
          Optional.empty());
    }

    /** Creates one without the options of {@link Plan}. */
    public Run(
        List<Stage> stages,
        int stage,
        Phase phase,
        Duration baked,
        int chosen,
        Optional<String> startedBy,
        Instant started,
        Optional<Instant> ended,
        Optional<String> reason) {
      this(stages, stage, phase, baked, chosen, startedBy, started, ended, reason, false, false);
    }
  }

  /**
   * What the chosen instances have reported. While a rollout is in progress, only {@link
   * Rollouts#get} has it. Property names require read permission on the changed layers, and on the
   * instances' reports or layers.
   *
   * @param waitingFor while it is in progress or still restarts instances: for people, such as "a
   *     report from shop-1"
   * @param evidence only from {@link Rollouts#get}: up to 100 entries, the applied ones last; 20
   *     once it has ended
   * @param unread the changed properties that no chosen instance has read
   * @param withoutEvidence the chosen instances whose library reports no evidence
   * @param stillRunning only from {@link Rollouts#get}: the instances that started with the change
   *     and still run, although it was rolled back
   * @param restartCandidates only from {@link Rollouts#get}, while a stage waits for another
   *     instance to start: those that match it and run without the change
   * @param awaitingRestart once it has completed: the instances of its layers that get the stored
   *     values only when they restart. In a list, an environment's earlier rollouts have only those
   *     that wait for their own changes
   * @param restarting whether it has ended, but the leader still restarts instances for it
   * @param unconfirmed only from {@link Rollouts#get}, once it has completed: how many instances
   *     have not reported yet that they have applied its revision
   */
  public record Findings(
      Optional<String> waitingFor,
      List<Evidence> evidence,
      Names unread,
      Names withoutEvidence,
      Names stillRunning,
      Names restartCandidates,
      Names awaitingRestart,
      boolean restarting,
      int unconfirmed) {
    /** Those of a draft, and all that a store of an earlier release returns. */
    public static final Findings NONE =
        new Findings(Optional.empty(), List.of(), Names.NONE, Names.NONE, Names.NONE);

    /** Creates one without restarts after its end. */
    public Findings(
        Optional<String> waitingFor,
        List<Evidence> evidence,
        Names unread,
        Names withoutEvidence,
        Names stillRunning,
        Names restartCandidates) {
      this(
          waitingFor,
          evidence,
          unread,
          withoutEvidence,
          stillRunning,
          restartCandidates,
          Names.NONE,
          false,
          0);
    }

    /** Creates one without candidates for a restart. */
    public Findings(
        Optional<String> waitingFor,
        List<Evidence> evidence,
        Names unread,
        Names withoutEvidence,
        Names stillRunning) {
      this(waitingFor, evidence, unread, withoutEvidence, stillRunning, Names.NONE);
    }
  }

  /**
   * The chosen instances that report one state for a changed property.
   *
   * @param state {@code applied}, {@code startup}, {@code build-time}, {@code overridden}, {@code
   *     rejected} or {@code unread}; a later release may add some
   * @param detail from the first instance, such as the source that overrides the property
   */
  public record Evidence(String property, String state, String detail, Names instances) {}

  /** How many there are, and the first few. */
  public record Names(int count, List<String> names) {
    /** The count 0. */
    public static final Names NONE = new Names(0, List.of());
  }

  /**
   * A running instance; each label is {@code name=value}.
   *
   * @param id changes with each start; empty if it takes no part in rollouts, and from a store of
   *     an earlier release
   */
  public record Instance(
      String name,
      String application,
      List<String> labels,
      long revision,
      Health health,
      Optional<String> failure,
      Optional<String> id) {
    /** Creates one without an ID. */
    public Instance(
        String name,
        String application,
        List<String> labels,
        long revision,
        Health health,
        Optional<String> failure) {
      this(name, application, labels, revision, health, failure, Optional.empty());
    }
  }
}
