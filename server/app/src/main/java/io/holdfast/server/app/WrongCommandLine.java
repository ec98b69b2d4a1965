package io.holdfast.server.app;

import io.holdfast.server.app.flag.FlagNames;
import io.holdfast.server.app.flag.Flags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says in one line what cannot be understood of a command line, and what may have been meant. */
final class WrongCommandLine {
  private static final String SEE_HELP = " (see --help)";

  /** They work against this store as well, so there is no second program for them. */
  private static final Set<String> ONLY_IN_ETCDCTL = Set.of("check");

  /** What other tools call a command. By spelling alone, "set" would suggest "get". */
  private static final Map<String, List<String>> SYNONYMS =
      Map.of(
          "set", List.of("put"),
          "ls", List.of("list", "get"),
          "rm", List.of("del", "delete", "remove"),
          "delete", List.of("del", "remove", "revoke"),
          "remove", List.of("del", "delete", "revoke"),
          "create", List.of("add", "grant", "set"),
          "start", List.of("server"),
          "status", List.of("endpoint status"),
          "health", List.of("endpoint health"),
          "restore", List.of("snapshot restore"));

  private WrongCommandLine() {}

  static String reason(ParameterException bad, String... given) {
    CommandSpec command = bad.getCommandLine().getCommandSpec();
    if (bad instanceof UnmatchedArgumentException unmatched) {
      String first = unmatched.getUnmatched().get(0);
      return unknown(
          command.parent() == null ? FamiliarForms.afterClientOptions(given).orElse(first) : first,
          command);
    }
    if (bad instanceof MissingParameterException incomplete) {
      // The option that was misspelled may be the one that would have told the rest.
      return unknownOption(command, given)
          .map(option -> unknown(option, command))
          .orElseGet(() -> missing(incomplete.getMissing().get(0), command));
    }
    return wrongValue(bad).orElseGet(() -> bad.getMessage().replace('\n', ' ')) + SEE_HELP;
  }

  private static Optional<String> wrongValue(ParameterException bad) {
    ArgSpec argument = bad.getArgSpec();
    if (argument == null || bad.getValue() == null) {
      return Optional.empty();
    }
    String kinds =
        argument.typeInfo().isEnum()
            ? "one of " + String.join(", ", argument.typeInfo().getEnumConstantNames())
            : argument.auxiliaryTypes()[0] == Path.class ? "a valid file name" : "a number";
    return Optional.of(name(argument) + " " + bad.getValue() + ": must be " + kinds);
  }

  private static String name(ArgSpec argument) {
    return argument.isOption() ? ((OptionSpec) argument).longestName() : argument.paramLabel();
  }

  private static Optional<String> unknownOption(CommandSpec command, String... given) {
    return Arrays.stream(given)
        .takeWhile(argument -> !argument.equals("--"))
        .filter(argument -> argument.startsWith("--"))
        .filter(argument -> !command.optionsMap().containsKey("--" + FlagNames.bareName(argument)))
        .findFirst();
  }

  private static String missing(ArgSpec argument, CommandSpec command) {
    if (argument.isOption()) {
      return name(argument) + " needs a value: " + argument.paramLabel() + SEE_HELP;
    }
    String example = example(command).map(line -> ", as in \"" + line + "\"").orElse("");
    return name(argument) + " is missing" + example + SEE_HELP;
  }

  /** The first example of the command's help, without the words that may stand behind it. */
  private static Optional<String> example(CommandSpec command) {
    return Stream.of(command.usageMessage().footer())
        .map(String::strip)
        .filter(line -> line.startsWith(command.qualifiedName() + " "))
        .map(line -> line.replaceFirst(" {3,}.*", ""))
        .findFirst();
  }

  private static String unknown(String argument, CommandSpec command) {
    if (command.name().equals("server")) {
      return FlagNames.unknown(argument).getMessage();
    }
    String name = FlagNames.bareName(argument);
    if (argument.startsWith("-")) {
      if (command.parent() == null && Flags.find(name).isPresent()) {
        return argument + " is a server flag: use holdfast server " + argument;
      }
      List<String> options =
          command.options().stream().map(one -> one.longestName().substring(2)).toList();
      return "unknown option --"
          + name
          + hint(FlagNames.nearest(name, options).map(near -> "--" + near));
    }
    if (command.subcommands().isEmpty()) {
      return "unexpected argument " + argument + SEE_HELP;
    }
    if (command.parent() == null && ONLY_IN_ETCDCTL.contains(argument)) {
      return "unknown command " + argument + "; use etcdctl " + argument;
    }
    return "unknown command " + argument + hint(meantCommand(argument, command));
  }

  /** A synonym, else the only command that starts with the word, else the nearest in spelling. */
  private static Optional<String> meantCommand(String written, CommandSpec parent) {
    List<String> commands = new ArrayList<>(parent.subcommands().keySet());
    commands.removeIf(
        name -> parent.subcommands().get(name).getCommandSpec().usageMessage().hidden());
    if (parent.parent() == null) {
      commands.addAll(List.of(FamiliarForms.VERSION, FamiliarForms.HELP));
    }
    String word = written.toLowerCase(Locale.ROOT);
    List<String> longer = commands.stream().filter(name -> name.startsWith(word)).toList();
    return SYNONYMS.getOrDefault(word, List.of()).stream()
        .filter(synonym -> commands.contains(synonym.split(" ", -1)[0]))
        .findFirst()
        .or(() -> longer.size() == 1 ? Optional.of(longer.get(0)) : Optional.empty())
        .or(() -> FlagNames.nearest(word, commands));
  }

  private static String hint(Optional<String> meant) {
    return meant.map(near -> "; did you mean " + near + "?").orElse("") + SEE_HELP;
  }
}
