package io.holdfast.server.cli.certificate;

import io.holdfast.api.internal.Platform;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.error.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast init}: generates the files of a cluster that is secured from its first start. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Generate the configuration, certificates and keys of a secured cluster.",
      "",
      "Each member gets a folder that works at any path on its host. The cluster has TLS,"
          + " authentication, encryption at rest, compaction, backups and an audit log."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast init n1.example n2.example n3.example",
      "  holdfast init a=localhost:2379 b=localhost:2479 c=localhost:2579"
    })
public final class InitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "1..*",
      paramLabel = "MEMBER",
      description =
          "[NAME=]HOST[:PORT]. The name defaults to the host, and the client port to 2379."
              + " Peers and metrics use the next two ports.")
  private List<String> arguments;

  @Option(
      names = "--directory",
      paramLabel = "directory",
      defaultValue = "cluster",
      description = "Directory to create; must not exist (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(
      names = "--days",
      paramLabel = "number",
      defaultValue = "365",
      description = "Validity of the certificates, in days (default: ${DEFAULT-VALUE}).")
  private int days;

  @Override
  public Integer call() {
    CertCommand.checkDays(spec, days);
    List<PlannedMember> members = members();
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw new StartupException(
          directory + " already exists, so nothing was written: choose another --directory");
    }
    try {
      new ClusterFolders(directory, members, days).write();
    } catch (IOException e) {
      throw new StartupException(
          "cannot write "
              + directory
              + " ("
              + e
              + "): check the disk and the permissions, delete what was written, and try again",
          e);
    }
    for (PlannedMember member : members) {
      Path folder = directory.resolve(member.name());
      Output.print(
          member.isLoopback()
              ? "Wrote " + folder + " for this host.\n"
              : "Copy " + folder + " to " + member.host() + ".\n");
    }
    Output.print(
        """

        Start every member:  holdfast server --config-file FOLDER/holdfast.yaml
          or with the deb:   tar -C FOLDER -cf - . | sudo /usr/share/holdfast/install-member
        Administer as root:  . %s
        Open the console:    %s/console/ (your browser must trust %s)

        Maintain it later:   holdfast cluster --help
        Keep %s private, and back it up: backups cannot be read without its encryption key.
        """
            .formatted(
                directory.resolve("admin").resolve(Platform.isWindows() ? "env.ps1" : "env.sh"),
                members.get(0).clientUrl(),
                directory.resolve("admin/ca.pem"),
                directory));
    return 0;
  }

  private List<PlannedMember> members() {
    List<PlannedMember> members = new ArrayList<>();
    for (String argument : arguments) {
      PlannedMember member;
      try {
        member = PlannedMember.parse(argument);
      } catch (IllegalArgumentException invalid) {
        throw new ParameterException(spec.commandLine(), argument + ": " + invalid.getMessage());
      }
      if (members.stream().anyMatch(member::collidesWith)) {
        throw new ParameterException(
            spec.commandLine(),
            argument + ": each member needs its own name, and three ports of its own on its host");
      }
      members.add(member);
    }
    return members;
  }
}
