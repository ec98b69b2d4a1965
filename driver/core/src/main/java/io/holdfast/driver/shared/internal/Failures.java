package io.holdfast.driver.shared.internal;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Helpers that unwrap and convert the failures of asynchronous stages. */
public final class Failures {
  private Failures() {}

  /** Returns the cause inside any {@code CompletionException} wrappers, or null for null. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Unwraps a failure, and converts it to a {@link HoldfastException} unless it is one. */
  public static HoldfastException known(Throwable failure) {
    Throwable cause = cause(failure);
    return cause instanceof HoldfastException known
        ? known
        : new HoldfastException(
            ErrorState.SERVER_ERROR, "the driver failed: " + cause, "", List.of(), 0, false, cause);
  }

  /** Unwraps a failure for rethrowing, with the stack trace of the waiting thread. */
  public static HoldfastException thrown(Throwable failure) {
    return cause(failure) instanceof HoldfastException known
        ? with(known, known.getMessage(), known.outcomeUnknown())
        : known(failure);
  }

  /**
   * Converts a failure to a {@link HoldfastException}. For a permission error, the message also
   * names the keys that were denied, and says how to get access to them.
   *
   * @param keys the key or key prefix that the failed request used
   */
  public static HoldfastException naming(String keys, Throwable failure) {
    HoldfastException known = known(failure);
    return known.errorState() == ErrorState.PERMISSION_DENIED
        ? with(
            known, "cannot use `" + keys + "`: " + known.getMessage() + "; " + remedy(keys), false)
        : known;
  }

  private static String remedy(String keys) {
    return CoordinationKeys.contains(keys)
        ? "as root, repeat `holdfast application create`, or run `holdfast role grant-application`"
            + " with --as coordinator and this profile"
        : "grant the user's role access to these keys";
  }

  /** Copies an exception with a new message and the current thread's stack trace. */
  public static HoldfastException with(
      HoldfastException known, String message, boolean outcomeUnknown) {
    return new HoldfastException(
        known.errorState(),
        message,
        known.status(),
        known.endpoints(),
        known.revision().orElse(0),
        outcomeUnknown,
        known);
  }
}
