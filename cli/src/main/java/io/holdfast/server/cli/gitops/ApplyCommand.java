package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.error.EtcdError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast apply}: plans and checks all applications, and then compares each one again and
 * writes it, so that memory does not grow with their number.
 */
@Command(
    name = "apply",
    description = "Apply a folder of configuration files, each application in one revision.",
    footer = {
      "",
      "Examples:",
      "  holdfast apply config-repo -m 'Raise the pool size'",
      "  holdfast apply config-repo --prune --draft release-42",
      "  holdfast apply reviewed.plan                       # from holdfast plan --out",
      "",
      "Files, schemas, permissions, approval rules and quotas are checked for all applications"
          + " before the first is written. A key that another client modifies meanwhile is not overwritten."
    })
public final class ApplyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FolderOptions given;
  @Mixin private PlanOptions planOptions;
  @Mixin private OverrideOption override;

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "The folder of configuration files, or a saved plan.")
  private Path directory;

  @Option(
      names = "--plan",
      paramLabel = "file",
      description = "Apply this saved plan, unless it is stale. DIR says where its files are now.")
  private Path planFile;

  @Option(
      names = "--draft",
      paramLabel = "name",
      description = "Create a draft of this name for each application that changes, and no keys.")
  private String draft;

  @Option(
      names = "--in-steps",
      description = "Write an application in several revisions if one cannot hold its changes.")
  private boolean inSteps;

  private Access access;
  private FolderOptions options;
  private boolean largeRevisions = true;

  @Override
  public Integer call() {
    if (planFile == null && directory != null && Files.isRegularFile(directory)) {
      planFile = directory;
      directory = null;
    }
    if (planFile == null && directory == null) {
      throw new ParameterException(spec.commandLine(), "specify DIR or --plan");
    }
    Optional<SavedPlan> saved = Optional.ofNullable(planFile).map(SavedPlan::read);
    options = saved.map(this::optionsOf).orElse(given);
    boolean prune = saved.map(SavedPlan::prune).orElse(planOptions.prune());
    access = connection.access();
    ConfigurationFolder folder =
        new ConfigurationFolder(
            directory != null ? directory : Path.of(saved.orElseThrow().directory()), options);
    return access.use(
        Folder.of(options.root()).action("read", "read"),
        override,
        store -> {
          if (saved.isPresent()) {
            // Before anything is printed that nobody has reviewed.
            Planner verifier = new Planner(store, access, folder, options, prune, true);
            saved.get().checkCluster(verifier.cluster());
            saved.get().checkSameAs(verifier.inputs());
          }
          apply(store, new Planner(store, access, folder, options, prune, true), saved);
          return 0;
        });
  }

  private FolderOptions optionsOf(SavedPlan saved) {
    FolderOptions own = new FolderOptions();
    try {
      new CommandLine(own)
          .setExpandAtFiles(false)
          .parseArgs(saved.arguments().toArray(String[]::new));
    } catch (ParameterException unknown) {
      throw SavedPlan.invalid(planFile);
    }
    if (!own.arguments().containsAll(given.arguments())
        || (planOptions.prune() && !saved.prune())) {
      throw CommandFailure.usage(
          "a saved plan is applied with the options that it was made with",
          "Give the other options to holdfast plan.");
    }
    return own;
  }

  private void apply(Connection store, Planner planner, Optional<SavedPlan> saved) {

    Optional<ApplicationDrafts> drafts =
        Optional.ofNullable(draft)
            .map(
                name ->
                    new ApplicationDrafts(
                        Administration.of(store).rollouts(),
                        options.root(),
                        name,
                        override.message()));
    PlanReport report =
        new PlanReport(store, spec, PlanReport.Form.simple, options.root(), planOptions.reveal());
    WriteChecks checks = new WriteChecks(store);
    QuotaCheck quotas = new QuotaCheck(store, options.root());
    planner.plan(
        report,
        drafts.isPresent(),
        one -> {
          check(checks, drafts, one);
          quotas.add(one);
        });
    saved.ifPresent(plan -> plan.checkSameAs(planner.saved()));
    if (!override.isGiven()) {
      planner.checkValid();
    }
    List<List<String>> revisions = planner.revisions();
    if (!revisions.isEmpty()) {
      checkSize(String.join(", ", revisions.get(0)), planner.withShared());
    }
    if (drafts.isEmpty()) {
      quotas.check(revisions);
    }
    int done = 0;
    for (List<String> names : revisions) {
      try {
        write(store, planner, drafts, names, saved);
      } catch (CommandFailure failed) {
        if (done == 0) {
          throw failed;
        }
        throw new CommandFailure(
            failed.exitCode(),
            failed.getMessage(),
            "%d of %d applications were done before this one; run the command again for the others. %s"
                .formatted(
                    done,
                    planner.changed().size(),
                    failed.remedy().replace("Nothing was changed. ", ""))
                .strip());
      }
      done += names.size();
    }
  }

  private void check(WriteChecks checks, Optional<ApplicationDrafts> drafts, Comparison one) {
    Changes changes = one.changes();
    checkSize(one.name(), changes);
    try {
      if (changes.fitsOneRevision()) {
        largeRevisions = largeRevisions && checks.checkPermissions(changes);
        checkSize(one.name(), changes);
      }
      if (drafts.isPresent()) {
        drafts.get().check(one);
      } else if (!largeRevisions
          || !changes.fitsOneRevision()
          || override.isGiven()
          || !checks.warnings(changes).isEmpty()) {
        checks.checkDirectWrite(changes);
      }
    } catch (HoldfastException failed) {
      boolean unapproved = failed.getMessage().startsWith(EtcdError.APPROVAL_REQUIRED.text());
      // The store's message names the protected layer, which need not be all that change.
      CommandFailure reason =
          access.explain(
              unapproved
                  ? Action.ofUser("change", TerminalText.line(one.name()))
                  : writing(changes),
              failed);
      throw new CommandFailure(
          reason.exitCode(),
          reason.getMessage(),
          ("Nothing was changed. "
                  + (unapproved ? "Add --draft NAME to create drafts." : reason.remedy()))
              .strip());
    }
  }

  private boolean needsSteps(Changes changes) {
    return largeRevisions ? !changes.fitsOneRevision() : changes.steps().size() > 1;
  }

  private void checkSize(String name, Changes changes) {
    if (needsSteps(changes) && (!inSteps || draft != null)) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          TerminalText.line(
              "the changes of %s (%s) exceed one revision of %s"
                  .formatted(
                      name,
                      Changes.keys(changes.all().size()),
                      largeRevisions
                          ? "10,000 keys and 8 MiB"
                          : "64 keys and 1 MiB on this store")),
          "Nothing was changed. Without --draft, --in-steps writes several revisions.");
    }
  }

  private Action writing(Changes changes) {
    List<String> layers =
        changes.all().stream()
            .map(one -> Layer.of(one.key().asUtf8(), options.root()).orElseThrow().prefix())
            .distinct()
            .map(TerminalText::line)
            .toList();
    return new Action(
        "write",
        "keys under " + String.join(" and ", layers),
        "--prefix readwrite " + (layers.size() == 1 ? layers.get(0) : "LAYER"));
  }

  private void write(
      Connection store,
      Planner planner,
      Optional<ApplicationDrafts> drafts,
      List<String> names,
      Optional<SavedPlan> saved) {
    List<Comparison> all = new ArrayList<>();
    List<Change> keys = new ArrayList<>();
    for (String name : names) {
      Comparison one = planner.compare(name);
      if (!one.digestOfChanges().equals(planner.changed().get(name))
          || saved
              .filter(plan -> !one.stored().version().equals(plan.versions().get(name)))
              .isPresent()) {
        throw new CommandFailure(
            ExitCodes.FAILED,
            TerminalText.line(
                "conflict: the keys or files of " + name + " changed after they were planned"),
            "Nothing was changed. Review the new plan and retry.");
      }
      all.add(one);
      keys.addAll(one.changes().all());
    }
    Changes changes = new Changes(keys, List.of());
    try {
      if (drafts.isPresent()) {
        all.forEach(one -> print(one, drafts.get().create(one)));
        return;
      }
      long revision = make(store, changes);
      all.forEach(
          one ->
              print(
                  one,
                  "changed "
                      + Changes.keys(one.changes().all().size())
                      + " at revision "
                      + revision));
    } catch (HoldfastException failed) {
      throw access.explain(writing(changes), failed);
    }
  }

  private long make(Connection store, Changes changes) {
    if (needsSteps(changes)) {
      return changes.makeInSteps(
          store, changes.steps(), failed -> access.explain(writing(changes), failed));
    }
    return changes.steps().size() == 1
        ? changes.makeAtOnce(store)
        : changes.makeInOneRevision(store).orElseThrow();
  }

  private static void print(Comparison one, String outcome) {
    Output.print(TerminalText.line(one.name() + ": " + outcome) + "\n");
  }
}
