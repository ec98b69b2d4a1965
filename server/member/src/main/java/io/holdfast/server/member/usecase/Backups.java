package io.holdfast.server.member.usecase;

import io.holdfast.server.backupfile.BackupAbout;
import io.holdfast.server.backupfile.BackupWriter;
import io.holdfast.server.backupfile.EtcdSnapshot;
import io.holdfast.server.backupfile.StateFile;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.service.Backup;
import io.holdfast.server.service.BackupForm;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Pins the state for backups, a few at a time. */
public final class Backups {
  private static final int AT_ONCE_MAX = 3;

  private final MemberContext member;
  private final AtomicInteger open = new AtomicInteger();

  public Backups(MemberContext member) {
    this.member = member;
  }

  /**
   * The state as this member has applied it, whatever the others have. It waits until the records
   * of a compaction are removed, so that a backup has no value that was purged.
   *
   * @return to be closed by the caller; fails with TOO_MANY_REQUESTS when several are open already,
   *     with TIMEOUT when the loop does not come round to it
   */
  public CompletionStage<Backup> open(BackupForm form) {
    if (open.incrementAndGet() > AT_ONCE_MAX) {
      open.decrementAndGet();
      return CompletableFuture.failedStage(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    CompletableFuture<Backup> answer = new CompletableFuture<>();
    CompletableFuture<Void> onLoop = new CompletableFuture<>();
    CompletableFuture<Backup> bounded =
        onLoop
            .orTimeout(member.requestTimeoutNanos(), TimeUnit.NANOSECONDS)
            .thenCompose(arrived -> answer);
    bounded.whenComplete(
        (backup, failure) -> {
          if (failure == null) {
            return;
          }
          if (answer.completeExceptionally(failure)) {
            open.decrementAndGet();
          } else {
            answer.thenAccept(Backup::close);
          }
        });
    member
        .node()
        .execute(
            () -> {
              if (onLoop.complete(null)) {
                member.applier().whenCompacted(() -> pin(form, answer));
              }
            });
    return bounded;
  }

  private void pin(BackupForm form, CompletableFuture<Backup> answer) {
    if (answer.isDone()) {
      return;
    }
    long start = member.nanoTime();
    SnapshotContent content = member.applier().openSnapshot(member.applier().confState());
    Backup backup =
        new PinnedBackup(
            member.header(),
            member.config().reportedVersion(),
            content,
            file(form, content),
            () -> {
              open.decrementAndGet();
              member.config().timings().backup(member.nanoTime() - start);
            });
    if (!answer.complete(backup)) {
      // Given up meanwhile, and counted out already.
      content.close();
    }
  }

  private StateFile file(BackupForm form, SnapshotContent content) {
    boolean isEncrypted = !member.config().encryption().rules().keyIds().isEmpty();
    // An etcd could not read encrypted values, and nobody wants them in the clear.
    return form == BackupForm.ETCD && !isEncrypted
        ? new EtcdSnapshot(content)
        : BackupWriter.file(
            content,
            new BackupAbout(
                member.config().product(),
                member.identity().clusterId(),
                member.identity().memberId(),
                member.environment().wallMillis()));
  }
}
