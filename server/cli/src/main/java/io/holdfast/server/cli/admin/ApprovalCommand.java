package io.holdfast.server.cli.admin;

import com.google.common.base.Strings;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.input.CommaList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast approval}: prefixes that change only through approved drafts. */
@Command(
    name = "approval",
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
        "  holdfast approval require config/shop,prod/ --approvers 2 --stages 1,100%% --bake 5m",
        "",
        "It replaces the rule of that prefix. Authentication must be enabled. The rule also binds root, who can use --emergency."
      })
  int require(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "PREFIX", description = PREFIX) String prefix,
      @Option(
              names = "--role",
              paramLabel = "role",
              description = "The role that an approver needs, besides write permission.")
          String role,
      @Option(
              names = "--approvers",
              paramLabel = "count",
              defaultValue = "1",
              description = "How many users must approve a draft (default: ${DEFAULT-VALUE}).")
          int approvers,
      @Option(
              names = "--stages",
              paramLabel = "stage,...",
              description =
                  "The stages that every rollout includes unless it is an emergency, as for rollout start.")
          String stages,
      @Option(
              names = "--bake",
              paramLabel = "duration",
              description = "How long each stage must run without a failure (default: 1m).")
          String bake) {
    if (stages == null && bake != null) {
      throw CommandFailure.usage("--bake requires --stages", "Add --stages 1,100%.");
    }
    String time =
        "@" + RolloutAnswers.time(RolloutCommand.time("--bake", bake == null ? "1m" : bake));
    String timed =
        CommaList.of(Strings.nullToEmpty(stages)).stream()
            .map(one -> one.contains("@") ? one : one + time)
            .collect(Collectors.joining(","));
    String folder = ProfileLayers.asFolder(prefix);
    return store.ask(
        Action.ofRoot("require", "approval for " + folder),
        all -> {
          all.rollouts()
              .requireApproval(
                  new ApprovalRule(folder, Optional.ofNullable(role), approvers, timed));
          return CommandOutput.line(
              "Changes under "
                  + folder
                  + " need approval"
                  + (approvers > 1 ? " by " + approvers + " users" : "")
                  + (timed.isEmpty() ? "" : ", and the stages " + timed),
              Map.of("prefix", folder));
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
        Action.ofRoot("remove", "the approval rule for " + folder),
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
    return store.ask(
        Action.ofUser("list", "the approval rules"), all -> answer(all.rollouts().approvalRules()));
  }

  private static CommandOutput answer(List<ApprovalRule> rules) {
    return CommandOutput.columns(
        List.of("PREFIX", "APPROVER ROLE", "APPROVERS", "STAGES"),
        rules.stream().map(ApprovalCommand::row).toList(),
        Map.of("rules", rules.stream().map(ApprovalCommand::json).toList()));
  }

  private static List<String> row(ApprovalRule rule) {
    return List.of(
        rule.prefix(),
        rule.approverRole().orElse(""),
        Integer.toString(rule.approvers()),
        rule.stages());
  }

  private static Map<String, Object> json(ApprovalRule rule) {
    return JsonText.object(
        "prefix", rule.prefix(),
        "approver_role", rule.approverRole().orElse(""),
        "approvers", rule.approvers(),
        "stages", rule.stages());
  }
}
