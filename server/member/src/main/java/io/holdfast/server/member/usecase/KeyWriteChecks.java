package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.apply.RequestRules;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The built-in checks of puts, deletes and transactions: request validity, permissions, and the
 * limit on large writes in flight.
 */
record KeyWriteChecks(Replica replica) {
  CompletionStage<Response<CommandResult>> admit(WriteRequest write, WriteCheck.Next next) {
    Command command = write.command();
    if (command instanceof Command.Put put) {
      RequestRules.checkPut(put);
    } else if (command instanceof Command.DeleteRange delete) {
      RequestRules.checkDeleteRange(delete);
    } else if (command instanceof Command.Txn txn && !write.requester().has(Exemption.LARGE)) {
      RequestRules.checkTxn(txn, replica.context().config().maxTxnOps());
    } else if (!(command instanceof Command.Txn || command instanceof Command.Compact)) {
      return next.proceed(write);
    }
    // Check for corrupt data before waiting to catch up with the leader. A member with corrupt data
    // has left the cluster, and would wait in vain.
    replica.damage().check();
    if (write.preview().filter(preview -> preview.hasRefusal(Kind.PERMISSION)).isPresent()) {
      return next.proceed(write);
    }
    return replica.commands().gate().pass(() -> authorizeOrConfirmDenial(write, next));
  }

  /**
   * Authorizes a write. A denial is final only after this member has caught up, because access may
   * just have been granted through another member.
   */
  private CompletionStage<Response<CommandResult>> authorizeOrConfirmDenial(
      WriteRequest write, WriteCheck.Next next) {
    try {
      return authorize(write, next);
    } catch (StoreException refusal) {
      // An anonymous request that the guest role does not allow fails with USER_NAME_IS_EMPTY.
      return refusal.error() == EtcdError.PERMISSION_DENIED
              || refusal.error() == EtcdError.USER_NAME_IS_EMPTY
          ? replica.reads().confirm().thenCompose(index -> authorize(write, next))
          : CompletableFuture.failedStage(refusal);
    }
  }

  /** Checks the caller's permissions. They are checked again when the command is applied. */
  private CompletionStage<Response<CommandResult>> authorize(
      WriteRequest write, WriteCheck.Next next) {
    PermissionGate.check(replica.context().applier().auth(), write.caller(), write.command());
    replica.damage().check();
    return next.proceed(write);
  }

  CompletionStage<Response<CommandResult>> pace(WriteRequest write, WriteCheck.Next next) {
    if (!(write.command() instanceof Operation operation)) {
      return next.proceed(write);
    }
    // Checking a large write can take long, and it must not be written after its client has timed
    // out.
    Supplier<CompletionStage<Response<CommandResult>>> rest =
        () ->
            write.requester().gone().getAsBoolean()
                ? CompletableFuture.failedStage(EtcdError.REQUEST_CANCELED.asException())
                : next.proceed(write);
    if (write.requester().has(Exemption.URGENT)) {
      return rest.get();
    }
    long bytes = WriteCost.requestBytes(operation);
    if (!WriteCost.dependsOnStore(operation)) {
      return replica.window().run(bytes, write::isGone, rest);
    }
    return replica
        .reads()
        .read(false, write.memory(), (store, meter) -> WriteCost.estimate(operation, store, meter))
        .thenCompose(work -> replica.window().run(bytes + work, write::isGone, rest));
  }
}
