package io.holdfast.server.configuration.change.machine;

/**
 * The progress of the restart of one instance, called a turn. It is stored with the rollout.
 *
 * @param number a counter that is increased whenever a new wait begins; the leader then resets its
 *     timeout
 * @param check the number of the latest readiness check
 * @param group the application and layers whose instances are checked for readiness
 * @param exit the latest request to exit
 * @param replacement the ID of the latest instance that started in place of one that exited
 * @param futile how many turns in a row have not advanced the rollout
 * @param restored whether the store was restored from a backup, and nobody has resumed the rollout
 *     since
 */
public record Turn(
    Phase phase,
    int number,
    int check,
    String group,
    Exit exit,
    String replacement,
    int futile,
    boolean restored) {
  public static final Turn NONE =
      new Turn(Phase.IDLE, 0, 0, "", new Exit("", "", "", 0, 0, false), "", 0, false);

  /** The phases of restarting one instance, which goes from IDLE to CHECKING to REPLACING. */
  public enum Phase {
    /**
     * The rollout waits for other rollouts to finish restarting the same instances; see {@link
     * RestartQueue}.
     */
    QUEUED,
    IDLE,
    /** The instances with the same application and profiles are asked whether they are ready. */
    CHECKING,
    /** An instance was asked to exit, and has no ready replacement yet. */
    REPLACING,
    /** The rollout has ended, and restarts no more instances. */
    ENDED
  }

  /**
   * The leader's request that an application instance exit, so that it is restarted.
   *
   * @param instance the instance's ID
   * @param name the instance's name, for messages
   * @param consent the token from the instance's answer to the readiness check, which the request
   *     must quote
   * @param check the sequence number of the readiness check that preceded the request
   * @param groupSize how many instances had the same application and profiles at that time
   * @param repeated whether the instance is itself a replacement that has not become ready
   */
  public record Exit(
      String instance, String name, String consent, int check, int groupSize, boolean repeated) {
    Exit declined() {
      return new Exit("", name, "", check, groupSize, repeated);
    }
  }

  public Turn withRestored(boolean now) {
    return new Turn(phase, number, check, group, exit, replacement, futile, now);
  }

  public Turn queued() {
    return entering(Phase.QUEUED, group, exit);
  }

  public Turn ended() {
    return entering(Phase.ENDED, group, exit);
  }

  Turn entering(Phase next, String newGroup, Exit newExit) {
    return new Turn(next, number + 1, check, newGroup, newExit, replacement, futile, restored);
  }

  Turn withNextCheck() {
    return new Turn(phase, number, check + 1, group, exit, replacement, futile, restored);
  }

  Turn idle(String newReplacement, int newFutile) {
    return new Turn(Phase.IDLE, number + 1, check, "", exit, newReplacement, newFutile, restored);
  }
}
