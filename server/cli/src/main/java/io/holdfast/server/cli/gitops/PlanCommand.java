package io.holdfast.server.cli.gitops;

import io.holdfast.driver.admin.Preview.Finding;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.text.Notes;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast plan}: what {@code apply} would change. */
@Command(
    name = "plan",
    description = "Show what applying a folder of configuration files would change.",
    footer = {
      "",
      "Examples:",
      "  holdfast plan config-repo",
      "  holdfast plan config-repo --prune --exit-code      # exits with 8 on drift",
      "  holdfast plan config-repo -w markdown --out reviewed.plan",
      "",
      "DIR has files such as orders/application.yaml and orders/application-prod.properties, or"
          + " orders.yml and orders-prod.yml. It needs only a planner's permissions. The options"
          + " of apply, such as --draft, show what apply would do with them; nothing is written."
    })
public final class PlanCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FolderOptions options;
  @Mixin private PlanOptions planOptions;
  @Mixin private WriteOptions writeOptions;

  @Parameters(paramLabel = "DIR", description = "The folder of configuration files.")
  private Path directory;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "format",
      defaultValue = "simple",
      description = "Output format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private PlanReport.Form form;

  @Option(names = "--exit-code", description = "Exit with 8 if the store differs from the files.")
  private boolean exitCode;

  @Option(names = "--out", paramLabel = "file", description = "Save the plan for holdfast apply.")
  private Path out;

  @Option(
      names = "--fail-on-refusal",
      description =
          "Also check this user's permissions, and exit with 1 for any refusal, such as a missing approval.")
  private boolean failOnRefusal;

  @Override
  public Integer call() {
    Access access = connection.access();
    ConfigurationFolder folder = new ConfigurationFolder(directory, options);
    return access.use(
        Folder.of(options.root()).action("read", "read"),
        store -> {
          Planner planner =
              new Planner(
                  store,
                  new MaskedReads(store),
                  access,
                  folder,
                  options,
                  planOptions.prune(),
                  out != null);
          PlanReport report =
              new PlanReport(spec, form, options.root(), planOptions.reveal(), writeOptions);
          if (!failOnRefusal) {
            report.ignorePermissions();
          }
          planner.plan(report, writeOptions, new CommitOrder(store, directory, writeOptions));
          Refusals refusals = report.refusals();
          if (refusals.any(this::fails)) {
            throw refusals.failure(ExitCodes.FAILED);
          }
          if (refusals.count() > 0) {
            Notes.print(spec, "warning: apply would fail with these options. " + refusals.remedy());
          }
          if (out != null) {
            planner.saved().with(writeOptions).write(out);
            Notes.print(
                spec,
                "saved the plan to "
                    + out
                    + ", for its owner only: it holds no value, but a hash of all files, which can"
                    + " confirm a guess at a secret in them");
          }
          return exitCode && planner.hasDrift() ? ExitCodes.DRIFT : 0;
        });
  }

  /**
   * Returns whether a refusal makes {@code plan} fail. By default only errors in the change do, and
   * not a missing permission or approval, because another user may apply the plan.
   */
  private boolean fails(Finding refusal) {
    boolean overridden = refusal.kind() == Kind.SCHEMA && writeOptions.override().isGiven();
    return failOnRefusal || (Findings.isError(refusal) && !overridden);
  }
}
