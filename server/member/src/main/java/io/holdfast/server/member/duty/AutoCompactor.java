package io.holdfast.server.member.duty;

import io.holdfast.server.apply.Command;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AutoCompaction;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Proposes the compactions that a schedule asks for, while this member leads. */
final class AutoCompactor implements Duty {
  private static final System.Logger LOGGER = System.getLogger(AutoCompactor.class.getName());

  private final MemberContext member;
  private final CommandPath commands;
  private final CompactionSchedule schedule;

  private AutoCompactor(MemberContext member, CommandPath commands, CompactionSchedule schedule) {
    this.member = member;
    this.commands = commands;
    this.schedule = schedule;
  }

  /** Empty without a retention. */
  static Optional<Duty> of(MemberContext member, CommandPath commands) {
    AutoCompaction setting = member.config().autoCompaction();
    if (setting instanceof AutoCompaction.Off || setting instanceof AutoCompaction.WhenFull) {
      return Optional.empty();
    }
    CompactionSchedule schedule =
        CompactionSchedule.of(setting, member.nanoTime(), member.store().currentRevision());
    return Optional.of(new AutoCompactor(member, commands, schedule));
  }

  @Override
  public String name() {
    return "compaction";
  }

  @Override
  public Duration period() {
    return Duration.ofNanos(schedule.intervalNanos());
  }

  /** Followers take note of the revisions too, so that whoever leads next goes on. */
  @Override
  public synchronized void run(long nowNanos) {
    OptionalLong due =
        schedule.turn(
            nowNanos, member.store().currentRevision(), member.node().status().isLeader());
    due.ifPresent(this::compact);
  }

  private void compact(long revision) {
    commands
        .propose(new Command.Compact(revision, false))
        .whenComplete(
            (done, failure) -> {
              boolean already =
                  failure instanceof StoreException refusal
                      && refusal.error() == EtcdError.COMPACTED;
              if (failure == null || already) {
                finished(revision);
              } else {
                LOGGER.log(
                    System.Logger.Level.WARNING,
                    "automatic compaction to revision "
                        + revision
                        + " failed and will be retried: "
                        + failure.getMessage());
              }
            });
  }

  private synchronized void finished(long revision) {
    schedule.done(member.nanoTime(), revision);
    LOGGER.log(System.Logger.Level.INFO, "compacted automatically to revision " + revision);
  }
}
