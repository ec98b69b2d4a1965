package io.holdfast.server.app;

import io.holdfast.server.app.cluster.ClusterCommand;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.DelCommand;
import io.holdfast.server.cli.DiffCommand;
import io.holdfast.server.cli.GetCommand;
import io.holdfast.server.cli.OutputFormatDefault;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.TxnCommand;
import io.holdfast.server.cli.WatchCommand;
import io.holdfast.server.cli.audit.AuditCommand;
import io.holdfast.server.cli.bench.BenchCommand;
import io.holdfast.server.cli.certificate.CertCommand;
import io.holdfast.server.cli.certificate.InitCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.EditCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.HistoryCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.cli.content.RollbackCommand;
import io.holdfast.server.cli.coordination.ElectCommand;
import io.holdfast.server.cli.coordination.LockCommand;
import io.holdfast.server.cli.demo.DemoCommand;
import io.holdfast.server.cli.gitops.ApplyCommand;
import io.holdfast.server.cli.gitops.PlanCommand;
import io.holdfast.server.cli.gitops.PullCommand;
import io.holdfast.server.cli.libraries.InstallLibrariesCommand;
import io.holdfast.server.cli.mirror.MirrorCommand;
import io.holdfast.server.cli.rehearsal.RehearseCommand;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.ListResourceBundle;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;

/**
 * Parses the command line and runs what it asks for. Whatever goes wrong becomes one line on the
 * error stream and an exit code: 2 for a command that cannot be understood, 1 for one that failed,
 * 3 for a member that was removed from its cluster.
 */
final class CommandLineRunner {
  private static final String COMPLETION = "completion";

  private CommandLineRunner() {}

  /** Prints the name of the command in the arguments, for the launcher, and runs nothing. */
  public static void main(String... arguments) {
    System.out.println(FamiliarForms.translate(commands().keySet(), arguments)[0]);
  }

  static int run(String... arguments) {
    String[] understood = FamiliarForms.translate(commands().keySet(), arguments);
    return commandLine(understood).execute(understood);
  }

  /** What can be asked for. {@link CommandList} arranges them for the help text. */
  private static Map<String, Supplier<Object>> commands() {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("server", ServerCommand::commandLine);
    commands.put("put", PutCommand::new);
    commands.put("get", GetCommand::new);
    commands.put("del", DelCommand::new);
    commands.put("watch", WatchCommand::new);
    commands.put("txn", TxnCommand::new);
    commands.put("edit", EditCommand::new);
    commands.put("diff", DiffCommand::new);
    commands.put("export", ExportCommand::new);
    commands.put("import", ImportCommand::new);
    commands.put("copy", CopyCommand::new);
    commands.put("plan", PlanCommand::new);
    commands.put("apply", ApplyCommand::new);
    commands.put("pull", PullCommand::new);
    commands.put("make-mirror", MirrorCommand::new);
    commands.put("history", HistoryCommand::new);
    commands.put("rollback", RollbackCommand::new);
    commands.put("lock", LockCommand::commandLine);
    commands.put("elect", ElectCommand::new);
    commands.putAll(AdministrationCommands.all());
    commands.put("audit", AuditCommand::new);
    commands.put("init", InitCommand::new);
    commands.put("cluster", ClusterCommand::new);
    commands.put("cert", CertCommand::new);
    commands.put("snapshot", CommandLineRunner::snapshot);
    commands.put("bench", BenchCommand::new);
    commands.put("doctor", DoctorCommand::commandLine);
    commands.put("debug", DebugCommand::commandLine);
    commands.put("demo", DemoCommand::new);
    commands.put("install-libraries", InstallLibrariesCommand::new);
    commands.put("rehearse", RehearseCommand::new);
    commands.put(COMPLETION, CompletionCommand::new);
    return commands;
  }

  /**
   * The commands that these arguments may mean: one when the first names it, which saves a third of
   * a second of every start, else all of them.
   */
  static CommandLine commandLine(String... arguments) {
    CommandLine root = new CommandLine(new HoldfastCommand());
    Map<String, Supplier<Object>> commands = commands();
    boolean needsAll = arguments.length == 0 || arguments[0].equals(COMPLETION);
    if (!needsAll && commands.containsKey(arguments[0])) {
      commands.keySet().retainAll(Set.of(arguments[0]));
    }
    commands.forEach((name, command) -> root.addSubcommand(name, command.get()));
    root.getSubcommands().values().forEach(CommandLineRunner::provideVersion);
    root.setResourceBundle(new StandardOptions());
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::render);
    root.setDefaultValueProvider(new OutputFormatDefault());
    root.setExpandAtFiles(false);
    root.setPosixClusteredShortOptionsAllowed(false);
    root.setOverwrittenOptionsAllowed(true);
    root.setUsageHelpWidth(100);
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.getSubcommands().values().forEach(CommandLineRunner::shortenSynopsis);
    root.setParameterExceptionHandler((bad, given) -> explain(bad, given));
    root.setExecutionExceptionHandler(
        (failure, command, parsed) -> FailureLine.explain(command.getErr(), failure));
    return root;
  }

  private static CommandLine snapshot() {
    CommandLine command = new CommandLine(new SnapshotCommand());
    command.getCommandSpec().aliases("backup");
    return command;
  }

  private static void provideVersion(CommandLine command) {
    command.getCommandSpec().versionProvider(new Versions.Provider());
    command.getSubcommands().values().forEach(CommandLineRunner::provideVersion);
  }

  /** Describes picocli's own -h and -V as the other commands describe theirs. */
  private static final class StandardOptions extends ListResourceBundle {
    @Override
    protected Object[][] getContents() {
      return new Object[][] {
        {"mixinStandardHelpOptions.help", "Show this help."},
        {"mixinStandardHelpOptions.version", "Show the Holdfast, etcd API and Java versions."}
      };
    }
  }

  /** The options follow it anyway, each with what it does. */
  private static void shortenSynopsis(CommandLine command) {
    command.getCommandSpec().usageMessage().abbreviateSynopsis(true);
    command.getSubcommands().values().forEach(CommandLineRunner::shortenSynopsis);
  }

  private static int explain(ParameterException bad, String... given) {
    PrintWriter err = bad.getCommandLine().getErr();
    err.println("holdfast: " + WrongCommandLine.reason(bad, given));
    return FailureLine.EXIT_USAGE;
  }
}
