package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationUseRequest;
import io.holdfast.api.holdfastpb.ApplicationUseResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.input.CommaList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast application use}: sets the shared layers of an application. */
@Command(
    name = "use",
    description =
        "Set the shared layers of an application, and print the line for its application.properties.",
    footer = {
      "",
      "Examples:",
      "  holdfast application use orders kafka,db --dry-run",
      "  holdfast application use orders kafka,db",
      "  holdfast application use orders \"\"       # none",
      "",
      "If the list needs approval, it exits with 5; another user then repeats it with --approve."
    })
final class UseCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private OverrideOption override;
  @Mixin private ApplicationCommand.Root root;

  @Parameters(index = "0", paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Parameters(
      index = "1",
      paramLabel = "LAYERS",
      description = "The whole list, separated by commas; later ones take precedence.")
  private String layers;

  @Option(names = "--approve", description = "Approve the list, which another user has asked for.")
  private boolean approve;

  @Option(names = "--dry-run", description = "Show what would change, without changing it.")
  private boolean dryRun;

  @Override
  public Integer call() {
    String folder = new ApplicationKeys(root.prefix, name).target();
    Action action =
        new Action(
            "change",
            TerminalText.line("the shared layers of " + name),
            TerminalText.line("readwrite " + folder + " --prefix"));
    return ApplicationCalls.patient(store.access())
        .use(
            action,
            override,
            connection -> {
              ApplicationUseResponse response =
                  ApplicationCalls.read(connection, ApplicationsGrpc.getUseMethod(), request(true));
              if (!dryRun
                  && response.getFindingsList().stream()
                      .noneMatch(ApplicationFinding::getRefusal)) {
                response =
                    ApplicationCalls.change(
                        connection, ApplicationsGrpc.getUseMethod(), request(false));
              }
              show(response);
              return 0;
            });
  }

  private ApplicationUseRequest request(boolean preview) {
    return ApplicationUseRequest.newBuilder()
        .setPrefix(root.prefix)
        .setName(name)
        .addAllSharedLayers(CommaList.of(layers))
        .setApprove(approve)
        .setPreview(preview)
        .build();
  }

  private void show(ApplicationUseResponse response) {
    Optional<Plan> plan =
        Optional.of(response)
            .filter(ApplicationUseResponse::hasPlan)
            .map(one -> PlanMessages.allPages(Plan.Options.DEFAULT, options -> one.getPlan()));
    plan.map(PlanText::of).ifPresent(store::explain);
    ApplicationCalls.warn(response.getFindingsList(), store);
    ApplicationCalls.requireNone(response.getFindingsList());
    store.explain(ApplicationCalls.lines(response.getPartsList()));
    if (dryRun) {
      store.explain("Nothing was changed.\n");
    } else if (response.getNeedsApproval()) {
      throw new CommandFailure(
          ExitCodes.REFUSED,
          TerminalText.line("the new list of " + name + " waits for approval"),
          "Have an approver run the same command with --approve.");
    } else {
      store.explain(ApplicationCalls.lines(response.getNotesList()));
    }
    Map<String, Object> json =
        JsonText.object(
            "settings",
            List.of(response.getSetting()),
            "parts",
            response.getPartsList(),
            "needs_approval",
            response.getNeedsApproval());
    plan.ifPresent(one -> json.put("plan", PlanJson.of(one)));
    store.print(CommandOutput.line(TerminalText.line(response.getSetting()), json));
  }
}
