package io.holdfast.server.app;

import io.holdfast.server.app.diagnosis.DebugArchive;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.Reasons;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast debug}: collects a member's diagnostics in one support bundle. */
@Command(
    name = "debug",
    description = "Collect a member's log, metrics, thread dump and settings in a support bundle.")
final class DebugCommand implements Callable<Integer> {
  private static final String HELP =
      """
      Usage: holdfast debug [--output FILE] [--log FILE] [--flag=value ...]

      Collects a member's server log, metrics, thread dump, settings and doctor report into a ZIP
      file, without stored data, passwords, tokens or keys. Run it on the member's host as the
      member's user, with the member's flags, environment variables or configuration file. It reports
      anything that it could not collect.

        -o, --output FILE   The file to create (default: holdfast-debug-TIME.zip).
            --log FILE      The server log to include, if the member does not log to a file.

      Examples:
        holdfast debug --config-file /etc/holdfast.yaml
        journalctl -u holdfast --since -1h > log.txt; holdfast debug --log log.txt

      If the member requires TLS, set HOLDFAST_CACERT, HOLDFAST_CERT and HOLDFAST_KEY.
      """;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  @Spec private CommandSpec spec;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "file",
      description = "The file to create (default: holdfast-debug-TIME.zip).")
  private Path output = Path.of("holdfast-debug-" + TIME.format(Instant.now()) + ".zip");

  @Option(
      names = "--log",
      paramLabel = "file",
      description = "The server log to include, if the member does not log to a file.")
  private Path log;

  static CommandLine commandLine() {
    CommandLine command = new CommandLine(new DebugCommand());
    command.getCommandSpec().addOption(OptionSpec.builder("-h", "--help").usageHelp(true).build());
    FlagOptions.addTo(command.getCommandSpec());
    command.getHelpSectionMap().clear();
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, help -> HELP);
    return command;
  }

  @Override
  public Integer call() {
    if (Files.exists(output)) {
      throw unwritable("the file already exists");
    }
    DebugArchive archive = collect();
    archive.add(
        "version.txt", () -> String.join("\n", new Versions.Provider().getVersion()) + "\n");
    archive.add(
        "doctor.txt",
        () ->
            DoctorCommand.findings(spec).stream()
                .map(finding -> finding + "\n")
                .collect(Collectors.joining()));
    try {
      archive.write(output);
    } catch (NoSuchFileException | AccessDeniedException unusable) {
      throw unwritable("the directory does not exist or is not writable");
    } catch (IOException failure) {
      throw unwritable(Reasons.of(failure));
    }
    archive
        .missing()
        .forEach(part -> spec.commandLine().getErr().println("holdfast: without " + part));
    Output.print(output + "\n");
    return 0;
  }

  /** Collects the support bundle, even if the member's settings are invalid. */
  private DebugArchive collect() {
    try {
      FlagValues values = FlagOptions.given(spec);
      return DebugArchive.of(values, ServerOptionsReader.read(values), Optional.ofNullable(log));
    } catch (UsageException unusable) {
      return DebugArchive.ofUnusable(FlagOptions.unchecked(spec), Optional.ofNullable(log));
    }
  }

  private CommandFailure unwritable(String reason) {
    return new CommandFailure(
        ExitCodes.FAILED,
        "cannot write " + output + ": " + reason,
        "Specify another file with --output.");
  }
}
