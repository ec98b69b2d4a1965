package io.holdfast.server.app;

import io.holdfast.server.app.Finding.Weight;
import io.holdfast.server.disk.EtcdFiles;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.disk.SpacePlan;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A member's files and the disk that they lie on. Changes nothing. */
final class DataExamination {
  private static final String SUBJECT = "data";
  private static final String DAMAGED = ".damaged-";

  /** Less free than so many times the watermark is soon too little. */
  private static final int WATERMARKS_WANTED = 4;

  /** File systems round times. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  private final ServerOptions options;
  private final Path member;
  private final List<Finding> findings = new ArrayList<>();

  DataExamination(ServerOptions options) {
    this.options = options;
    this.member = options.dataDir().resolve("member");
  }

  List<Finding> findings() {
    Path directory = options.dataDir();
    try {
      if (!Files.exists(directory)) {
        add(
            Weight.FINE,
            "there is none in "
                + directory
                + (options.clusterIsNew() ? ": a start founds a cluster" : ": a start joins one"));
      } else if (!Files.isWritable(directory) || !Files.isReadable(directory)) {
        add(
            Weight.WRONG,
            "this user may not use "
                + directory
                + ", which belongs to "
                + Files.getOwner(directory));
        return findings;
      } else if (EtcdFiles.hasLog(new RealDisk(), member.resolve("wal"))) {
        add(
            Weight.WRONG,
            directory + " is an etcd's: take its data over with holdfast snapshot restore");
      } else {
        files();
      }
      space(existing(directory));
    } catch (IOException unreadable) {
      add(Weight.WRONG, "cannot look at " + directory + ": " + unreadable);
    }
    return findings;
  }

  private void add(Weight weight, String text) {
    findings.add(new Finding(weight, SUBJECT, text));
  }

  private void files() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(options.dataDir())) {
      files = all.filter(Files::isRegularFile).toList();
    }
    long bytes = 0;
    Instant newest = Instant.EPOCH;
    for (Path file : files) {
      bytes += Files.size(file);
      Instant written = Files.getLastModifiedTime(file).toInstant();
      newest = written.isAfter(newest) ? written : newest;
    }
    add(Weight.FINE, Examination.mebibytes(bytes) + " in " + options.dataDir());
    long damaged = files.stream().filter(file -> file.toString().contains(DAMAGED)).count();
    if (damaged > 0) {
      add(
          Weight.NOTE,
          damaged
              + " damaged files were set aside (*"
              + DAMAGED
              + "N): look at the disk, then delete them");
    }
    if (newest.isAfter(Instant.now().plus(CLOCK_TOLERANCE))) {
      add(Weight.WRONG, "it was written at " + newest + ", by this clock: set the machine's clock");
    }
  }

  private void space(Path directory) throws IOException {
    FileStore disk = Files.getFileStore(directory);
    long free = disk.getUsableSpace();
    long watermark = SpacePlan.of(disk.getTotalSpace()).watermarkBytes();
    String text = Examination.mebibytes(free) + " free on the disk of " + directory;
    if (free < watermark) {
      add(
          Weight.WRONG,
          text + ": nothing can be written below " + Examination.mebibytes(watermark));
    } else {
      add(free < WATERMARKS_WANTED * watermark ? Weight.NOTE : Weight.FINE, text);
    }
  }

  private static Path existing(Path directory) {
    Path existing = directory.toAbsolutePath();
    while (!Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    return existing;
  }

  /** Whether a member runs on these files. */
  boolean isInUse() {
    Path file = member.resolve("lock");
    if (!Files.isWritable(file)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      return lock == null;
    } catch (OverlappingFileLockException held) {
      return true;
    } catch (IOException unknown) {
      add(Weight.NOTE, "cannot tell whether a member uses it: " + unknown.getMessage());
      return false;
    }
  }
}
