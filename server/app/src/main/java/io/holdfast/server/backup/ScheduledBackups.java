package io.holdfast.server.backup;

import io.holdfast.server.backupfile.BackupDirectory;
import io.holdfast.server.backupfile.DeletedBackup;
import io.holdfast.server.disk.NoSpaceException;
import io.holdfast.server.error.Causes;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.usecase.Backups;
import io.holdfast.server.service.Backup;
import io.holdfast.server.service.BackupForm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Backs the member up at intervals, on a worker thread. A backup that fails is logged and counted
 * and does nothing to the member; the next one comes at its time.
 */
public final class ScheduledBackups implements Duty {
  private static final System.Logger LOGGER = System.getLogger(ScheduledBackups.class.getName());

  /** What a member has after its start to catch up before a backup that is overdue. */
  private static final long CATCH_UP_MILLIS = 60_000;

  private final MemberContext member;
  private final DiskReserve reserve;
  private final BackupSchedule schedule;
  private final Backups backups;
  private final Executor workers;
  private final BackupDirectory directory;
  private final EarlyDeletion early = new EarlyDeletion();
  private volatile BackupCounters counters = new BackupCounters(0, 0, 0, 0, 0, 0);
  private volatile List<BackupsResource.BackupFile> files = List.of();
  private volatile List<String> corrupt = List.of();
  private volatile String lastFileName = "";
  private volatile boolean running;

  /** Shared by all who ask meanwhile, so that a hanging file system queues only one task. */
  private CompletableFuture<Void> listing = CompletableFuture.completedFuture(null);

  ScheduledBackups(
      MemberContext member,
      BackupSchedule schedule,
      Backups backups,
      DiskReserve reserve,
      Executor workers) {
    this.reserve = reserve;
    this.member = member;
    this.schedule = schedule;
    this.backups = backups;
    this.workers = workers;
    this.directory =
        new BackupDirectory(
            member.environment().disk(),
            schedule.directory(),
            member.config().name(),
            member.identity().clusterId());
    lookAtDirectory();
  }

  @Override
  public String name() {
    return "backup";
  }

  @Override
  public Duration period() {
    return Duration.ofMillis(schedule.intervalMillis());
  }

  @Override
  public Duration firstDelay() {
    return firstDelay(
        period(),
        Duration.ofMillis(member.environment().wallMillis() - counters.lastSuccessMillis()));
  }

  /** Counted from the last backup: else a member that restarts often would never make one. */
  static Duration firstDelay(Duration interval, Duration ageOfLast) {
    long dueMillis = Math.max(interval.minus(ageOfLast).toMillis(), CATCH_UP_MILLIS);
    return Duration.ofMillis(Math.min(dueMillis, interval.toMillis()));
  }

  public BackupCounters counters() {
    return counters;
  }

  boolean isRunning() {
    return running;
  }

  /**
   * Describes the files that exist now, or fails with an {@link UncheckedIOException}. While a
   * backup occupies the worker, they are those of the last listing.
   */
  synchronized CompletionStage<BackupsResource.BackupPlan> describe() {
    if (running) {
      return CompletableFuture.completedStage(plan());
    }
    if (listing.isDone()) {
      listing = CompletableFuture.runAsync(this::listFilesUnchecked, workers);
    }
    return listing.thenApply(listed -> plan());
  }

  private BackupsResource.BackupPlan plan() {
    BackupCounters now = counters;
    List<BackupsResource.BackupFile> present = files;
    boolean hasLast = !present.isEmpty() && present.get(0).name().equals(lastFileName);
    return new BackupsResource.BackupPlan(
        schedule.directory().toString(),
        schedule.intervalMillis(),
        schedule.keep(),
        now.failedTotal(),
        hasLast ? now.lastSizeBytes() : null,
        present);
  }

  private void listFilesUnchecked() {
    try {
      listFiles();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void listFiles() throws IOException {
    files =
        directory.list().stream()
            .map(
                file ->
                    new BackupsResource.BackupFile(
                        file.fileName(),
                        BackupsResource.time(file.savedMillis()),
                        file.revision(),
                        corrupt.contains(file.fileName())))
            .toList();
  }

  /** So that the age of the last backup is known after a restart too. */
  private void lookAtDirectory() {
    try {
      long newest = directory.newestMillis().orElse(0L);
      counters = new BackupCounters(0, 0, newest, 0, 0, 0);
      listFiles();
    } catch (IOException e) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "cannot read the backup directory " + schedule.directory() + ": " + e);
    }
  }

  @Override
  public void run(long nowNanos) {
    if (running) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "a backup takes longer than --backup-interval: skipping the next one");
      return;
    }
    running = true;
    backups
        .open(BackupForm.HOLDFAST)
        .whenComplete(
            (backup, failure) -> {
              if (failure != null) {
                failed(failure);
                return;
              }
              try {
                workers.execute(() -> run(backup));
              } catch (RejectedExecutionException e) {
                backup.close();
                failed(e);
              }
            });
  }

  private void run(Backup backup) {
    long start = member.nanoTime();
    try (backup) {
      long nowMillis = member.environment().wallMillis();
      BackupDirectory.Saved saved = save(backup, nowMillis);
      BackupDirectory.Retention retention = directory.retain(schedule.keep());
      corrupt = retention.damaged();
      listFiles();
      long duration = member.nanoTime() - start;
      BackupCounters before = counters;
      counters =
          new BackupCounters(
              before.succeededTotal() + 1,
              before.failedTotal(),
              nowMillis,
              saved.sizeBytes(),
              duration,
              retention.kept());
      lastFileName = saved.fileName();
      running = false;
      report(saved, retention, duration);
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
  }

  /** On a full disk, the oldest backups give way if the new one then fits. */
  private BackupDirectory.Saved save(Backup backup, long nowMillis) throws IOException {
    directory.removeParts();
    long sizeBytes = backup.sizeBytes();
    while (true) {
      Optional<Shortage> measured = reserve.forBackup(schedule.directory(), sizeBytes);
      if (measured.isPresent()) {
        makeRoom(measured.get(), measured.get().asException());
        continue;
      }
      try {
        BackupDirectory.Saved saved =
            directory.save(backup.header().revision(), nowMillis, backup::writeTo);
        early.reset();
        return saved;
      } catch (IOException e) {
        if (!(NoSpaceException.of(e) instanceof NoSpaceException)) {
          throw e;
        }
        makeRoom(new Shortage(sizeBytes, directory.failedBytes(), false), e);
      }
    }
  }

  private void makeRoom(Shortage shortage, IOException failure) throws IOException {
    OptionalLong missing = early.missingBytes(shortage);
    Optional<DeletedBackup> deleted =
        missing.isPresent() ? directory.deleteOneFor(missing.getAsLong()) : Optional.empty();
    if (deleted.isEmpty()) {
      throw new NoSpaceException(
          failure.getMessage()
              + ". The older backups are kept, because deleting them would not make room: free"
              + " some space, or use a larger disk",
          failure);
    }
    String name = deleted.get().name();
    early.deleted(shortage, deleted.get().sizeBytes());
    files = files.stream().filter(file -> !file.name().equals(name)).toList();
    LOGGER.log(
        System.Logger.Level.WARNING,
        schedule.directory()
            + " is full, so "
            + name
            + " was deleted early: add space, or lower --backup-keep");
  }

  private void report(
      BackupDirectory.Saved saved, BackupDirectory.Retention retention, long durationNanos) {
    LOGGER.log(
        System.Logger.Level.INFO,
        "backed up to "
            + schedule.directory().resolve(saved.fileName())
            + " ("
            + saved.sizeBytes()
            + " bytes, "
            + TimeUnit.NANOSECONDS.toMillis(durationNanos)
            + " ms); keeping "
            + retention.kept()
            + ", deleted "
            + retention.deleted().size());
    for (String damaged : retention.damaged()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "the backup "
              + schedule.directory().resolve(damaged)
              + " is corrupt and does not count toward retention; inspect it with holdfast"
              + " snapshot status");
    }
  }

  private void failed(Throwable reason) {
    BackupCounters before = counters;
    counters =
        new BackupCounters(
            before.succeededTotal(),
            before.failedTotal() + 1,
            before.lastSuccessMillis(),
            before.lastSizeBytes(),
            before.lastDurationNanos(),
            before.kept());
    running = false;
    LOGGER.log(
        System.Logger.Level.WARNING,
        "a backup to " + schedule.directory() + " failed: " + Causes.unwrap(reason));
  }
}
