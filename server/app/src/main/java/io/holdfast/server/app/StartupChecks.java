package io.holdfast.server.app;

import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.diagnosis.LoggedWarnings;
import io.holdfast.server.app.diagnosis.ProtectionChecks;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.log.Logs;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.disk.DryRunDisk;
import io.holdfast.server.error.MemberRemovedException;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StorageFailure;
import io.holdfast.server.member.DryRun;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.duty.Protection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Does a dry run of the startup steps of {@link ServerProcess} that can fail, using a {@link
 * DryRunDisk} so that no file changes.
 */
final class StartupChecks {
  private static final String SUBJECT = "startup";

  private final ServerOptions options;
  private final DryRunDisk disk = new DryRunDisk();
  private final List<Finding> findings = new ArrayList<>();
  private final List<Path> scratch = new ArrayList<>();

  StartupChecks(ServerOptions options) {
    this.options = options;
  }

  /**
   * Runs the checks and returns their findings. Call it only once.
   *
   * @param isRunning whether a member uses the data directory, which is then not checked
   */
  List<Finding> findings(boolean isRunning) {
    try (disk) {
      for (String output : options.logging().outputs()) {
        step("server log", () -> Logs.check(output, disk));
      }
      Optional<TlsSetup> tls = tls();
      options.logging().audit().ifPresent(audit -> step("audit log", () -> audit.check(disk)));
      tls.ifPresent(loaded -> member(loaded, isRunning));
      options.backupSchedule().ifPresent(backups -> writable("backup-dir", backups.directory()));
      if (options.archive().map(ArchiveOptions::place).orElse(null)
          instanceof ArchivePlace.Folder folder) {
        writable("archive", folder.path());
      }
      deleteScratch();
    } catch (IOException e) {
      add(Weight.NOTE, SUBJECT, "cannot clean up after the dry run: " + e);
    }
    return findings;
  }

  private void step(String subject, Runnable check) {
    try {
      check.run();
    } catch (StartupException refused) {
      add(Weight.WRONG, subject, refused.getMessage());
    }
  }

  private Optional<TlsSetup> tls() {
    try {
      return Optional.of(TlsSetup.load(options, own -> own.forDryRun(disk, this::newScratch)));
    } catch (StartupException refused) {
      add(Weight.WRONG, "certificates", refused.getMessage());
      add(Weight.NOTE, SUBJECT, "not checked further: fix the certificates first");
    } catch (UncheckedIOException e) {
      add(Weight.NOTE, SUBJECT, "not checked: no temporary directory (" + e.getCause() + ")");
    }
    return Optional.empty();
  }

  private void member(TlsSetup tls, boolean isRunning) {
    try (LoggedWarnings log = new LoggedWarnings()) {
      MemberConfig config = MemberStart.settingsOf(options).build();
      DryRun dryRun = new DryRun(config, tls.peerSecurity(), disk);
      if (isRunning || (joinsByItself() && !dryRun.hasData())) {
        dryRun.checkSettings();
      } else {
        Optional<Protection> state = dryRun.start(joinsByItself());
        add(Weight.FINE, SUBJECT, "a dry run of recovery succeeds");
        if (state.isPresent()) {
          findings.addAll(ProtectionChecks.findings(options.bootstrap(), state));
        }
      }
      log.messages().forEach(line -> add(Weight.NOTE, SUBJECT, "a start would log: " + line));
    } catch (RuntimeException | OutOfMemoryError | StorageFailure failure) {
      refused(failure);
    }
  }

  /**
   * Whether the member is a StatefulSet pod that may join the cluster by itself. The dry run does
   * not simulate that, as it would change the cluster.
   */
  private boolean joinsByItself() {
    return options.reconfiguration().statefulSet().isPresent() && !options.forceNewCluster();
  }

  private void refused(Throwable failure) {
    if (failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError) {
      add(Weight.NOTE, SUBJECT, "not checked: run doctor with the member's heap size (-Xmx)");
    } else if (failure instanceof MemberRemovedException && joinsByItself()) {
      add(Weight.NOTE, SUBJECT, "this member was removed; the pod will join as a new member");
    } else if (failure instanceof StartupException) {
      add(Weight.WRONG, SUBJECT, failure.getMessage());
    } else if (failure instanceof StorageFailure) {
      add(Weight.WRONG, SUBJECT, failure.getMessage() + ": " + failure.getCause());
    } else {
      add(Weight.WRONG, SUBJECT, "the member would fail with " + failure);
    }
  }

  /**
   * Checks that a backup directory is writable. A member starts without it, but then has no
   * backups.
   */
  private void writable(String flag, Path directory) {
    try {
      disk.requireWritableDirectory(directory);
    } catch (IOException e) {
      add(
          Weight.WRONG,
          "backups",
          "--%s=%s is not writable (%s): check the path and its permissions"
              .formatted(flag, directory, e));
    }
  }

  private Path newScratch() {
    try {
      Path directory = Files.createTempDirectory("holdfast-doctor");
      scratch.add(directory);
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void deleteScratch() throws IOException {
    for (Path directory : scratch) {
      try (Stream<Path> tree = Files.walk(directory)) {
        for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  private void add(Weight weight, String subject, String text) {
    findings.add(new Finding(weight, subject, text));
  }
}
