package io.holdfast.server.app.cluster;

import io.holdfast.api.internal.Platform;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and the course of every command: plan, change the cluster, commit the folder. */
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

  /** Stages a change, and returns what the operator does after the copy. */
  interface Task {
    String run(ClusterFolder folder) throws IOException;
  }

  /** The part of a task that needs the cluster. */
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
          "Run the command beside that folder, or name it with --directory.");
    }
    try (FolderChange change = new FolderChange(root)) {
      ClusterFolder folder = new ClusterFolder(root, change, spec.commandLine());
      String next = task.run(folder);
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
            "Done. Back up " + directory + ", and copy each member's folder to its host:\n");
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
   * Connects as the folder says, because the shell's variables may be stale or for another cluster.
   *
   * @param leaving members that are not asked
   */
  void withCluster(
      ClusterFolder folder, ConnectionOptions connection, Set<String> leaving, ClusterTask task) {
    if (folder.endpoints(leaving).isEmpty()) {
      throw ClusterFolder.failure(
          "the only member cannot be removed or replaced",
          "Add another one first, or use `holdfast cluster restore`.");
    }
    connection.preferToVariables(
        folder.endpoints(leaving),
        folder.root().resolve(ClusterFolder.CLIENT_TRUST),
        Optional.of(folder.root().resolve(ClusterFolder.PASSWORD)).filter(Files::exists));
    connection
        .access()
        .use(
            Action.ofRoot("maintain", "the cluster"),
            store -> {
              try {
                RunningCluster cluster = new RunningCluster(folder, store);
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

  String reloadEndpoints() {
    return "Load the current endpoints: . "
        + directory.resolve("admin").resolve(Platform.isWindows() ? "env.ps1" : "env.sh")
        + "\nAlso update the applications' URLs and the scrape targets.";
  }
}
