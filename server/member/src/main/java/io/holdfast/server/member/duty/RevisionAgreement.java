package io.holdfast.server.member.duty;

import io.holdfast.server.apply.Command;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Gives the separately restored members of a cluster one first revision. The leader proposes a
 * compaction to the revision that its own restore has computed. A store that awaits its revision
 * accepts one such compaction, and no member accepts clients before it has applied it.
 */
public final class RevisionAgreement implements Duty {
  private static final System.Logger LOGGER = System.getLogger(RevisionAgreement.class.getName());

  private final CommandPath commands;
  private final MemberContext member;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final WaitLog waiting = new WaitLog(LOGGER, "not accepting clients after the restore: ");
  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

  RevisionAgreement(Replica replica) {
    this.commands = replica.commands();
    this.member = replica.context();
    if (member.store().awaitedRevision() < 1) {
      done.complete(null);
    }
  }

  /** Completes when this member has the cluster's revision; at once unless it was restored. */
  public CompletableFuture<Void> done() {
    return done.copy();
  }

  @Override
  public String name() {
    return "restored revision";
  }

  @Override
  public Duration period() {
    return TICK;
  }

  @Override
  public void run(long nowNanos) {
    long revision = member.store().awaitedRevision();
    if (revision < 1) {
      done.complete(null);
    } else if (!member.node().status().isLeader()) {
      waiting.log("waiting for a majority of the members to start", nowNanos);
    } else if (attempt.isDone()) {
      attempt =
          commands
              .propose(new Command.Compact(revision, false))
              .thenRun(() -> {})
              .exceptionally(RevisionAgreement::retryLater)
              .toCompletableFuture();
    }
  }

  private static Void retryLater(Throwable failure) {
    LOGGER.log(System.Logger.Level.DEBUG, "the restored revision will be proposed again", failure);
    return null;
  }
}
