package io.holdfast.server.cli.application;

import io.grpc.MethodDescriptor;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.StoreOptions;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Calls the gRPC services behind {@code holdfast application}, for which the driver has no API, and
 * reports the warnings and refusals that they return.
 */
final class ApplicationCalls {
  /**
   * The multiplier of the command timeout for creating or deleting an application. That is a single
   * request, but the server makes many writes for it, and each may be slow.
   */
  private static final int STEPS_FACTOR = 24;

  private ApplicationCalls() {}

  static <Q, A> A read(Connection store, MethodDescriptor<Q, A> method, Q request) {
    return explained(() -> store.unwrap(ProtocolCalls.class).read(nameOf(method), method, request));
  }

  static <Q, A> A change(Connection store, MethodDescriptor<Q, A> method, Q request) {
    return explained(
        () -> store.unwrap(ProtocolCalls.class).change(nameOf(method), method, request));
  }

  /**
   * Returns the connection settings with a longer timeout, for a request that makes many writes,
   * such as creating an application.
   */
  static Access patient(Access access) {
    return access.withCommandTimeout(access.commandTimeout().multipliedBy(STEPS_FACTOR));
  }

  private static String nameOf(MethodDescriptor<?, ?> method) {
    return "applications." + method.getBareMethodName();
  }

  private static <A> A explained(Supplier<A> call) {
    try {
      return call.get();
    } catch (HoldfastException failed) {
      if (failed.reason() == ErrorReason.APPROVAL_REQUIRED) {
        throw new CommandFailure(
            ExitCodes.REFUSED,
            failed.summary(),
            "Any change to the values requires a new approval.");
      } else if (failed.errorState() == ErrorState.WRONG_STATE) {
        throw new CommandFailure(ExitCodes.FAILED, failed.summary(), "");
      } else if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
        throw failed;
      }
      throw new CommandFailure(
              ExitCodes.FAILED,
              "the store does not support this command: it is etcd, or a member runs an earlier"
                  + " release of Holdfast",
              "Upgrade all members, or use the command line of their release.")
          .unchanged();
    }
  }

  /** Fails the command if any of the server's findings is a refusal rather than a warning. */
  static void requireNone(List<ApplicationFinding> findings) {
    for (ApplicationFinding one : findings) {
      if (one.getRefusal()) {
        String option =
            switch (one.getKind()) {
              case ENCRYPTION -> " To do without, add --no-encryption.";
              case NOT_FOUND -> " See holdfast application list.";
              default -> "";
            };
        throw new CommandFailure(
                one.getKind() == ApplicationFinding.Kind.INVALID
                    ? ExitCodes.USAGE
                    : ExitCodes.FAILED,
                TerminalText.line(one.getMessage()),
                TerminalText.line(one.getRemedy() + option).strip())
            .unchanged();
      }
    }
  }

  static void warn(List<ApplicationFinding> findings, StoreOptions output) {
    findings.stream()
        .filter(one -> !one.getRefusal())
        .map(one -> one.getMessage() + (one.getRemedy().isEmpty() ? "" : ". " + one.getRemedy()))
        .forEach(text -> output.complain(TerminalText.line("warning: " + text)));
  }

  /** Joins texts into lines that are safe for a terminal. */
  static String lines(List<String> texts) {
    return texts.stream().map(text -> TerminalText.line(text) + "\n").collect(Collectors.joining());
  }
}
