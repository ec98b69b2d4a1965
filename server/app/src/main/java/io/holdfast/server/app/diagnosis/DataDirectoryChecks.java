package io.holdfast.server.app.diagnosis;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.disk.EtcdFiles;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.disk.SpacePlan;
import io.holdfast.server.member.replica.OutdatedData;
import io.holdfast.server.wal.LogCheck;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks a member's files and the disk that they are on. Changes nothing. */
public final class DataDirectoryChecks {
  private static final String SUBJECT = "data";
  private static final long MIB = 1L << 20;
  private static final String REPAIR =
      ": with three or more voting members, start the member and it repairs itself;"
          + " otherwise use holdfast snapshot restore";

  /**
   * Free disk space is reported as low below this multiple of the watermark, the free space below
   * which the member refuses puts.
   */
  private static final int WATERMARKS_WANTED = 4;

  /** The tolerance for comparing file times, which file systems round. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  private final ServerOptions options;
  private final DataFiles data;
  private final List<Finding> findings = new ArrayList<>();

  public DataDirectoryChecks(ServerOptions options) {
    this.options = options;
    this.data = DataFiles.of(options);
  }

  public List<Finding> findings() {
    Path directory = options.dataDir();
    try {
      if (!Files.exists(directory)) {
        add(Weight.FINE, none());
      } else if (!Files.isWritable(directory) || !Files.isReadable(directory)) {
        add(
            Weight.WRONG,
            "permission denied for "
                + directory
                + ", which is owned by "
                + Files.getOwner(directory)
                + ": run as that user, or correct its owner (chown -R) or mode (chmod)");
        return findings;
      } else if (EtcdFiles.hasLog(new RealDisk(), data.log())) {
        add(
            Weight.WRONG,
            directory + " is an etcd data directory: migrate it with holdfast snapshot restore");
      } else if (Files.isDirectory(data.member())) {
        files();
      } else {
        withoutAMember();
      }
      space(existing(directory));
      if (options.walDir().isPresent()) {
        space(existing(data.log()));
      }
    } catch (IOException unreadable) {
      add(Weight.WRONG, "cannot inspect " + directory + ": " + unreadable);
    }
    return findings;
  }

  private void add(Weight weight, String text) {
    findings.add(new Finding(weight, SUBJECT, text));
  }

  private String none() {
    if (options.reconfiguration().statefulSet().isPresent()) {
      return "no member data in "
          + options.dataDir()
          + ": the pod waits for the other pods, then joins as a new member; see its log";
    }
    return "no member data in "
        + options.dataDir()
        + (options.clusterIsNew()
            ? ": starting the member creates a new cluster"
            : ": starting the member joins an existing cluster");
  }

  /**
   * Reports a directory without member data, and looks for such data in its parent and its
   * children, which are easily confused with it.
   */
  private void withoutAMember() throws IOException {
    Path directory = options.dataDir().toAbsolutePath().normalize();
    List<Path> entries;
    try (Stream<Path> listed = Files.list(directory)) {
      entries = listed.filter(entry -> !entry.endsWith("lost+found")).sorted().toList();
    }
    Optional<Path> meant =
        Stream.concat(entries.stream(), Stream.ofNullable(directory.getParent()))
            .filter(near -> Files.isDirectory(near.resolve("member/snap")))
            .findFirst();
    if (meant.isPresent()) {
      add(Weight.WRONG, none() + ". Found member data nearby: use --data-dir " + meant.get());
    } else if (entries.isEmpty()) {
      add(Weight.FINE, none());
    } else {
      add(Weight.NOTE, none() + ". The directory contains other files: check --data-dir");
    }
  }

  private void files() throws IOException {
    List<File> files = data.list();
    add(
        Weight.FINE,
        mebibytes(files.stream().mapToLong(File::length).sum()) + " in " + options.dataDir());
    // The directories must be writable too, because a running member creates files in them.
    Stream.concat(files.stream(), files.stream().map(File::getParentFile))
        .filter(file -> !file.canWrite() && file.exists())
        .findFirst()
        .ifPresent(
            file ->
                add(
                    Weight.WRONG,
                    "no write permission for "
                        + file
                        + ": correct its owner (chown) or mode (chmod)"));
    long damaged = data.damaged();
    if (damaged > 0) {
      add(
          Weight.NOTE,
          damaged
              + (damaged == 1 ? " corrupt file is" : " corrupt files are")
              + " quarantined (*.damaged-N): check the disk, then delete "
              + (damaged == 1 ? "it" : "them")
              + " once the cluster is healthy and has a backup");
    }
    if (Files.exists(data.member().resolve("snap/db.condemned"))) {
      add(Weight.WRONG, "the member has marked its store as corrupt" + REPAIR);
    }
    if (Files.exists(options.dataDir().resolve(OutdatedData.MARKER))) {
      add(
          Weight.WRONG,
          "the member stopped because it lacks writes that it has acknowledged, so "
              + options.dataDir()
              + " is an earlier copy, or its disk has lost writes: put the latest directory back, or"
              + " replace the member");
    }
    if (LogCheck.hasSegments(new RealDisk(), data.log()) && !isInUse()) {
      LogCheck.damage(new RealDisk(), data.log())
          .ifPresentOrElse(
              damage -> add(Weight.WRONG, damage + REPAIR),
              () -> add(Weight.FINE, "the WAL checksums are valid"));
    }
    clock(Instant.ofEpochMilli(files.stream().mapToLong(File::lastModified).max().orElse(0)));
  }

  private void clock(Instant lastWrite) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    findings.add(
        lastWrite.isAfter(now.plus(CLOCK_TOLERANCE))
            ? new Finding(
                Weight.WRONG,
                "clock",
                now
                    + ", but the data was written at "
                    + lastWrite
                    + ": set the clock (timedatectl set-ntp true)")
            : new Finding(Weight.FINE, "clock", now + ", not before the last write"));
  }

  private void space(Path directory) throws IOException {
    FileStore disk = Files.getFileStore(directory);
    long free = disk.getUsableSpace();
    long watermark = SpacePlan.of(disk.getTotalSpace()).watermarkBytes();
    String text = mebibytes(free) + " free for " + directory;
    findings.add(
        free >= WATERMARKS_WANTED * watermark
            ? new Finding(Weight.FINE, "disk", text)
            : new Finding(
                free < watermark ? Weight.WRONG : Weight.NOTE,
                "disk",
                text
                    + ", and puts are refused below "
                    + mebibytes(watermark)
                    + ": free disk space, then run holdfast alarm disarm"));
  }

  private static String mebibytes(long bytes) {
    return bytes / MIB + " MiB";
  }

  private static Path existing(Path directory) {
    Path existing = directory.toAbsolutePath();
    while (!Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    return existing;
  }

  /** Returns whether a running member holds the lock on this data directory. */
  public boolean isInUse() {
    Path file = data.lock();
    if (!Files.isWritable(file)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      return !PlatformFiles.tryLock(channel);
    } catch (OverlappingFileLockException held) {
      return true;
    } catch (IOException unknown) {
      add(Weight.NOTE, "cannot determine whether it is in use: " + unknown.getMessage());
      return false;
    }
  }
}
