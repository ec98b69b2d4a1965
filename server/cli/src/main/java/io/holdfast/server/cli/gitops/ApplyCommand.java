package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.TerminalText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
 * {@code holdfast apply}: previews all applications, and then compares each one again and writes
 * it, so that memory does not grow with their number.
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
      "The store previews all applications before the first is written, as for holdfast plan."
          + " A key that another client modifies meanwhile is not overwritten."
    })
public final class ApplyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FolderOptions given;
  @Mixin private PlanOptions planOptions;
  @Mixin private WriteOptions writeOptions;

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

  private Access access;
  private FolderOptions options;
  private ConfigurationFolder folder;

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
    folder =
        new ConfigurationFolder(
            directory != null ? directory : Path.of(saved.orElseThrow().directory()), options);
    OverrideOption override = writeOptions.override();
    // A generated message must not pass for the reason that --emergency requires.
    if (!override.isEmergency() || !override.message().isEmpty()) {
      override.setMessage(
          new Checkout(folder.directory(), override.message()).message(override.message()));
    }
    return access.use(
        Folder.of(options.root()).action("read", "read"),
        override,
        store -> {
          StoredApplication.Reader reader = layers -> layers.read(store, 0);
          if (saved.isPresent()) {
            // Verify the saved plan first, so that nothing unreviewed is printed.
            Planner verifier = new Planner(store, reader, access, folder, options, prune, true);
            saved.get().checkCluster(SavedPlan.clusterOf(store));
            saved.get().checkSameAs(verifier.inputs());
          }
          apply(store, new Planner(store, reader, access, folder, options, prune, true), saved);
          return 0;
        });
  }

  private FolderOptions optionsOf(SavedPlan saved) {
    FolderOptions own = new FolderOptions();
    WriteOptions ownWrite = new WriteOptions();
    try {
      new CommandLine(own)
          .addMixin("write", ownWrite)
          .setExpandAtFiles(false)
          .parseArgs(saved.arguments().toArray(String[]::new));
    } catch (ParameterException unknown) {
      throw SavedPlan.invalid(planFile);
    }
    if (!own.arguments().containsAll(given.arguments())
        || !writeOptions.adopt(ownWrite)
        || (planOptions.prune() && !saved.prune())) {
      throw CommandFailure.usage(
          "a saved plan is applied with the options that it was made with",
          "Give the other options to holdfast plan.");
    }
    return own;
  }

  private void apply(Connection store, Planner planner, Optional<SavedPlan> saved) {
    Optional<ApplicationDrafts> drafts = writeOptions.drafts(store, options);
    PlanReport report =
        new PlanReport(
            spec, PlanReport.Form.simple, options.root(), planOptions.reveal(), writeOptions);
    CommitOrder order = new CommitOrder(store, folder.directory(), writeOptions);
    planner.plan(report, writeOptions, order);
    saved.ifPresent(plan -> plan.checkSameAs(planner.saved()));
    if (report.refusals().count() > 0) {
      throw report.refusals().failure(report.refusals().exitCode());
    }
    // Withdraw obsolete drafts first, so that they cannot be published if a later write fails.
    for (String name : planner.reverted()) {
      applyDrafts(drafts.orElseThrow(), name, List.of());
    }
    int done = 0;
    for (List<String> names : planner.revisions()) {
      try {
        write(store, planner, drafts, names, saved);
      } catch (CommandFailure failed) {
        throw done == 0
            ? failed
            : failed.withOutcome(
                "%d of %d applications were done before this one; run the command again for the others."
                    .formatted(done, planner.changed().size()));
      }
      done += names.size();
    }
    planner.recordDialects(drafts.isPresent(), note -> Notes.print(spec, note));
  }

  private Action writing(Changes changes) {
    List<String> layers =
        changes.all().stream()
            .map(one -> Layer.of(one.key().asUtf8(), options.root()).orElseThrow().prefix())
            .distinct()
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
        throw CommandFailure.failed(
                "conflict: the keys or files of " + name + " changed after they were planned",
                "Review the new plan and retry.")
            .unchanged();
      }
      all.add(one);
      keys.addAll(one.changes().all());
    }
    if (drafts.isPresent()) {
      all.forEach(one -> applyDrafts(drafts.get(), one.name(), one.changes().all()));
      return;
    }
    Changes changes = new Changes(keys, List.of());
    try {
      long revision = make(store, changes);
      all.forEach(
          one ->
              print(
                  one.name(),
                  "changed "
                      + Changes.keys(one.changes().all().size())
                      + " at revision "
                      + revision));
    } catch (HoldfastException failed) {
      throw access.explain(writing(changes), failed);
    }
  }

  private void applyDrafts(ApplicationDrafts drafts, String name, List<Change> changes) {
    try {
      drafts.apply(name, changes, outcome -> print(name, outcome));
    } catch (HoldfastException failed) {
      String draft = "the draft " + drafts.name() + " of " + name;
      String layer = options.target(name);
      throw access.explain(new Action("write", draft, "--prefix readwrite " + layer), failed);
    }
  }

  private long make(Connection store, Changes changes) {
    List<List<Change>> steps = changes.steps();
    if (steps.size() == 1) {
      return changes.makeAtOnce(store);
    }
    OptionalLong revision = changes.makeInOneRevision(store);
    if (revision.isEmpty() && !writeOptions.allowsSteps()) {
      throw CommandFailure.failed(
              "the store cannot write this many changes in one revision", "Add --in-steps.")
          .unchanged();
    }
    try {
      return revision.orElseGet(
          () ->
              changes.makeInSteps(
                  store, steps, failed -> access.explain(writing(changes), failed)));
    } catch (CommandFailure failed) {
      // Keep the part of the error that says which keys were already written. The caller replaces
      // that part (the "outcome") with the number of finished applications. remedy() returns the
      // outcome followed by the remedy, so pass both as the new failure's remedy.
      throw new CommandFailure(failed.exitCode(), failed.getMessage(), failed.remedy());
    }
  }

  private static void print(String application, String outcome) {
    Output.print(TerminalText.line(application + ": " + outcome) + "\n");
  }
}
