package io.holdfast.config.core;

import io.holdfast.driver.KeyValue;
import io.holdfast.formats.saved.StartRecord.Verdict;
import java.io.IOException;
import java.util.List;

/** Where one attempt to start is recorded. All calls block. */
interface StartJournal {
  /** A verdict other than to wait, and the keys to start with. */
  record Choice(Verdict verdict, long revision, List<KeyValue> keys) {}

  Choice begin() throws IOException, InterruptedException;

  /** Shows neighbors that the attempt with the current values has not failed. */
  default void starting() {}

  /** Records that the attempt with the current values has succeeded. */
  void started() throws IOException;

  /** Records that the attempt with the last good values has succeeded. */
  default void fellBack(List<String> properties) {}

  /** Records that the program has ended by itself, and so is a job. */
  void ended() throws IOException;

  /** Records a start without an attempt, some or all of whose values are stored at the revision. */
  default void confirm(long revision, boolean allValues) {}
}
