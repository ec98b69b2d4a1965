package io.holdfast.server.cli.admin;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.input.Quantity;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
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
  private static final String WAIT =
      "Print progress until it ends. The exit code is 7 if it is rolled back.";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  @Command(
      name = "start",
      description = "Publish a draft, in stages or at once.",
      footer = {
        "",
        "Examples:",
        "  holdfast rollout start bigger-pool --stages 1,50%%,100%% --bake 5m --wait",
        "  holdfast rollout start bigger-pool --stages zone=a@10m,100%%@30m",
        "  holdfast rollout start bigger-pool      # at once",
        "",
        "The rollout continues if this command is interrupted."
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
      @Option(names = "--wait", description = WAIT) boolean wait) {
    if (stages == null ? bake != null : stages.isBlank()) {
      throw CommandFailure.usage(
          "no stages are given",
          "Specify --stages 1,50%,100%, or omit --stages and --bake to publish at once.");
    }
    Plan plan =
        new Plan(
            stages == null ? "" : stages,
            time("--bake", bake == null ? "1m" : bake),
            time("--report-timeout", timeout));
    return use(
        store,
        override,
        "start",
        name,
        all -> {
          Rollout started = all.start(name, plan);
          if (wait) {
            return await(store, all, started);
          }
          store.print(RolloutAnswers.brief(started));
          return 0;
        });
  }

  private static Duration time(String option, String text) {
    try {
      return Quantity.time(text);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(option + ": " + invalid.getMessage(), "");
    }
  }

  /** Outlasts elections and restarts of members. */
  private static int await(StoreOptions store, Rollouts all, Rollout first) {
    Rollout rollout = first;
    String shown = "";
    long answeredNanos = System.nanoTime();
    while (rollout.state().isActive()) {
      String line = RolloutAnswers.summary(rollout);
      if (!line.equals(shown)) {
        store.complain(line);
        shown = line;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      try {
        rollout = all.get(withId(first)).orElseGet(() -> find(all, first.name()));
        answeredNanos = System.nanoTime();
      } catch (HoldfastException failed) {
        if (!failed.errorState().isTransient()
            || System.nanoTime() - answeredNanos > OUTAGE_MAX.toNanos()) {
          throw failed;
        }
      }
    }
    if (rollout.state() == Rollout.State.DRAFT
        || !rollout.draft().id().equals(first.draft().id())) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          first.name() + " has not been started, or was replaced",
          "See holdfast rollout list.");
    }
    store.print(RolloutAnswers.brief(rollout));
    return rollout.state() == Rollout.State.COMPLETED ? 0 : ExitCodes.ROLLED_BACK;
  }

  @Command(
      name = "status",
      description = "Show a rollout's stage and its instances.",
      footer = {"", "Examples:", "  holdfast rollout status bigger-pool --wait"})
  int status(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--wait", description = WAIT) boolean wait) {
    return wait
        ? use(store, new OverrideOption(), "read", name, all -> await(store, all, find(all, name)))
        : ask(store, "read", name, all -> RolloutAnswers.status(find(all, name)));
  }

  @Command(
      name = "list",
      description = "List drafts and rollouts, the most recently changed first.",
      footer = {"", "Examples:", "  holdfast rollout list --application shop"})
  int list(@Mixin StoreOptions store, @Mixin ApplicationOptions application) {
    String target = application.target();
    return store.askAsAnyUser(
        "list", "the rollouts", all -> RolloutAnswers.list(all.rollouts().list(target)));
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
    return ask(store, override, "promote", name, all -> RolloutAnswers.brief(all.promote(name)));
  }

  @Command(
      name = "abort",
      description = "Return the chosen instances to the stored values.",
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
    return ask(store, "abort", name, all -> RolloutAnswers.brief(all.abort(name, reason)));
  }

  @Command(
      name = "revert",
      description = "Restore the values from before a completed rollout.",
      footer = {
        "",
        "Examples:",
        "  holdfast rollout revert bigger-pool",
        "",
        "This creates the draft revert-NAME and publishes it at once. If that needs approval, the"
            + " draft remains, and the exit code is 5."
      })
  int revert(
      @Mixin StoreOptions store,
      @Mixin OverrideOption override,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--force",
              description =
                  "Overwrite keys that have changed since, and accept that another of several keys that set a property may win.")
          boolean force) {
    return ask(
        store,
        override,
        "revert",
        name,
        all -> {
          Rollout undo = all.revert(name, force);
          if (undo.state() == Rollout.State.DRAFT) {
            throw new CommandFailure(
                ExitCodes.REFUSED,
                "nothing is reverted yet: the draft " + undo.name() + " needs approval",
                "Have someone else run holdfast draft approve, then run holdfast rollout start;"
                    + " or use --emergency.");
          }
          return RolloutAnswers.brief(undo);
        });
  }

  private static String withId(Rollout rollout) {
    return rollout.name() + "@" + rollout.draft().id();
  }

  /** Names exactly this one. A member of an earlier release knows only plain names. */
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
    return ask(store, new OverrideOption(), verb, name, work);
  }

  private static int ask(
      StoreOptions store,
      OverrideOption override,
      String verb,
      String name,
      Function<Rollouts, CommandOutput> work) {
    return use(
        store,
        override,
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
    String permission = "--prefix " + (verb.equals("read") ? "read" : "readwrite") + " LAYER";
    return store
        .access()
        .use(
            new Action(verb, name, permission),
            override,
            connection -> work.applyAsInt(Administration.of(connection).rollouts()));
  }
}
