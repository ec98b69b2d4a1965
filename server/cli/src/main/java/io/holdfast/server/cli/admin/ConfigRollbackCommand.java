package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.cli.plan.RevealHint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast config rollback}: gives an application the properties of an earlier revision. */
@Command(
    name = "rollback",
    description = "Restore the properties that an application had at a revision.",
    footer = {
      "",
      "Examples:",
      "  holdfast config rollback shop 1200 --dry-run",
      "  holdfast config rollback shop 1200 --profile prod -m 'the pool was too small'",
      "  holdfast config rollback shop 1201 --undo      # only the change of that revision",
      "",
      "The shared layers are not rolled back; for those, name the application 'application'.",
      "If the change needs approval, it becomes a draft, and the exit code is 10."
    })
public final class ConfigRollbackCommand implements Callable<Integer> {
  private static final int NAMED_MAX = 5;

  @Mixin private StoreOptions store;
  @Mixin private HistoryScopeOptions options;
  @Mixin private OverrideOption override;

  @Parameters(index = "1", paramLabel = "REVISION", description = "The revision to roll back to.")
  private long revision;

  @Option(
      names = "--dry-run",
      description = "Show the changes and why they would be refused, without applying them.")
  private boolean dryRun;

  @Option(
      names = "--undo",
      description = "Undo only the change of that revision, and keep all later changes.")
  private boolean undo;

  @Option(
      names = "--layer-only",
      description = "With --profile: restore only its own layer, not what all profiles read.")
  private boolean layerOnly;

  @Option(
      names = "--in-steps",
      description = "Write several revisions if one cannot restore which key wins.")
  private boolean inSteps;

  @Override
  public Integer call() {
    if (revision < 1) {
      throw CommandFailure.usage("REVISION must be at least 1", "");
    } else if (layerOnly && options.scope().profile().isEmpty()) {
      throw CommandFailure.usage("--layer-only requires --profile", "");
    } else if (layerOnly && undo) {
      throw CommandFailure.usage("--undo cannot be combined with --layer-only", "");
    }
    String layer = options.layer();
    return store
        .access()
        .use(
            new Action("roll back", layer, "readwrite " + layer + " --prefix"),
            override.withDefaultMessage(
                (undo ? "Undo revision " : "Roll back to revision ") + revision),
            this::rollBack);
  }

  private int rollBack(Connection connection) {
    Administration administration = Administration.of(connection);
    History history = administration.history();
    History.Rollback rollback =
        undo
            ? history.planUndo(options.scope(), revision, options.reveal())
            : history.planRollback(options.scope(), revision, layerOnly, options.reveal());
    List<List<KeyChange>> steps = rollback.steps();
    if (steps.size() > 1 && !inSteps) {
      throw CommandFailure.failed(
          "one revision cannot restore the properties: " + rollback.conflicts().orElse(""),
          "Use --in-steps to write " + steps.size() + " revisions; readers may see each of them.");
    }
    if (dryRun) {
      print(rollback, null, null);
      check(connection, steps);
      return 0;
    }
    check(connection, steps);
    Rollouts rollouts = administration.rollouts();
    Long written = null;
    for (int step = 0; step < steps.size(); step++) {
      try {
        written = apply(rollouts, steps.get(step));
      } catch (HoldfastException refused) {
        if (refused.reason() != ErrorReason.APPROVAL_REQUIRED || override.isEmergency()) {
          throw refused;
        }
        return propose(rollouts, rollback, step);
      }
      if (step + 1 < steps.size()) {
        store.complain("wrote step " + (step + 1) + " of " + steps.size());
      }
    }
    print(rollback, written, null);
    RestartAdvice.afterWrite(rollback.plan(), layerOf(steps)).ifPresent(store::complain);
    return 0;
  }

  /**
   * Returns the layer that the rollback's writes change, if there is exactly one, or else the layer
   * named on the command line.
   */
  private String layerOf(List<List<KeyChange>> steps) {
    ApplicationKeys application = ApplicationKeys.of(options.layer()).withoutProfile();
    List<String> layers =
        steps.stream()
            .flatMap(List::stream)
            .map(change -> application.ownLayerOf(change.key().asUtf8()).orElse(options.layer()))
            .distinct()
            .toList();
    return layers.size() == 1 ? layers.get(0) : options.layer();
  }

  /**
   * Previews the rollback's writes, and fails if the store would refuse them. A required approval
   * does not stop the rollback, but makes it a draft.
   */
  private void check(Connection connection, List<List<KeyChange>> steps) {
    History.Scope scope = options.scope();
    Preview.Options direct =
        Previewer.optionsUnder(Optional.of(scope.prefix())).withSchemaOverride(override.isGiven());
    List<Preview.Finding> findings =
        Previewer.of(connection, steps, direct).findings().stream()
            .filter(one -> dryRun || one.kind() != Kind.APPROVAL)
            // Ignore an exhausted storage quota: the store keeps some space in reserve for
            // rollbacks.
            .filter(finding -> finding.kind() != Kind.SPACE)
            .toList();
    new Findings(
            Optional.of(scope.prefix()),
            Map.of(Kind.APPROVAL, "The rollback then becomes a draft."))
        .report(findings, dryRun, store::complain);
  }

  private static long apply(Rollouts rollouts, List<KeyChange> changes) {
    Rollouts.Applied applied = rollouts.apply(changes);
    if (!applied.conflicts().isEmpty()) {
      throw CommandFailure.failed(
          applied.conflicts().stream()
              .limit(NAMED_MAX)
              .map(Bytes::toString)
              .collect(Collectors.joining(", ", "another client has just changed ", "")),
          "Run the command again.");
    }
    return applied.revision();
  }

  /**
   * Stores one transaction of the rollback as a draft for approval, then fails with a message that
   * explains how to continue.
   */
  private int propose(Rollouts rollouts, History.Rollback rollback, int step) {
    History.Scope scope = options.scope();
    Rollout draft =
        rollouts.create(
            new Draft(
                (undo ? "undo-" : "rollback-") + revision + "-from-" + rollback.plan().revision(),
                scope.prefix() + scope.application() + "/",
                override.message(),
                rollback.steps().get(step),
                false));
    print(rollback, null, draft.name());
    boolean last = step + 1 == rollback.steps().size();
    throw RolloutCommand.awaitsApproval(
        "not rolled back", draft, last ? "." : ". Then run this command again for the next step.");
  }

  /**
   * Prints the result of the rollback.
   *
   * @param written the revision at which it was written; null if it was not written
   * @param draft the name of the draft that was created for approval instead; null if there is none
   */
  private void print(History.Rollback rollback, Long written, String draft) {
    int keys = rollback.steps().stream().mapToInt(List::size).sum();
    String outcome = "";
    if (keys == 0) {
      outcome = "nothing to change\n";
    } else if (written != null) {
      outcome =
          "changed " + keys + (keys == 1 ? " key" : " keys") + " at revision " + written + "\n";
    }
    store.print(
        new CommandOutput(
            PlanText.of(rollback.plan()) + outcome,
            JsonText.object(
                "plan", PlanJson.of(rollback.plan()),
                "keys", keys,
                "revision", written,
                "draft", draft)));
    store.explainMasks(RevealHint.isNeeded(rollback.plan().applications()));
  }
}
