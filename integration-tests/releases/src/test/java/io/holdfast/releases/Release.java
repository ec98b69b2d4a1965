package io.holdfast.releases;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** The record of a release: a directory below {@code records}, or below {@code stored-data}. */
record Release(Path directory) {
  /** The scenario that starts with the files that the release wrote. */
  static final String READS_DATA = "data";

  private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  /** Reads facts from a build without starting a store. */
  interface Examination {
    Facts of(Build build, Path scratch) throws IOException, ReflectiveOperationException;
  }

  /** By the name of their file. */
  static Map<String, Examination> examinations() {
    return new TreeMap<>(
        Map.of(
            "class-paths", ClassPaths::of,
            "classes", (build, scratch) -> PublicClasses.of(build),
            "flags", (build, scratch) -> Declarations.flags(build),
            "options", (build, scratch) -> Declarations.options(build),
            "settings", (build, scratch) -> Declarations.settings(build),
            "rpcs", (build, scratch) -> Declarations.rpcs(build)));
  }

  static Release named(String name) {
    return new Release(Build.module().resolve("records").resolve(name));
  }

  /** Returns the one release with which builds are compared. */
  static Release current() throws IOException {
    List<Path> records = list(Build.module().resolve("records"));
    if (records.size() != 1) {
      throw new IllegalStateException("expected one record, but found " + records);
    }
    return new Release(records.get(0));
  }

  static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  static String withoutExtension(Path file) {
    return file.getFileName().toString().replaceFirst("\\.\\w+$", "");
  }

  /** The words of its {@link Manual}. */
  Path manual() {
    return directory.resolve("manual.txt");
  }

  Path signatures(Artifact library) {
    return directory.resolve("api").resolve(library.id() + ".sig");
  }

  Path facts(String examination) {
    return directory.resolve(examination + ".txt");
  }

  /** What the chart rendered. */
  Path manifests() {
    return directory.resolve("chart/manifests.txt");
  }

  /** The chart's own {@code values.yaml}. */
  Path chartDefaults() {
    return directory.resolve("chart/values.yaml");
  }

  Path transcripts() {
    return directory.resolve("scenarios");
  }

  void packData(Path from) throws IOException {
    try (Stream<Path> files = Files.walk(from);
        OutputStream file = Files.newOutputStream(directory.resolve("data.zip"));
        ZipOutputStream zip = new ZipOutputStream(file)) {
      for (Path path : files.filter(Files::isRegularFile).sorted().toList()) {
        ZipEntry entry = new ZipEntry(from.relativize(path).toString());
        entry.setTimeLocal(FIXED_TIME);
        zip.putNextEntry(entry);
        Files.copy(path, zip);
      }
    }
  }

  /** Runs steps in a new directory, which holds this release's data if the scenario reads it. */
  void run(Build build, String scenario, List<String> steps, Path scratch, Facts results)
      throws IOException, InterruptedException {
    Path work = scratch.resolve("work");
    if (scenario.equals(READS_DATA)) {
      unpackData(work);
    }
    try (Scenario running = new Scenario(build, work, scratch.resolve("logs"))) {
      running.run(steps, results);
    }
  }

  private void unpackData(Path to) throws IOException {
    try (InputStream file = Files.newInputStream(directory.resolve("data.zip"));
        ZipInputStream zip = new ZipInputStream(file)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = to.resolve(entry.getName());
        Files.createDirectories(path.getParent());
        Files.copy(zip, path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
      }
    }
  }
}
