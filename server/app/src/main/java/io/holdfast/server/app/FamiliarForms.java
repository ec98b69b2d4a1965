package io.holdfast.server.app;

import io.holdfast.server.cli.access.ConnectionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What people write out of habit with other programs, in this one's own form: {@code version},
 * {@code help get}, and options in front of the command, where etcdctl takes them too.
 */
final class FamiliarForms {
  static final String VERSION = "version";
  static final String HELP = "help";

  private static final Set<String> ROOT_OPTIONS = Set.of("-h", "--help", "-V", "--version");

  /** What these are to do is a word of its own. */
  static final Set<String> GROUPS =
      Set.of(
          "snapshot",
          "backup",
          "downgrade",
          "cluster",
          "member",
          "endpoint",
          "user",
          "role",
          "tenant",
          "auth",
          "encryption",
          "application",
          "schema",
          "config",
          "draft",
          "rollout",
          "approval",
          "alert",
          "webhook",
          "lease",
          "alarm");

  /** Other names of commands. */
  private static final Set<String> ALIASES = Set.of("compact", "backup");

  /** What follows these is their value, as it is with those that reach a store. */
  private static final Set<String> WITH_VALUE = Set.of("--timeout", "--write-out", "-w", "-d");

  private FamiliarForms() {}

  /**
   * @param commands the names of all commands
   */
  static String[] translate(Set<String> commands, String... given) {
    if (given.length == 0) {
      return given;
    }
    List<String> words = List.of(given);
    if (words.get(0).equals(VERSION)) {
      return new String[] {"--version"};
    }
    if (words.get(0).equals(HELP)) {
      List<String> asked = new ArrayList<>(words.subList(1, words.size()));
      asked.add("--help");
      return asked.toArray(String[]::new);
    }
    boolean isCommandLater = words.get(0).startsWith("-") && !ROOT_OPTIONS.contains(words.get(0));
    return isCommandLater ? commandFirst(commands, words).toArray(String[]::new) : given;
  }

  /** The word in the place of the command, if only client options precede it. */
  static Optional<String> afterClientOptions(String... given) {
    int at = 0;
    while (at < given.length && hasValue(given[at].split("=", -1)[0])) {
      at += given[at].contains("=") ? 1 : 2;
    }
    return at < given.length ? Optional.of(given[at]) : Optional.empty();
  }

  private static List<String> commandFirst(Set<String> commands, List<String> words) {
    int start = 1;
    while (start < words.size()
        && (!isCommand(commands, words.get(start)) || hasValue(words.get(start - 1)))) {
      start++;
    }
    if (start == words.size()) {
      return words;
    }
    int length = GROUPS.contains(words.get(start)) ? 2 : 1;
    int end = Math.min(start + length, words.size());
    List<String> ordered = new ArrayList<>(words.subList(start, end));
    ordered.addAll(words.subList(0, start));
    ordered.addAll(words.subList(end, words.size()));
    return ordered;
  }

  private static boolean isCommand(Set<String> commands, String word) {
    return commands.contains(word) || ALIASES.contains(word);
  }

  private static boolean hasValue(String option) {
    return WITH_VALUE.contains(option) || ConnectionOptions.NAMES.contains(option);
  }
}
