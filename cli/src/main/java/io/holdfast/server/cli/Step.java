package io.holdfast.server.cli;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Operation;
import io.holdfast.driver.OperationResult;

/** A command that can also be a line of a transaction. */
interface Step {
  /** What it asks of the store. */
  Operation operation();

  /** Prints the warnings about what it has written, on standard error. */
  default void warn(Connection store) {}

  /**
   * Shows what came of it, for people.
   *
   * @param result the answer to {@link #operation()}
   */
  void print(OperationResult result, Output output);
}
