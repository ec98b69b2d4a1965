package io.holdfast.server.member;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.raft.log.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Pauses a member when a write can be read, but its batch has not ended. */
final class PausedBatch implements AppliedListener {
  private final long revisionBefore;
  private final CompletableFuture<Void> readable = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();

  private PausedBatch(long revisionBefore) {
    this.revisionBefore = revisionBefore;
  }

  /** Starts the write, and makes the call, which must not block, during the pause. */
  static <T> T after(Member member, Runnable write, Supplier<T> call) throws Exception {
    PausedBatch pause = new PausedBatch(member.context().store().currentRevision());
    member.context().applier().addListener(pause);
    try {
      new Thread(write).start();
      TestCluster.await(pause.readable);
      return call.get();
    } finally {
      pause.resumed.complete(null);
    }
  }

  @Override
  public void entryApplied(Entry entry, long revision) {
    if (revision > revisionBefore) {
      readable.complete(null);
      resumed.join();
    }
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {}
}
