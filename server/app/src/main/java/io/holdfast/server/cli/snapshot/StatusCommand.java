package io.holdfast.server.cli.snapshot;

import io.holdfast.server.backupfile.BackupAbout;
import io.holdfast.server.backupfile.BackupReader;
import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.backupfile.EtcdReader;
import io.holdfast.server.backupfile.SavedState;
import io.holdfast.server.backupfile.etcd.EtcdLog;
import io.holdfast.server.cli.admin.Sizes;
import io.holdfast.server.cli.text.Table;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast snapshot status}: reads a backup through and says what is in it. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Verify a backup or an etcd snapshot and show a summary.",
      "The simple output matches etcdctl's: hash, revision, total keys, total size."
          + " The hash equals that of `etcdctl endpoint hashkv` on members with the same"
          + " history."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast snapshot status backup.db -w table",
      "  holdfast snapshot status backup.db --encryption-key-file cluster/admin/encryption-keys"
    })
final class StatusCommand implements Callable<Integer> {
  /** The forms of the answer by the name they have on the command line. */
  enum Form {
    simple,
    json,
    table
  }

  @Parameters(index = "0", paramLabel = "FILE", description = "The backup file.")
  private Path file;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "format",
      defaultValue = "simple",
      description = "Output format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private Form form;

  @Mixin private KeyOptions keys;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    Disk disk = new RealDisk();
    BackupStatus status;
    try {
      Path saved = SavedFile.meantBy(disk, file);
      long size = SavedState.of(disk, saved, false, bytes -> {}).sizeBytes();
      try (Progress progress = new Progress("checking", BackupStatus.PASSES * size)) {
        status = BackupStatus.of(disk, saved, progress);
      }
      if (SavedState.of(disk, saved, false, bytes -> {}) instanceof EtcdReader etcd) {
        if (etcd.isWithoutItsLog()) {
          System.err.println(
              "Not counted: any later changes in etcd's WAL, which was not found next to the file");
        }
        etcd.laterChanges(status.contents(), Optional.empty()).ifPresent(StatusCommand::tell);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(file + ": " + SaveCommand.reason(e), e);
    }
    keys.check(status.encryptionKeys());
    keys.report(status.encryptionKeys(), spec.commandLine().getErr());
    switch (form) {
      case simple -> System.out.println(String.join(", ", cells(status)));
      case json -> System.out.println(json(status));
      case table -> System.out.print(table(status));
    }
    return 0;
  }

  private static void tell(EtcdLog log) {
    System.err.println(
        "Not counted: later changes in etcd's WAL next to the file ("
            + log.changes()
            + "); `holdfast snapshot restore` includes them");
  }

  private static List<String> cells(BackupStatus status) {
    return List.of(
        Integer.toHexString(status.hashKv().shownHash()),
        Long.toString(status.hashKv().hashRevision()),
        Long.toString(status.keyCount()),
        Sizes.human(status.contents().fileBytes()));
  }

  private static String json(BackupStatus status) {
    BackupReader.Contents contents = status.contents();
    return String.format(
        Locale.ROOT,
        "{\"hash\":%d,\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d,\"version\":\"%s\","
            + "\"compactRevision\":%d,\"leases\":%d,%s\"raftIndex\":%d,\"raftTerm\":%d}",
        Integer.toUnsignedLong(status.hashKv().shownHash()),
        status.hashKv().hashRevision(),
        status.keyCount(),
        contents.fileBytes(),
        contents.about().product().replaceAll("[^A-Za-z0-9.+ -]", "_"),
        status.hashKv().compactRevision(),
        status.leaseCount(),
        origin(contents.about()),
        contents.metadata().index(),
        contents.metadata().term());
  }

  /** Where and when it was made; the files of etcd do not tell. */
  private static String origin(BackupAbout about) {
    return about.createdAtMillis() == 0
        ? ""
        : String.format(
            Locale.ROOT,
            "\"clusterId\":\"%x\",\"memberId\":\"%x\",\"created\":\"%s\",",
            about.clusterId(),
            about.memberId(),
            Instant.ofEpochMilli(about.createdAtMillis()));
  }

  private static String table(BackupStatus status) {
    List<String> heads = List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE");
    return new Table(heads, List.of(cells(status))).draw();
  }
}
