package io.holdfast.server.cli;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.OperationResult;
import io.holdfast.server.cli.access.Output;
import java.util.Optional;

/**
 * A command that can also be a request in {@code holdfast txn}: {@code get}, {@code put} or {@code
 * del}.
 */
interface Step {
  /** Returns the operation to send to the store. */
  Operation operation();

  /** Returns the keys that the operation writes or deletes. */
  default Optional<KeyRange> written() {
    return Optional.empty();
  }

  /** Refuses the request if its effect is probably not what the user means. */
  default void check(Connection store) {}

  /** Prints warnings about what this command has written, on standard error. */
  default void warn(Connection store) {}

  /**
   * Prints the result in human-readable form.
   *
   * @param result the response to {@link #operation()}
   */
  void print(OperationResult result, Output output);
}
