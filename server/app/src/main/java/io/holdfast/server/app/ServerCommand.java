package io.holdfast.server.app;

import io.holdfast.server.app.flag.FlagHelp;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code holdfast server}: runs one member until it is told to stop. Its options are built from the
 * table of flags, with one or two dashes as etcd takes them.
 */
final class ServerCommand implements Callable<Integer> {
  private final CommandSpec spec;

  private ServerCommand() {
    spec = CommandSpec.wrapWithoutInspection(this);
    spec.name("server");
    spec.usageMessage().description("Run a cluster member.");
    spec.versionProvider(new Versions.Provider());
    spec.addOption(
        OptionSpec.builder("-h", "--help", "-help")
            .usageHelp(true)
            .description("Show this help.")
            .build());
    spec.addOption(
        OptionSpec.builder("--version", "-version")
            .versionHelp(true)
            .description("Show version information.")
            .build());
    FlagOptions.addTo(spec);
  }

  static CommandLine commandLine() {
    CommandLine command = new CommandLine(new ServerCommand().spec);
    command.getHelpSectionMap().clear();
    command
        .getHelpSectionMap()
        .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION, help -> FlagHelp.text());
    return command;
  }

  @Override
  public Integer call() {
    return ServerProcess.run(FlagOptions.given(spec));
  }
}
