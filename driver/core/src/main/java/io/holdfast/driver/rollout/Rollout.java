package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A draft and the state of its publication. Only {@link Rollouts#get} fills in the instances, their
 * count and the conflicts.
 *
 * @param run the latest attempt to publish the draft; empty if it was never started
 * @param instances up to 1,000 running application instances; those that were selected to receive
 *     the change come first
 * @param instanceCount the number of application instances that read the changed keys
 * @param conflicts up to 100 keys that prevent the rollout from starting
 * @param events only from {@link Rollouts#get}: what has happened to it, the oldest first
 * @param actions only from {@link Rollouts#get}: what the user can do with it now, such as {@code
 *     approve} or {@code abort}
 */
public record Rollout(
    String name,
    State state,
    Content draft,
    Optional<Run> run,
    List<Instance> instances,
    int instanceCount,
    List<Bytes> conflicts,
    Findings findings,
    Status status,
    List<Event> events,
    Set<String> actions) {

  /**
   * The rollout's state for people. Only {@link Rollouts#get} and the lists include what the
   * instances run.
   *
   * @param label a few words, such as {@code completed, temporary}
   * @param summary one line, which changes only when the rollout progresses
   * @param remarks further lines, such as the names of the instances that wait for a restart
   * @param problems up to 10 changed properties that have not taken effect
   */
  public record Status(String label, String summary, List<String> remarks, List<String> problems) {}

  /**
   * Something that has happened to a draft.
   *
   * @param kind such as {@code approved} or {@code rolled-back}; a later release may add some
   * @param user empty if it was automatic, or without authentication
   * @param text for people, such as "paused by ann"
   */
  public record Event(String kind, Optional<String> user, Optional<Instant> time, String text) {}

  /** The lifecycle state of a rollout. */
  public enum State {
    DRAFT,
    RUNNING,
    PAUSED,
    COMPLETED,
    ROLLED_BACK;

    /**
     * Returns whether the rollout is in progress, so that some instances may be running with its
     * changes although they are not stored yet.
     */
    public boolean isActive() {
      return this == RUNNING || this == PAUSED;
    }
  }

  /**
   * What the current stage of a rollout waits for: instances to select ({@code CHOOSING}), their
   * reports of the change ({@code DELIVERING}), the end of the observation time ({@code BAKING}),
   * or their final readiness checks ({@code CONFIRMING}).
   */
  public enum Phase {
    NONE,
    CHOOSING,
    DELIVERING,
    BAKING,
    CONFIRMING
  }

  /** The status of the change on one instance. */
  public enum Health {
    /** The instance is not selected for a stage, and runs with the stored values. */
    WAITING,
    /**
     * The instance is selected, but has not reported the change yet. In a rollout that restarts
     * instances, this means that the instance is still starting.
     */
    PENDING,
    HEALTHY,
    /**
     * The instance runs with the change and is not ready, but was not ready before the change
     * either.
     */
    NOT_READY,
    FAILED,
    /**
     * The instance cannot be selected for a stage. It gets the change when the rollout completes
     * and writes the keys.
     */
    INELIGIBLE
  }

  /**
   * The metadata and approval status of a draft.
   *
   * @param id identifies this version of the draft, and changes when the draft is replaced. If the
   *     caller may approve the draft, and other writes have since changed what it would do, {@link
   *     Rollouts#get} appends a suffix to the ID
   * @param author empty without authentication
   * @param needsApproval whether it needs an approval before it can start
   * @param rejection present from a rejection until the next approval
   * @param deadline when the changes are undone; empty unless they are temporary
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
      Optional<Deadline> deadline) {}

  /** Who has rejected a draft, why and when. */
  public record Rejection(String user, String message, Instant time) {}

  /** Who has skipped a required approval, and why. The reason may be empty. */
  public record Skip(String user, String reason) {}

  /**
   * One stage of a rollout.
   *
   * @param selector the instances that get the change, such as {@code 1}, {@code 50%} or {@code
   *     zone=a}
   * @param bake how long they are observed before the next stage starts
   */
  public record Stage(String selector, Duration bake) {}

  /**
   * The latest attempt to publish the draft.
   *
   * @param stages the stages; empty if the draft was published at once
   * @param stage the index of the current or last stage, from 0
   * @param baked for how long the instances of the current stage have been observed
   * @param chosen the number of instances that the stages have selected so far
   * @param reason why it was rolled back, or who promoted it early
   * @param approvalSkipped who has started or promoted the rollout without a required approval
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
      Optional<Skip> approvalSkipped) {}

  /**
   * Summarizes how a rollout's change has affected the application instances that were selected to
   * receive it, according to their status reports. While the rollout is in progress, only {@link
   * Rollouts#get} fills this in. To see property names, the user needs read permission for the
   * changed keys, and also for the instances' reports or configuration.
   *
   * @param waitingFor a human-readable description of what the rollout waits for while it is in
   *     progress or still restarts instances, such as "a report from shop-1"
   * @param evidence the state of each changed property on the instances, with the state {@code
   *     applied} last. Only from {@link Rollouts#get}; up to 100 entries, or 20 once the rollout
   *     has ended
   * @param unread the changed properties that no selected instance has read
   * @param withoutEvidence the selected instances whose library does not report how it uses
   *     properties
   * @param stillRunning the instances that started with the change and still run, although it was
   *     rolled back
   * @param restartCandidates only from {@link Rollouts#get}, while a stage waits for another
   *     instance to start: the instances that match the stage and run without the change
   * @param awaitingRestart the instances that get a completed rollout's values only when they
   *     restart
   * @param restarting whether the rollout has ended, but the cluster's leader is still restarting
   *     application instances for it
   * @param unconfirmed how many instances have not reported yet that they have applied a completed
   *     rollout
   * @param revertedBy the name of the later rollout that has reverted this one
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
      int unconfirmed,
      Optional<String> revertedBy) {
    /** The findings when no instance has reported on a change, as for a draft. */
    public static final Findings NONE =
        new Findings(
            Optional.empty(),
            List.of(),
            Names.NONE,
            Names.NONE,
            Names.NONE,
            Names.NONE,
            Names.NONE,
            false,
            0,
            Optional.empty());
  }

  /**
   * One property that a rollout changes, and the instances that report the same state for it, for
   * example all those on which the new value is {@code overridden}.
   *
   * @param state {@code applied}, {@code startup}, {@code build-time}, {@code overridden}, {@code
   *     rejected} or {@code unread}; a later release may add some
   * @param detail the cause of the state as the first instance reports it, such as the source that
   *     overrides the property
   */
  public record Evidence(String property, String state, String detail, Names instances) {}

  /** A total count of items, and the names of the first few. */
  public record Names(int count, List<String> names) {
    /** The empty list of names, with a count of 0. */
    public static final Names NONE = new Names(0, List.of());
  }

  /**
   * A running application instance, and the status of the rollout's change on it.
   *
   * @param labels its labels, each as {@code name=value}
   * @param id changes each time the instance starts; empty if the instance takes no part in
   *     rollouts
   * @param label what it runs, in the server's words, such as {@code restart required}
   */
  public record Instance(
      String name,
      String application,
      List<String> labels,
      long revision,
      Health health,
      Optional<String> failure,
      Optional<String> id,
      String label) {}
}
