package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationDeleteRequest;
import io.holdfast.api.holdfastpb.ApplicationDeleteResponse;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast application delete}. A second run completes an interrupted one. */
@Command(
    name = "delete",
    description = "Delete an application with its history, schemas, drafts, roles and users.",
    footer = {
      "",
      "Examples:",
      "  holdfast application delete shop         # lists what would be deleted",
      "  holdfast application delete shop --yes",
      "",
      "Requires root, and cannot be undone. If the values need approval, it creates a draft and"
          + " exits with 5; run it again after the approval."
    })
final class DeleteCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private OverrideOption override;
  @Mixin private ApplicationCommand.Root root;

  @Parameters(paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Option(
      names = "--yes",
      description = "Delete it, instead of only listing what would be deleted.")
  private boolean confirmed;

  @Override
  public Integer call() {
    Access access = store.access();
    Action action = Action.ofRoot("delete", TerminalText.line("application " + name));
    List<ApplicationFinding> shown = new ArrayList<>();
    access.use(
        action,
        connection -> {
          ApplicationDeleteResponse preview =
              ApplicationCalls.read(connection, ApplicationsGrpc.getDeleteMethod(), request(true));
          shown.addAll(preview.getFindingsList());
          ApplicationCalls.warn(shown, store);
          show(preview.getPartsList());
          return 0;
        });
    ApplicationCalls.requireNone(shown);
    if (!confirmed) {
      store.explain("Nothing was changed. To delete all this permanently, add --yes.\n");
      return 0;
    }
    return ApplicationCalls.patient(access)
        .use(
            action,
            override,
            connection -> {
              List<ApplicationFinding> findings =
                  ApplicationCalls.change(
                          connection, ApplicationsGrpc.getDeleteMethod(), request(false))
                      .getFindingsList();
              ApplicationCalls.warn(
                  findings.stream().filter(one -> !shown.contains(one)).toList(), store);
              store.explain("Application " + name + " deleted. Delete its password files too.\n");
              return 0;
            });
  }

  private ApplicationDeleteRequest request(boolean preview) {
    return ApplicationDeleteRequest.newBuilder()
        .setPrefix(root.prefix)
        .setName(name)
        .setPreview(preview)
        .build();
  }

  /** Prints the list of things that the deletion removes. */
  private void show(List<String> parts) {
    if (parts.isEmpty()) {
      return;
    }
    String target = new ApplicationKeys(root.prefix, name).target();
    store.print(
        new CommandOutput(
            ApplicationCalls.lines(parts),
            JsonText.object("target", target, "parts", parts),
            Optional.empty()));
  }
}
