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

/** Restores {@code --initial-restore-file} before a member opens its data; see ADR 94. */
public final class InitialRestore {
  private static final System.Logger LOGGER = System.getLogger(InitialRestore.class.getName());

  private InitialRestore() {}

  /** Never replaces data, and never restores twice: a member would forget its votes and writes. */
  static void run(
      BootstrapOptions.Backup backup, MemberConfig config, MemberEnvironment environment) {
    Disk disk = environment.disk();
    Path done = done(backup);
    try {
      if (!isDue(backup, config, disk)) {
        return;
      }
      InitialCluster founding = InitialCluster.of(config);
      Optional<WalIdentity> found = MemberOrigin.keptIdentity(config, environment);
      if (found.isEmpty()) {
        new ClusterCheck(config, environment).checkFounding(founding);
        Restore.Result result =
            new Restore(
                    disk,
                    new Restore.Plan(backup.file(), config, backup.revisionBump(), false),
                    bytes -> {})
                .run();
        LOGGER.log(
            System.Logger.Level.INFO,
            "restored " + backup.file() + " at revision " + result.revision());
      } else if (found.get().clusterId() != founding.identity().clusterId()) {
        throw new StartupException(
            "cannot restore "
                + backup.file()
                + ", because the data of the previous cluster is still in "
                + config.dataDirectory()
                + config.walDirectory().map(wal -> " and " + wal).orElse("")
                + ": move it away, and start the member again");
      }
      disk.open(done, Disk.Mode.CREATE).close();
      disk.syncDirectory(done.getParent());
    } catch (IOException e) {
      throw unusable(backup, e);
    }
  }

  /**
   * Checks the backup and its keys for a dry run, which has no room for the restored data.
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
      new ClusterCheck(config, environment).checkFounding(InitialCluster.of(config));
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
