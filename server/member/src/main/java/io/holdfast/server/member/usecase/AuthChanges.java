package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.service.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Changes users, roles and permissions through Raft. A change that would be refused is not
 * proposed.
 */
public record AuthChanges(MemberContext member, CommandPath commands) {
  public CompletionStage<Response<Void>> make(Caller caller, Command command) {
    return commands.gate().pass(() -> checkAndExecute(caller, command));
  }

  private CompletionStage<Response<Void>> checkAndExecute(Caller caller, Command command) {
    try {
      PermissionGate.check(member.applier().auth(), caller, command);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    return commands.execute(caller, command, done -> null);
  }
}
