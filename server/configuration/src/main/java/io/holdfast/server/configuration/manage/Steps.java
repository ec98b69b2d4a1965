package io.holdfast.server.configuration.manage;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs the writes of a multi-write operation, such as creating an application, in order, and stops
 * at the first failure. They continue if the client disconnects, so that a timeout does not leave
 * the application half created. {@link FenceCheck} stops them once the requester's fence no longer
 * holds.
 */
public record Steps(AuthService auth) {
  /**
   * Throws if the client has gone before the first write. It may have repeated the operation
   * elsewhere while this member was frozen, and the plan would then be that of a later application.
   */
  public static void requireClient(Requester who) {
    if (who.gone().getAsBoolean()) {
      throw EtcdError.REQUEST_CANCELED.asException();
    }
  }

  /** Runs a transaction through all write checks. */
  static CompletionStage<CommandResult.Txn> write(
      ManageContext context, Requester who, List<Compare> conditions, List<Operation> operations) {
    return context
        .replica()
        .commands()
        .chain()
        .submit(new WriteRequest(who, new Command.Txn(conditions, operations, List.of())))
        .thenApply(done -> (CommandResult.Txn) done.body());
  }

  public CompletionStage<?> run(Requester who, List<ApplicationStep> steps) {
    CompletionStage<?> done = CompletableFuture.completedStage(null);
    for (ApplicationStep step : steps) {
      done = done.thenCompose(earlier -> run(who, current -> step.run(current).thenRun(() -> {})));
    }
    return done;
  }

  /** Runs one step whose result the next ones need. */
  public <T> CompletionStage<T> run(Requester who, Function<Requester, CompletionStage<T>> step) {
    return attempt(who, step, AuthService.AUTH_CHANGE_ATTEMPTS_MAX);
  }

  /**
   * Runs one write, and retries it if the auth revision is outdated. Each change of a user or role,
   * even by this operation, makes the store reject the writes in flight. That error never reaches
   * the caller, which would repeat the whole operation without its fence.
   */
  private <T> CompletionStage<T> attempt(
      Requester who, Function<Requester, CompletionStage<T>> step, int attemptsLeft) {
    Caller caller =
        who.caller() instanceof Caller.SignedIn known
            ? auth.renewed(known).orElseThrow(EtcdError.INVALID_AUTH_TOKEN::asException)
            : who.caller();
    Requester current =
        new Requester(caller, who.exemptions(), () -> false, caller, who.notes(), who.annotation());
    return CompletableFuture.completedStage(current)
        .thenCompose(step)
        .exceptionallyCompose(
            failure -> {
              if (!StoreErrors.is(failure, EtcdError.AUTH_REVISION_OLD)) {
                return CompletableFuture.failedStage(failure);
              }
              if (attemptsLeft == 1) {
                throw new StoreException(
                    EtcdError.APPLICATION_CONFLICT,
                    "other requests keep changing users or roles; repeat the request");
              }
              return attempt(who, step, attemptsLeft - 1);
            });
  }
}
