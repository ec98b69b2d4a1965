package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.MemberHttpClient;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code holdfast downgrade}: etcd's procedure for lowering the API level of a cluster. */
@Command(
    name = "downgrade",
    description = "Lower the etcd API level that the cluster reports.",
    footer = {
      "",
      "Examples:",
      "  holdfast downgrade validate 3.5",
      "",
      "This is not needed to roll back to an earlier Holdfast release; see"
          + " docs/operate/upgrade.md."
    })
public final class DowngradeCommand extends Group {
  private static final String VERSION_HELP =
      "The target version, one minor version below the cluster's.";

  @Command(
      name = "validate",
      description = "Check whether the cluster can be downgraded to a version.",
      footer = {"", "Examples:", "  holdfast downgrade validate 3.5"})
  int validate(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "VERSION", description = VERSION_HELP) String version) {
    return ask(store, "validate", version);
  }

  @Command(
      name = "enable",
      description = "Start a downgrade to a version.",
      footer = {"", "Examples:", "  holdfast downgrade enable 3.5"})
  int enable(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "VERSION", description = VERSION_HELP) String version) {
    return ask(store, "enable", version);
  }

  @Command(
      name = "cancel",
      description = "Cancel the downgrade in progress.",
      footer = {"", "Examples:", "  holdfast downgrade cancel"})
  int cancel(@Mixin StoreOptions store) {
    return ask(store, "cancel", "");
  }

  private static int ask(StoreOptions store, String action, String version) {
    JsonObject request =
        new JsonObject().put("action", action.toUpperCase(Locale.ROOT)).put("version", version);
    String present =
        new MemberHttpClient(store.access(), Action.ofRoot(action, "the downgrade"))
            .post("/v3/maintenance/downgrade", request)
            .getString("version", "");
    store.print(
        CommandOutput.line(
            "Downgrade " + action + " success, cluster version " + present,
            Map.of("version", present)));
    return 0;
  }
}
