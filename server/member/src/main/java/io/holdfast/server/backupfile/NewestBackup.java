package io.holdfast.server.backupfile;

import java.time.Duration;

/**
 * How recent a member's backups are.
 *
 * @param millis the time of the newest saved state, since 1970; 0 if none is known
 * @param overdue whether there should be a newer one by now
 */
public record NewestBackup(long millis, boolean overdue) {
  /** The time that a member has after its start to catch up and write a backup. */
  private static final Duration START_ALLOWANCE = Duration.ofMinutes(3);

  /**
   * Reports the newest backup of one kind. A member registers one for scheduled backups and one for
   * the WAL archive, if they are configured. Must not block.
   */
  @FunctionalInterface
  public interface Source {
    NewestBackup get();
  }

  /**
   * Returns the status of a member's newest backup. A new backup is overdue if the newest is older
   * than {@code ageMax}, unless the member has only just started. All times are epoch milliseconds.
   *
   * @param millis the time of the newest backup; 0 if none is known
   * @param startMillis when the member started
   */
  public static NewestBackup of(long millis, Duration ageMax, long startMillis, long nowMillis) {
    return new NewestBackup(
        millis,
        nowMillis - millis > ageMax.toMillis()
            && nowMillis - startMillis > START_ALLOWANCE.toMillis());
  }

  /**
   * Combines the status of two kinds of backup, such as scheduled backups and the WAL archive. The
   * result has the later time, and is overdue if either is.
   */
  public NewestBackup and(NewestBackup other) {
    return new NewestBackup(Math.max(millis, other.millis), overdue || other.overdue);
  }
}
