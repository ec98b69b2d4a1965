package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast application}: sets up an application, as the console does. */
@Command(
    name = "application",
    mixinStandardHelpOptions = true,
    description = "Create, list and delete applications, with their roles and settings.",
    subcommands = ApplicationDeleteCommand.class,
    footer = {
      "",
      "Examples:",
      "  holdfast application create shop --password-dir secrets",
      "",
      "To promote one profile to another, see holdfast copy --draft."
    })
public final class ApplicationCommand extends Group {
  @Command(
      name = "create",
      description = "Create an application, and print the lines for its application.properties.",
      footer = {
        "",
        "Examples:",
        "  holdfast application create shop --require-approval prod --password-dir secrets",
        "  holdfast application create shop --framework spring --profiles dev,prod+mysql",
        "  holdfast application create shop --profiles prod --service-account prod=shop/web",
        "",
        "Run it again to complete an interrupted run, to add a profile, or to print the lines."
      })
  int create(
      @Mixin StoreOptions store,
      @Mixin NewApplication application,
      @Option(
              names = "--framework",
              paramLabel = "name",
              defaultValue = "microprofile",
              description = "microprofile (the default, also for Quarkus) or spring.")
          ApplicationSettings.Framework framework,
      @Option(names = "--no-encryption", description = "Do not enable encryption at rest.")
          boolean unencrypted) {
    application.check();
    Access access = store.access();
    return access.use(
        Action.ofRoot("create", "application " + application.keys().application()),
        connection -> {
          List<String> lines =
              new ApplicationCreation(application, connection, store)
                  .run(access, !unencrypted)
                  .lines(framework);
          if (access.certificate().isPresent()) {
            store.explain(
                "If the members require a client certificate, add &cert=FILE&key=FILE to each URL.\n");
          }
          store.explain(
              "Add the dependency io.holdfast:holdfast-"
                  + (framework == ApplicationSettings.Framework.spring
                      ? "spring-boot-starter"
                      : "config-source")
                  + ", and append the output to application.properties, in place of any earlier lines.\n");
          // The file may lack its last line break, and Spring ignores a #--- right after a comment.
          store.print(
              CommandOutput.line("\n\n" + String.join("\n", lines), Map.of("settings", lines)));
          return 0;
        });
  }

  @Command(
      name = "list",
      description =
          "List the applications that you may read, with their profiles and approval rules.",
      footer = {"", "Examples:", "  holdfast application list -w table"})
  int list(
      @Mixin StoreOptions store,
      @Option(
              names = "--prefix",
              paramLabel = "prefix",
              defaultValue = Layer.DEFAULT_ROOT,
              description = "What the layers start with (default: ${DEFAULT-VALUE}).")
          String prefix) {
    return store.askAsAnyUser(
        "list",
        "the applications",
        administration -> {
          Map<String, List<String>> profiles = new TreeMap<>();
          administration.schemas().layers(prefix).stream()
              .flatMap(layer -> Layer.of(layer, prefix).stream())
              .filter(layer -> !layer.isShared())
              .forEach(
                  layer ->
                      layer
                          .profile()
                          .ifPresent(
                              profiles.computeIfAbsent(
                                      layer.application(), first -> new ArrayList<>())
                                  ::add));
          List<ApprovalRule> all = administration.rollouts().approvalRules();
          List<List<String>> rows = new ArrayList<>();
          List<Object> json = new ArrayList<>();
          profiles.forEach(
              (name, own) -> {
                List<String> rules = rulesOf(new ApplicationKeys(prefix, name), all);
                rows.add(
                    Stream.of(List.of(name), own, rules)
                        .map(
                            words ->
                                words.isEmpty() ? "-" : TerminalText.line(String.join(" ", words)))
                        .toList());
                json.add(JsonText.object("name", name, "profiles", own, "approval_rules", rules));
              });
          return CommandOutput.rows(
              List.of("NAME", "PROFILES", "APPROVAL RULES"), rows, Map.of("applications", json));
        });
  }

  /** Returns the prefixes of the rules within an application, and around it. */
  static List<String> rulesOf(ApplicationKeys keys, List<ApprovalRule> all) {
    return all.stream()
        .map(ApprovalRule::prefix)
        .filter(prefix -> keys.isOwn(prefix) || keys.target().startsWith(prefix))
        .toList();
  }
}
