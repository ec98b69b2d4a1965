package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast application}: sets up an application, as the console does. */
@Command(
    name = "application",
    mixinStandardHelpOptions = true,
    description = "Create an application with its roles, encryption and settings.",
    footer = {"", "Examples:", "  holdfast application create shop --password-dir secrets"})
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
}
