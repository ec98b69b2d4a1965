package io.holdfast.server.backup;

import io.holdfast.server.backupfile.archive.Position;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.node.port.SnapshotContent;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A consistent view of the state between two log entries, for a worker thread to read. */
record PinnedState(
    SnapshotContent content, MvccStore store, Position position, long compactRevision)
    implements AutoCloseable {
  /**
   * Waits until this member has applied everything that the cluster has committed so far, and
   * returns a consistent view of its state at that point.
   *
   * @param onLoop called with the view's log position on the Raft loop, before the next log entry
   *     is applied
   */
  static PinnedState take(MemberContext member, Consumer<Position> onLoop) throws IOException {
    CompletableFuture<PinnedState> answer = new CompletableFuture<>();
    long askedNanos = member.nanoTime();
    member
        .node()
        .readIndex()
        .whenComplete(
            (index, failure) -> {
              if (failure == null) {
                member.node().execute(() -> pin(member, askedNanos, onLoop, answer));
              } else {
                answer.completeExceptionally(failure);
              }
            });
    try {
      return member.environment().await(answer, member.requestTimeoutNanos());
    } catch (CompletionException e) {
      throw new IOException("this member is not in sync with a leader", e);
    }
  }

  private static void pin(
      MemberContext member,
      long askedNanos,
      Consumer<Position> onLoop,
      CompletableFuture<PinnedState> answer) {
    long millis = member.environment().wallMillis();
    if (member.nanoTime() - askedNanos >= LeaderContact.delayNanosMax(member)) {
      // Too much time has passed since this state was requested. The cluster may have committed
      // more, so the state must not get the current time as its timestamp.
      answer.completeExceptionally(new TimeoutException());
      return;
    }
    SnapshotContent content = member.applier().openSnapshot(member.applier().confState());
    MvccStore store = member.store();
    Position position = new Position(content.metadata().index(), store.currentRevision(), millis);
    onLoop.accept(position);
    if (!answer.complete(new PinnedState(content, store, position, store.compactRevision()))) {
      content.close();
    }
  }

  @Override
  public void close() {
    content.close();
  }
}
