package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationDeleteRequest;
import io.holdfast.api.holdfastpb.ApplicationDeleteResponse;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import java.util.List;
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
          + " exits with 10; run it again after the approval."
    })
final class DeleteCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private OverrideOption override;
  @Mixin private LayerPrefix root;

  @Parameters(paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Option(
      names = "--yes",
      description = "Delete it, instead of only listing what would be deleted.")
  private boolean confirmed;

  @Override
  public Integer call() {
    Access access = store.access();
    Action action = Action.ofRoot("delete", "application " + name);
    ApplicationDeleteResponse preview =
        access.use(
            action,
            connection ->
                ApplicationCalls.read(
                    connection, ApplicationsGrpc.getDeleteMethod(), request(true)));
    List<ApplicationFinding> shown = preview.getFindingsList();
    ApplicationCalls.warn(shown, store::complain);
    show(preview.getPartsList());
    ApplicationCalls.requireNone(shown);
    if (!confirmed) {
      throw CommandFailure.usage(
              "the deletion is not confirmed", "To delete all this permanently, add --yes.")
          .unchanged();
    }
    List<ApplicationFinding> findings =
        ApplicationCalls.patient(access).use(action, override, this::delete);
    ApplicationCalls.warn(
        findings.stream().filter(one -> !shown.contains(one)).toList(), store::complain);
    store.explain("Application " + name + " deleted. Delete its password files too.\n");
    return 0;
  }

  private List<ApplicationFinding> delete(Connection connection) {
    try {
      return ApplicationCalls.change(connection, ApplicationsGrpc.getDeleteMethod(), request(false))
          .getFindingsList();
    } catch (HoldfastException failed) {
      if (failed.reason() != ErrorReason.APPROVAL_REQUIRED) {
        throw failed;
      }
      throw new CommandFailure(
          ExitCodes.AWAITS_APPROVAL,
          failed.summary(),
          "Any change to the values requires a new approval.");
    }
  }

  private ApplicationDeleteRequest request(boolean preview) {
    return ApplicationDeleteRequest.newBuilder()
        .setPrefix(root.text())
        .setName(name)
        .setPreview(preview)
        .build();
  }

  /** Prints the list of things that the deletion removes. */
  private void show(List<String> parts) {
    if (parts.isEmpty()) {
      return;
    }
    String target = new ApplicationKeys(root.text(), name).target();
    store.print(CommandOutput.lines(parts, JsonText.object("target", target, "parts", parts)));
  }
}
