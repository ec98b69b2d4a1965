package io.holdfast.server.member.opening;

import io.holdfast.server.disk.Disk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The file of {@code --bootstrap-marker-file}, which distinguishes lost data from a first start.
 */
final class BootstrapMarker {
  private static final System.Logger LOGGER = System.getLogger(BootstrapMarker.class.getName());

  private BootstrapMarker() {}

  /** Returns the marker file, if it is configured and exists. */
  static Optional<Path> find(MemberConfig config, Disk disk) {
    Optional<Path> file = BootstrapOptions.of(config).marker();
    try {
      return file.isPresent() && disk.exists(file.get()) ? file : Optional.empty();
    } catch (IOException e) {
      throw unusable(file.orElseThrow(), e);
    }
  }

  /**
   * Creates the marker file, after the member's data is durable and before Raft runs. A failure is
   * only logged, because the file may be on a backup volume that all members share. A fault of that
   * one volume would otherwise keep them all from starting.
   */
  static void write(MemberConfig config, Disk disk) {
    Optional<Path> file = BootstrapOptions.of(config).marker();
    try {
      if (file.isPresent() && !disk.exists(file.get())) {
        create(file.get(), disk);
      }
    } catch (IOException e) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          unusable(file.orElseThrow(), e).getMessage()
              + ", and restart the member. Until then, a loss of all data looks like a first start");
    }
  }

  private static void create(Path file, Disk disk) throws IOException {
    try {
      DataDirectory.createPrivate(disk, file.getParent());
      disk.open(file, Disk.Mode.CREATE).close();
      disk.syncDirectory(file.getParent());
    } catch (IOException e) {
      // Several members can share one marker file. Ignore the failure if the file exists, because
      // another member may have created it first.
      if (!disk.exists(file)) {
        throw e;
      }
    }
  }

  /** Refuses to bootstrap a cluster if this member has had data. */
  static void requireAbsent(MemberConfig config, Disk disk) {
    Optional<Path> file = find(config, disk);
    if (file.isPresent()) {
      throw new StartupException(
          config.dataDirectory()
              + " has no data, but "
              + file.get()
              + " shows that this member has run before, so it does not bootstrap an empty cluster."
              + restoreAdvice(config)
              + ". To start an empty cluster on purpose, delete that file on every member");
    }
  }

  /**
   * Returns recovery advice for the error message of a member that has no data and cannot join a
   * cluster. It is empty unless the marker file shows that the member once had data.
   */
  static String adviceToJoiner(MemberConfig config, Disk disk) {
    return find(config, disk)
        .map(file -> ". " + file + " shows that this member has had data." + restoreAdvice(config))
        .orElse("");
  }

  private static String restoreAdvice(MemberConfig config) {
    return " Check that the disk is mounted. If all members have lost their data, run `holdfast"
        + " cluster restore BACKUP` beside the folder from holdfast init, or restore the same"
        + " backup on each, here with `"
        + restoreCommand(config)
        + "`. Otherwise see docs/operate/recover.md";
  }

  private static String restoreCommand(MemberConfig config) {
    List<String> members = new ArrayList<>();
    config
        .initialCluster()
        .forEach((name, urls) -> urls.forEach(url -> members.add(name + "=" + url)));
    return "holdfast snapshot restore BACKUP --name "
        + config.name()
        + " --data-dir \""
        + config.dataDirectory()
        + "\""
        + config.walDirectory().map(wal -> " --wal-dir \"" + wal + "\"").orElse("")
        + " --initial-cluster "
        + String.join(",", members)
        + " --initial-advertise-peer-urls "
        + String.join(",", config.initialAdvertisePeerUrls())
        + " --initial-cluster-token NEW_TOKEN";
  }

  private static StartupException unusable(Path file, IOException e) {
    return new StartupException(
        "cannot use --bootstrap-marker-file="
            + file
            + " ("
            + e
            + "): make its directory writable for the member's user",
        e);
  }
}
