package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.coordination.CleanupStack;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.input.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast rollout}: publishes drafts in stages. */
@Command(
    name = "rollout",
    mixinStandardHelpOptions = true,
    subcommands = RestartCommand.class,
    description = "Publish a draft in stages, with automatic rollback.",
    footer = {
      "",
      "Examples:",
      "  holdfast rollout start bigger-pool --stages 1,50%%,100%% --bake 5m --wait",
      "  holdfast rollout status bigger-pool"
    })
public final class RolloutCommand extends Group {
  private static final String NAME =
      "The name of the draft or rollout; if several have it, NAME@APPLICATION[,PROFILE].";
  private static final String UNKNOWN_LAYER = "config/APPLICATION,PROFILE/";
  private static final String APPROVER_ROLE =
      " (an approver also needs the approval rule's role, such as APPLICATION-approvers)";
  private static final String WAIT =
      "Print progress until it ends. The exit code is 7 if it is rolled back.";

  @Command(
      name = "start",
      description = "Publish a draft, in stages or at once.",
      footer = {
        "",
        "Examples:",
        "  holdfast rollout start bigger-pool --stages 1,50%%,100%% --bake 5m --wait",
        "  holdfast rollout start bigger-pool --stages zone=a@10m,100%%@30m",
        "  holdfast rollout start more-workers --restart --stages 1,100%%",
        "  holdfast rollout start new-port --restart --restart-with ./restart.sh --stages 1",
        "  holdfast rollout start bigger-pool      # at once",
        "",
        "The rollout continues if this command is interrupted, but --restart-with does not."
      })
  int start(
      @Mixin StoreOptions store,
      @Mixin OverrideOption override,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--stages",
              paramLabel = "stage,...",
              description =
                  "Counts, percentages or labels (a=b+c=d), each optionally with @ and its own"
                      + " bake time. Default: publish at once.")
          String stages,
      @Option(
              names = "--bake",
              paramLabel = "duration",
              description = "How long each stage must run without a failure (default: 1m).")
          String bake,
      @Option(
              names = "--report-timeout",
              paramLabel = "duration",
              defaultValue = "30s",
              description = "How long an instance may take to report (default: ${DEFAULT-VALUE}).")
          String timeout,
      @Mixin TrialOptions trial,
      @Option(names = "--wait", description = WAIT) boolean wait) {
    if (stages == null ? bake != null : stages.isBlank()) {
      throw CommandFailure.usage(
          "no stages are given",
          "Specify --stages 1,50%,100%, or omit --stages and --bake to publish at once.");
    }
    Plan plan =
        trial.addedTo(
            new Plan(
                stages == null ? "" : stages,
                time("--bake", bake == null ? "1m" : bake),
                time("--report-timeout", timeout)));
    Optional<RestartProgram> program = trial.restartProgram();
    return use(
        store,
        override,
        "start",
        name,
        all -> {
          if (program.isPresent()) {
            return startAndRestart(store, all, name, trial, plan, program.get());
          }
          Rollout started = trial.start(all, name, plan);
          if (stages == null) {
            return published(store, all, started, wait);
          }
          if (wait) {
            return await(store, all, started);
          }
          show(store, plan.restart() ? all.get(withId(started)).orElse(started) : started);
          return 0;
        });
  }

  /**
   * Prints the result of a rollout that was published at once, without stages. With {@code wait},
   * first waits until the instances have restarted or have reported the new values.
   */
  static int published(StoreOptions store, Rollouts all, Rollout done, boolean wait) {
    if (!restartsWithoutStages(done)) {
      RestartAdvice.afterRollout(all, done).ifPresent(store::complain);
      Rollout reported = wait ? ReportPoller.await(store, all, done) : done;
      show(store, reported);
      ReportPoller.unconfirmed(reported).ifPresent(text -> store.complain("warning: " + text));
      return 0;
    }
    Rollout current = all.get(withId(done)).orElse(done);
    if (wait) {
      return await(store, all, current);
    }
    show(store, current);
    return 0;
  }

  private static boolean restartsWithoutStages(Rollout rollout) {
    return rollout.run().filter(run -> run.restart() && run.stages().isEmpty()).isPresent();
  }

  /** Prints the rollout's summary, and further remarks on standard error. */
  private static void show(StoreOptions store, Rollout rollout) {
    store.print(RolloutAnswers.brief(rollout));
    store.explain(RolloutFindings.remarks(rollout));
  }

  static Duration time(String option, String text) {
    try {
      return Quantity.time(text);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(option + ": " + invalid.getMessage(), "");
    }
  }

  private static int startAndRestart(
      StoreOptions store,
      Rollouts all,
      String name,
      TrialOptions trial,
      Plan plan,
      RestartProgram program) {
    try {
      InstanceHosts.check(find(all, name));
    } catch (CommandFailure refused) {
      throw refused.unchanged();
    }
    Rollout started = trial.start(all, name, plan);
    Restarter restarter =
        new Restarter(
            new RolloutPoller(store, all, started),
            program::start,
            plan.startTimeout(),
            store::complain);
    String notice =
        "interrupted: no more instances are restarted. Restart those that holdfast rollout status "
            + TerminalText.line(name)
            + " names, or abort the rollout.";
    AtomicBoolean ended = new AtomicBoolean();
    try (CleanupStack atExit = new CleanupStack()) {
      atExit.add(
          () -> {
            if (!ended.get()) {
              store.complain(notice);
            }
          });
      try {
        return result(store, started, restarter.run());
      } finally {
        ended.set(true);
      }
    }
  }

  private static int await(StoreOptions store, Rollouts all, Rollout first) {
    RolloutPoller poller = new RolloutPoller(store, all, first);
    Rollout rollout = first;
    while (RolloutFindings.isUnfinished(rollout)) {
      rollout = poller.next();
    }
    // The keys are written after the last stage, and the instances report that a moment later.
    if (first.state().isActive() && rollout.findings().unconfirmed() > 0) {
      rollout = ReportPoller.await(store, all, rollout);
    }
    return result(store, first, rollout);
  }

  private static int result(StoreOptions store, Rollout first, Rollout rollout) {
    // Check that this is still the same draft. Compare only the start of its ID, because the store
    // appends a suffix if other writes have changed the effect that the draft would have.
    if (rollout.state() == Rollout.State.DRAFT
        || !rollout.draft().id().startsWith(first.draft().id())) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          first.name() + " has not been started, or was replaced",
          "See holdfast rollout list.");
    }
    show(store, rollout);
    if (restartsWithoutStages(rollout)) {
      boolean stopped = rollout.run().flatMap(Rollout.Run::reason).isPresent();
      return stopped || rollout.findings().awaitingRestart().count() > 0 ? ExitCodes.FAILED : 0;
    }
    return rollout.state() == Rollout.State.COMPLETED ? 0 : ExitCodes.ROLLED_BACK;
  }

  @Command(
      name = "status",
      description = "Show a rollout's stage, its instances and their evidence.",
      footer = {"", "Examples:", "  holdfast rollout status bigger-pool --wait"})
  int status(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--wait", description = WAIT) boolean wait) {
    return use(
        store,
        new OverrideOption(),
        "read",
        name,
        all -> {
          Rollout rollout = find(all, name);
          if (wait) {
            return await(store, all, rollout);
          }
          store.print(RolloutAnswers.status(rollout));
          store.explain(RolloutFindings.table(rollout) + RolloutFindings.remarks(rollout));
          return 0;
        });
  }

  @Command(
      name = "list",
      description = "List drafts and rollouts, the most recently changed first.",
      footer = {"", "Examples:", "  holdfast rollout list --application shop"})
  int list(@Mixin StoreOptions store, @Mixin ApplicationOptions application) {
    String target = application.target();
    return store.useAsAnyUser(
        "list",
        "the rollouts",
        connection -> RolloutAnswers.list(list(store, connection, application, target)));
  }

  /**
   * Lists drafts and rollouts. Warns if the list is empty and the application's name is probably
   * misspelled.
   */
  static List<Rollout> list(
      StoreOptions store, Connection connection, ApplicationOptions application, String target) {
    List<Rollout> all = Administration.of(connection).rollouts().listReaching(target);
    if (all.isEmpty()) {
      application.misspelling(connection).map(TerminalText::line).ifPresent(store::complain);
    }
    return all;
  }

  @Command(
      name = "pause",
      description = "Stop the bake time and further stages. A failure still rolls it back.",
      footer = {"", "Examples:", "  holdfast rollout pause bigger-pool"})
  int pause(
      @Mixin StoreOptions store, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return ask(store, "pause", name, all -> RolloutAnswers.brief(all.pause(name)));
  }

  @Command(
      name = "resume",
      description = "Continue a paused rollout.",
      footer = {"", "Examples:", "  holdfast rollout resume bigger-pool"})
  int resume(
      @Mixin StoreOptions store, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return ask(store, "resume", name, all -> RolloutAnswers.brief(all.resume(name)));
  }

  @Command(
      name = "promote",
      description = "Write the changes now, skipping the remaining stages.",
      footer = {"", "Examples:", "  holdfast rollout promote bigger-pool"})
  int promote(
      @Mixin StoreOptions store,
      @Mixin OverrideOption override,
      @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return use(
        store,
        override,
        "promote",
        name,
        all -> {
          show(store, all.promote(name));
          return 0;
        });
  }

  @Command(
      name = "cancel-deadline",
      description = "Make a temporary change permanent.",
      footer = {
        "",
        "Examples:",
        "  holdfast rollout cancel-deadline debug",
        "",
        "Under an approval rule, this only asks for it. An approver then runs the same command."
      })
  int cancelDeadline(
      @Mixin StoreOptions store,
      @Mixin OverrideOption override,
      @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return use(
        store,
        override,
        "cancel the deadline of",
        name,
        all -> {
          store.print(RolloutAnswers.brief(all.cancelDeadline(name)));
          return 0;
        });
  }

  @Command(
      name = "abort",
      description =
          "Return the selected instances to the stored values, or stop the restarts of a revert or restart.",
      footer = {"", "Examples:", "  holdfast rollout abort bigger-pool --reason 'errors rose'"})
  int abort(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--reason",
              paramLabel = "text",
              defaultValue = "",
              description = "Recorded with the rollout.")
          String reason) {
    return use(
        store,
        new OverrideOption(),
        "abort",
        name,
        all -> {
          Rollout ended = all.abort(name, reason);
          store.print(RolloutAnswers.brief(ended));
          if (ended.run().filter(Rollout.Run::restart).isPresent()
              && !restartsWithoutStages(ended)) {
            store.explain(
                "Instances that started with the change keep what they read at startup until they restart;"
                    + " holdfast rollout status names them.\n");
          }
          return 0;
        });
  }

  @Command(
      name = "revert",
      description = "Restore the values from before a completed rollout.",
      footer = {
        "",
        "Examples:",
        "  holdfast rollout revert bigger-pool",
        "  holdfast rollout revert more-workers --wait",
        "",
        "This creates the draft revert-NAME and publishes it at once. If that needs approval, the"
            + " draft remains, and the exit code is 5. If it or the rollout has --restart, the instances"
            + " with holdfast.config.restart=exit then restart again, one at a time."
      })
  int revert(
      @Mixin StoreOptions store,
      @Mixin OverrideOption override,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--force",
              description =
                  "Overwrite keys that have changed since, and accept that another of several keys that set a property may win.")
          boolean force,
      @Option(
              names = "--restart",
              description = "Restart the instances, even if the rollout had no --restart.")
          boolean restart,
      @Option(
              names = "--no-restart",
              description = "Leave the instances running, even if the rollout had --restart.")
          boolean noRestart,
      @Option(
              names = "--wait",
              description =
                  "Wait for the restarts and the instances' reports. The exit code is 1 if an instance has not applied the former values, or needs a restart for any change.")
          boolean wait) {
    if (restart && noRestart) {
      throw CommandFailure.usage("--restart contradicts --no-restart", "Use only one of them.");
    }
    return use(
        store,
        override,
        "revert",
        name,
        all -> {
          Rollout undo;
          if (restart) {
            undo = all.revertAndRestart(name, force);
          } else {
            undo = noRestart ? all.revertWithoutRestarts(name, force) : all.revert(name, force);
          }
          if (undo.state() == Rollout.State.DRAFT) {
            String draft = reference(all, undo);
            throw new CommandFailure(
                ExitCodes.REFUSED,
                "nothing is reverted yet: the draft " + undo.name() + " needs approval",
                "Have someone else run holdfast draft approve "
                    + draft
                    + ", then run holdfast rollout start "
                    + draft
                    + "; or use --emergency.");
          }
          if (restartsWithoutStages(undo)) {
            return published(store, all, undo, wait);
          }
          if (restart) {
            store.complain(
                "warning: no instance is restarted, because that needs all members to be upgraded");
          }
          return wait ? awaitReports(store, all, undo) : published(store, all, undo, false);
        });
  }

  private static int awaitReports(StoreOptions store, Rollouts all, Rollout done) {
    Rollout rollout = ReportPoller.await(store, all, done);
    Optional<String> unconfirmed = ReportPoller.unconfirmed(rollout);
    if (unconfirmed.isPresent()) {
      store.explain(RolloutFindings.remarks(rollout));
      throw new CommandFailure(
          ExitCodes.FAILED,
          unconfirmed.get(),
          "See holdfast config show for the state of each instance.");
    }
    show(store, rollout);
    if (rollout.findings().awaitingRestart().count() > 0) {
      return ExitCodes.FAILED;
    }
    RestartAdvice.afterRollout(all, done).ifPresent(store::complain);
    return 0;
  }

  static String withId(Rollout rollout) {
    return rollout.name() + "@" + rollout.draft().id();
  }

  /**
   * Returns {@code NAME@ID}, which selects exactly this rollout, or the plain name if the member
   * runs an earlier release that accepts only that.
   */
  static String reference(Rollouts all, Rollout rollout) {
    return all.get(withId(rollout)).isPresent() ? withId(rollout) : rollout.name();
  }

  static Rollout find(Rollouts all, String name) {
    return all.get(name)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCodes.FAILED,
                    "there is no draft or rollout " + name,
                    "See holdfast rollout list."));
  }

  static int ask(
      StoreOptions store, String verb, String name, Function<Rollouts, CommandOutput> work) {
    return use(
        store,
        new OverrideOption(),
        verb,
        name,
        all -> {
          store.print(work.apply(all));
          return 0;
        });
  }

  private static int use(
      StoreOptions store,
      OverrideOption override,
      String verb,
      String name,
      ToIntFunction<Rollouts> work) {
    return onDraft(
        store.access(),
        override,
        verb,
        name,
        connection -> work.applyAsInt(Administration.of(connection).rollouts()));
  }

  /**
   * Runs {@code work} on the draft or rollout {@code name}, and returns its exit code. If
   * permission is denied, the error names the layers on which the user needs a permission.
   *
   * @param verb what the command does, for error messages. "read" asks for the read permission, and
   *     any other verb for readwrite.
   */
  static int onDraft(
      Access access,
      OverrideOption override,
      String verb,
      String name,
      ToIntFunction<Connection> work) {
    String grant = verb.equals("read") ? "--prefix read " : "--prefix readwrite ";
    String role = verb.equals("approve") || verb.equals("reject") ? APPROVER_ROLE : "";
    return access.use(
        new Action(verb, name, grant + UNKNOWN_LAYER + role),
        override,
        connection -> {
          try {
            return work.applyAsInt(connection);
          } catch (HoldfastException failure) {
            if (failure.errorState() != ErrorState.PERMISSION_DENIED) {
              throw failure;
            }
            String layers = String.join(", and the same on ", layersOf(connection, name));
            throw access.explain(new Action(verb, name, grant + layers + role), failure);
          }
        });
  }

  private static List<String> layersOf(Connection store, String name) {
    try {
      return Administration.of(store)
          .rollouts()
          .get(name)
          .map(one -> one.draft().layers().stream().map(TerminalText::line).toList())
          .orElse(List.of(UNKNOWN_LAYER));
    } catch (HoldfastException notVisible) {
      return List.of(UNKNOWN_LAYER);
    }
  }
}
