package io.holdfast.server.cli.libraries;

import io.holdfast.api.internal.Platform;
import io.holdfast.server.cli.access.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds Holdfast's Java libraries from source in a Git clone of the project, with the Maven
 * wrapper.
 */
final class LibraryBuild {
  /**
   * The Maven arguments for building the libraries. They skip packaging the server, which the
   * launcher script has already built. Packaging it again would replace jars that this process, and
   * any running member, is using.
   */
  private static final List<String> ARGUMENTS =
      List.of(
          "-B",
          "-ntp",
          "-pl",
          "src/main/packaging/libraries",
          "-am",
          "-Pwithout-tests",
          "-DskipTests",
          "-Dholdfast.server.package.skip=true",
          "package");

  private LibraryBuild() {}

  /**
   * Builds the libraries in a Git clone, and returns the directory that contains their jars and
   * poms. An existing build is reused if the environment variable {@code HOLDFAST_BUILD} is {@code
   * never}.
   */
  static Path run(Path clone, PrintWriter progress) throws IOException, InterruptedException {
    Path target = clone.resolve("src/main/packaging/libraries/target");
    Path libraries = target.resolve("libraries");
    if ("never".equals(System.getenv("HOLDFAST_BUILD"))
        && Files.exists(libraries.resolve(Libraries.INDEX))) {
      return libraries;
    }
    Path log = Files.createDirectories(target).resolve("build.log");
    progress.println("holdfast: building the libraries, which takes minutes (log: " + log + ")");
    progress.flush();
    List<String> command =
        new ArrayList<>(
            Platform.isWindows()
                ? List.of("cmd.exe", "/d", "/c", ".\\mvnw.cmd")
                : List.of(clone.resolve("mvnw").toString()));
    command.addAll(ARGUMENTS);
    ProcessBuilder maven = new ProcessBuilder(command).directory(clone.toFile());
    maven.redirectErrorStream(true).redirectOutput(log.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try (FileChannel lock =
        FileChannel.open(
            target.resolve("build.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      lock.lock();
      if (maven.start().waitFor() != 0) {
        throw CommandFailure.failed(
            "the build of the libraries failed", "See the log in " + log + ".");
      }
    }
    return libraries;
  }
}
