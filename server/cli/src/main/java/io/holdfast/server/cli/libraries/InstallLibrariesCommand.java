package io.holdfast.server.cli.libraries;

import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.Reasons;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast install-libraries}: copies the libraries to a local Maven repository. */
@Command(
    name = "install-libraries",
    description = {
      "Install the Java libraries for Maven and Gradle.",
      "Copies them to the local Maven repository, and prints what to add to a build. In a clone, it"
          + " builds them first. It needs no Maven installation, and is safe to repeat."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast install-libraries",
      "  holdfast install-libraries --local-repository /srv/build/repository"
    })
public final class InstallLibrariesCommand implements Callable<Integer> {
  /**
   * The system property that names Holdfast's home directory: an unpacked distribution or a Git
   * clone. The {@code holdfast} launcher script sets it.
   */
  private static final String HOME_PROPERTY = "holdfast.home";

  @Spec private CommandSpec spec;

  @Option(
      names = "--local-repository",
      paramLabel = "directory",
      description =
          "The local Maven repository (default: maven.repo.local in MAVEN_ARGS or MAVEN_OPTS,"
              + " localRepository in settings.xml, or ~/.m2/repository).")
  private Path localRepository;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // Only picocli uses this field, by reflection.
  private boolean help;

  @Override
  public Integer call() throws InterruptedException {
    if (localRepository != null && localRepository.toString().isEmpty()) {
      throw CommandFailure.usage("--local-repository is empty", "Give it a directory.");
    }
    String home = System.getProperty(HOME_PROPERTY);
    if (home == null) {
      throw CommandFailure.failed(
          "this installation has no libraries",
          "Run \"holdfast install-libraries\" from a package or a clone.");
    }
    Path userHome = Path.of(System.getProperty("user.home"));
    Path repository =
        localRepository != null
            ? expandTilde(localRepository, userHome).toAbsolutePath().normalize()
            : MavenSettings.localRepository(userHome, System.getenv());
    try {
      // Create the repository first, so that an unusable directory is reported at once, and not
      // after the libraries have been built, which can take minutes.
      Files.createDirectories(repository);
      Libraries libraries = libraries(Path.of(home).normalize());
      int changed = libraries.installInto(repository);
      boolean isDefault = repository.equals(MavenSettings.defaultRepository(userHome));
      Output.print(report(libraries, repository, changed, isDefault));
      return 0;
    } catch (IOException failure) {
      String file = failure instanceof FileSystemException about ? about.getFile() + ": " : "";
      String reason =
          failure instanceof FileAlreadyExistsException ? "not a directory" : Reasons.of(failure);
      String cause = reason.startsWith(file) ? reason : file + reason;
      String place = repository + ": ";
      throw CommandFailure.failed(
          "cannot install the libraries in " + (cause.startsWith(place) ? cause : place + cause),
          "Check that the installation is complete and that the repository is a writable directory,"
              + " or choose another with --local-repository.");
    }
  }

  /** Replaces a leading {@code ~}, which shells leave as it is in {@code --option=~/path}. */
  private static Path expandTilde(Path directory, Path userHome) {
    return directory.startsWith("~")
        ? userHome.resolve(Path.of("~").relativize(directory))
        : directory;
  }

  private Libraries libraries(Path home) throws IOException, InterruptedException {
    if (Files.exists(home.resolve("app/quarkus-run.jar"))) {
      return Libraries.read(home.resolve("libraries"), home.resolve("app"));
    }
    Path built = LibraryBuild.run(home, spec.commandLine().getErr());
    return Libraries.read(built, home.resolve("server/app/target/quarkus-app"));
  }

  private static String report(
      Libraries libraries, Path repository, int changed, boolean isDefault) {
    String summary =
        changed == 0
            ? "The Holdfast %s libraries are already installed in %s.\n"
                .formatted(libraries.version(), repository)
            : "Installed the Holdfast %s libraries in %s (%d of %d files written).\n"
                .formatted(libraries.version(), repository, changed, libraries.files().size());
    String usage =
        """

        Maven, in pom.xml:

          <dependency>
            <groupId>%1$s</groupId>
            <artifactId>holdfast-config-source</artifactId>
            <version>%2$s</version>
          </dependency>

        Gradle, in build.gradle or build.gradle.kts:

          repositories { mavenCentral(); mavenLocal() }
          dependencies { implementation("%1$s:holdfast-config-source:%2$s") }

        For Spring Boot, use holdfast-spring-boot-starter instead of holdfast-config-source.
        """
            .formatted(libraries.group(), libraries.version());
    String option =
        "Unless ~/.m2/settings.xml names this repository, run Maven and Gradle with\n"
            + "  \"-Dmaven.repo.local=%s\"\n".formatted(repository);
    return summary + usage + (isDefault ? "" : option);
  }
}
