package io.holdfast.server.member;

import java.io.IOException;

/** A copy of the store's values that a feature keeps in the data directory while it works. */
@FunctionalInterface
public interface TemporaryCopy {
  /**
   * Aborts that work and deletes the copy, also one that a killed process has left. Later copies
   * have no value that the store has removed by now. Blocks until the copy is gone.
   */
  void erase() throws IOException;
}
