package io.holdfast.server.cli.demo;

import io.holdfast.server.error.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the sample application in a clone, or assembles it from the files of a package. */
final class DemoApplication {
  private static final String JAR = "quarkus-run.jar";

  private DemoApplication() {}

  /**
   * Returns the jar that runs the application. A package leaves out the libraries that the server
   * has too, and may be read-only, so both parts are copied into {@code folder}.
   *
   * @throws StartupException if the application is missing
   */
  static Path jar(Path folder) throws IOException {
    // The launcher sets it.
    Path home = Path.of(System.getProperty("holdfast.home", "")).toAbsolutePath();
    if (Files.isRegularFile(home.resolve("demo").resolve(JAR))) {
      copy(home.resolve("demo"), folder);
      copy(home.resolve("app/lib"), folder.resolve("lib"));
      return folder.resolve(JAR).toAbsolutePath();
    }
    Path built = home.resolve("integration-tests/demo/target/quarkus-app").resolve(JAR);
    if (!Files.isRegularFile(built)) {
      throw new StartupException(
          "this installation has no demo application; run \"holdfast demo\" from the tarball,"
              + " the zip, the Debian package or a clone");
    }
    return built;
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(from)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      Path copy = to.resolve(from.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy);
    }
  }
}
