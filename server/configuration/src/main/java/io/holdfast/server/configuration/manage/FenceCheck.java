package io.holdfast.server.configuration.manage;

import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Enforces the {@link Fence} of a write's caller, whichever feature makes the write and whatever
 * its command is. A write of a superseded operation fails with APPLICATION_CONFLICT.
 */
public record FenceCheck(MemberContext member) {
  /** Refuses a superseded write before other checks act on it, such as by ending a rollout. */
  public CompletionStage<Response<CommandResult>> admit(WriteRequest write, WriteCheck.Next next) {
    Fence fence = write.requester().fence();
    if (!fence.equals(Fence.NONE)) {
      verify(fence);
    }
    return next.proceed(write);
  }

  /**
   * Adds the precondition with which all members refuse the write if it is superseded before it is
   * applied. A precondition does not outlast a compaction, so each write gets its own.
   */
  public CompletionStage<Response<CommandResult>> propose(
      WriteRequest write, WriteCheck.Next next) {
    Fence fence = write.requester().fence();
    if (fence.equals(Fence.NONE)) {
      return next.proceed(write);
    }
    long revision = verify(fence);
    List<KeyRange> keys = fence.keys().stream().map(KeyRange::single).toList();
    return next.proceed(write.onlyIf(Precondition.unchanged(keys, revision)))
        .exceptionallyCompose(
            failure -> {
              if (StoreErrors.is(failure, EtcdError.PRECONDITION_FAILED)) {
                verify(fence);
                if (revision < member.store().compactRevision()) {
                  return propose(write, next);
                }
              }
              return CompletableFuture.failedStage(failure);
            });
  }

  /** Returns this member's current revision, and throws unless the fence holds at it. */
  private long verify(Fence fence) {
    return PinnedView.retrying(
        () -> {
          PinnedView store = PinnedView.of(member.store());
          if (!Lifecycle.untilChanged(store, fence.keys()).equals(fence)) {
            throw new StoreException(
                EtcdError.APPLICATION_CONFLICT,
                "another request has changed or deleted it meanwhile, so this one has stopped;"
                    + " see what remains to do with holdfast application describe");
          }
          return store.revision();
        });
  }
}
