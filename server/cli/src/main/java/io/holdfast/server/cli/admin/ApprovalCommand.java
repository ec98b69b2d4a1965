package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.keys.ProfileLayers;
import io.holdfast.server.cli.Table;
import io.holdfast.server.cli.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast approval}: prefixes that change only through approved drafts. */
@Command(
    name = "approval",
    mixinStandardHelpOptions = true,
    description = "Require a second person's approval for changes under a prefix.",
    footer = {"", "Examples:", "  holdfast approval require config/shop/"})
public final class ApprovalCommand extends Group {
  private static final String PREFIX = "A folder; the layers of its profiles are included.";

  @Command(
      name = "require",
      description = "Refuse direct writes under a prefix, and drafts that are not approved.",
      footer = {
        "",
        "Examples:",
        "  holdfast approval require config/shop/",
        "  holdfast approval require config/ --role reviewers",
        "",
        "Authentication must be enabled. The rule also binds root, who can use --emergency."
      })
  int require(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "PREFIX", description = PREFIX) String prefix,
      @Option(
              names = "--role",
              paramLabel = "role",
              description = "The role that an approver needs, besides write permission.")
          String role) {
    String folder = ProfileLayers.asFolder(prefix);
    return store.ask(
        "require",
        "approval for " + folder,
        all -> {
          all.rollouts().requireApproval(new ApprovalRule(folder, Optional.ofNullable(role)));
          return CommandOutput.line(
              "Changes under " + folder + " need approval", Map.of("prefix", folder));
        });
  }

  @Command(
      name = "remove",
      description = "Remove the rule of a prefix.",
      footer = {"", "Examples:", "  holdfast approval remove config/shop/"})
  int remove(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "PREFIX", description = PREFIX) String prefix) {
    String folder = ProfileLayers.asFolder(prefix);
    return store.ask(
        "remove",
        "the approval rule for " + folder,
        all -> {
          all.rollouts().removeApproval(folder);
          return CommandOutput.line(
              "Removed the approval rule for " + folder, Map.of("prefix", folder));
        });
  }

  @Command(
      name = "list",
      description = "List the prefixes that require approval.",
      footer = {"", "Examples:", "  holdfast approval list"})
  int list(@Mixin StoreOptions store) {
    return store.askAsAnyUser(
        "list", "the approval rules", all -> answer(all.rollouts().approvalRules()));
  }

  private static CommandOutput answer(List<ApprovalRule> rules) {
    Table table =
        new Table(
            List.of("PREFIX", "APPROVER ROLE"),
            rules.stream()
                .map(
                    rule ->
                        List.of(
                            TerminalText.line(rule.prefix()),
                            TerminalText.line(rule.approverRole().orElse(""))))
                .toList());
    List<Map<String, Object>> json =
        rules.stream()
            .map(
                rule ->
                    JsonText.object(
                        "prefix", rule.prefix(), "approver_role", rule.approverRole().orElse("")))
            .toList();
    return new CommandOutput(
        rules.isEmpty() ? "" : table.columns(), Map.of("rules", json), Optional.of(table));
  }
}
