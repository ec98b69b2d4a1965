package io.holdfast.server.configuration.manage;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Response;
import java.util.concurrent.CompletionStage;

/**
 * Warns the client if a range deletion removes keys of a shared layer that other applications use.
 * Such a request has no preview that would show the effect on them.
 */
public record UsedLayerDeletions(MemberContext member) implements WriteCheck {
  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest request, Next next) {
    if (!(request.command() instanceof Command.DeleteRange delete)
        || delete.range().isSingle()
        || request.preview().isPresent()) {
      return next.proceed(request);
    }
    String start = Key.of(delete.range().start()).toString();
    // Reduce a profile's folder, such as config/db,prod/, to its base folder config/db/.
    String owners = start.replaceFirst(",[^/]*/?$", "/");
    if (!PinnedView.retrying(
        () -> new NamedLayers(PinnedView.of(member.store())).isAnyShared(owners))) {
      return next.proceed(request);
    }
    return next.proceed(request)
        .thenApply(
            done -> {
              if (done.body() instanceof CommandResult.DeleteRange result && result.deleted() > 0) {
                request
                    .requester()
                    .notes()
                    .accept(
                        "accepted, but the deleted keys are of a layer that is shared with other applications; holdfast activity shows how to undo that");
              }
              return done;
            });
  }
}
