package io.holdfast.config.core;

import io.holdfast.driver.KeyValue;
import io.holdfast.formats.saved.StartRecord.Verdict;
import java.io.IOException;
import java.util.List;

/** Records one attempt of an application to start. All calls block. */
interface StartJournal {
  /**
   * The journal's decision on how to start, such as with the current values or the last good ones,
   * and the keys to start with. The verdict is never {@code WAIT}.
   */
  record Choice(Verdict verdict, long revision, List<KeyValue> keys) {}

  Choice begin() throws IOException, InterruptedException;

  /**
   * Tells other instances that this one is still starting with the current values, and has not
   * failed.
   */
  default void starting() {}

  /** Records that the application has started successfully with the current values. */
  void started() throws IOException;

  /**
   * Records that the application has started with the values of the last successful start. {@code
   * properties} are those that have changed since then.
   */
  default void fellBack(List<String> properties) {}

  /**
   * Records that the program has exited by itself. It then counts as a job, and always starts with
   * the current values.
   */
  void ended() throws IOException;

  /**
   * Records a successful start with values from a rollout or the local cache. {@link #begin} is not
   * called for such a start.
   *
   * @param revision a revision at which the store has those values
   * @param allValues true if the store has all of the start's values at that revision; false if it
   *     has only those that the rollout changed
   */
  default void confirm(long revision, boolean allValues) {}
}
