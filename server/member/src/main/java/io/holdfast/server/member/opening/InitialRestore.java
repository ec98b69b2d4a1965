package io.holdfast.server.member.opening;

import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.wal.WalIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Restores {@code --initial-restore-file} before a member opens its data; see ADR 94. */
public final class InitialRestore {
  private static final System.Logger LOGGER = System.getLogger(InitialRestore.class.getName());

  private InitialRestore() {}

  /**
   * Restores the backup if this member bootstraps a cluster and has not restored that file before.
   * It never replaces existing data. Nor does it restore the same file twice, because the member
   * would then have forgotten the Raft votes and writes that it made since the first restore.
   */
  static void run(
      BootstrapOptions.Backup backup, MemberConfig config, MemberEnvironment environment) {
    Disk disk = environment.disk();
    Path done = done(backup);
    try {
      if (!isDue(backup, config, disk)) {
        refuseLostData(backup, config, environment);
        return;
      }
      InitialCluster founding = InitialCluster.of(config);
      Optional<WalIdentity> found = MemberOrigin.keptIdentity(config, environment);
      Optional<PreparedRestore> prepared = PreparedRestore.of(backup, config, environment);
      if (found.isEmpty()) {
        Restore.checkTarget(disk, config);
        restore(
            backup,
            prepared.isPresent()
                ? prepared.get().await()
                : new PreparedRestore.Outcome(founding, backup.revisionBump()),
            config,
            environment);
      } else if (found.get().clusterId() != founding.identity().clusterId()
          && prepared.filter(one -> one.isOwnId(found.get().memberId())).isEmpty()) {
        throw new StartupException(
            "cannot restore "
                + backup.file()
                + ", because the data of the previous cluster is still in "
                + config.dataDirectory()
                + config.walDirectory().map(wal -> " and " + wal).orElse("")
                + ": move it away, and start the member again. To keep that data instead, run"
                + " `holdfast cluster restore --cancel` and copy the folders again, or remove"
                + " --initial-restore-file if you have set it yourself");
      }
      disk.open(done, Disk.Mode.CREATE).close();
      disk.syncDirectory(done.getParent());
    } catch (IOException e) {
      throw unusable(backup, e);
    }
  }

  private static void restore(
      BootstrapOptions.Backup backup,
      PreparedRestore.Outcome outcome,
      MemberConfig config,
      MemberEnvironment environment)
      throws IOException {
    new ClusterCheck(config, environment).checkFounding(outcome.cluster());
    long bump = outcome.revisionBump();
    OptionalLong known = bump == 0 ? OptionalLong.of(0) : OptionalLong.empty();
    Restore.Plan plan =
        new Restore.Plan(backup.file(), config, bump, false, Optional.empty(), known);
    Restore.Result result =
        new Restore(environment.disk(), plan, bytes -> {}).run(outcome.cluster());
    LOGGER.log(
        System.Logger.Level.INFO,
        "restored "
            + backup.file()
            + (plan.needsAgreement() ? "" : " at revision " + result.revision())
            + ", as the new cluster "
            + Long.toHexString(result.clusterId()));
  }

  private static void refuseLostData(
      BootstrapOptions.Backup backup, MemberConfig config, MemberEnvironment environment) {
    if (config.foundsCluster()
        && config.statefulSet().isEmpty()
        && BootstrapMarker.find(config, environment.disk()).isPresent()
        && !MemberOrigin.hasData(config, environment)) {
      throw new StartupException(
          config.dataDirectory()
              + " has no data, but this member has run before, and does not restore "
              + backup.file()
              + " twice. Check that the disk is mounted. If other members have data, run `holdfast"
              + " cluster replace "
              + config.name()
              + "`. Otherwise run `holdfast cluster restore` with the newest backup");
    }
  }

  /**
   * Checks the backup and its encryption keys without restoring it. A dry run uses this, because it
   * keeps its writes in memory, where the restored data might not fit.
   *
   * @return false if a start would restore nothing
   */
  public static boolean verify(
      BootstrapOptions.Backup backup, MemberConfig config, MemberEnvironment environment) {
    try {
      if (!isDue(backup, config, environment.disk()) || MemberOrigin.hasData(config, environment)) {
        return false;
      }
      Restore.checkTarget(environment.disk(), config);
      Optional<PreparedRestore> prepared = PreparedRestore.of(backup, config, environment);
      if (prepared.isPresent()) {
        prepared.get().check();
      } else {
        new ClusterCheck(config, environment).checkFounding(InitialCluster.of(config));
      }
      BackupStatus status = BackupStatus.of(environment.disk(), backup.file(), bytes -> {});
      config.encryption().keys().require(status.encryptionKeys().ids());
      return true;
    } catch (IOException e) {
      throw unusable(backup, e);
    }
  }

  private static boolean isDue(BootstrapOptions.Backup backup, MemberConfig config, Disk disk)
      throws IOException {
    return config.foundsCluster() && !disk.exists(done(backup));
  }

  private static Path done(BootstrapOptions.Backup backup) {
    return Path.of(backup.file() + ".done");
  }

  private static StartupException unusable(BootstrapOptions.Backup backup, IOException e) {
    return new StartupException(
        "cannot restore --initial-restore-file="
            + backup.file()
            + " ("
            + e
            + "): copy the file again, and check that its directory is writable",
        e);
  }
}
