package io.holdfast.server.app;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.driver.testing.GeneratedPage;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.cli.access.ExitCodes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates {@code docs/reference/commands.md} from picocli's models. */
@Tag("unit")
class CommandsPageTest {
  private static final String INTRODUCTION =
      """
      # Commands

      This page lists every `holdfast` command with its options, and is generated from the code. `holdfast COMMAND --help` also explains the
      arguments, and has examples. A shared option is described once.

      ```sh
      holdfast config set shop pool.size 20 --profile prod --endpoints n1:2379 --user ann
      ```

      ## Common options

      Each connection option can also be set by a variable such as `HOLDFAST_ENDPOINTS` or, with lower precedence, `ETCDCTL_ENDPOINTS`.
      `HOLDFAST_WRITE_OUT` sets `-w`. A duration has a unit, as in `500ms`, `1h30m` or `7d`.
      """;

  private static final Map<Integer, String> EXIT_CODES =
      Map.of(
          ExitCodes.FAILED, "The command failed, or did only a part.",
          ExitCodes.USAGE, "An argument or an input file is invalid, or `--yes` is missing.",
          ExitCodes.UNREACHED, "No member was reachable, or the request timed out.",
          ExitCodes.REFUSED, "Authentication failed, or a permission or an approval is missing.",
          ExitCodes.UNCERTAIN, "A write got no response, and may have been executed.",
          ExitCodes.ROLLED_BACK, "The awaited rollout was rolled back.",
          ExitCodes.DRIFT, "`--exit-code` found differences.",
          ExitCodes.WOULD_NOT_START, "`schema check` found that a version would not start.",
          ExitCodes.AWAITS_APPROVAL, "The change is stored as a draft, and waits for approval.",
          ExitCodes.OUTPUT_CLOSED, "The reader closed the output pipe.");

  /** An option of so many commands is described at the top, and named in each synopsis. */
  private static final int FREQUENT = 10;

  /** An option as the page shows it. Commands share it if all of this is equal. */
  private record Option(String name, String syntax, String help) {
    String line() {
      return "- " + syntax + ": " + help + "\n";
    }
  }

  private final CommandLine root = CommandLineRunner.commandLine();

  /** The commands that take each option, in the order of the page. */
  private final Map<Option, List<CommandSpec>> takers = new LinkedHashMap<>();

  private final List<CommandSpec> commands =
      CommandList.SECTIONS.stream().flatMap(this::commandsOf).toList();

  @Test
  void thePageIsCurrent() throws Exception {
    for (CommandSpec command : commands) {
      options(command)
          .forEach(one -> takers.computeIfAbsent(one, unused -> new ArrayList<>()).add(command));
    }
    StringBuilder page = new StringBuilder(INTRODUCTION);
    takers.keySet().stream()
        .filter(this::isCommon)
        .collect(groupingBy(this::exceptions, LinkedHashMap::new, toCollection(ArrayList::new)))
        .forEach(
            (exceptions, options) -> {
              page.append("\nFor all commands except ").append(exceptions).append(":\n\n");
              options.forEach(option -> page.append(option.line()));
            });
    page.append("\nFor the commands whose synopsis names them:\n\n");
    takers.keySet().stream().filter(this::isFrequent).forEach(option -> page.append(option.line()));
    page.append(exitCodes());
    for (CommandList.Section section : CommandList.SECTIONS) {
      page.append("\n## ").append(section.title()).append(" commands\n");
      commandsOf(section).forEach(command -> page.append(describe(command)));
    }
    new GeneratedPage("commands.md")
        .check(page.toString(), Boolean.getBoolean("holdfast.docs.update"));
  }

  @Test
  void everyVisibleCommandIsInASection() {
    assertEquals(
        List.of(),
        leaves(root.getCommandSpec())
            .filter(command -> !commands.contains(command))
            .map(CommandSpec::qualifiedName)
            .toList());
  }

  private Stream<CommandSpec> commandsOf(CommandList.Section section) {
    return section.commands().stream()
        .flatMap(name -> leaves(root.getSubcommands().get(name).getCommandSpec()));
  }

  private static Stream<CommandSpec> leaves(CommandSpec command) {
    if (command.subcommands().isEmpty()) {
      return command.usageMessage().hidden() ? Stream.empty() : Stream.of(command);
    }
    return new TreeMap<>(command.subcommands())
        .values().stream().distinct().flatMap(child -> leaves(child.getCommandSpec()));
  }

  private String describe(CommandSpec command) {
    StringBuilder text = new StringBuilder("\n**`" + synopsis(command) + "`**: ");
    text.append(GeneratedPage.escape(command.usageMessage().description()[0]));
    if (command.options().stream().anyMatch(CommandsPageTest::isServerFlag)) {
      text.append(" Takes the [server flags](flags.md).");
    }
    StringBuilder lines = new StringBuilder();
    // Only an argument with a list of choices needs more than its name.
    command.positionalParameters().stream()
        .filter(argument -> help(argument).matches("[^,]*(, [\\w.-]+){2}.*"))
        .forEach(
            argument ->
                lines.append("- `" + argument.paramLabel() + "`: " + help(argument) + "\n"));
    Map<String, List<String>> shared = new LinkedHashMap<>();
    for (Option option : options(command)) {
      if (isCommon(option) || isFrequent(option)) {
        continue;
      }
      CommandSpec first = takers.get(option).get(0);
      if (first.equals(command)) {
        lines.append(option.line());
      } else {
        shared.computeIfAbsent(name(first), unused -> new ArrayList<>()).add(option.name());
      }
    }
    shared.forEach((first, names) -> lines.append("- " + code(names) + ": see `" + first + "`.\n"));
    return text + "\n" + (lines.isEmpty() ? "" : "\n" + lines);
  }

  private String synopsis(CommandSpec command) {
    String synopsis = command.commandLine().getHelp().synopsis(0).strip().replaceAll("\\s+", " ");
    return synopsis.replaceFirst("^.*?holdfast ", "").replace(" [OPTIONS]", "")
        + options(command).stream()
            .filter(this::isFrequent)
            .map(option -> " [" + option.name() + "]")
            .collect(joining());
  }

  private static List<Option> options(CommandSpec command) {
    return command.options().stream()
        .filter(
            one -> !one.hidden() && !one.usageHelp() && !one.versionHelp() && !isServerFlag(one))
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .map(CommandsPageTest::option)
        .toList();
  }

  private static Option option(OptionSpec option) {
    assertFalse(help(option).isEmpty(), () -> option.longestName() + " has no description");
    String value = option.arity().min() > 0 ? "=" + option.paramLabel() : "";
    String syntax = "`" + String.join("`, `", option.names()) + value + "`";
    return new Option(
        option.longestName(), syntax + (option.required() ? " (required)" : ""), help(option));
  }

  private static boolean isServerFlag(OptionSpec option) {
    return help(option).isEmpty() && Flags.find(option.longestName().substring(2)).isPresent();
  }

  private boolean isCommon(Option option) {
    return takers.get(option).size() > commands.size() / 2;
  }

  private boolean isFrequent(Option option) {
    return takers.get(option).size() >= FREQUENT && !isCommon(option);
  }

  private static boolean lacks(CommandSpec command, Option option) {
    return options(command).stream().noneMatch(own -> own.name().equals(option.name()));
  }

  /** Names the commands that have no option of this name, or their group if none of it has. */
  private String exceptions(Option option) {
    Set<String> names = new TreeSet<>();
    for (CommandSpec command : commands) {
      if (lacks(command, option)) {
        boolean wholeGroup = leaves(command.parent()).allMatch(one -> lacks(one, option));
        names.add(name(wholeGroup ? command.parent() : command));
      }
    }
    return code(List.copyOf(names));
  }

  private static String exitCodes() throws IllegalAccessException {
    Set<Integer> codes = new TreeSet<>();
    for (Field field : ExitCodes.class.getFields()) {
      codes.add(field.getInt(null));
    }
    assertEquals(codes, EXIT_CODES.keySet(), "describe each exit code");
    return codes.stream()
        .map(code -> "| " + code + " | " + EXIT_CODES.get(code) + " |\n")
        .collect(
            joining(
                "",
                "\n## Exit codes\n\n| Code | Meaning |\n|---|---|\n| 0 | The command succeeded. |\n",
                """

                `lock` exits with its program's code. `server` exits with %s after a fatal error, with %s for an invalid configuration, and with
                %s if the member was removed or ran out of memory.
                """
                    .formatted(
                        FailureLine.EXIT_FAILURE,
                        FailureLine.EXIT_USAGE,
                        FailureLine.EXIT_REMOVED)));
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("holdfast ".length());
  }

  private static String help(ArgSpec argument) {
    return GeneratedPage.escape(String.join(" ", argument.description()));
  }

  private static String code(List<String> names) {
    return names.stream().collect(joining("`, `", "`", "`"));
  }
}
