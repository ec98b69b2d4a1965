package io.holdfast.server.cli.snapshot;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.backupfile.BackupAbout;
import io.holdfast.server.backupfile.BackupReader;
import io.holdfast.server.backupfile.BackupWriter;
import io.holdfast.server.backupfile.archive.Chain;
import io.holdfast.server.backupfile.archive.ChainReplay;
import io.holdfast.server.backupfile.archive.Position;
import io.holdfast.server.backupfile.archive.RestorePoint;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.node.port.SnapshotContent;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that select a state in a WAL archive, and the extraction of that state to a backup
 * file.
 */
final class ArchivedState {
  @Mixin private ArchiveLocation location;

  @Option(
      names = "--to-revision",
      paramLabel = "number",
      description = "Recover to this revision (default: the latest).")
  private Long revision;

  @Option(
      names = "--to-time",
      paramLabel = "time",
      description = "Recover to this time, including the zone: 2026-03-01T14:05:00Z.")
  private String time;

  @Mixin private KeyOptions keyOptions;

  boolean isAskedFor() {
    return location.isGiven() || revision != null || time != null;
  }

  /**
   * Writes the state as a backup. The file gets its final name only once it is verified and
   * durable.
   */
  void extract(Path file) throws IOException {
    KeyRing keys = keyOptions.open();
    RestorePoint point = point();
    List<String> failures = new ArrayList<>();
    for (Chain chain : point.chains()) {
      try {
        extract(chain, point.position(), keys, file);
        failures.forEach(failure -> System.err.println("Skipped " + failure));
        System.out.println("Took " + point.position() + " from " + chain.name());
        return;
      } catch (IOException e) {
        failures.add(chain.name() + ": " + SaveCommand.reason(e));
      }
    }
    throw new IOException(String.join("; ", failures));
  }

  private static void extract(Chain chain, Position position, KeyRing keys, Path file)
      throws IOException {
    Disk disk = new RealDisk();
    Path scratch = Files.createTempDirectory(file.getParent(), "holdfast-replay-");
    new ChainReplay(disk, scratch, keys, () -> {})
        .run(
            chain,
            position.index(),
            (state, base) -> {
              Path part = scratch.resolve("backup");
              BackupAbout about =
                  new BackupAbout(
                      base.product(), base.clusterId(), base.memberId(), position.millis());
              try (DiskFile created = disk.open(part, Disk.Mode.CREATE);
                  OutputStream out = new BufferedOutputStream(Files.newOutputStream(part));
                  SnapshotContent content = state.openSnapshot(state.confState())) {
                BackupWriter.write(content, about, out);
                created.sync();
              }
              new BackupReader(disk, part, false, bytes -> {}).read(record -> {});
              PlatformFiles.move(part, file);
              return file;
            });
    disk.syncDirectory(file.getParent());
  }

  private RestorePoint point() throws IOException {
    if (revision != null && time != null) {
      throw usage("specify only one of --to-revision and --to-time");
    }
    if (time != null) {
      Instant wanted = instant();
      return RestorePoint.ofTime(location.chains(), wanted);
    }
    return revision == null
        ? RestorePoint.latest(location.chains())
        : RestorePoint.ofRevision(location.chains(), revision);
  }

  /**
   * Parses {@code --to-time}. It also accepts spaces, and the time zone formats of {@code date} and
   * of logs.
   */
  private Instant instant() {
    String text =
        time.strip()
            .toUpperCase(Locale.ROOT)
            .replaceFirst("^(\\S{10}) ", "$1T")
            .replace(" ", "")
            .replace(',', '.')
            .replace("UTC", "Z")
            .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException e) {
      throw usage(
          "--to-time "
              + time
              + ": expected a date, time and zone, such as 2026-03-01T14:05:00Z or"
              + " 2026-03-01T15:05+01:00");
    }
  }

  /**
   * Estimates the highest revision that any cluster in the WAL archive may have reached; 0 if no
   * archive is given.
   */
  long highestRevision() throws IOException {
    return location.isGiven() ? location.highestRevision() : 0;
  }

  KeyOptions keys() {
    return keyOptions;
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCodes.USAGE, message, "");
  }
}
