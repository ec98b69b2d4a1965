package io.holdfast.server.configuration.manage;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Refuses new values for an application that is being deleted, because they would be lost. */
public record UnfinishedDeletions(MemberContext member) implements WriteCheck {
  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    if (write.command() instanceof Operation operation) {
      List<ApplicationKeys> deleted =
          PinnedView.retrying(() -> Lifecycle.beingDeleted(PinnedView.of(member.store())));
      for (ApplicationKeys application : deleted) {
        if (putsInto(operation, application)) {
          Findings findings = new Findings();
          Deletion.reportUnfinished(application, true, findings);
          findings.requireNone();
        }
      }
    }
    return next.proceed(write);
  }

  private static boolean putsInto(Operation operation, ApplicationKeys application) {
    if (operation instanceof Command.Txn txn) {
      return Stream.concat(txn.success().stream(), txn.failure().stream())
          .anyMatch(inner -> putsInto(inner, application));
    }
    return operation instanceof Command.Put put && application.isOwn(put.key().toString());
  }
}
