package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationDescribeRequest;
import io.holdfast.api.holdfastpb.ApplicationDescribeResponse;
import io.holdfast.api.holdfastpb.ApplicationInfo;
import io.holdfast.api.holdfastpb.ApplicationListRequest;
import io.holdfast.api.holdfastpb.ApplicationSettings;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.InstanceUser;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.Group;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast application}: creates, describes, lists and deletes applications. */
@Command(
    name = "application",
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

  @Command(
      name = "list",
      description =
          "List the applications that you may read, with their profiles and approval rules.",
      footer = {"", "Examples:", "  holdfast application list -w table"})
  int list(@Mixin StoreOptions store, @Mixin LayerPrefix root) {
    ApplicationListRequest request =
        ApplicationListRequest.newBuilder().setPrefix(root.text()).build();
    return store.use(
        Action.ofUser("list", "the applications"),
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
                              one.getName(),
                              words(one.getProfilesList()),
                              words(one.getApprovalRulesList())))
                  .toList(),
              Map.of("applications", all.stream().map(ApplicationCommand::json).toList()));
        });
  }

  private static String words(List<String> words) {
    return words.isEmpty() ? "-" : String.join(" ", words);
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
      @Mixin LayerPrefix root,
      @Parameters(paramLabel = "NAME", description = "The application's name.") String name,
      @Option(
              names = "--framework",
              paramLabel = "name",
              description = "Also print the settings for microprofile or spring.")
          Framework framework) {
    ApplicationDescribeRequest request =
        ApplicationDescribeRequest.newBuilder()
            .setPrefix(root.text())
            .setName(name)
            .setFramework(framework == null ? "" : framework.name())
            .setCaFile(caFile(store.access(), name))
            .build();
    String target = new ApplicationKeys(root.text(), name).target();
    return store.use(
        Action.ofUser("describe", "application " + name),
        connection -> {
          ApplicationDescribeResponse found =
              ApplicationCalls.read(connection, ApplicationsGrpc.getDescribeMethod(), request);
          if (!found.getExists()) {
            throw CommandFailure.failed(
                "there is no application " + target + " that you may read",
                "See holdfast application list.");
          }
          ApplicationCalls.warn(found.getFindingsList(), store::complain);
          if (framework != null) {
            filesNote(found.getSettings()).ifPresent(note -> store.explain(note + "\n"));
          }
          return description(found, framework != null);
        });
  }

  /**
   * Returns the name of the CA's file on an application's hosts; empty without a private CA.
   * Applications of several clusters may share the directory.
   */
  static String caFile(Access access, String application) {
    return access.authority().isPresent() ? application + "-ca.pem" : "";
  }

  /** Returns where the files that the settings name belong, if there are any. */
  static Optional<String> filesNote(ApplicationSettings settings) {
    List<String> files =
        settings.getLinesList().stream()
            .flatMap(
                line ->
                    Pattern.compile("HOLDFAST_SECRETS_DIR[^/]*/([^&]+)").matcher(line).results())
            .map(file -> file.group(1))
            .distinct()
            .toList();
    return Optional.of(
            "Where the application runs, put its profile's files into the directory \"secrets\" of its"
                + " working directory, or into the one that HOLDFAST_SECRETS_DIR names: "
                + String.join(", ", files)
                + ".")
        .filter(note -> !files.isEmpty());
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
    return CommandOutput.lines(lines, json);
  }
}
