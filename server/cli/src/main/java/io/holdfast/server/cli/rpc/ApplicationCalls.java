package io.holdfast.server.cli.rpc;

import io.grpc.MethodDescriptor;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls the gRPC services behind {@code holdfast application}, for which the driver has no API, and
 * reports the warnings and refusals that they return.
 */
public final class ApplicationCalls {
  /**
   * The multiplier of the command timeout for creating or deleting an application. That is a single
   * request, but the server makes many writes for it, and each may be slow.
   */
  private static final int STEPS_FACTOR = 24;

  private ApplicationCalls() {}

  public static <Q, A> A read(Connection store, MethodDescriptor<Q, A> method, Q request) {
    return explained(() -> store.unwrap(ProtocolCalls.class).read(nameOf(method), method, request));
  }

  public static <Q, A> A change(Connection store, MethodDescriptor<Q, A> method, Q request) {
    return explained(
        () -> store.unwrap(ProtocolCalls.class).change(nameOf(method), method, request));
  }

  /**
   * Returns the connection settings with a longer timeout, for a request that makes many writes,
   * such as creating an application.
   */
  public static Access patient(Access access) {
    return access.withCommandTimeout(access.commandTimeout().multipliedBy(STEPS_FACTOR));
  }

  private static String nameOf(MethodDescriptor<?, ?> method) {
    return "applications." + method.getBareMethodName();
  }

  static <A> A explained(Supplier<A> call) {
    try {
      return call.get();
    } catch (HoldfastException failed) {
      if (failed.errorState() == ErrorState.WRONG_STATE) {
        throw CommandFailure.failed(failed.summary(), "");
      } else if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
        throw failed;
      }
      throw CommandFailure.failed(
              "the store does not support this command, which etcd does not have",
              "Check that --endpoints names members of Holdfast.")
          .unchanged();
    }
  }

  /** Fails the command if any of the server's findings is a refusal rather than a warning. */
  public static void requireNone(List<ApplicationFinding> findings) {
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
                one.getMessage(),
                (one.getRemedy() + option).strip())
            .unchanged();
      }
    }
  }

  public static void warn(List<ApplicationFinding> findings, Consumer<String> notes) {
    findings.stream()
        .filter(one -> !one.getRefusal())
        .map(one -> one.getMessage() + (one.getRemedy().isEmpty() ? "" : ". " + one.getRemedy()))
        .forEach(text -> notes.accept("warning: " + text));
  }
}
