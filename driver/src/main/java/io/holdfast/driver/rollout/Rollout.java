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
    List<Bytes> conflicts) {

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
    /** It is chosen, and has not reported the change yet. */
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
   * @param id changes when the draft is replaced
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
      Optional<String> reason) {}

  /** A running instance; each label is {@code name=value}. */
  public record Instance(
      String name,
      String application,
      List<String> labels,
      long revision,
      Health health,
      Optional<String> failure) {}
}
