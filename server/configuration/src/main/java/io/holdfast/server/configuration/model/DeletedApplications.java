package io.holdfast.server.configuration.model;

import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.member.usecase.HiddenRevisions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Hides the earlier revisions of a deleted application's keys from the next users of its name. To
 * them, these keys are compacted up to the deletion, while all other keys keep their revisions.
 * Nothing is hidden from a caller who may read all applications under the same prefix.
 */
public record DeletedApplications(MemberContext member) implements HiddenRevisions, WriteCheck {
  @Override
  public long hiddenUntil(Caller caller, KeyRange range, long revision) {
    AuthState auth = member.applier().auth();
    if (revision <= 0 || auth.isUnrestricted(caller)) {
      return 0;
    }
    List<Key> later = new ArrayList<>();
    member
        .store()
        .keysChangedAfter(
            KeyRange.prefix(Lifecycle.GENERATIONS), revision, key -> later.add(Key.of(key)));
    return later.stream()
        .flatMap(key -> Lifecycle.applicationOf(Lifecycle.GENERATIONS, key).stream())
        .filter(deleted -> prefixesOf(deleted).map(KeyRange::prefix).anyMatch(range::overlaps))
        .filter(deleted -> !auth.allows(caller, KeyRange.prefix(deleted.root()), AccessKind.READ))
        .map(Lifecycle::generationOf)
        .mapToLong(
            key ->
                PinnedView.retrying(
                    () -> Lifecycle.modRevision(PinnedView.of(member.store()), key)))
        .max()
        .orElse(0);
  }

  private static Stream<String> prefixesOf(ApplicationKeys application) {
    return Stream.concat(
        application.ownPrefixes().stream().flatMap(own -> Stream.of(own, SchemaKey.PREFIX + own)),
        Stream.of(
            ReportKey.prefixOf(application.application()),
            Assignment.PREFIX + application.readers(),
            new CoordinationKeys(application.root(), application.application()).own()));
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    if (write.command() instanceof Command.Txn txn) {
      check(write.caller(), txn);
    }
    return next.proceed(write);
  }
}
