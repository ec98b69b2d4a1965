package io.holdfast.server.member.duty;

import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.apply.Command;
import io.holdfast.server.error.StorageFailure;
import io.holdfast.server.member.opening.DataDirectory;
import io.holdfast.server.member.replica.FoundDamage;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.wal.VoteFile;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What a member does about {@linkplain FoundDamage damage} to its data. It raises the CORRUPT alarm
 * for itself through the log. Once the alarm stands and there are enough others, it condemns its
 * store and ends its process: the next start sets the store aside and takes the state back from the
 * others, and the alarm is cleared when that is done. A member that cannot be given its data back
 * stays up and refuses, so that somebody can look at it.
 */
final class DamageRepair implements Duty {
  private static final System.Logger LOGGER = System.getLogger(DamageRepair.class.getName());
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int VOTERS_TO_REPAIR_ONE = 3;

  private final MemberContext member;
  private final FoundDamage damage;
  private final DataDirectory directory;
  private final VoteFile votes;
  private final Consumer<Command> proposals;
  private boolean repairedHere;
  private long nextTryNanos;
  private boolean tried;

  DamageRepair(Replica replica) {
    this.member = replica.context();
    this.damage = replica.damage();
    this.directory = replica.storage().files().directory();
    this.votes = replica.storage().files().storage().votes();
    this.proposals = replica.commands()::propose;
    this.repairedHere = replica.storage().files().storage().rebuilt();
  }

  @Override
  public String name() {
    return "repair";
  }

  @Override
  public Duration period() {
    return TICK;
  }

  @Override
  public void run(long nowNanos) {
    endRepair();
    AlarmBook alarms = member.applier().alarms();
    boolean stands = alarms.stands(damage.alarm());
    boolean found = damage.first().isPresent();
    if (!found && !stands || tried && nowNanos - nextTryNanos < 0) {
      return;
    }
    tried = true;
    nextTryNanos = nowNanos + RETRY_NANOS;
    if (stands && !found && repairedHere) {
      proposals.accept(new Command.SetAlarm(damage.alarm(), false));
    } else if (!stands) {
      proposals.accept(new Command.SetAlarm(damage.alarm(), true));
    } else if (canBeRepaired()) {
      endMember();
    }
  }

  /** The core has taken the log back from the others: takes note, so that the next start knows. */
  private void endRepair() {
    if (votes.promise().repairing() && !member.node().status().repairing()) {
      votes.repaired();
      // An alarm from before is void.
      repairedHere = true;
      LOGGER.log(
          System.Logger.Level.INFO,
          "this member is repaired: its WAL is complete and it votes again");
    }
  }

  private boolean canBeRepaired() {
    RaftStatus now = member.node().status();
    return now.hasLeader()
        && now.confState().voters().size() >= VOTERS_TO_REPAIR_ONE
        && !now.repairing();
  }

  private void endMember() {
    String why = damage.first().orElse("the CORRUPT alarm names this member");
    try {
      directory.condemnStore(member.environment().disk(), why);
    } catch (IOException e) {
      member.node().fail(new StorageFailure("marking the store as corrupt failed", e));
      return;
    }
    member
        .node()
        .fail(
            new StorageFailure(
                why
                    + ": on restart, this member quarantines its store and recovers the state from the"
                    + " other members",
                null));
  }
}
