package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.OverrideOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How a command goes about its changes: it shows them, and makes them unless told otherwise. */
final class ApplyOptions {
  private static final int CLIENT_MESSAGE_BYTES = 4 << 20;
  private static final int EVENT_OVERHEAD_BYTES = 64;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--dry-run",
      description = "Show the changes and check them against the schemas, without applying them.")
  private boolean dryRun;

  @Mixin private PreviewOptions preview;
  @Mixin private OverrideOption override = new OverrideOption();

  /** Whether the last comparison found anything to change. */
  private boolean differs;

  boolean differs() {
    return differs;
  }

  Optional<String> root() {
    return preview.root();
  }

  /** Sets the dialect in which the plan shows applications that the store does not know. */
  void assume(Dialect dialect) {
    preview.assume(dialect);
  }

  /** Masks the values that are secrets under the keys that they are copied from. */
  void copyFrom(Folder source, Folder target) {
    preview.copyFrom(
        key ->
            Optional.of(key)
                .filter(name -> name.startsWith(target.path()))
                .map(name -> source.path() + name.substring(target.path().length())));
  }

  Layers layers() {
    return Layers.of(root());
  }

  OverrideOption override() {
    return override;
  }

  /** For changes that somebody has made by hand, one by one: all or none. */
  void runAtOnce(Connection store, Changes changes) {
    showAndCheck(store, changes, false);
    run(changes, () -> changes.makeAtOnce(store));
  }

  /** For changes that follow from a comparison, however many they are. */
  int runInSteps(
      StepsOption inSteps, Access access, Action action, Function<Connection, Changes> comparison) {
    return access.use(
        action,
        override,
        store -> {
          Changes changes = comparison.apply(store).sparingLeases();
          boolean enforced = showAndCheck(store, changes, inSteps.isGiven()) && !override.isGiven();
          if (!inSteps.isGiven()) {
            warnOfLargeRevision(changes);
          }
          run(
              changes,
              () -> {
                OptionalLong whole =
                    changes.steps().size() > 1 && !inSteps.isGiven()
                        ? changes.makeInOneRevision(store)
                        : OptionalLong.empty();
                if (whole.isPresent()) {
                  return whole.getAsLong();
                }
                List<List<Change>> steps =
                    enforced && changes.steps().size() > 1
                        ? ValidSteps.of(store, changes)
                        : changes.steps();
                warnOfSteps(changes, steps.size());
                return changes.makeInSteps(
                    store, steps, failure -> access.explain(action, failure));
              });
          return 0;
        });
  }

  /** Counts the previous values too, which a watch can ask for. */
  private void warnOfLargeRevision(Changes changes) {
    long bytes = 0;
    for (Change one : changes.all()) {
      bytes +=
          (long) EVENT_OVERHEAD_BYTES
              + one.size()
              + one.before().map(held -> one.key().length() + held.value().length()).orElse(0);
    }
    if (bytes > CLIENT_MESSAGE_BYTES && changes.fitsOneRevision()) {
      Notes.print(
          spec,
          "warning: the events of this revision can exceed gRPC's default message limit of 4 MiB."
              + " Watches of jetcd, Python and similar clients may then get it in parts, or end."
              + " Use --in-steps to write several small revisions instead");
    }
  }

  private void warnOfSteps(Changes changes, int steps) {
    if (steps > 1 && changes.order().conflict().isPresent()) {
      Notes.print(
          spec,
          "the keys change in "
              + steps
              + " transactions, to keep their order: readers may see a partial update");
    } else if (steps > 1) {
      spec.commandLine()
          .getErr()
          .println(
              "holdfast: "
                  + Changes.keys(changes.all().size())
                  + " change in "
                  + steps
                  + " transactions: readers may see a partial update. One revision takes up to"
                  + " 10,000 keys and 8 MiB, once all members run this release");
    }
  }

  /** Returns whether any schema applies. */
  private boolean showAndCheck(Connection store, Changes changes, boolean inSteps) {
    differs = !changes.isEmpty();
    preview.show(store, changes);
    Consumer<String> notes = note -> Notes.print(spec, note);
    if (!inSteps && dryRun) {
      changes
          .order()
          .conflict()
          .ifPresent(conflict -> notes.accept("warning: this needs --in-steps: " + conflict));
    } else if (!inSteps) {
      changes.order().requireOneRevision();
    }
    SchemaPreview schemas = SchemaPreview.of(store, changes, notes);
    if (dryRun && !override.isEmergency()) {
      ServiceLoader.load(DryRunCheck.class)
          .forEach(check -> check.warnings(store, changes.all()).forEach(notes));
    }
    schemas.report(override.isGiven(), notes);
    return schemas.checked();
  }

  private void run(Changes changes, LongSupplier making) {
    if (changes.isEmpty()) {
      Output.print("nothing to change\n");
    } else if (!dryRun) {
      long revision = making.getAsLong();
      Output.print(
          "changed " + Changes.keys(changes.all().size()) + " at revision " + revision + "\n");
    }
  }
}
