package io.holdfast.driver.internal;

import io.grpc.Status;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import java.net.SocketTimeoutException;
import java.util.List;

/** Puts the statuses of the protocol into words, as the driver's errors. */
final class Errors {
  private Errors() {}

  /** The failure of one request at one endpoint. */
  static HoldfastException of(Status status, List<String> endpoints, boolean outcomeUnknown) {
    ErrorState state = Failure.of(status).state();
    if (outcomeUnknown && state == ErrorState.CONNECTION_LOST) {
      state = ErrorState.OUTCOME_UNKNOWN;
    }
    String description = describe(status);
    String doubt = outcomeUnknown ? "; the write may or may not have been executed" : "";
    return new HoldfastException(
        state,
        reason(status),
        description
            + (endpoints.isEmpty() ? "" : " (at " + String.join(", ", endpoints) + ")")
            + doubt,
        Failure.of(status).summary(description) + doubt,
        status.getCode().name(),
        endpoints,
        0,
        outcomeUnknown,
        status.getCause());
  }

  static ErrorReason reason(Status status) {
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketTimeoutException) {
        return ErrorReason.SLOW_RESPONSE;
      }
    }
    return Failure.of(status).reason();
  }

  /** A status in words, with the reason that the transport hides in its causes. */
  static String describe(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "timed out";
    }
    Throwable deepest = status.getCause();
    while (deepest != null && deepest.getCause() != null) {
      deepest = deepest.getCause();
    }
    if (deepest != null && deepest.getMessage() != null) {
      return deepest.getMessage();
    }
    String text = status.getDescription() == null ? "" : status.getDescription();
    String advice = Failure.of(status).advice();
    return (text.isEmpty() ? status.getCode().name() : Failure.of(status).serversPart(text))
        + (advice.isEmpty() ? "" : ": " + advice);
  }

  /** Adds the range to the message of a denied read; other failures stay as they are. */
  static HoldfastException naming(KeyRange range, HoldfastException failure) {
    if (failure.errorState() != ErrorState.PERMISSION_DENIED) {
      return failure;
    }
    String keys = range.isSingle() ? "the key " : "the range that starts at ";
    return new HoldfastException(
        failure.errorState(),
        "cannot read "
            + (range.equals(KeyRange.prefix(range.key())) ? "the prefix " : keys)
            + "`"
            + range.key()
            + "`: "
            + failure.getMessage(),
        failure.status(),
        failure.endpoints(),
        0,
        false,
        failure);
  }

  /** Whether a watch that has failed like this would fail again, whatever member it tried. */
  static boolean isPermanent(ErrorState state) {
    return switch (state) {
      case PERMISSION_DENIED, NOT_SUPPORTED, INVALID_ARGUMENT, PROTOCOL_VIOLATION -> true;
      default -> false;
    };
  }
}
