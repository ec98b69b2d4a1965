package io.holdfast.server.cli.libraries;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Holdfast's Java libraries, ready to be installed in a local Maven repository.
 *
 * @param directory where the build has collected them, as {@code
 *     src/main/packaging/libraries/collect.xml} describes
 * @param files the names of the poms and jars in {@code directory}
 * @param server the directory with the server's files
 * @param serverFiles the files, relative to {@code server}, that are added to the {@code
 *     holdfast-testing} jar when it is installed
 */
record Libraries(
    Path directory,
    String group,
    String version,
    List<String> files,
    Path server,
    List<String> serverFiles) {
  static final String INDEX = "libraries.properties";

  private static final String WITHOUT_SERVER = ".without-server";
  private static final String SERVER_ENTRY = "io/holdfast/testing/server.zip";

  /** With a fixed time, the same files always make the same jar. */
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  static Libraries read(Path directory, Path server) throws IOException {
    Properties index = new Properties();
    try (Reader reader = Files.newBufferedReader(directory.resolve(INDEX))) {
      index.load(reader);
    }
    if (!index.keySet().containsAll(List.of("group", "version", "files", "server"))) {
      throw new IOException(directory.resolve(INDEX) + " is incomplete");
    }
    return new Libraries(
        directory,
        index.getProperty("group"),
        index.getProperty("version"),
        List.of(index.getProperty("files").split(",", -1)),
        server,
        List.of(index.getProperty("server").split(",", -1)));
  }

  /** Installs as {@code mvn install} does, and returns how many files were new or different. */
  int installInto(Path repository) throws IOException {
    Map<String, List<String>> byArtifact =
        files.stream()
            .collect(
                Collectors.groupingBy(file -> file.substring(0, file.lastIndexOf("-" + version))));
    int changed = 0;
    for (Map.Entry<String, List<String>> artifact : byArtifact.entrySet()) {
      Path folder =
          repository.resolve(group.replace('.', '/')).resolve(artifact.getKey()).resolve(version);
      Files.createDirectories(folder);
      StringBuilder origins = new StringBuilder();
      for (String file : artifact.getValue()) {
        String name = file.replace(WITHOUT_SERVER, "");
        Path source = directory.resolve(file);
        Content content =
            name.equals(file) ? out -> Files.copy(source, out) : out -> addServer(source, out);
        if (write(folder.resolve(name), content)) {
          // If Maven had downloaded the file that was just replaced, its checksum is now wrong.
          Files.deleteIfExists(folder.resolve(name + ".sha1"));
          changed++;
        }
        origins.append(name).append(">=\n");
      }
      // Mark the files as installed locally. If Maven still had them recorded as downloaded, it
      // would ignore them in builds that do not declare the repository they came from.
      write(folder.resolve("_remote.repositories"), origins.toString());
      if (version.endsWith("-SNAPSHOT")) {
        write(folder.resolve("maven-metadata-local.xml"), snapshotMetadata(artifact.getKey()));
      }
    }
    return changed;
  }

  /** Makes Maven prefer this snapshot to an older one in a remote repository. */
  private String snapshotMetadata(String artifact) {
    String now =
        DateTimeFormatter.ofPattern("yyyyMMddHHmmss").format(LocalDateTime.now(ZoneOffset.UTC));
    return """
    <?xml version="1.0" encoding="UTF-8"?>
    <metadata>
      <groupId>%s</groupId>
      <artifactId>%s</artifactId>
      <version>%s</version>
      <versioning>
        <snapshot><localCopy>true</localCopy></snapshot>
        <lastUpdated>%s</lastUpdated>
      </versioning>
    </metadata>
    """
        .formatted(group, artifact, version, now);
  }

  private void addServer(Path jar, OutputStream out) throws IOException {
    try (ZipFile rest = new ZipFile(jar.toFile());
        ZipOutputStream whole = new ZipOutputStream(out)) {
      for (ZipEntry entry : rest.stream().toList()) {
        whole.putNextEntry(entry(entry.getName()));
        try (InputStream in = rest.getInputStream(entry)) {
          in.transferTo(whole);
        }
      }
      // Add the server's files as a nested zip without compression, because its jars are already
      // compressed.
      whole.closeEntry();
      whole.setLevel(Deflater.NO_COMPRESSION);
      whole.putNextEntry(entry(SERVER_ENTRY));
      ZipOutputStream inner = new ZipOutputStream(whole);
      inner.setLevel(Deflater.NO_COMPRESSION);
      for (String file : serverFiles) {
        inner.putNextEntry(entry(file));
        Files.copy(server.resolve(file), inner);
      }
      inner.finish();
    }
  }

  private static ZipEntry entry(String name) {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(ENTRY_TIME);
    return entry;
  }

  private static void write(Path file, String text) throws IOException {
    write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Replaces the file atomically, and returns false if it already has this content. */
  private static boolean write(Path file, Content content) throws IOException {
    Path next = file.resolveSibling(UUID.randomUUID() + ".tmp");
    try {
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(next))) {
        content.writeTo(out);
      }
      if (Files.exists(file) && Files.mismatch(next, file) < 0) {
        return false;
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      return true;
    } finally {
      Files.deleteIfExists(next);
    }
  }
}
