package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.coordination.CleanupStack;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.input.Quantity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast rollout}: publishes drafts in stages. */
@Command(
    name = "rollout",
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
      "Print progress until it ends. The exit code is 7 if it is rolled back, and 1 if a value does not take effect.";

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
                      + " bake time. The stages of an approval rule are added. Default: only those, or publish at once.")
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
    return onDraft(
        store,
        override,
        "start",
        name,
        connection -> {
          Rollouts all = Administration.of(connection).rollouts();
          if (program.isPresent()) {
            return startAndRestart(store, connection, name, trial, plan, program.get());
          }
          Rollout started = trial.start(all, name, plan);
          if (!started.state().isActive()) {
            return published(store, connection, started, wait);
          }
          if (wait) {
            return await(store, connection, started);
          }
          show(store, plan.restart() ? all.get(Plans.withId(started)).orElse(started) : started);
          return 0;
        });
  }

  /**
   * Prints the result of a rollout that was published at once, without stages. With {@code wait},
   * first waits until the instances have restarted or have reported the new values.
   */
  static int published(StoreOptions store, Connection connection, Rollout done, boolean wait) {
    Rollouts all = Administration.of(connection).rollouts();
    Rollout current = done;
    if (restartsWithoutStages(done)) {
      current = all.get(Plans.withId(done)).orElse(done);
    } else {
      RestartAdvice.afterRollout(all, done).ifPresent(store::complain);
    }
    if (wait) {
      return restartsWithoutStages(done)
          ? await(store, connection, current)
          : confirm(store, connection, done);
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
      Connection connection,
      String name,
      TrialOptions trial,
      Plan plan,
      RestartProgram program) {
    Rollouts all = Administration.of(connection).rollouts();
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
            + name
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
        return result(store, connection, started, restarter.run());
      } finally {
        ended.set(true);
      }
    }
  }

  private static int await(StoreOptions store, Connection connection, Rollout first) {
    RolloutPoller poller =
        new RolloutPoller(store, Administration.of(connection).rollouts(), first);
    Rollout rollout = first;
    while (RolloutFindings.isUnfinished(rollout)) {
      rollout = poller.next();
    }
    return result(store, connection, first, rollout);
  }

  private static int result(
      StoreOptions store, Connection connection, Rollout first, Rollout rollout) {
    // Check that this is still the same draft. Compare only the start of its ID, because the store
    // appends a suffix if other writes have changed the effect that the draft would have.
    if (rollout.state() == Rollout.State.DRAFT
        || !rollout.draft().id().startsWith(first.draft().id())) {
      throw CommandFailure.failed(
          first.name() + " has not been started, or was replaced", "See holdfast rollout list.");
    }
    if (rollout.state() == Rollout.State.COMPLETED && !restartsWithoutStages(rollout)) {
      return confirm(store, connection, rollout);
    }
    show(store, rollout);
    if (restartsWithoutStages(rollout)) {
      boolean stopped = rollout.run().flatMap(Rollout.Run::reason).isPresent();
      return stopped || rollout.findings().awaitingRestart().count() > 0 ? ExitCodes.FAILED : 0;
    }
    return ExitCodes.ROLLED_BACK;
  }

  /** Waits for the instances' reports on a completed rollout, and fails unless it is in effect. */
  private static int confirm(StoreOptions store, Connection connection, Rollout done) {
    ReportPoller.Result reported =
        ReportPoller.await(store, Administration.of(connection).rollouts(), done);
    show(store, reported.rollout());
    List<String> problems = new ArrayList<>(reported.problems());
    problems.addAll(RolloutOutcome.problemsOf(connection, reported.rollout()));
    RolloutOutcome.requireNone(done, problems);
    return 0;
  }

  @Command(
      name = "status",
      description = "Show a rollout's stage, its instances and their evidence.",
      footer = {"", "Examples:", "  holdfast rollout status bigger-pool --wait"})
  int status(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--wait", description = WAIT) boolean wait) {
    return onDraft(
        store,
        "read",
        name,
        connection -> {
          Rollout rollout = find(Administration.of(connection).rollouts(), name);
          if (wait) {
            return await(store, connection, rollout);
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
    return store.use(
        Action.ofUser("list", "the rollouts"),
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
      application.misspelling(connection).ifPresent(store::complain);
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
    show(store, change(store, override, "promote", name, all -> all.promote(name)));
    return 0;
  }

  @Command(
      name = "cancel-deadline",
      description = "Make a temporary change permanent.",
      footer = {
        "",
        "Examples:",
        "  holdfast rollout cancel-deadline debug",
        "",
        "Under an approval rule, this creates the draft keep-NAME, and the exit code is 10. An approver then runs the same command, or approves or rejects that draft."
      })
  int cancelDeadline(
      @Mixin StoreOptions store,
      @Mixin OverrideOption override,
      @Parameters(paramLabel = "NAME", description = NAME) String name) {
    Rollout rollout =
        change(store, override, "cancel the deadline of", name, all -> all.cancelDeadline(name));
    store.print(RolloutAnswers.brief(rollout));
    if (rollout.draft().deadline().filter(one -> !one.state().equals("cancelled")).isPresent()) {
      throw new CommandFailure(
          ExitCodes.AWAITS_APPROVAL,
          "the deadline stays in effect until its cancellation is approved",
          "Have an approver run holdfast rollout cancel-deadline "
              + Plans.withId(rollout)
              + ". To see who has approved so far, run holdfast rollout list.");
    }
    return 0;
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
    Rollout ended =
        change(store, new OverrideOption(), "abort", name, all -> all.abort(name, reason));
    store.print(RolloutAnswers.brief(ended));
    if (ended.run().filter(Rollout.Run::restart).isPresent() && !restartsWithoutStages(ended)) {
      store.explain(
          "Instances that started with the change keep what they read at startup until they restart;"
              + " holdfast rollout status names them.\n");
    }
    return 0;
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
            + " draft remains, and the exit code is 10. If it or the rollout has --restart, the instances"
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
                  "Wait for the restarts and the instances' reports. The exit code is 1 if an instance has not applied the former values, or needs a restart for them.")
          boolean wait) {
    if (restart && noRestart) {
      throw CommandFailure.usage("--restart contradicts --no-restart", "Use only one of them.");
    }
    return onDraft(
        store,
        override,
        "revert",
        name,
        connection -> {
          Rollouts all = Administration.of(connection).rollouts();
          Rollout undo;
          if (restart) {
            undo = all.revertAndRestart(name, force);
          } else {
            undo = noRestart ? all.revertWithoutRestarts(name, force) : all.revert(name, force);
          }
          if (undo.state() == Rollout.State.DRAFT) {
            throw awaitsApproval("nothing is reverted", undo, "; or use --emergency.");
          }
          if (!wait || restartsWithoutStages(undo)) {
            return published(store, connection, undo, wait);
          }
          RestartAdvice.afterRollout(all, undo).ifPresent(store::complain);
          ReportPoller.Result reported = ReportPoller.await(store, all, undo);
          show(store, reported.rollout());
          RolloutOutcome.requireNone(undo, reported.problems());
          return reported.rollout().findings().awaitingRestart().count() > 0 ? ExitCodes.FAILED : 0;
        });
  }

  /** Returns a rollout's name with the layers that it changes, such as {@code pool@shop,prod}. */
  public static String withLayers(Rollout rollout) {
    return rollout.name()
        + "@"
        + ApplicationKeys.of(rollout.draft().target()).environmentOf(rollout.draft().layers());
  }

  /**
   * Returns the failure of a command whose change has become a draft that needs approval.
   *
   * @param undone what has not happened, such as "not changed"
   * @param ending follows the command that starts the draft
   */
  public static CommandFailure awaitsApproval(String undone, Rollout draft, String ending) {
    return new CommandFailure(
        ExitCodes.AWAITS_APPROVAL,
        undone + " yet: the draft " + draft.name() + " needs approval",
        "Have someone else run holdfast draft approve %1$s, then run holdfast rollout start %1$s%2$s"
            .formatted(Plans.withId(draft), ending));
  }

  static Rollout find(Rollouts all, String name) {
    return all.get(name)
        .orElseThrow(
            () ->
                CommandFailure.failed(
                    "there is no draft or rollout " + name, "See holdfast rollout list."));
  }

  static int ask(
      StoreOptions store, String verb, String name, Function<Rollouts, CommandOutput> work) {
    store.print(
        onDraft(
            store, verb, name, connection -> work.apply(Administration.of(connection).rollouts())));
    return 0;
  }

  private static Rollout change(
      StoreOptions store,
      OverrideOption override,
      String verb,
      String name,
      Function<Rollouts, Rollout> work) {
    return onDraft(
        store,
        override,
        verb,
        name,
        connection -> work.apply(Administration.of(connection).rollouts()));
  }

  static <T> T onDraft(StoreOptions store, String verb, String name, Function<Connection, T> work) {
    return onDraft(store, new OverrideOption(), verb, name, work);
  }

  /**
   * Runs {@code work} on the draft or rollout {@code name}, and returns its result. If permission
   * is denied, the error names the layers on which the user needs a permission.
   *
   * @param verb what the command does, for error messages. "read" asks for the read permission, and
   *     any other verb for readwrite.
   */
  private static <T> T onDraft(
      StoreOptions store,
      OverrideOption override,
      String verb,
      String name,
      Function<Connection, T> work) {
    Access access = store.access();
    String grant = verb.equals("read") ? "--prefix read " : "--prefix readwrite ";
    String role = verb.equals("approve") || verb.equals("reject") ? APPROVER_ROLE : "";
    return access.use(
        new Action(verb, name, grant + UNKNOWN_LAYER + role),
        override,
        connection -> {
          try {
            return work.apply(connection);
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
          .map(one -> one.draft().layers())
          .orElse(List.of(UNKNOWN_LAYER));
    } catch (HoldfastException notVisible) {
      return List.of(UNKNOWN_LAYER);
    }
  }
}
