package io.holdfast.server.app;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the fish completion script for a command, its subcommands and their options. */
final class FishCompletion {
  private final String program;
  private final StringBuilder text = new StringBuilder();

  private FishCompletion(String program) {
    this.program = program;
  }

  static String of(CommandLine root) {
    FishCompletion completion = new FishCompletion(root.getCommandName());
    completion.text.append("complete -c ").append(root.getCommandName()).append(" -f\n");
    completion.add(root, List.of());
    return completion.text.toString();
  }

  /**
   * Adds the completions for a command and, recursively, its subcommands.
   *
   * @param path the words that lead to the command, without the program
   */
  private void add(CommandLine command, List<String> path) {
    Map<String, CommandLine> below = command.getSubcommands();
    String here = condition(path, below);
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (!option.hidden()) {
        add(option, here);
      }
    }
    below.forEach(
        (name, subcommand) -> {
          CommandSpec spec = subcommand.getCommandSpec();
          line(here, " -a " + quoted(name) + description(spec.usageMessage().description()));
          List<String> longer = new ArrayList<>(path);
          longer.add(name);
          add(subcommand, longer);
        });
  }

  private void add(OptionSpec option, String here) {
    StringBuilder names = new StringBuilder();
    for (String name : option.names()) {
      // Skip forms such as -name, which exist only for compatibility with etcd's flags.
      if (name.startsWith("--")) {
        names.append(" -l ").append(name.substring(2));
      } else if (name.length() == 2) {
        names.append(" -s ").append(name.charAt(1));
      }
    }
    boolean takesValue = option.arity().min() > 0;
    // Many option values are file names, so -F lets fish offer files.
    line(here, names + (takesValue ? " -r -F" : "") + description(option.description()));
  }

  /**
   * Returns a fish shell condition that is true once a command has been typed, but none of its
   * subcommands.
   *
   * @param path the words of the command without the program's name, such as {@code [member, add]}
   * @param below the command's subcommands, by name
   */
  private static String condition(List<String> path, Map<String, CommandLine> below) {
    if (path.isEmpty()) {
      return "__fish_use_subcommand";
    }
    List<String> parts = new ArrayList<>();
    path.forEach(word -> parts.add("__fish_seen_subcommand_from " + word));
    if (!below.isEmpty()) {
      parts.add("not __fish_seen_subcommand_from " + String.join(" ", below.keySet()));
    }
    return String.join("; and ", parts);
  }

  private void line(String condition, String rest) {
    text.append("complete -c ")
        .append(program)
        .append(" -n ")
        .append(quoted(condition))
        .append(rest)
        .append('\n');
  }

  private static String description(String... lines) {
    if (lines.length == 0) {
      return "";
    }
    String first = Help.Ansi.OFF.string(lines[0]).replaceAll("[.:;(].*", "");
    return " -d " + quoted(first.strip());
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
