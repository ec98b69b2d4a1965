package io.holdfast.server.app;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The root of the command line: says what there is. */
@Command(
    name = "holdfast",
    versionProvider = Versions.Provider.class,
    synopsisSubcommandLabel = "COMMAND",
    description = "A configuration and coordination store, compatible with the etcd v3 API.",
    commandListHeading = "",
    footer = {
      "",
      "Examples:",
      "  holdfast server                      # start one member, with data in ./default.holdfast",
      "  holdfast put greeting hello          # write a key",
      "  holdfast get greeting                # read it",
      "  holdfast watch --prefix config/      # follow changes",
      "  holdfast endpoint health             # check that the member is healthy",
      "",
      "Run \"holdfast COMMAND --help\" for the options and examples of a command.",
      "",
      "Exit codes: 0 success, 1 failure, 2 usage error, 4 cluster unreachable, 5 access denied,",
      "6 outcome of a write unknown."
    })
final class HoldfastCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @SuppressWarnings("UnusedVariable") // picocli reads it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = picocli.CommandLine.ScopeType.LOCAL,
      description = "Show this help.")
  private boolean help;

  @SuppressWarnings("UnusedVariable") // picocli reads it.
  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the Holdfast, etcd API and Java versions.")
  private boolean version;

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return FailureLine.EXIT_USAGE;
  }
}
