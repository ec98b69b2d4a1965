package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.rpc.Promotion;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options and common steps of the commands that change many keys: they show the changes, and
 * apply them unless this is a dry run.
 */
public final class ApplyOptions {
  private static final int CLIENT_MESSAGE_BYTES = 4 << 20;
  private static final int EVENT_OVERHEAD_BYTES = 64;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--dry-run",
      description = "Show the changes and why they would be refused, without applying them.")
  private boolean dryRun;

  @Mixin private PreviewOptions preview;
  @Mixin private OverrideOption override = new OverrideOption();

  /** Whether the command has found any key to change, for {@code diff --exit-code}. */
  private boolean differs;

  private boolean comparesOnly;
  private BiConsumer<Connection, Plan> beforeWriting = (store, plan) -> {};
  private Consumer<Connection> afterWriting = store -> {};

  /** Sets a check that can stop the write once its plan is shown. It does not run in a dry run. */
  void beforeWriting(BiConsumer<Connection, Plan> check) {
    beforeWriting = check;
  }

  /**
   * Sets an action to run after {@link #runInSteps} has succeeded. It does not run in a dry run.
   */
  void afterWriting(Consumer<Connection> action) {
    afterWriting = action;
  }

  public boolean differs() {
    return differs;
  }

  /**
   * Reports only schema findings, as {@code diff} needs, and omits those about the write itself,
   * such as a missing permission or approval.
   */
  public void compareOnly() {
    comparesOnly = true;
  }

  boolean isDryRun() {
    return dryRun;
  }

  boolean comparesOnly() {
    return comparesOnly;
  }

  Optional<String> root() {
    return preview.root();
  }

  PreviewOptions preview() {
    return preview;
  }

  Layers layers() {
    return Layers.of(root());
  }

  OverrideOption override() {
    return override;
  }

  /** Shows changes that a user has made by hand, and applies them atomically. */
  void runAtOnce(Connection store, Changes changes) {
    show(store, changes, whole(store, changes), false);
    run(changes, () -> changes.makeAtOnce(store));
  }

  /**
   * Shows the changes that {@code comparison} computes, and applies them. They are split into
   * several transactions with {@code --in-steps}, or if they do not fit in one revision.
   */
  int runInSteps(
      StepsOption inSteps, Access access, Action action, Function<Connection, Changes> comparison) {
    return access.use(
        action,
        override,
        store -> {
          Changes changes = comparison.apply(store).sparingLeases();
          if (inSteps.isGiven() || !changes.fitsOneRevision()) {
            ValidSteps steps = steps(store, changes);
            show(store, changes, steps.preview(), inSteps.isGiven());
            run(changes, () -> make(store, changes, steps, access, action));
          } else {
            show(store, changes, whole(store, changes), false);
            warnOfLargeRevision(changes);
            run(changes, () -> make(store, changes, access, action));
          }
          if (!dryRun) {
            afterWriting.accept(store);
          }
          return 0;
        });
  }

  /**
   * Shows the changes of a copy from one layer to another. Unless this is a dry run, has the server
   * store them as a draft called {@code name}.
   */
  void propose(Connection store, String name, Promotion promotion, Changes changes) {
    if (changes.isEmpty()) {
      Output.print("nothing to change\n");
      return;
    }
    Preview answer = whole(store, changes);
    preview.show(store, changes, answer, dryRun);
    changes.order().requireOneRevision();
    report(answer.findings().stream().filter(one -> one.kind() != Kind.APPROVAL).toList());
    if (!dryRun) {
      Promotion.Created created = promotion.propose(name, override.message());
      String reference = TerminalText.line(created.reference());
      Output.print(
          "created the draft " + reference + " with " + Changes.keys(changes.all().size()) + "\n");
      Notes.print(
          spec,
          (created.needsApproval()
                  ? "have someone else run holdfast draft approve " + reference + ", then "
                  : "")
              + "publish it with holdfast rollout start "
              + reference);
    }
  }

  private Preview whole(Connection store, Changes changes) {
    return preview.ask(store, override, List.of(), changes.order().revisions(changes.all()));
  }

  private ValidSteps steps(Connection store, Changes changes) {
    return ValidSteps.of(changes, (earlier, next) -> preview.ask(store, override, earlier, next));
  }

  private long make(Connection store, Changes changes, Access access, Action action) {
    if (changes.steps().size() == 1) {
      return changes.makeAtOnce(store);
    }
    return changes
        .makeInOneRevision(store)
        .orElseGet(
            () -> {
              ValidSteps steps = steps(store, changes);
              report(steps.preview().refusals());
              return make(store, changes, steps, access, action);
            });
  }

  private long make(
      Connection store, Changes changes, ValidSteps steps, Access access, Action action) {
    warnOfSteps(changes, steps.all().size());
    return changes.makeInSteps(store, steps.all(), failure -> access.explain(action, failure));
  }

  /**
   * Warns if a revision is too large for watching clients. Previous values count too, because a
   * watch can request them.
   */
  private void warnOfLargeRevision(Changes changes) {
    long bytes = 0;
    for (Change one : changes.all()) {
      bytes +=
          (long) EVENT_OVERHEAD_BYTES
              + one.size()
              + one.before().map(held -> one.key().length() + held.value().length()).orElse(0);
    }
    if (bytes > CLIENT_MESSAGE_BYTES) {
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
      Notes.print(
          spec,
          Changes.keys(changes.all().size())
              + " change in "
              + steps
              + " transactions: readers may see a partial update. One revision takes up to"
              + " 10,000 keys and 8 MiB, once all members run this release");
    }
  }

  private void show(Connection store, Changes changes, Preview answer, boolean inSteps) {
    differs = !changes.isEmpty();
    preview.show(store, changes, answer, dryRun);
    if (!inSteps && dryRun) {
      changes
          .order()
          .conflict()
          .ifPresent(conflict -> Notes.print(spec, "warning: this needs --in-steps: " + conflict));
    } else if (!inSteps) {
      changes.order().requireOneRevision();
    }
    report(answer.findings());
    if (!dryRun) {
      beforeWriting.accept(store, answer.plan());
    }
  }

  private void report(List<Preview.Finding> findings) {
    new Findings(
            root(),
            preview.isCopy()
                ? Map.of(Kind.APPROVAL, "Propose the change with --draft NAME.")
                : Map.of())
        .report(
            findings.stream().filter(one -> !comparesOnly || one.kind() == Kind.SCHEMA).toList(),
            dryRun,
            note -> Notes.print(spec, note));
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
