package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationDescribeRequest;
import io.holdfast.api.holdfastpb.ApplicationDescribeResponse;
import io.holdfast.api.holdfastpb.ApplicationInfo;
import io.holdfast.api.holdfastpb.ApplicationListRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.InstanceUser;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.Group;
import io.holdfast.server.cli.admin.StoreOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast application}: creates, describes, lists and deletes applications. */
@Command(
    name = "application",
    mixinStandardHelpOptions = true,
    description = "Create, describe, list and delete applications, with their roles and settings.",
    subcommands = {CreateCommand.class, UseCommand.class, ShareCommand.class, DeleteCommand.class},
    footer = {
      "",
      "Examples:",
      "  holdfast application create shop --password-dir secrets",
      "",
      "To promote one profile to another, see holdfast copy --draft."
    })
public final class ApplicationCommand extends Group {
  /** The supported frameworks, with their names on the command line. */
  enum Framework {
    microprofile,
    spring
  }

  /** The option that sets the key prefix of the layers. */
  static final class Root {
    @Option(
        names = "--prefix",
        paramLabel = "prefix",
        defaultValue = Layer.DEFAULT_ROOT,
        description = "What the layers start with (default: ${DEFAULT-VALUE}).")
    String prefix;
  }

  @Command(
      name = "list",
      description =
          "List the applications that you may read, with their profiles and approval rules.",
      footer = {"", "Examples:", "  holdfast application list -w table"})
  int list(@Mixin StoreOptions store, @Mixin Root root) {
    ApplicationListRequest request =
        ApplicationListRequest.newBuilder().setPrefix(root.prefix).build();
    return store.useAsAnyUser(
        "list",
        "the applications",
        connection -> {
          List<ApplicationInfo> all =
              ApplicationCalls.read(connection, ApplicationsGrpc.getListMethod(), request)
                  .getApplicationsList();
          return CommandOutput.rows(
              List.of("NAME", "PROFILES", "APPROVAL RULES"),
              all.stream()
                  .map(
                      one ->
                          List.of(
                              TerminalText.line(one.getName()),
                              words(one.getProfilesList()),
                              words(one.getApprovalRulesList())))
                  .toList(),
              Map.of("applications", all.stream().map(ApplicationCommand::json).toList()));
        });
  }

  private static String words(List<String> words) {
    return words.isEmpty() ? "-" : TerminalText.line(String.join(" ", words));
  }

  private static Map<String, Object> json(ApplicationInfo info) {
    return JsonText.object(
        "name",
        info.getName(),
        "profiles",
        info.getProfilesList(),
        "approval_rules",
        info.getApprovalRulesList());
  }

  @Command(
      name = "describe",
      description = "Show an application's profiles, approval rules, encryption, roles and users.",
      footer = {"", "Examples:", "  holdfast application describe shop --framework spring"})
  int describe(
      @Mixin StoreOptions store,
      @Mixin Root root,
      @Parameters(paramLabel = "NAME", description = "The application's name.") String name,
      @Option(
              names = "--framework",
              paramLabel = "name",
              description = "Also print the settings for microprofile or spring.")
          Framework framework) {
    Access access = store.access();
    ApplicationDescribeRequest request =
        ApplicationDescribeRequest.newBuilder()
            .setPrefix(root.prefix)
            .setName(name)
            .setFramework(framework == null ? "" : framework.name())
            .setCaFile(caFile(access))
            .build();
    String target = new ApplicationKeys(root.prefix, name).target();
    return access.use(
        Action.ofUser("describe", TerminalText.line("application " + name)),
        connection -> {
          ApplicationDescribeResponse found =
              ApplicationCalls.read(connection, ApplicationsGrpc.getDescribeMethod(), request);
          if (!found.getExists()) {
            throw new CommandFailure(
                ExitCodes.FAILED,
                TerminalText.line("there is no application " + target + " that you may read"),
                "See holdfast application list.");
          }
          ApplicationCalls.warn(found.getFindingsList(), store);
          store.print(description(found, framework != null));
          return 0;
        });
  }

  static String caFile(Access access) {
    return access.authority().map(file -> file.toAbsolutePath().toString()).orElse("");
  }

  private static void addSharedLayers(
      ApplicationDescribeResponse found, List<String> lines, Map<String, Object> json) {
    ApplicationInfo info = found.getApplication();
    if (info.getSharedLayersCount() > 0) {
      lines.add("shared layers: " + String.join(",", info.getSharedLayersList()));
      json.put("shared_layers", info.getSharedLayersList());
    }
    if (found.hasProposal()) {
      List<String> proposed = found.getProposal().getSharedLayersList();
      lines.add(
          "shared layers that wait for approval: "
              + (proposed.isEmpty() ? "none" : String.join(",", proposed))
              + " (asked for by "
              + found.getProposal().getAuthor()
              + ")");
      json.put(
          "proposal",
          JsonText.object("shared_layers", proposed, "author", found.getProposal().getAuthor()));
    }
    if (info.getUsedByCount() + info.getUsedByOthers() > 0) {
      List<String> users = new ArrayList<>(info.getUsedByList());
      if (info.getUsedByOthers() > 0) {
        users.add("(" + info.getUsedByOthers() + " that you may not read)");
      }
      lines.add("used by: " + words(users));
      json.putAll(
          JsonText.object(
              "used_by", info.getUsedByList(), "used_by_others", info.getUsedByOthers()));
    }
  }

  private static CommandOutput description(ApplicationDescribeResponse found, boolean settings) {
    ApplicationInfo info = found.getApplication();
    List<String> users =
        found.getUsersList().stream()
            .filter(InstanceUser::getExists)
            .map(InstanceUser::getName)
            .toList();
    List<String> lines = new ArrayList<>();
    lines.add("profiles: " + words(info.getProfilesList()));
    lines.add("approval rules: " + words(info.getApprovalRulesList()));
    lines.add("encryption at rest: " + info.getEncryption());
    Map<String, Object> json = json(info);
    json.put("encryption", info.getEncryption());
    addSharedLayers(found, lines, json);
    // The response includes roles and users only if the caller is root.
    if (found.getRolesCount() > 0) {
      lines.add("roles: " + words(found.getRolesList()));
      lines.add("users of its instances: " + words(users));
      json.putAll(JsonText.object("roles", found.getRolesList(), "users", users));
    }
    if (settings) {
      lines.add("");
      lines.addAll(found.getSettings().getLinesList());
      json.put("settings", found.getSettings().getLinesList());
    }
    return new CommandOutput(ApplicationCalls.lines(lines), json, Optional.empty());
  }
}
