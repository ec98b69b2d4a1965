package io.holdfast.server.cli.application;

import com.google.common.base.Strings;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationUseRequest;
import io.holdfast.api.holdfastpb.ApplicationUseResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.internal.wire.PlanMessages;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import io.holdfast.server.cli.text.TerminalText;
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
    description = "Set the shared layers of an application. Its running instances follow the list.",
    footer = {
      "",
      "Examples:",
      "  holdfast application use orders kafka,db --dry-run",
      "  holdfast application use orders kafka,db",
      "  holdfast application use orders \"\"       # none",
      "",
      "If the list needs approval, it exits with 10; another user then repeats it with --approve."
    })
final class UseCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private OverrideOption override;
  @Mixin private LayerPrefix root;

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
    String folder = new ApplicationKeys(root.text(), name).target();
    Action action =
        new Action("change", "the shared layers of " + name, "readwrite " + folder + " --prefix");
    show(ApplicationCalls.patient(store.access()).use(action, override, this::use));
    return 0;
  }

  private ApplicationUseResponse use(Connection connection) {
    ApplicationUseResponse preview =
        ApplicationCalls.read(connection, ApplicationsGrpc.getUseMethod(), request(true));
    return dryRun || preview.getFindingsList().stream().anyMatch(ApplicationFinding::getRefusal)
        ? preview
        : ApplicationCalls.change(connection, ApplicationsGrpc.getUseMethod(), request(false));
  }

  private ApplicationUseRequest request(boolean preview) {
    return ApplicationUseRequest.newBuilder()
        .setPrefix(root.text())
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
    ApplicationCalls.warn(response.getFindingsList(), store::complain);
    ApplicationCalls.requireNone(response.getFindingsList());
    store.explain(TerminalText.lines(response.getPartsList()));
    store.explain(dryRun ? "Nothing was changed.\n" : TerminalText.lines(response.getNotesList()));
    if (!dryRun && response.getNeedsApproval()) {
      plan.flatMap(one -> RestartAdvice.forDraft(one, response.getRollout()))
          .ifPresent(store::complain);
      throw new CommandFailure(
          ExitCodes.AWAITS_APPROVAL,
          "the new list of " + name + " waits for approval",
          "Have "
              + (approve ? "another" : "an")
              + " approver review it with holdfast draft diff "
              + response.getRollout()
              + ", and run the same command with --approve.");
    }
    Map<String, Object> json =
        JsonText.object(
            "settings",
            List.of(response.getSetting()),
            "rollout",
            Strings.emptyToNull(response.getRollout()),
            "parts",
            response.getPartsList(),
            "needs_approval",
            response.getNeedsApproval());
    plan.ifPresent(one -> json.put("plan", PlanJson.of(one)));
    store.print(new CommandOutput("", json));
  }
}
