package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.reserved.RecordKeys;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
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
final class ApplicationDeleteCommand implements Callable<Integer> {
  private static final String DRAFT = "delete-application";

  @Mixin private StoreOptions store;
  @Mixin private OverrideOption override;

  @Parameters(paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Option(
      names = "--prefix",
      paramLabel = "prefix",
      defaultValue = Layer.DEFAULT_ROOT,
      description = "What the layers start with (default: ${DEFAULT-VALUE}).")
  private String prefix;

  @Option(
      names = "--yes",
      description = "Delete it, instead of only listing what would be deleted.")
  private boolean confirmed;

  @Option(
      names = "--keep-revisions",
      description = "Do not compact the store. Earlier versions of the keys stay readable.")
  private boolean keepRevisions;

  @Override
  public Integer call() {
    ApplicationKeys keys = new ApplicationKeys(prefix, name);
    if (!Layer.isName(name) || keys.isShared() || keys.target().startsWith(RecordKeys.FOLDER)) {
      throw CommandFailure.usage(
          TerminalText.line("invalid application: " + keys.target()),
          "See holdfast application list.");
    }
    // Its schema would refuse the removal of a required property.
    return store
        .access()
        .use(
            Action.ofRoot("delete", "application " + name),
            override.withSchemaOverride().withDefaultMessage("Delete the application " + name),
            connection -> delete(connection, keys));
  }

  private int delete(Connection connection, ApplicationKeys keys) {
    ApplicationParts parts =
        new ApplicationParts(
            connection, keys, note -> store.complain(TerminalText.line("warning: " + note)));
    List<String> lines = parts.find(keepRevisions);
    if (lines.isEmpty()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          TerminalText.line("there is no application " + keys.target()),
          "See holdfast application list.");
    }
    store.print(
        new CommandOutput(
            lines.stream()
                .map(line -> TerminalText.line(line) + "\n")
                .collect(Collectors.joining()),
            JsonText.object("target", keys.target(), "parts", lines),
            Optional.empty()));
    Rollouts rollouts = Administration.of(connection).rollouts();
    long instances = parts.runningInstances();
    if (instances > 0) {
      throw new CommandFailure(
              ExitCodes.FAILED,
              name + " has " + instances + " running instance(s)",
              "Stop them first. One that was killed counts until its lease expires.")
          .unchanged();
    }
    if (rollouts.list(keys.target()).stream().anyMatch(one -> one.state().isActive())) {
      throw new CommandFailure(
              ExitCodes.FAILED,
              name + " has a rollout in progress",
              "See holdfast rollout list, and abort it.")
          .unchanged();
    }
    if (!confirmed) {
      store.explain("Nothing was changed. To delete all this permanently, add --yes.\n");
      return 0;
    }
    List<KeyChange> values = parts.deletionsOfValues();
    if (!values.isEmpty()
        && !ApplicationCommand.rulesOf(keys, rollouts.approvalRules()).isEmpty()) {
      publish(rollouts, new Draft(DRAFT, keys.target(), override.message(), values, true));
    }
    parts.delete();
    store.explain("Application " + name + " deleted. Delete its password files too.\n");
    return 0;
  }

  /**
   * Keeps the draft of an earlier run, with its approval, if it still deletes exactly these keys.
   */
  private void publish(Rollouts rollouts, Draft wanted) {
    Set<Bytes> keys = wanted.changes().stream().map(KeyChange::key).collect(Collectors.toSet());
    String draft =
        rollouts.list(wanted.target()).stream()
            .filter(
                one ->
                    one.name().equals(DRAFT)
                        && one.state() == Rollout.State.DRAFT
                        && one.draft().keys() == keys.size())
            .map(RolloutCommand::withId)
            .filter(
                one ->
                    rollouts.diff(one, false).stream()
                        .allMatch(
                            diff ->
                                keys.contains(diff.key())
                                    && diff.after().isEmpty()
                                    && !diff.conflict()))
            .findFirst()
            .orElseGet(() -> RolloutCommand.withId(rollouts.create(wanted)));
    if (RolloutCommand.find(rollouts, draft).draft().needsApproval() && !override.isEmergency()) {
      throw new CommandFailure(
          ExitCodes.REFUSED,
          "nothing is deleted yet: the draft " + DRAFT + " needs approval",
          "Have someone else run holdfast draft approve "
              + draft
              + ", then run this command again. Any change to the values requires a new approval.");
    }
    rollouts.start(draft, Plan.AT_ONCE);
  }
}
