package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.RoleDependents;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Refuses to delete a role that has {@link RoleDependents}, with ROLE_IS_IN_USE. */
record RoleDeletionCheck(MemberContext member, ReadPath reads, List<RoleDependents> sources)
    implements WriteCheck {
  private static final int NAMED_MAX = 5;

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    if (!(write.command() instanceof Command.RoleDelete delete)) {
      return next.proceed(write);
    }
    return reads
        .read(true, true, store -> dependentsOf(delete.name()))
        .thenCompose(
            dependents -> {
              if (!dependents.isEmpty()) {
                throw new StoreException(EtcdError.ROLE_IS_IN_USE, describe(dependents));
              }
              return next.proceed(write);
            });
  }

  private List<String> dependentsOf(String role) {
    return member.applier().auth().roles().containsKey(role)
        ? sources.stream().flatMap(source -> source.of(role).stream()).toList()
        : List.of();
  }

  private static String describe(List<String> dependents) {
    int named = Math.min(NAMED_MAX, dependents.size());
    return "first change or remove what names it: "
        + String.join(", ", dependents.subList(0, named))
        + (named < dependents.size() ? ", and " + (dependents.size() - named) + " more" : "");
  }
}
