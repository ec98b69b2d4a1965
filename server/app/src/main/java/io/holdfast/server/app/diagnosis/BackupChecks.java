package io.holdfast.server.app.diagnosis;

import com.google.common.collect.Lists;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.backupfile.BackupDirectory;
import io.holdfast.server.backupfile.NewestBackup;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.BackupSchedule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the age of a member's newest backups, reading it from where they are stored. */
public final class BackupChecks {
  private static final String SUBJECT = "backups";

  private final Disk disk = new RealDisk();
  private final ServerOptions options;
  private final Optional<Instant> started;
  private final Instant now;

  /**
   * Creates the checks. {@code started} is the member's start time; if it is empty, no backup
   * counts as overdue.
   */
  BackupChecks(ServerOptions options, Optional<Instant> started, Instant now) {
    this.options = options;
    this.started = started;
    this.now = now;
  }

  public static BackupChecks of(ServerOptions options, boolean isRunning) {
    return new BackupChecks(
        options, isRunning ? startOf(options) : Optional.empty(), Instant.now());
  }

  private static Optional<Instant> startOf(ServerOptions options) {
    try {
      return ProcessHandle.of(RunningProcess.of(DataFiles.of(options)).pid())
          .flatMap(process -> process.info().startInstant());
    } catch (IOException invisible) {
      // The member's process is not visible, as when it runs in another container or as another
      // user, so its start time is unknown. Assume that it has run long enough to make a backup.
      return Optional.of(Instant.EPOCH);
    }
  }

  /** Returns one finding for scheduled backups and one for the WAL archive, each if configured. */
  public List<Finding> findings() {
    return Stream.concat(
            options.backupSchedule().map(this::scheduled).stream(),
            options.archive().map(this::archived).stream())
        .toList();
  }

  private Finding scheduled(BackupSchedule schedule) {
    String place = schedule.directory().toString();
    try {
      return age(
          place,
          BackupDirectory.newestOf(disk, schedule.directory(), options.name()),
          schedule.ageMax());
    } catch (IOException e) {
      return new Finding(Weight.NOTE, SUBJECT, "cannot read " + place + ": " + e);
    }
  }

  private Finding archived(ArchiveOptions archive) {
    String place = "the archive " + archive.place().describe();
    try {
      return age(place, archivedUntil(archive.place().open(disk)), archive.ageMax());
    } catch (IOException e) {
      // An unreadable archive directory is only a note, because the check that it is writable
      // already reports an error. An unreadable S3 bucket is an error.
      return archive.place() instanceof ArchivePlace.Folder
          ? new Finding(Weight.NOTE, SUBJECT, "cannot read " + place + ": " + e)
          : new Finding(Weight.WRONG, SUBJECT, "cannot read " + place + ": " + e.getMessage());
    }
  }

  private Optional<Long> archivedUntil(ArchiveStore store) throws IOException {
    for (ChainName name : Lists.reverse(ChainName.allIn(store))) {
      Optional<Chain> chain =
          name.isOf(options.name()) ? Chain.find(store, name) : Optional.empty();
      if (chain.isPresent()) {
        return Optional.of(chain.get().end().millis());
      }
    }
    return Optional.empty();
  }

  private Finding age(String place, Optional<Long> newest, Duration ageMax) {
    long nowMillis = now.toEpochMilli();
    String text =
        newest
            .map(
                millis -> "the newest in " + place + " is " + describe(nowMillis - millis) + " old")
            .orElse("this member has none in " + place + " yet");
    return NewestBackup.of(newest.orElse(0L), ageMax, started.orElse(now).toEpochMilli(), nowMillis)
            .overdue()
        ? new Finding(
            Weight.WRONG,
            SUBJECT,
            text + ", so one is overdue: check the free space there, and the server log")
        : new Finding(Weight.FINE, SUBJECT, text);
  }

  private static String describe(long millis) {
    Duration age = Duration.ofMillis(Math.max(0, millis));
    if (age.toDays() > 1) {
      return age.toDays() + " days";
    }
    if (age.toHours() > 1) {
      return age.toHours() + " h";
    }
    return age.toMinutes() > 1 ? age.toMinutes() + " min" : age.toSeconds() + " s";
  }
}
