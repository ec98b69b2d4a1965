package io.holdfast.server.configuration.change.usecase;

import com.google.common.collect.Maps;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.approval.ApprovalRules;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Progression;
import io.holdfast.server.configuration.change.machine.Restarts;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Step;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Response;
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
import java.util.stream.Stream;

/**
 * Advances the rollouts in progress on the leader: it reads their instances' reports, asks {@link
 * Progression} what to do next, and writes the result. Elapsed times are kept only in memory. A new
 * leader restarts them, so a stage's bake time is never cut short.
 */
final class RolloutDriver {
  private static final System.Logger LOGGER = System.getLogger(RolloutDriver.class.getName());
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CONFLICT_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long REREAD_NANOS_EACH = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long REREAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /**
   * The size limit of a small draft. The changes of a larger one are read on a separate thread, one
   * draft at a time.
   */
  private static final int SMALL_DRAFT_BYTES = 128 << 10;

  private static final int SMALL_DRAFT_KEYS = 500;

  /** The errors after which a promotion is not retried, because it would be refused again. */
  private static final Set<EtcdError> FINAL_REFUSALS =
      EnumSet.of(
          EtcdError.DRAFT_CONFLICT,
          EtcdError.SCHEMA_VIOLATION,
          EtcdError.TOO_LARGE_FOR_SCHEMA_CHECK,
          EtcdError.TOO_LARGE_TO_PROCESS,
          EtcdError.QUOTA_OF_KEYS,
          EtcdError.QUOTA_OF_BYTES,
          EtcdError.NO_SPACE,
          EtcdError.ROLLOUT_STATE);

  /**
   * What the decision on a rollout's next action is based on: its instances and, if the leader
   * restarts them, the state of the restarts.
   */
  private record Inputs(Participants all, Optional<Restarts.Inputs> restarts) {}

  /**
   * The leader's in-memory state for one rollout in progress. Guarded by the lock of the {@code
   * RolloutDriver}.
   */
  private static final class Tracked {
    final ChangeNotifier.Counter reports;
    final ChangeNotifier.Counter keys;
    Stored stored;
    long sinceNanos;
    long turnNanos;
    long notBeforeNanos;
    long conflictCheckNanos;
    long rereadNanos;
    long seenChanges = -1;
    long seenTargets = -1;
    boolean busy;

    /**
     * Whether the draft's changes are being checked for conflicts or written. It is separate from
     * {@code busy}, so that this slow work does not delay a rollback.
     */
    boolean busyWithChanges;

    long changesNotBeforeNanos;

    /**
     * The instances' state as last read. It is reused until a report or the record changes, because
     * until then only the passing of time can change the decision.
     */
    Optional<Inputs> inputs = Optional.empty();

    /**
     * When this leader first saw each instance as selected, by the instance's ID. The map is
     * replaced, never modified.
     */
    Map<String, Long> assignedNanos = Map.of();

    /** Since when fewer instances have been running than when the rollout began. */
    Optional<Long> absentNanos = Optional.empty();

    Tracked(Rollout rollout, ApprovalRules rules, long nowNanos) {
      ApplicationKeys target = rollout.place();
      reports =
          new ChangeNotifier.Counter(
              rollout.reach().readers().stream()
                  .flatMap(
                      folder ->
                          Stream.of(RolloutKeys.INSTANCES + folder, Assignment.PREFIX + folder))
                  .toList());
      keys =
          new ChangeNotifier.Counter(
              ApprovedEffects.isApproved(rollout)
                  ? ApprovedEffects.inputsOf(rules, target)
                  : target.ownPrefixes());
      conflictCheckNanos = nowNanos;
      changesNotBeforeNanos = nowNanos;
    }

    Progression.Elapsed elapsed(long nowNanos, long graceNanos) {
      Map<String, Long> since = assignedNanos;
      return new Progression.Elapsed(
          TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos),
          id -> TimeUnit.NANOSECONDS.toMillis(nowNanos - since.getOrDefault(id, nowNanos)),
          TimeUnit.NANOSECONDS.toMillis(nowNanos - absentNanos.orElse(nowNanos)),
          TimeUnit.NANOSECONDS.toMillis(graceNanos));
    }
  }

  private final StepRunner steps;
  private final MemberContext member;
  private final ControlWorkers workers;
  private final ChangeNotifier signals;
  private final Lessor lessor;
  private final SparseLog retries = SparseLog.of(LOGGER);
  private final Map<String, Tracked> tracked = new HashMap<>();
  private long listedChanges;
  private long leadingTerm;
  private long listNotBeforeNanos;
  private boolean listing;
  private CompletionStage<?> lastLargeDraft = CompletableFuture.completedStage(null);

  RolloutDriver(StepRunner steps, ControlWorkers workers, ChangeNotifier signals, Lessor lessor) {
    this.lessor = lessor;
    this.workers = workers;
    this.steps = steps;
    this.member = steps.member();
    this.signals = signals;
    this.listNotBeforeNanos = member.nanoTime();
  }

  RolloutMetrics metrics(long emergencyWritesTotal) {
    long drafts = 0;
    long running = 0;
    long paused = 0;
    long lastRollbackMillis = 0;
    for (Summary one : steps.index().lastKnown()) {
      drafts += one.state() == Rollout.State.DRAFT ? 1 : 0;
      running += one.isActive() && !one.paused() ? 1 : 0;
      paused += one.isActive() && one.paused() ? 1 : 0;
      if (one.state() == Rollout.State.ROLLED_BACK) {
        lastRollbackMillis = Math.max(lastRollbackMillis, one.updatedMillis());
      }
    }
    return new RolloutMetrics(drafts, running, paused, lastRollbackMillis, emergencyWritesTotal);
  }

  synchronized void tick(long nowNanos) {
    long changes = steps.index().changes();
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
      Map<String, Stored> known = new HashMap<>();
      tracked.values().forEach(one -> known.put(one.stored.rollout().name(), one.stored));
      steps
          .read(workers.leader, reader -> toDrive(reader, term != 0, known))
          .whenComplete((all, failure) -> listed(term, changes, all));
    }
    List.copyOf(tracked.values()).forEach(one -> stepIfDue(one, nowNanos));
  }

  /**
   * Returns the rollouts to drive, reading only the records that have changed. A follower just
   * updates the index, for its metrics.
   */
  private List<Stored> toDrive(RolloutReader reader, boolean leading, Map<String, Stored> known) {
    return steps.index().driven(reader).stream()
        .filter(one -> leading)
        .flatMap(
            one ->
                Optional.ofNullable(known.get(one.name()))
                    .filter(same -> same.modRevision() == one.modRevision())
                    .or(() -> reader.find(one.name()))
                    .stream())
        .filter(one -> one.rollout().isActive() || one.rollout().isRestarting())
        .toList();
  }

  /**
   * Updates the set of rollouts that this leader advances, after {@link #toDrive} has read them
   * from the store.
   *
   * @param term the Raft term in which the read began; the result is dropped if it has changed
   * @param changes the count of changes to rollout records that the result covers
   * @param response the rollouts, or null if the read failed, for example because there is no
   *     leader
   */
  private synchronized void listed(long term, long changes, Response<List<Stored>> response) {
    listing = false;
    long now = member.nanoTime();
    if (response == null || term != leadingTerm) {
      listNotBeforeNanos = now + RETRY_NANOS;
      return;
    }
    listedChanges = changes;
    List<Stored> active = response.body();
    tracked
        .keySet()
        .retainAll(
            active.stream().map(one -> one.rollout().run().id()).collect(Collectors.toSet()));
    for (Stored stored : active) {
      Tracked one =
          tracked.computeIfAbsent(
              stored.rollout().run().id(),
              id -> new Tracked(stored.rollout(), steps.gate().rules(), now));
      if (one.stored != null && one.stored.modRevision() != stored.modRevision()) {
        // The record has changed, so force a new read of the instances' reports. A read that was
        // under way for the old record may have been abandoned.
        one.seenChanges = -1;
      }
      if (AutomaticRestarts.decides(stored.rollout())) {
        // Force a new read of the instances' reports; -1 matches no count of changes. Another
        // rollout that this one waits for may have finished restarting the same instances.
        one.seenChanges = -1;
        if (one.stored == null || !isSameTurn(one.stored.rollout(), stored.rollout())) {
          one.turnNanos = now;
        }
      }
      // Compare the rollout's content, not its key's revision. Re-encrypting the key changes only
      // the revision, and must not reset the rollout's timeouts.
      boolean changed = one.stored == null || !one.stored.rollout().equals(stored.rollout());
      one.stored = stored;
      if (changed) {
        one.sinceNanos = now;
        Run run = stored.rollout().run();
        one.notBeforeNanos =
            now + (run.phase() == Run.Phase.DELIVERING ? pauseNanos(run.chosen()) : 0);
        one.rereadNanos = now;
        one.inputs = Optional.empty();
      }
    }
    signals.watch(
        tracked.values().stream().flatMap(one -> Stream.of(one.reports, one.keys)).toList());
    List.copyOf(tracked.values()).forEach(one -> stepIfDue(one, now));
  }

  private static boolean isSameTurn(Rollout before, Rollout now) {
    return before.state() == now.state()
        && before.run().turn().number() == now.run().turn().number();
  }

  /**
   * Returns the pause between reads of the reports. Each read covers every report, so with many
   * instances it is not done at every tick.
   */
  private static long pauseNanos(int instances) {
    return Math.min(REREAD_NANOS_MAX, instances * REREAD_NANOS_EACH);
  }

  private void stepIfDue(Tracked one, long nowNanos) {
    if (one.busy || nowNanos - one.notBeforeNanos < 0) {
      return;
    }
    long changes = one.reports.changes().get();
    Stored stored = one.stored;
    Progression.Elapsed elapsed = one.elapsed(nowNanos, lessor.graceNanos(nowNanos));
    Optional<Step> due = one.inputs.map(inputs -> next(stored, inputs, elapsed, one.turnNanos));
    boolean promotes = due.filter(Step.Promote.class::isInstance).isPresent();
    if (stored.rollout().isActive()) {
      readChangesIfDue(one, promotes, elapsed, nowNanos);
    }
    boolean changed = changes != one.seenChanges && nowNanos - one.rereadNanos >= 0;
    if (!changed && (promotes || due.filter(Step.Wait.class::isInstance).isPresent())) {
      return;
    }
    one.busy = true;
    step(
            workers.leader,
            stored,
            reader -> attemptOf(reader, stored, look(reader, one, stored, elapsed)))
        .whenComplete(
            (done, failure) -> {
              synchronized (this) {
                one.busy = false;
                if (failure != null) {
                  one.notBeforeNanos = retryTime(stored, failure);
                  return;
                }
                one.seenChanges = changes;
                int reports = one.inputs.map(inputs -> inputs.all().eligible().size()).orElse(0);
                one.rereadNanos = member.nanoTime() + pauseNanos(reports);
              }
            });
  }

  private Step look(RolloutReader reader, Tracked one, Stored stored, Progression.Elapsed elapsed) {
    Participants all = Participants.of(reader, stored.rollout());
    Inputs inputs =
        new Inputs(
            all, new AutomaticRestarts(steps, reader).inputs(stored.rollout(), all.eligible()));
    long turnNanos;
    synchronized (this) {
      if (stored.rollout().run().options().restart()) {
        long now = member.nanoTime();
        one.assignedNanos =
            Maps.toMap(all.assigned().keySet(), id -> one.assignedNanos.getOrDefault(id, now));
        one.absentNanos =
            stored.rollout().run().absent(all.eligible()) > 0
                ? Optional.of(one.absentNanos.orElse(now))
                : Optional.empty();
      }
      one.inputs = Optional.of(inputs).filter(known -> one.stored.equals(stored));
      turnNanos = one.turnNanos;
    }
    return next(stored, inputs, elapsed, turnNanos);
  }

  private Step next(Stored stored, Inputs inputs, Progression.Elapsed elapsed, long turnNanos) {
    Run run = stored.rollout().run();
    Participants all = inputs.all();
    return inputs.restarts().isEmpty()
        ? Progression.next(run, all.eligible(), all.assigned(), elapsed)
        : new Restarts(run, all.eligible(), all.assigned(), inputs.restarts().get(), elapsed)
            .next(TimeUnit.NANOSECONDS.toMillis(member.nanoTime() - turnNanos));
  }

  private void readChangesIfDue(
      Tracked one, boolean promotes, Progression.Elapsed elapsed, long nowNanos) {
    long targets = one.keys.changes().get();
    boolean conflicts = targets != one.seenTargets && nowNanos - one.conflictCheckNanos >= 0;
    if (one.busyWithChanges
        || nowNanos - one.changesNotBeforeNanos < 0
        || !(promotes || conflicts)) {
      return;
    }
    one.busyWithChanges = true;
    Stored stored = one.stored;
    stepWithChanges(
            stored,
            reader ->
                compare(
                    reader,
                    stored,
                    promotes ? look(reader, one, stored, elapsed) : new Step.Wait()))
        .whenComplete(
            (done, failure) -> {
              synchronized (this) {
                one.busyWithChanges = false;
                if (failure != null) {
                  one.changesNotBeforeNanos = retryTime(stored, failure);
                } else if (done.body() != null) {
                  one.seenTargets = targets;
                  one.conflictCheckNanos = member.nanoTime() + CONFLICT_CHECK_NANOS;
                }
              }
            });
  }

  private CompletionStage<Response<Rollout>> stepWithChanges(
      Stored stored, Function<RolloutReader, StepRunner.Attempt<Rollout>> decision) {
    Draft draft = stored.rollout().draft();
    if (draft.bytes() <= SMALL_DRAFT_BYTES && draft.keys() <= SMALL_DRAFT_KEYS) {
      return step(workers.leader, stored, decision);
    }
    CompletionStage<Response<Rollout>> taken =
        lastLargeDraft.thenCompose(free -> step(workers.largeDrafts, stored, decision));
    lastLargeDraft = taken.handle((done, failure) -> null);
    return taken;
  }

  /**
   * Rolls a rollout back if other writes have changed its keys or altered its approved property
   * changes. Otherwise, if {@code due} is a {@link Step.Promote}, runs the final checks and
   * publishes its changes.
   */
  private StepRunner.Attempt<Rollout> compare(RolloutReader reader, Stored stored, Step due) {
    Rollout rollout = stored.rollout();
    List<Change> changes = reader.changes(rollout.draft());
    List<Key> conflicts = reader.conflicts(changes);
    if (!conflicts.isEmpty()) {
      return attemptOf(
          reader, stored, new Step.RollBack(Texts.keys(conflicts) + " changed during the rollout"));
    }
    // Roll back if another write has altered the approved property changes. EffectGuard normally
    // does that before the write, but members of earlier releases lack that check.
    if (ApprovedEffects.isApproved(rollout)
        && steps.approval(reader, changes).isOutdated(rollout)) {
      return attemptOf(reader, stored, new Step.RollBack(ApprovedEffects.ALTERED));
    }
    if (!(due instanceof Step.Promote passed)) {
      return steps.nothing(reader, rollout);
    }
    Step last =
        UntriedProfiles.check(passed, rollout, changes, () -> Participants.of(reader, rollout));
    if (!(last instanceof Step.Promote promote)) {
      return attemptOf(reader, stored, last);
    }
    Approval approval = steps.approval(reader, changes);
    if (approval.isMissingSinceStart(member.applier().auth(), rollout)) {
      return attemptOf(
          reader, stored, new Step.RollBack("its keys now require an approval, which it lacks"));
    }
    return logged(
        steps.complete(
            reader,
            steps.starter(rollout, "Complete"),
            stored,
            changes,
            approval,
            "",
            promote.findings()),
        System.Logger.Level.INFO,
        "rollout " + rollout.name() + " has completed");
  }

  private long retryTime(Stored stored, Throwable failure) {
    retries.say(() -> describe(stored.rollout(), "cannot continue yet", failure));
    return member.nanoTime() + RETRY_NANOS;
  }

  private static String describe(Rollout rollout, String what, Throwable failure) {
    return "rollout " + rollout.name() + " " + what + ": " + Causes.unwrap(failure).getMessage();
  }

  private CompletionStage<Response<Rollout>> step(
      Worker worker, Stored stored, Function<RolloutReader, StepRunner.Attempt<Rollout>> decision) {
    return attempt(worker, stored, decision)
        .exceptionallyCompose(
            failure -> {
              if (StoreErrors.of(failure).filter(FINAL_REFUSALS::contains).isEmpty()) {
                return CompletableFuture.failedStage(failure);
              }
              String reason = Causes.unwrap(failure).getMessage();
              Step giveUp =
                  stored.rollout().isActive()
                      ? refused(reason, StoreErrors.of(failure).orElseThrow())
                      : new Step.EndRestarts(reason);
              return attempt(workers.leader, stored, reader -> attemptOf(reader, stored, giveUp));
            });
  }

  private static Step refused(String reason, EtcdError error) {
    return new Step.RollBack(reason)
        .quoting(
            error == EtcdError.SCHEMA_VIOLATION ? Findings.Quote.VALUES : Findings.Quote.MESSAGE,
            error.text());
  }

  /**
   * Runs {@code decision} and writes its result, unless the rollout's record differs from {@code
   * stored}. The response then has no rollout, and a later tick reads the new record.
   */
  private CompletionStage<Response<Rollout>> attempt(
      Worker worker, Stored stored, Function<RolloutReader, StepRunner.Attempt<Rollout>> decision) {
    return steps.take(
        worker,
        reader ->
            reader.find(stored.rollout().name()).filter(stored::equals).isPresent()
                ? decision.apply(reader)
                : steps.nothing(reader, null));
  }

  private StepRunner.Attempt<Rollout> attemptOf(RolloutReader reader, Stored stored, Step step) {
    Rollout rollout = stored.rollout();
    if (step instanceof Step.Proceed proceed) {
      Rollout next = rollout.at(proceed.run(), steps.nowMillis());
      return steps.write(
          steps.starter(rollout, "Advance"),
          new Transaction(reader)
              .release(next, proceed.released())
              .assign(next, proceed.assigned())
              .store(next, stored.modRevision()),
          next);
    } else if (step instanceof Step.CountErrors count) {
      Rollout next = rollout.at(count.run(), steps.nowMillis());
      return steps.write(
          steps.starter(rollout, "Advance"),
          new Transaction(reader)
              .requestErrors(next, count.asked())
              .store(next, stored.modRevision()),
          next);
    } else if (step instanceof Step.Restart restart) {
      String call =
          restart.written().stream().anyMatch(RestartRequest::isExit) ? "Restart" : "Advance";
      return new AutomaticRestarts(steps, reader)
          .take(steps.starter(rollout, call), stored, restart);
    } else if (step instanceof Step.Dequeue dequeue) {
      return new AutomaticRestarts(steps, reader)
          .dequeue(steps.starter(rollout, "Advance"), stored, dequeue.run());
    } else if (step instanceof Step.EndRestarts end) {
      return new AutomaticRestarts(steps, reader)
          .end(steps.starter(rollout, "Advance"), stored, end.failure());
    } else if (step instanceof Step.RollBack back) {
      return logged(
          steps.rollBack(reader, stored, back),
          System.Logger.Level.WARNING,
          // The reason is not logged: it quotes instance reports, which can quote values.
          "rollout "
              + rollout.name()
              + " was rolled back; holdfast rollout status shows the reason");
    }
    return steps.nothing(reader, rollout);
  }

  private static StepRunner.Attempt<Rollout> logged(
      StepRunner.Attempt<Rollout> attempt, System.Logger.Level level, String line) {
    return () ->
        attempt
            .run()
            .thenApply(
                done -> {
                  done.ifPresent(written -> LOGGER.log(level, line));
                  return done;
                });
  }
}
