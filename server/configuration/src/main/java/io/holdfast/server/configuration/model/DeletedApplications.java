package io.holdfast.server.member.usecase;

import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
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
public record DeletedApplications(MemberContext member) implements WriteCheck {
  /**
   * Returns the oldest revision at which a caller may read a range if that is later than {@code
   * revision}, and otherwise 0. Check the caller's permissions first: a member that knows a new
   * permission also knows the deletions before it.
   */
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

  /** Throws COMPACTED if an operation reads a revision that is hidden from the caller. */
  void check(Caller caller, Operation operation) {
    if (operation instanceof Operation.Range read
        && hiddenUntil(caller, read.query().range(), read.query().revision()) > 0) {
      throw EtcdError.COMPACTED.asException();
    } else if (operation instanceof Command.Txn txn) {
      txn.success().forEach(inner -> check(caller, inner));
      txn.failure().forEach(inner -> check(caller, inner));
    }
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest write, Next next) {
    if (write.command() instanceof Command.Txn txn) {
      check(write.caller(), txn);
    }
    return next.proceed(write);
  }
}
