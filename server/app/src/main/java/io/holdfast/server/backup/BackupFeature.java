package io.holdfast.server.backup;

import io.holdfast.server.backupfile.NewestBackup;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.ServerFeature;
import io.holdfast.server.member.TemporaryCopy;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.duty.Duty;
import io.holdfast.server.ops.MetricSource;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Installs scheduled backups and the WAL archive, each if it is configured. */
public final class BackupFeature implements ServerFeature {
  @Override
  public void install(FeatureContext context) {
    MemberConfig config = context.member().config();
    config.backupSchedule().ifPresent(schedule -> schedule(context, schedule));
    config.archive().ifPresent(options -> archive(context, options));
    if (config.archive().isEmpty()) {
      // An earlier process may have had a WAL archive.
      context.add(
          TemporaryCopy.class, RestoreVerification.replay(context.member(), () -> {})::clear);
    }
  }

  private static void schedule(FeatureContext context, BackupSchedule schedule) {
    ScheduledBackups backups =
        new ScheduledBackups(
            context.member(),
            schedule,
            context.useCases().backups(),
            reserve(context),
            context.thread("-backup"));
    context.add(Duty.class, backups);
    context.add(ScheduledBackups.class, backups);
    reportAge(context, () -> backups.counters().lastSuccessMillis(), schedule.ageMax());
    context.add(MetricSource.class, families -> backups.counters().addTo(families));
  }

  private static void archive(FeatureContext context, ArchiveOptions options) {
    // Create the restore verification's thread before the archiver. Resources are closed in reverse
    // order, and the archiver must be closed before shutdown waits for this thread, because that is
    // what aborts a running verification.
    Executor verifier = context.thread("-rehearsal");
    WalArchiver archiver =
        new WalArchiver(context.member(), options, reserve(context), context.thread("-archive"));
    context.resources().opened(archiver);
    context.member().applier().addListener(archiver);
    context.add(Duty.class, archiver);
    RestoreVerification verification =
        new RestoreVerification(
            context.replica(), archiver, reserve(context), options.rehearsalInterval(), verifier);
    if (!options.rehearsalInterval().isZero()) {
      context.add(Duty.class, verification);
    }
    context.add(RestoreVerification.class, verification);
    context.add(TemporaryCopy.class, verification);
    context.add(MetricSource.class, families -> verification.counters().addTo(families));
    reportAge(context, () -> verification.counters().reachedMillis(), options.ageMax());
  }

  private static DiskReserve reserve(FeatureContext context) {
    return new DiskReserve(
        context.member(), context.replica().commands().space()::diskWatermarkBytes);
  }

  private static void reportAge(
      FeatureContext context, LongSupplier newestMillis, Duration ageMax) {
    MemberEnvironment environment = context.member().environment();
    long startMillis = environment.wallMillis();
    context.add(
        NewestBackup.Source.class,
        () ->
            NewestBackup.of(
                newestMillis.getAsLong(), ageMax, startMillis, environment.wallMillis()));
  }
}
