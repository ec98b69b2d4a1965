package io.holdfast.server.member.duty;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.Command;
import io.holdfast.server.member.replica.CommandPath;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A background task of the leader that clears the alarms of removed members. Clearing is a separate
 * Raft command, so that members of all releases apply a member removal in the same way.
 */
final class OrphanedAlarms implements Duty {
  private final Applier applier;
  private final CommandPath commands;
  private CompletableFuture<?> clearing = CompletableFuture.completedFuture(null);

  OrphanedAlarms(Applier applier, CommandPath commands) {
    this.applier = applier;
    this.commands = commands;
  }

  @Override
  public String name() {
    return "alarms of removed members";
  }

  @Override
  public Duration period() {
    return TICK;
  }

  @Override
  public boolean leaderOnly() {
    return true;
  }

  /**
   * Clears one orphaned alarm at a time. If a proposal fails, the next run finds its alarm again.
   */
  @Override
  public void run(long nowNanos) {
    for (Alarm alarm : applier.alarms().all()) {
      if (clearing.isDone() && applier.members().membership().isRemoved(alarm.memberId())) {
        clearing = commands.propose(new Command.SetAlarm(alarm, false)).toCompletableFuture();
      }
    }
  }
}
