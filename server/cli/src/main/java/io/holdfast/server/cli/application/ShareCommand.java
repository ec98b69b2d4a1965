package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationShareRequest;
import io.holdfast.api.holdfastpb.ApplicationShareResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast application share}: lets the roles of an application read a shared layer. */
@Command(
    name = "share",
    description =
        "Let the roles of an application read a shared layer, so that its editors can use it.",
    footer = {
      "",
      "Examples:",
      "  holdfast application share kafka orders",
      "  holdfast application share kafka orders --revoke",
      "",
      "Requires root or the layer's owner (holdfast role grant-application ROLE kafka --as owner --profile '*')."
    })
final class ShareCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private LayerPrefix root;

  @Parameters(index = "0", paramLabel = "LAYER", description = "The shared layer's name.")
  private String layer;

  @Parameters(index = "1", paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Option(
      names = "--revoke",
      description = "Take the permissions back, once the application does not use the layer.")
  private boolean revoke;

  @Option(names = "--dry-run", description = "List what would change, without changing it.")
  private boolean dryRun;

  @Override
  public Integer call() {
    String schemas = SchemaKey.prefixOf(new ApplicationKeys(root.text(), layer).target());
    Action action = new Action("share", "the layer " + layer, "readwrite " + schemas + " --prefix");
    List<String> parts =
        ApplicationCalls.patient(store.access()).use(action, this::share).getPartsList();
    store.print(CommandOutput.lines(parts, Map.of("parts", parts)));
    store.explain(
        dryRun || parts.isEmpty()
            ? "Nothing was changed.\n"
            : revoke ? "Revoked.\n" : "Granted.\n");
    return 0;
  }

  private ApplicationShareResponse share(Connection connection) {
    ApplicationShareResponse preview =
        ApplicationCalls.read(connection, ApplicationsGrpc.getShareMethod(), request(true));
    ApplicationCalls.requireNone(preview.getFindingsList());
    return dryRun
        ? preview
        : ApplicationCalls.change(connection, ApplicationsGrpc.getShareMethod(), request(false));
  }

  private ApplicationShareRequest request(boolean preview) {
    return ApplicationShareRequest.newBuilder()
        .setPrefix(root.text())
        .setLayer(layer)
        .setName(name)
        .setRevoke(revoke)
        .setPreview(preview)
        .build();
  }
}
