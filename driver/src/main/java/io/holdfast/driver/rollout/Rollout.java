package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.shared.internal.ExtendedList;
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
      Optional<Rejection> rejection) {
    /** Creates one with its {@link #deadline}. */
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
        Optional<Rejection> rejection,
        Optional<Deadline> deadline) {
      this(
          id,
          target,
          message,
          author,
          created,
          keys,
          deadline.map(one -> ExtendedList.of(layers, one)).orElse(layers),
          approver,
          needsApproval,
          rejection);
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

    /** Returns the deadline of a temporary change. It is not part of {@code equals}. */
    public Optional<Deadline> deadline() {
      return ExtendedList.extensionOf(layers, Deadline.class);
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
      boolean requireTried) {
    /** Creates one with {@link #approvalSkipped}. */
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
        boolean requireTried,
        Optional<Skip> approvalSkipped) {
      this(
          approvalSkipped.map(one -> ExtendedList.of(stages, one)).orElse(stages),
          stage,
          phase,
          baked,
          chosen,
          startedBy,
          started,
          ended,
          reason,
          restart,
          requireTried);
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

    /**
     * Returns who has started or promoted it without a required approval. It is not part of {@code
     * equals}.
     */
    public Optional<Skip> approvalSkipped() {
      return ExtendedList.extensionOf(stages, Skip.class);
    }
  }

  /**
   * What the chosen instances have reported. While a rollout is in progress, only {@link
   * Rollouts#get} has it. Property names require read permission on the changed layers, and on the
   * instances' reports or layers. Only the components are part of {@code equals}.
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
   */
  public record Findings(
      Optional<String> waitingFor,
      List<Evidence> evidence,
      Names unread,
      Names withoutEvidence,
      Names stillRunning,
      Names restartCandidates) {
    private record AfterEnd(
        Names awaitingRestart, boolean restarting, int unconfirmed, Optional<String> revertedBy) {}

    /** Those of a draft, and all that a store of an earlier release returns. */
    public static final Findings NONE =
        new Findings(Optional.empty(), List.of(), Names.NONE, Names.NONE, Names.NONE);

    /**
     * Creates one with {@link #awaitingRestart}, {@link #restarting}, {@link #unconfirmed} and
     * {@link #revertedBy}.
     */
    public Findings(
        Optional<String> waitingFor,
        List<Evidence> evidence,
        Names unread,
        Names withoutEvidence,
        Names stillRunning,
        Names restartCandidates,
        Names awaitingRestart,
        boolean restarting,
        int unconfirmed,
        Optional<String> revertedBy) {
      this(
          waitingFor,
          ExtendedList.of(
              evidence, new AfterEnd(awaitingRestart, restarting, unconfirmed, revertedBy)),
          unread,
          withoutEvidence,
          stillRunning,
          restartCandidates);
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

    /**
     * Returns the instances of a completed rollout's layers that get the stored values only when
     * they restart. In a list, an environment's earlier rollouts have only those that wait for
     * their own changes.
     */
    public Names awaitingRestart() {
      return afterEnd().awaitingRestart();
    }

    /** Returns whether the rollout has ended, but the leader still restarts instances for it. */
    public boolean restarting() {
      return afterEnd().restarting();
    }

    /**
     * Returns how many instances have not reported yet that they have applied a completed rollout.
     * Only {@link Rollouts#get} counts them.
     */
    public int unconfirmed() {
      return afterEnd().unconfirmed();
    }

    /**
     * Returns the name of the revert that has undone the rollout. Only {@link Rollouts#get} has it.
     */
    public Optional<String> revertedBy() {
      return afterEnd().revertedBy();
    }

    private AfterEnd afterEnd() {
      return ExtendedList.extensionOf(evidence, AfterEnd.class)
          .orElseGet(() -> new AfterEnd(Names.NONE, false, 0, Optional.empty()));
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
