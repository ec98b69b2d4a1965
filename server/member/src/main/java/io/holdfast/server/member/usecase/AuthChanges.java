package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.service.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Changes users, roles and permissions through Raft. A change that would be refused is not
 * proposed.
 */
public record AuthChanges(MemberContext member, CommandPath commands) {
  /** Matches a name that would look like another one, such as {@code "ann "}. */
  private static final Pattern PADDED =
      Pattern.compile("^[\\p{Z}\\p{Cc}\\p{Cf}]|[\\p{Z}\\p{Cc}\\p{Cf}]\\z");

  public CompletionStage<Response<Void>> make(Caller caller, Command command) {
    return commands.gate().pass(() -> checkAndExecute(caller, command));
  }

  private CompletionStage<Response<Void>> checkAndExecute(Caller caller, Command command) {
    try {
      PermissionGate.check(member.applier().auth(), caller, command);
      if (newName(command).filter(PADDED.asPredicate()).isPresent()) {
        throw EtcdError.PADDED_NAME.asException();
      }
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    return commands.execute(caller, command, done -> null);
  }

  /** Returns the name of the user, role or tenant that a command creates. */
  private Optional<String> newName(Command command) {
    if (command instanceof Command.UserAdd add) {
      return Optional.of(add.name());
    } else if (command instanceof Command.RoleAdd add) {
      return Optional.of(add.name());
    } else if (command instanceof Command.TenantSet set) {
      return Optional.of(set.tenant().name())
          .filter(name -> !member.applier().auth().tenants().byName().containsKey(name));
    }
    return Optional.empty();
  }
}
