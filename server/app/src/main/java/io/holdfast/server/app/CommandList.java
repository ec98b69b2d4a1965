package io.holdfast.server.app;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** The command list of {@code holdfast --help}, grouped by task. */
final class CommandList {
  record Section(String title, List<String> commands) {
    Section(String title, String... commands) {
      this(title, List.of(commands));
    }
  }

  static final List<Section> SECTIONS =
      List.of(
          new Section("Server", "server", "init", "demo"),
          new Section("Key-value", "put", "get", "del", "watch", "txn"),
          new Section(
              "Configuration",
              "application",
              "activity",
              "edit",
              "diff",
              "import",
              "export",
              "copy",
              "history",
              "rollback",
              "config",
              "schema"),
          new Section("GitOps", "plan", "apply", "pull"),
          new Section("Rollout", "draft", "rollout", "approval", "alert", "webhook"),
          new Section("Coordination", "lease", "lock", "elect"),
          new Section("Cluster", "cluster", "member", "endpoint", "move-leader", "downgrade"),
          new Section("Maintenance", "snapshot", "compaction", "defrag", "alarm", "make-mirror"),
          new Section("Security", "auth", "user", "role", "tenant", "cert", "encryption", "audit"),
          new Section("Troubleshooting", "doctor", "debug", "bench"),
          new Section("Java", "install-libraries"),
          new Section("Shell", "completion"));

  private CommandList() {}

  static String render(Help help) {
    Map<String, CommandLine> commands = help.commandSpec().subcommands();
    StringBuilder text = new StringBuilder();
    for (Section section : SECTIONS) {
      text.append(String.format("%n%s commands:%n", section.title()));
      for (String name : section.commands()) {
        String summary = commands.get(name).getCommandSpec().usageMessage().description()[0];
        text.append(String.format("  %-11s  %s%n", name, summary));
      }
    }
    return text.toString();
  }
}
