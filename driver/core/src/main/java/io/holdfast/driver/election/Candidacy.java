package io.holdfast.driver.election;

/** A candidate that campaigns repeatedly until it is closed. Thread-safe. */
public interface Candidacy extends AutoCloseable {
  /** Returns whether this candidate is currently the leader. */
  boolean isLeading();

  /**
   * Withdraws the candidate. Notifies and interrupts a running task, and waits for it to return;
   * only then can the next leader take over. Does not wait on a callback thread or inside the task,
   * and stops waiting if the calling thread is interrupted.
   */
  @Override
  void close();
}
