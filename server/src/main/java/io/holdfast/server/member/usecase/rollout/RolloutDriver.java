package io.holdfast.server.member.usecase.rollout;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.Role;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.Transaction;
import io.holdfast.server.rollout.machine.Instance;
import io.holdfast.server.rollout.machine.Progression;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.machine.Step;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.RolloutService.Figures;
import io.holdfast.server.service.RolloutService.Requester;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Feeds the state machine on the leader, and writes its steps. It keeps only how long it has seen
 * each rollout unchanged; a new leader starts that count again, so a bake is never cut short.
 */
final class RolloutDriver {
  private static final System.Logger LOGGER = System.getLogger(RolloutDriver.class.getName());
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CONFLICT_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long REREAD_NANOS_EACH = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long REREAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /** A promotion that is refused for one of these would be refused again. */
  private static final Set<EtcdError> FINAL_REFUSALS =
      EnumSet.of(
          EtcdError.DRAFT_CONFLICT,
          EtcdError.SCHEMA_VIOLATION,
          EtcdError.TOO_LARGE_FOR_SCHEMA_CHECK,
          EtcdError.QUOTA_OF_KEYS,
          EtcdError.QUOTA_OF_BYTES,
          EtcdError.NO_SPACE,
          EtcdError.ROLLOUT_STATE);

  /** One rollout in progress, as this leader knows it. Guarded by the driver. */
  private static final class Tracked {
    Stored stored;
    long sinceNanos;
    long notBeforeNanos;
    long conflictCheckNanos;
    long rereadNanos;
    long seenChanges = -1;
    long seenTargets = -1;
    boolean busy;

    /** What the last look found; until something changes, only time can make a step due. */
    Optional<Inputs> inputs = Optional.empty();
  }

  private record Inputs(List<Instance> eligible, Map<String, String> chosen) {
    static Inputs of(RolloutReader reader, Rollout rollout) {
      return new Inputs(
          reader.instances(rollout).stream().filter(Instance::isEligible).toList(),
          reader.assignments(rollout).stream()
              .collect(
                  Collectors.toMap(
                      Assignment::instance, Assignment::instanceName, (one, other) -> one)));
    }

    Step next(Rollout rollout, long elapsedMillis) {
      return Progression.next(rollout.run(), eligible, chosen, elapsedMillis);
    }
  }

  private final Steps steps;
  private final MemberContext member;
  private final Signals signals;
  private final SparseLog retries = SparseLog.of(LOGGER);
  private final Map<String, Tracked> tracked = new HashMap<>();
  private long listedChanges;
  private long leadingTerm;
  private long listNotBeforeNanos;
  private boolean listing;
  private volatile Figures figures = new Figures(0, 0, 0, 0, 0);

  RolloutDriver(Steps steps, Signals signals) {
    this.steps = steps;
    this.member = steps.member();
    this.signals = signals;
    this.listNotBeforeNanos = member.nanoTime();
  }

  Figures figures(long emergencyWritesTotal) {
    Figures last = figures;
    return new Figures(
        last.drafts(),
        last.running(),
        last.paused(),
        last.lastRollbackMillis(),
        emergencyWritesTotal);
  }

  synchronized void tick(long nowNanos) {
    long changes = signals.rollouts.get();
    if (changes == 0) {
      return;
    }
    long term = member.node().status().isLeader() ? member.node().status().term() : 0;
    if (term != leadingTerm) {
      leadingTerm = term;
      tracked.clear();
      listedChanges = -1;
    }
    if (changes != listedChanges && !listing && nowNanos - listNotBeforeNanos >= 0) {
      listing = true;
      steps.read(RolloutReader::all).whenComplete((all, failure) -> listed(term, changes, all));
    }
    List.copyOf(tracked.values()).forEach(one -> stepIfDue(one, nowNanos));
  }

  /** The response is null if the read has failed, as without a leader. */
  private synchronized void listed(long term, long changes, Response<List<Stored>> response) {
    listing = false;
    long now = member.nanoTime();
    if (response == null || term != leadingTerm) {
      listNotBeforeNanos = now + RETRY_NANOS;
      return;
    }
    listedChanges = changes;
    figures = count(response.body().stream().map(Stored::rollout).toList());
    List<Stored> active =
        response.body().stream()
            .filter(one -> term != 0 && one.rollout().state() == Rollout.State.ACTIVE)
            .toList();
    signals.watchedTargets =
        active.stream().<KeyRange>flatMap(one -> one.rollout().place().ranges().stream()).toList();
    tracked.keySet().retainAll(active.stream().map(one -> one.rollout().run().id()).toList());
    for (Stored stored : active) {
      Tracked one = tracked.computeIfAbsent(stored.rollout().run().id(), id -> new Tracked());
      if (one.stored == null) {
        one.conflictCheckNanos = now;
      }
      if (one.stored == null || one.stored.modRevision() != stored.modRevision()) {
        one.stored = stored;
        one.sinceNanos = now;
        Run run = stored.rollout().run();
        one.notBeforeNanos =
            now + (run.phase() == Run.Phase.DELIVERING ? pauseNanos(run.chosen()) : 0);
        one.rereadNanos = now;
        one.inputs = Optional.empty();
      }
      stepIfDue(one, now);
    }
  }

  /** Each look reads every report, so with many instances it is not taken at every tick. */
  private static long pauseNanos(int instances) {
    return Math.min(REREAD_NANOS_MAX, instances * REREAD_NANOS_EACH);
  }

  private static Figures count(List<Rollout> all) {
    List<Rollout> active = all.stream().filter(one -> one.state() == Rollout.State.ACTIVE).toList();
    long paused = active.stream().filter(one -> one.run().paused()).count();
    return new Figures(
        all.stream().filter(one -> one.state() == Rollout.State.DRAFT).count(),
        active.size() - paused,
        paused,
        all.stream()
            .filter(one -> one.state() == Rollout.State.ROLLED_BACK)
            .mapToLong(Rollout::updatedMillis)
            .max()
            .orElse(0),
        0);
  }

  private void stepIfDue(Tracked one, long nowNanos) {
    if (one.busy || nowNanos - one.notBeforeNanos < 0) {
      return;
    }
    long changes = signals.rollouts.get() + signals.reports.get();
    long targets = signals.targets.get();
    boolean conflicts = targets != one.seenTargets && nowNanos - one.conflictCheckNanos >= 0;
    Stored stored = one.stored;
    long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - one.sinceNanos);
    boolean waits =
        one.inputs
            .filter(inputs -> inputs.next(stored.rollout(), elapsedMillis) instanceof Step.Wait)
            .isPresent();
    boolean changed = changes != one.seenChanges && nowNanos - one.rereadNanos >= 0;
    if (waits && !changed && !conflicts) {
      return;
    }
    one.busy = true;
    step(one, stored, elapsedMillis, conflicts)
        .whenComplete(
            (done, failure) -> {
              synchronized (this) {
                one.busy = false;
                if (failure != null) {
                  one.notBeforeNanos = member.nanoTime() + RETRY_NANOS;
                  retries.say(() -> describe(stored.rollout(), "cannot continue yet", failure));
                  return;
                }
                one.seenChanges = changes;
                int reports = one.inputs.map(inputs -> inputs.eligible.size()).orElse(0);
                one.rereadNanos = member.nanoTime() + pauseNanos(reports);
                if (conflicts) {
                  one.seenTargets = targets;
                  one.conflictCheckNanos = member.nanoTime() + CONFLICT_CHECK_NANOS;
                }
              }
            });
  }

  private static String describe(Rollout rollout, String what, Throwable failure) {
    return "rollout "
        + rollout.name()
        + " "
        + what
        + ": "
        + CommandPath.unwrap(failure).getMessage();
  }

  private CompletionStage<?> step(Tracked one, Stored stored, long elapsedMillis, boolean check) {
    return attempt(
            stored,
            reader -> {
              Rollout rollout = stored.rollout();
              List<Key> conflicts =
                  check ? reader.conflicts(reader.changes(rollout.draft())) : List.of();
              Inputs inputs = Inputs.of(reader, rollout);
              synchronized (this) {
                one.inputs = Optional.of(inputs).filter(known -> one.stored.equals(stored));
              }
              return attemptOf(
                  reader,
                  stored,
                  conflicts.isEmpty()
                      ? inputs.next(rollout, elapsedMillis)
                      : new Step.RollBack(Texts.keys(conflicts) + " changed during the rollout"));
            })
        .exceptionallyCompose(
            failure -> {
              if (Steps.errorOf(failure).filter(FINAL_REFUSALS::contains).isEmpty()) {
                return CompletableFuture.failedStage(failure);
              }
              Step giveUp = new Step.RollBack(CommandPath.unwrap(failure).getMessage());
              return attempt(stored, reader -> attemptOf(reader, stored, giveUp));
            });
  }

  /** Does nothing if the record has changed: the next listing brings the new one. */
  private CompletionStage<Response<Rollout>> attempt(
      Stored stored, Function<RolloutReader, Steps.Attempt<Rollout>> decision) {
    return steps.take(
        reader ->
            reader.find(stored.rollout().name()).filter(stored::equals).isPresent()
                ? decision.apply(reader)
                : steps.nothing(reader, stored.rollout()));
  }

  private Steps.Attempt<Rollout> attemptOf(RolloutReader reader, Stored stored, Step step) {
    Rollout rollout = stored.rollout();
    if (step instanceof Step.Proceed proceed) {
      Rollout next = rollout.at(proceed.run(), steps.nowMillis());
      return steps.write(
          starter(rollout, "Advance"),
          new Transaction(reader)
              .assign(next, proceed.assigned())
              .store(next, stored.modRevision()),
          next);
    } else if (step instanceof Step.RollBack back) {
      return logged(
          steps.rollBack(reader, starter(rollout, "RollBack"), stored, back.reason()),
          System.Logger.Level.WARNING,
          "rollout " + rollout.name() + " was rolled back: " + back.reason());
    } else if (step instanceof Step.Promote) {
      if (Drafts.lacksApprovalSinceStart(reader, rollout)) {
        return attemptOf(
            reader, stored, new Step.RollBack("its keys now require an approval, which it lacks"));
      }
      return logged(
          steps.complete(reader, starter(rollout, "Complete"), stored, ""),
          System.Logger.Level.INFO,
          "rollout " + rollout.name() + " has completed");
    }
    return steps.nothing(reader, rollout);
  }

  private static Steps.Attempt<Rollout> logged(
      Steps.Attempt<Rollout> attempt, System.Logger.Level level, String line) {
    return () ->
        attempt
            .run()
            .thenApply(
                done -> {
                  done.ifPresent(written -> LOGGER.log(level, line));
                  return done;
                });
  }

  /** The audit log attributes the leader's steps to whoever started the rollout. */
  private Requester starter(Rollout rollout, String call) {
    AuthState auth = member.applier().auth();
    Origin origin = new Origin("", "Rollouts/" + call, steps.nowMillis());
    String user = rollout.start().user();
    Caller caller;
    if (!auth.isEnabled()) {
      caller = new Caller.Anonymous(origin);
    } else if (user.isEmpty()) {
      caller = Caller.CLUSTER;
    } else {
      caller = new Caller.SignedIn(user, auth.revision(), origin, List.of(Role.ROOT));
    }
    return new Requester(caller, rollout.start().overridesSchema(), false);
  }
}
