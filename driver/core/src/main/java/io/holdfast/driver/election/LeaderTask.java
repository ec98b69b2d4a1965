package io.holdfast.driver.election;

/** The work that an application does while it is the leader. */
@FunctionalInterface
public interface LeaderTask {
  /**
   * Called on a dedicated thread when leadership begins; may block. Leadership ends when this
   * method returns or throws. If it is lost earlier, {@link Term#isLeading()} becomes false, the
   * thread is interrupted, and this method must return promptly. Calls never overlap.
   *
   * @throws Exception on failure; it is logged, and the candidate campaigns again after a delay
   */
  void lead(Term term) throws Exception;
}
