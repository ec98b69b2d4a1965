package io.holdfast.server.app.flag;

import io.holdfast.server.app.flag.Flag.Group;
import io.holdfast.server.app.flag.Flag.Support;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** What the table of flags looks like to people: the help on a terminal and the page in docs. */
public final class FlagHelp {
  private static final int WIDTH = 96;
  private static final String INDENT = "      ";

  private static final String HELP_INTRODUCTION =
      """
      Usage: holdfast server [--flag=value ...]

      Run a cluster member until SIGTERM or Ctrl-C. Without flags, it starts a single-member cluster
      that listens on localhost and stores its data in ./default.holdfast.

      Examples:
        holdfast server
        holdfast server --name=n1 --data-dir=/var/lib/holdfast \\
            --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://n1:2379

      Flags use etcd's syntax: --flag=value or --flag value, with one or two dashes. Each flag has an
      environment variable, such as ETCD_DATA_DIR for --data-dir; the flag takes precedence.
      Defaults are shown in parentheses.
      """;
  private static final String PAGE_INTRODUCTION =
      """
      # Server flags

      <!-- Generated from app.flag.Flags by FlagsTest with -Dholdfast.docs.update=true; do not edit. -->

      `holdfast server` accepts etcd's flags and adds its own, for example for backups, OIDC and
      encryption at rest. `holdfast server --help` prints the same list.

      ## Setting a flag

      | Source | Example | Precedence |
      |---|---|---|
      | Command line | `--data-dir=/data` or `--data-dir /data` | Overrides the variable. If a flag is repeated, the last value applies. |
      | Environment | `ETCD_DATA_DIR=/data` | Applies if the flag is not given. |
      | `--config-file` | `data-dir: /data` | If a file is given, all other flags and variables are ignored. |

      - A flag takes one or two dashes. A boolean flag without a value means `true`.
      - Common spellings of values are accepted: `True`, `INFO`, `8.589934592e+09`. Quotes and
        whitespace around a value, and extra commas in a list, are ignored.
      - The configuration file is YAML in UTF-8 or UTF-16, with or without a byte order mark and with
        any line endings. A name such as `007` is kept as written.
      - Docker env files have no inline comments: a `#` after a value is part of the value, and the
        member logs a warning.
      - Values that etcd adjusts, such as `--snapshot-count=0`, are
        [adjusted with a warning](etcd-compatibility.md#flag-values).
      - An invalid value stops the member from starting. The error names the flag, variable or key as
        you wrote it, or the line of the file.

      ## Defaults that differ from etcd

      etcd's flags have the defaults of etcd 3.6, except for these:

      | Flag | Holdfast | etcd |
      |---|---|---|
      | `--data-dir` | `${name}.holdfast` | `${name}.etcd` |
      | `--corrupt-check-time` | `10m` | `0s` (disabled) |
      | `--compact-hash-check-enabled` | `true` | `false` (the feature gate `CompactHashCheck`) |
      """;

  private FlagHelp() {}

  /** The text of {@code server --help}. */
  public static String text() {
    StringBuilder help = new StringBuilder(8192);
    help.append(HELP_INTRODUCTION);
    for (Group group : Group.values()) {
      List<Flag> rows = rows(group, Support.USED);
      if (!rows.isEmpty()) {
        help.append('\n').append(group.title()).append(":\n");
        rows.forEach(flag -> append(help, flag));
      }
    }
    help.append("\nOther etcd flags:\n");
    wrap(help, "Deprecated names, accepted with a warning: " + names(Support.OLD_NAME));
    wrap(help, "Ignored with a warning: " + names(Support.INERT));
    wrap(help, "Rejected, because ignoring them would be unsafe: " + names(Support.REFUSED));
    help.append("\n  -h, --help    Show this help.\n  --version     Show version information.\n");
    return help.toString();
  }

  private static void append(StringBuilder help, Flag flag) {
    help.append("  --").append(flag.name()).append('=').append(flag.type().label());
    if (!flag.defaultValue().isEmpty()) {
      help.append("   (").append(flag.defaultValue()).append(')');
    }
    help.append('\n');
    wrap(help, flag.text());
  }

  private static void wrap(StringBuilder help, String text) {
    int column = 0;
    for (String word : text.split(" ", -1)) {
      if (column == 0 || column + 1 + word.length() > WIDTH) {
        help.append(column == 0 ? "" : "\n").append(INDENT).append(word);
        column = INDENT.length() + word.length();
      } else {
        help.append(' ').append(word);
        column += 1 + word.length();
      }
    }
    help.append('\n');
  }

  private static String names(Support support) {
    return Flags.all().stream()
        .filter(flag -> flag.support() == support)
        .map(Flag::name)
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /** The page docs/reference/flags.md. */
  public static String page() {
    StringBuilder page = new StringBuilder(16_384);
    page.append(PAGE_INTRODUCTION);
    for (Group group : Group.values()) {
      List<Flag> rows = rows(group, Support.USED);
      if (!rows.isEmpty()) {
        page.append("\n## ").append(group.title()).append("\n\n");
        page.append(
            "| Flag | Values | Default | Variable | Description |\n|---|---|---|---|---|\n");
        rows.forEach(flag -> row(page, flag, flag.type().label()));
      }
    }
    page.append(
        "\n## Rejected flags\n\nIgnoring these etcd flags would be unsafe, so the"
            + " member does not start if one of them\nhas a value other than its"
            + " default.\n\n");
    reasons(page, Support.REFUSED);
    page.append(
        "\n## Deprecated names\n\nThese names still work. A warning names the current"
            + " flag.\n\n");
    reasons(page, Support.OLD_NAME);
    page.append(
        "\n## Ignored flags\n\nThese flags are accepted so that etcd command lines"
            + " work unchanged. Each one logs a\nwarning.\n\n");
    reasons(page, Support.INERT);
    return page.toString();
  }

  /**
   * The rows of docs/reference/etcd-compatibility.md about another program's flags.
   *
   * @param names of that program's flags
   */
  static String comparison(Collection<String> names) {
    StringBuilder table = new StringBuilder(8192);
    table.append("| Support | Count | etcd flags |\n|---|---:|---|\n");
    compare(table, "supported", Support.USED, names);
    compare(table, "deprecated name, supported with a warning", Support.OLD_NAME, names);
    compare(table, "ignored with a warning", Support.INERT, names);
    compare(table, "rejected unless set to the default", Support.REFUSED, names);
    return table.toString();
  }

  private static void compare(
      StringBuilder table, String title, Support support, Collection<String> names) {
    List<String> found =
        names.stream()
            .sorted()
            .filter(name -> supportOf(name).filter(support::equals).isPresent())
            .toList();
    table.append("| ").append(title).append(" | ").append(found.size()).append(" | `");
    table.append(String.join("`, `", found)).append("` |\n");
  }

  /** The only flag that is no setting is read by the command line itself. */
  static Optional<Support> supportOf(String name) {
    return name.equals("version") ? Optional.of(Support.USED) : Flags.find(name).map(Flag::support);
  }

  private static void row(StringBuilder page, Flag flag, String values) {
    page.append("| `--").append(flag.name()).append("` | ").append(values.replace("|", ", "));
    page.append(" | ").append(flag.defaultValue().isEmpty() ? "" : "`" + flag.defaultValue() + "`");
    page.append(" | `").append(flag.environmentName()).append("` | ").append(flag.text());
    page.append(" |\n");
  }

  private static void reasons(StringBuilder page, Support support) {
    page.append("| Flag | Reason |\n|---|---|\n");
    Map<String, StringJoiner> namesByReason = new LinkedHashMap<>();
    for (Flag flag : Flags.all()) {
      if (flag.support() == support) {
        namesByReason
            .computeIfAbsent(flag.text(), reason -> new StringJoiner(", "))
            .add("`--" + flag.name() + "`");
      }
    }
    namesByReason.forEach(
        (reason, names) ->
            page.append("| ").append(names).append(" | ").append(reason).append(" |\n"));
  }

  private static List<Flag> rows(Group group, Support support) {
    return Flags.all().stream()
        .filter(flag -> flag.group() == group && flag.support() == support)
        .toList();
  }
}
