package io.holdfast.server.configuration.check;

import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.Optional;

/**
 * Runs a piece of a schema check and catches an exceeded size or work limit, so that the rest of
 * the check can continue.
 */
final class Limit {
  private Limit() {}

  /**
   * Runs {@code part}, a piece of a schema check. Returns the error message if it was aborted for
   * exceeding a size or work limit, and empty if it completed.
   */
  static Optional<String> attempt(Runnable part) {
    return attempt(Long.MAX_VALUE, part);
  }

  /**
   * Runs the code with at most {@code stepsMax} units of work, as {@link WorkMeter} counts them,
   * and returns the error message if it exceeds a limit.
   */
  static Optional<String> attempt(long stepsMax, Runnable part) {
    try {
      return WorkMeter.part(
          stepsMax,
          () -> {
            part.run();
            return Optional.empty();
          });
    } catch (WorkMeter.Exceeded tooLarge) {
      return message(EtcdError.TOO_LARGE_TO_PROCESS);
    } catch (StoreException refusal) {
      if (refusal.error() != EtcdError.TOO_LARGE_FOR_SCHEMA_CHECK) {
        throw refusal;
      }
      return message(refusal.error());
    }
  }

  private static Optional<String> message(EtcdError error) {
    return Optional.of(error.summary());
  }
}
