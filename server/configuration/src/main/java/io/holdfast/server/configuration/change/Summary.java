package io.holdfast.server.configuration.change;

import io.holdfast.formats.layers.Reach;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fields of a rollout's record that are needed to find, count and expire it without reading it.
 *
 * @param reviewed whether its latest run had an approval
 */
public record Summary(
    String name,
    long modRevision,
    String draftId,
    Purpose purpose,
    String target,
    List<String> reached,
    List<String> users,
    String scope,
    Identity author,
    long bytes,
    long dueMillis,
    Rollout.State state,
    boolean paused,
    boolean restart,
    boolean restarting,
    boolean reviewed,
    boolean revertWithRestarts,
    long updatedMillis,
    long startedMillis) {
  public static final Comparator<Summary> NEWEST_FIRST =
      Comparator.comparingLong(Summary::modRevision)
          .thenComparingLong(Summary::updatedMillis)
          .reversed();

  /**
   * Summarizes a rollout's record. Repeated strings, such as the target, are interned to save
   * memory.
   */
  public static Summary of(RolloutReader.Stored stored) {
    Rollout one = stored.rollout();
    return new Summary(
        one.name(),
        stored.modRevision(),
        one.draft().id(),
        one.draft().purpose(),
        one.target().intern(),
        List.copyOf(one.draft().reached()),
        List.copyOf(one.draft().users()),
        one.scope().intern(),
        new Identity(one.draft().author().intern(), one.draft().authorSubject().intern()),
        one.draft().bytes(),
        one.draft().deadline().isPending() ? one.draft().deadline().dueMillis() : 0,
        one.state(),
        one.run().paused(),
        one.run().options().restart(),
        one.isRestarting(),
        !one.timeline().approversOfRun().isEmpty(),
        one.isRevertWithRestarts(),
        one.updatedMillis(),
        one.start().millis());
  }

  /**
   * Returns the applications that the rollout's changes can affect. A summary does not say which
   * profiles' layers are changed, so the result covers all profiles of the rollout's application.
   */
  public Reach reach() {
    return Reach.of(Stream.concat(reached.stream(), Stream.of(target)).toList()).usedBy(users);
  }

  /** Whether it is a temporary change that the leader has yet to undo. */
  public boolean hasDeadline() {
    return dueMillis != 0;
  }

  public boolean isActive() {
    return state == Rollout.State.ACTIVE;
  }

  /**
   * Whether the leader has work to do for the rollout, because it is in progress or still
   * restarting instances.
   */
  public boolean isDriven() {
    return isActive() || restarting;
  }

  public boolean hasEnded() {
    return state == Rollout.State.COMPLETED || state == Rollout.State.ROLLED_BACK;
  }

  public boolean restartOnly() {
    return purpose.kind() == Purpose.Kind.RESTART;
  }
}
