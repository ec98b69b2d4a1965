package io.holdfast.server.cli.access;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs the requests that a command can do without if the user lacks the permission. */
public final class Denial {
  private Denial() {}

  /** Returns the result of a call; empty if permission is denied. */
  public static <T> Optional<T> toEmpty(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (HoldfastException failed) {
      if (failed.errorState() != ErrorState.PERMISSION_DENIED) {
        throw failed;
      }
      return Optional.empty();
    }
  }
}
