package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationShareRequest;
import io.holdfast.api.holdfastpb.ApplicationShareResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  @Mixin private ApplicationCommand.Root root;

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
    String schemas = SchemaKey.prefixOf(new ApplicationKeys(root.prefix, layer).target());
    Action action =
        new Action(
            "share",
            TerminalText.line("the layer " + layer),
            TerminalText.line("readwrite " + schemas + " --prefix"));
    return ApplicationCalls.patient(store.access())
        .use(
            action,
            connection -> {
              ApplicationShareResponse response =
                  ApplicationCalls.read(
                      connection, ApplicationsGrpc.getShareMethod(), request(true));
              ApplicationCalls.requireNone(response.getFindingsList());
              if (!dryRun) {
                response =
                    ApplicationCalls.change(
                        connection, ApplicationsGrpc.getShareMethod(), request(false));
              }
              List<String> parts = response.getPartsList();
              store.print(
                  new CommandOutput(
                      ApplicationCalls.lines(parts), Map.of("parts", parts), Optional.empty()));
              store.explain(
                  dryRun || parts.isEmpty()
                      ? "Nothing was changed.\n"
                      : revoke ? "Revoked.\n" : "Granted.\n");
              return 0;
            });
  }

  private ApplicationShareRequest request(boolean preview) {
    return ApplicationShareRequest.newBuilder()
        .setPrefix(root.prefix)
        .setLayer(layer)
        .setName(name)
        .setRevoke(revoke)
        .setPreview(preview)
        .build();
  }
}
