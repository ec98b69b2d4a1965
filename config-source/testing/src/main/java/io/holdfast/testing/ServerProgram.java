package io.holdfast.testing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The server distribution, unpacked from this library's jar into its own folder. */
final class ServerProgram {
  private static final String ARCHIVE = "server.zip";

  private final Path folder;

  private ServerProgram(Path folder) {
    this.folder = folder;
  }

  static ServerProgram unpackInto(Path folder) {
    try (InputStream archive = ServerProgram.class.getResourceAsStream(ARCHIVE)) {
      if (archive == null) {
        throw new IllegalStateException(
            "the server is not bundled in this library; build it with `./mvnw package`");
      }
      ZipInputStream zip = new ZipInputStream(archive);
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName()).normalize();
        if (!file.startsWith(folder)) {
          throw new IOException(
              "the archive entry is outside the target directory: " + entry.getName());
        }
        if (!entry.isDirectory()) {
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
      return new ServerProgram(folder);
    } catch (IOException unusable) {
      throw new UncheckedIOException("the server cannot be unpacked into " + folder, unusable);
    }
  }

  /** Returns the server's command line, tuned for a fast start and a light load. */
  List<String> command(List<String> flags) {
    String classPath =
        String.join(
            File.pathSeparator,
            folder.resolve("quarkus/transformed-bytecode.jar").toString(),
            folder.resolve("quarkus/generated-bytecode.jar").toString(),
            folder.resolve("app") + "/*",
            folder.resolve("lib/boot") + "/*",
            folder.resolve("lib/main") + "/*");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
    command.add("-Djava.util.logging.manager=org.jboss.logmanager.LogManager");
    command.addAll(List.of("-cp", classPath, "io.holdfast.server.app.Main", "server"));
    command.addAll(flags);
    return command;
  }

  /** Deletes a folder recursively, if it exists. */
  static void delete(Path folder) {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException kept) {
      throw new UncheckedIOException("the folder " + folder + " cannot be removed", kept);
    }
  }
}
