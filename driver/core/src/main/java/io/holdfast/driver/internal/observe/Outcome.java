package io.holdfast.driver.internal.observe;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.Failures;
import java.util.List;
import java.util.Locale;

/**
 * How a request ended.
 *
 * @param text {@code ok}, or the kind of failure in small letters, such as {@code timed_out}
 * @param code the five characters of the kind of failure; empty when there was none
 * @param endpoint the endpoint that was asked last, as far as it is known; empty otherwise
 */
record Outcome(String text, String code, String endpoint) {
  private static final String OK = "ok";

  /**
   * The outcome of a request.
   *
   * @param failure what it failed of, or null
   * @param endpoint who answered, or the one endpoint that there is; empty if neither is known
   */
  static Outcome of(Throwable failure, String endpoint) {
    if (failure == null) {
      return new Outcome(OK, "", endpoint);
    }
    if (Failures.cause(failure) instanceof HoldfastException known) {
      List<String> tried = known.endpoints();
      return new Outcome(
          text(known.errorState()),
          known.state(),
          tried.isEmpty() ? endpoint : tried.get(tried.size() - 1));
    }
    return new Outcome(text(ErrorState.SERVER_ERROR), ErrorState.SERVER_ERROR.code(), endpoint);
  }

  boolean isFailure() {
    return !code.isEmpty();
  }

  /** A kind of failure or reason as a tag, such as {@code connection_lost}. */
  static String text(Enum<?> reason) {
    return reason.name().toLowerCase(Locale.ROOT);
  }
}
