package io.holdfast.server.app.cluster;

import io.holdfast.api.internal.Platform;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options and the workflow that all {@code holdfast cluster} commands share: stage the file
 * changes, change the running cluster, and then commit the files.
 */
final class FolderOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--directory",
      paramLabel = "directory",
      defaultValue = "cluster",
      description = "The folder that `holdfast init` wrote (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(names = "--dry-run", description = "Show the steps, and change nothing.")
  private boolean dryRun;

  /**
   * A command's work on the cluster folder. It stages file changes, and returns what the operator
   * must do after copying the members' folders to their hosts.
   */
  interface Task {
    String run(ClusterFolder folder) throws IOException;
  }

  /** The work of a command that needs a connection to the running cluster. */
  interface ClusterTask {
    void run(RunningCluster cluster) throws IOException;
  }

  boolean isDryRun() {
    return dryRun;
  }

  int run(Task task) {
    Path root = directory.toAbsolutePath().normalize();
    if (!Files.isDirectory(root.resolve("admin"))) {
      throw CommandFailure.usage(
          root + " is not a folder from `holdfast init`",
          "Run the command beside that folder, or name it with --directory. If it is lost, see"
              + " `holdfast cluster rebuild --help`.");
    }
    return run(root, task);
  }

  /**
   * Runs a task on a cluster folder that may lack its {@code admin} directory, as it does before
   * {@code cluster rebuild}.
   */
  int runOnIncomplete(Task task) {
    Path root = directory.toAbsolutePath().normalize();
    if (!Files.isDirectory(root)) {
      throw CommandFailure.usage(
          root + " is not a directory",
          "Export the members' files into it first: see `holdfast cluster rebuild --help`.");
    }
    return run(root, task);
  }

  /** Whether the command line specifies a user or a password. */
  boolean hasLogin() {
    return Stream.of("--user", "--password", "--password-file")
        .anyMatch(spec.commandLine().getParseResult()::hasMatchedOption);
  }

  private int run(Path root, Task task) {
    try (FolderChange change = new FolderChange(root)) {
      ClusterFolder folder = new ClusterFolder(root, change, spec.commandLine());
      String next = task.run(folder);
      folder.seal();
      if (!dryRun) {
        change.commit();
      }
      PrintWriter out = spec.commandLine().getOut();
      (dryRun ? "Nothing was changed, because this is a dry run." : copyStep(folder) + next)
          .lines()
          .forEach(out::println);
      out.flush();
      return 0;
    } catch (IOException | UncheckedIOException e) {
      throw ClusterFolder.failure(
          "cannot change " + directory + " (" + e + ")",
          "Check the disk and the permissions, and run the command again before you copy anything.");
    } catch (CommandFailure failure) {
      throw failure.withOutcome("The folder was not changed.");
    }
  }

  private String copyStep(ClusterFolder folder) {
    StringBuilder text =
        new StringBuilder(
            folder.beforeCopy()
                + "Done. Back up "
                + directory
                + ", and copy each member's folder to its host:\n");
    for (MemberFolder member : folder.members()) {
      text.append("  ")
          .append(directory.resolve(member.name()))
          .append(" to ")
          .append(member.clientUrl().host())
          .append('\n');
    }
    return text
        + """
        With the deb:      tar -C FOLDER -cf - . | ssh root@HOST /usr/share/holdfast/install-member
        With the tarball:  tar -C FOLDER -cf - . | ssh HOST TARBALL/install-member DIRECTORY
        """;
  }

  /**
   * Connects to the cluster and runs a task. It prefers the endpoints and credentials in the
   * cluster folder to the environment variables, which may be stale or for another cluster.
   *
   * @param leaving the members that are being removed, which are not contacted
   */
  void withCluster(
      ClusterFolder folder, ConnectionOptions connection, Set<String> leaving, ClusterTask task) {
    try {
      connect(folder, connection, leaving, task);
    } catch (CommandFailure failure) {
      if (failure.exitCode() == ExitCodes.UNREACHED) {
        new FolderCertificates(folder).requireKnownCa(failure.exitCode());
      }
      throw failure;
    }
  }

  private void connect(
      ClusterFolder folder, ConnectionOptions connection, Set<String> leaving, ClusterTask task) {
    if (folder.endpoints(leaving).isEmpty()) {
      throw ClusterFolder.failure(
          "the only member cannot be removed or replaced",
          "Add another one first, or use `holdfast cluster restore`.");
    }
    connection.preferToVariables(
        folder.endpoints(leaving),
        folder.change().current(ClusterFolder.CLIENT_TRUST),
        Optional.of(folder.change().current(ClusterFolder.PASSWORD)).filter(Files::exists));
    connection
        .access()
        .use(
            Action.ofRoot("maintain", "the cluster"),
            store -> {
              try {
                RunningCluster cluster = new RunningCluster(folder, store);
                new FolderCertificates(folder).requireLatest(leaving);
                task.run(cluster);
                if (!dryRun) {
                  cluster.apply();
                }
                return 0;
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }

  /**
   * Runs the task if the cluster responds and accepts the login, and otherwise warns.
   *
   * @return the exit code of the failure, or 0
   */
  int withClusterIfPossible(ClusterFolder folder, ConnectionOptions connection, ClusterTask task) {
    try {
      connect(folder, connection, Set.of(), task);
      return 0;
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCodes.UNREACHED && failure.exitCode() != ExitCodes.REFUSED) {
        throw failure;
      }
      FolderCertificates certificates = new FolderCertificates(folder);
      certificates.requireKnownCa(ExitCodes.FAILED);
      certificates.requireLatest(Set.of());
      folder.warn(
          "the folder's members and keys were not compared with the cluster: "
              + failure.getMessage());
      return failure.exitCode();
    }
  }

  String reloadEndpoints() {
    return "Load the current endpoints: . "
        + directory.resolve("admin").resolve(Platform.isWindows() ? "env.ps1" : "env.sh")
        + "\nAlso update the applications' URLs and the scrape targets.";
  }
}
