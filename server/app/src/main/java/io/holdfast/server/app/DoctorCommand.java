package io.holdfast.server.app;

import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Output;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * {@code holdfast doctor}: reports the problems of a member, even of one that does not start. It
 * takes the flags, variables and file that the member is started with.
 */
final class DoctorCommand implements Callable<Integer> {
  private static final String HELP =
      """
      Usage: holdfast doctor [--flag=value ...]

      Checks a member's settings, host, data, disk, clock, certificates, ports and peers, and reports
      each problem with its fix. If the member is down, does a dry run of its startup. Changes nothing.
      Run it as the member's user, with the member's flags, environment variables or configuration file.

      Examples:
        holdfast doctor --data-dir /var/lib/holdfast/data
        holdfast doctor --config-file /etc/holdfast.yaml

      Exits with code 1 if a check fails.
      """;

  private final CommandSpec spec;

  private DoctorCommand() {
    spec = CommandSpec.wrapWithoutInspection(this);
    spec.name("doctor");
    spec.usageMessage()
        .description("Diagnose a member's configuration and data, even while it is down.");
    spec.addOption(
        OptionSpec.builder("-h", "--help", "-help")
            .usageHelp(true)
            .description("Show this help.")
            .build());
    FlagOptions.addTo(spec);
  }

  static CommandLine commandLine() {
    CommandLine command = new CommandLine(new DoctorCommand().spec);
    command.getHelpSectionMap().clear();
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, help -> HELP);
    return command;
  }

  @Override
  public Integer call() {
    List<Finding> findings = findings(spec);
    findings.forEach(finding -> Output.print(finding + "\n"));
    return findings.stream().anyMatch(finding -> finding.weight() == Weight.WRONG)
        ? ExitCodes.FAILED
        : 0;
  }

  /** Checks the member that this command's flags describe, and returns the findings. */
  static List<Finding> findings(CommandSpec spec) {
    try {
      FlagValues values = FlagOptions.given(spec);
      ServerOptions options = ServerOptionsReader.read(values);
      NamedFiles.check(values, options);
      return new DoctorChecks(options).findings();
    } catch (UsageException unusable) {
      return List.of(new Finding(Weight.WRONG, "settings", unusable.getMessage()));
    }
  }
}
