package io.holdfast.config.core.rollout;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.status.InstanceReport.RunResult;
import io.holdfast.config.core.status.Outcome;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.Failures;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.Evidence;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs one rollout on this instance, on a thread of its own: reads the draft's changes, applies
 * them as an overlay on the stored values, runs the health checks, and removes the overlay. The end
 * of the assignment interrupts that thread, so that a slow check does not delay a rollback.
 * Thread-safe.
 */
final class Trial {
  private static final System.Logger LOG = Loggers.named("internal.rollout.Trial");
  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long EVIDENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long RETRY_MILLIS_MIN = 100;
  private static final long RETRY_MILLIS_MAX = 2000;
  private static final long POLL_MILLIS = 5;
  private static final String UNCHECKED = "it had not been ready with the change yet";

  /** The errors after which the request for the outcome of the rollout is not retried. */
  private static final Set<ErrorState> FINAL =
      Set.of(ErrorState.CONNECTION_CLOSED, ErrorState.PERMISSION_DENIED, ErrorState.NOT_SUPPORTED);

  /**
   * The objects that all {@link Trial}s of this instance share.
   *
   * @param drafts reads the changes of a draft by its ID, and blocks
   * @param onResult called when a rollout's result on this instance has changed
   */
  record Context(
      Function<String, Rollouts.Overlay> drafts,
      Candidate candidate,
      OverlayGate gate,
      ReadinessProbe probe,
      Runnable onResult) {}

  /**
   * The leader's request for a run of the health checks.
   *
   * @param reportNanos the earliest time to report a success, chosen at random to spread the load
   *     on the store. The leader gives all instances a time window. They use its first half to read
   *     the rollout's changes, and its second half to report.
   */
  private record Check(int number, long reportNanos) {
    static Check of(Assignment assignment) {
      long half = TimeUnit.MILLISECONDS.toNanos(assignment.spreadMillis()) / 2;
      return new Check(
          assignment.check(),
          System.nanoTime() + half + ThreadLocalRandom.current().nextLong(half + 1));
    }
  }

  /**
   * Records that the rollout's changes are applied on this instance.
   *
   * @param changed the changed keys and properties
   * @param unaffected whether no property has changed
   */
  private record Applied(Set<String> changed, boolean unaffected) {}

  /** A request that blocks. */
  @FunctionalInterface
  private interface StoreCall<T> {
    T run() throws InterruptedException;
  }

  private final Context context;
  private final Candidate candidate;
  private final Assignment assignment;
  private final Thread thread;
  private final Semaphore asked = new Semaphore(0);
  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile Check check;
  private volatile Optional<RunResult> result = Optional.empty();

  /** Whether this instance's part in the rollout has ended. Guarded by this. */
  private boolean ended;

  /**
   * Whether the application is stopping, after which the result no longer changes. Written under
   * this object's lock.
   */
  private volatile boolean stopping;

  /** Whether the instance has started with the changes, and has not been reported ready yet. */
  private volatile boolean starting;

  /**
   * Why the instance is not known to be healthy with the rollout's change, such as a failing health
   * check. While it is present, even a requested shutdown counts as a failure of the rollout.
   */
  private volatile Optional<String> doubt = Optional.empty();

  // The following fields need no lock. Only this object's own thread uses them and, before that
  // thread runs, the thread that starts the application.
  private boolean atStart;
  private Optional<Applied> applied = Optional.empty();
  private Optional<OverlayGate.Hold> hold = Optional.empty();
  private boolean loadsLayers;
  private boolean warned;
  private long publishedNanos;

  /**
   * Prepares to try the changes of a rollout that has selected this instance.
   *
   * @param earlier this instance's trials of rollouts that have ended; their changes must be
   *     removed before the first health checks run
   */
  Trial(Context context, Assignment assignment, List<Trial> earlier) {
    this.context = context;
    this.candidate = context.candidate();
    this.assignment = assignment;
    this.check = Check.of(assignment);
    this.thread = context.probe().thread(() -> run(earlier), "holdfast-config-rollout");
  }

  /**
   * Applies the rollout's changes during application startup, before any value is read. Runs on the
   * calling thread, before {@link #start}.
   *
   * @param patience how long to retry reading the changes from the store
   */
  void applyAtStart(Duration patience) {
    atStart = true;
    starting = true;
    doubt = Optional.of(UNCHECKED);
    try {
      readChanges(Optional.of(patience)).ifPresent(this::apply);
    } catch (HoldfastException unreadable) {
      refuse("it could not read the change at its start: " + unreadable.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      refuse("it was interrupted while it read the change at its start");
    }
  }

  boolean isStarting() {
    return starting;
  }

  /**
   * Sets the rollout's final result on this instance when the application ends. A stop that nobody
   * requested is always a failure. A requested stop is harmless only if it comes before the change
   * was applied, or while the instance is healthy with the change.
   *
   * @param requested whether the platform has requested the stop
   * @return whether the stage may select another instance instead
   */
  boolean stop(boolean requested) {
    synchronized (this) {
      stopping = true;
    }
    if (!hasFailed() && (!requested || doubt.isPresent())) {
      String reason =
          requested
              ? "it was stopped while " + doubt.orElse(UNCHECKED)
              : "the application ended without a request to stop; its log has the cause";
      result =
          Optional.of(
              new RunResult(
                  assignment.run(),
                  check.number,
                  false,
                  Optional.of(starting ? "it failed to start: " + reason : reason),
                  false,
                  result.map(RunResult::evidence).orElse(List.of())));
    }
    return !hasFailed();
  }

  void start() {
    thread.start();
  }

  /**
   * Runs the health checks again soon if the leader has asked for that. The leader asks by changing
   * a counter in {@code latest}, the record by which the rollout selects this instance.
   */
  void ask(Assignment latest) {
    if (check.number != latest.check()) {
      check = Check.of(latest);
      asked.release();
    }
  }

  /**
   * Ends this instance's part in the rollout, after the leader has deleted the key that selects it.
   * Called once; does not block.
   */
  synchronized void end() {
    ended = true;
    thread.interrupt();
    notifyAll();
  }

  /**
   * Throws if the trial has ended. It does not rely on the interrupt flag, which a log handler of
   * the application may swallow.
   */
  private synchronized void stopIfEnded() throws InterruptedException {
    if (ended) {
      Thread.currentThread().interrupt();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private synchronized void awaitEnd() throws InterruptedException {
    while (true) {
      stopIfEnded();
      wait();
    }
  }

  boolean isFinished() {
    return finished.getCount() == 0;
  }

  /** Returns the rollout's result on this instance; empty until it is first known. */
  Optional<RunResult> result() {
    return result;
  }

  private void run(List<Trial> earlier) {
    try {
      try {
        for (Trial trial : earlier) {
          trial.finished.await();
        }
        if (atStart) {
          observeStart();
        } else {
          attempt();
        }
      } catch (RuntimeException | LinkageError unexpected) {
        LOG.log(Level.WARNING, "cannot apply the rollout " + assignment.name(), unexpected);
        refuse("the instance cannot apply the change: " + unexpected.getClass().getName());
      }
      if (applied.isEmpty()) {
        hold.ifPresent(OverlayGate.Hold::release);
      }
      // Wait until the rollout no longer selects this instance, which interrupts this thread. Any
      // changes that were applied stay in effect until then.
      awaitEnd();
    } catch (InterruptedException assignmentEnded) {
      withdraw();
    } finally {
      hold.ifPresent(OverlayGate.Hold::release);
      finished.countDown();
    }
  }

  private void attempt() throws InterruptedException {
    Optional<List<KeyChange>> changes = readChanges(Optional.empty());
    if (changes.isEmpty()) {
      return;
    }
    awaitApplication(context.probe()::isAttached);
    Map<ReadinessCheck, Optional<String>> baseline = context.probe().run();
    Outcome before = candidate.outcome();
    stopIfEnded();
    baseline.values().stream()
        .flatMap(Optional::stream)
        .forEach(problem -> LOG.log(Level.INFO, "not ready before the change: {0}", problem));
    doubt = Optional.of(UNCHECKED);
    if (!stopping) {
      Applied overlay = apply(changes.get());
      await(candidate::isQuiet);
      observe(new Verdict(before, baseline, overlay.changed()), overlay.unaffected());
    }
  }

  /**
   * Runs the health checks of an instance that started with the rollout's changes. It has no state
   * from before the changes to compare with. So a rejected value counts against the rollout only if
   * the rollout changes that property.
   */
  private void observeStart() throws InterruptedException {
    if (applied.isPresent()) {
      awaitApplication(context.probe()::hasStarted);
      Applied overlay = applied.get();
      observe(new Verdict(candidate.outcome(), Map.of(), overlay.changed()), overlay.unaffected());
    }
  }

  private Applied apply(List<KeyChange> changes) {
    LOG.log(
        Level.INFO,
        "{0} the changes of the rollout {1}",
        atStart ? "starting with" : "applying",
        assignment.name());
    Set<String> changed = new HashSet<>();
    // Set this before the rollout's changes are applied, so that they are removed even if applying
    // them fails.
    applied = Optional.of(new Applied(changed, false));
    changed.addAll(candidate.overlay(assignment.run(), changes));
    applied = Optional.of(new Applied(changed, changed.isEmpty()));
    changes.forEach(change -> changed.add(change.key().toString()));
    return applied.get();
  }

  /**
   * Returns the draft's changes to the layers of this instance; empty if there is nothing to apply.
   */
  private Optional<List<KeyChange>> readChanges(Optional<Duration> patience)
      throws InterruptedException {
    Rollouts.Overlay draft = retrying(patience, () -> context.drafts().apply(assignment.draft()));
    if (draft.completedRevision().isPresent()) {
      return Optional.empty();
    }
    List<KeyChange> changes =
        draft.changes().stream().filter(change -> candidate.reads(change.key())).toList();
    if (changes.isEmpty()) {
      refuse("the draft was deleted, or changes no key that the instance may read");
      return Optional.empty();
    }
    if (!loadLayers(changes, patience)) {
      return Optional.empty();
    }
    hold = Optional.of(context.gate().hold(assignment));
    // Before applying the changes, confirm that the rollout still selects this instance, by reading
    // the key that says so. If the key was deleted, the watch on it interrupts this thread, which
    // ends the loop. During startup that watch does not exist yet, so give up at once.
    while (!retrying(patience, this::isAssigned)) {
      if (atStart) {
        return Optional.empty();
      }
      pauseBeforeRetry();
      stopIfEnded();
    }
    return Optional.of(changes);
  }

  private boolean loadLayers(List<KeyChange> changes, Optional<Duration> patience)
      throws InterruptedException {
    Optional<Future<?>> loading = candidate.loadLayers(assignment.run(), changes);
    loadsLayers = loading.isPresent();
    try {
      if (loadsLayers) {
        loading
            .get()
            .get(patience.map(Duration::toNanos).orElse(Long.MAX_VALUE), TimeUnit.NANOSECONDS);
      }
      return true;
    } catch (ExecutionException denied) {
      refuse("it may not read the layers of the new list; run holdfast application share");
    } catch (TimeoutException slow) {
      refuse("it could not read the layers of the new list at its start");
    }
    return false;
  }

  private boolean isAssigned() throws InterruptedException {
    try {
      return hold.orElseThrow().confirm().get();
    } catch (ExecutionException failed) {
      throw Failures.known(failed.getCause());
    }
  }

  private <T> T retrying(Optional<Duration> patience, StoreCall<T> call)
      throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (true) {
      try {
        return call.run();
      } catch (HoldfastException failure) {
        stopIfEnded();
        if (patience.filter(max -> System.nanoTime() - beganNanos >= max.toNanos()).isPresent()) {
          throw failure;
        }
        warnOnce(failure);
        pauseBeforeRetry();
      }
    }
  }

  /** Sleeps for a random time, so that the instances of a stage do not all retry at once. */
  private static void pauseBeforeRetry() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(
        ThreadLocalRandom.current().nextLong(RETRY_MILLIS_MIN, RETRY_MILLIS_MAX));
  }

  private void warnOnce(HoldfastException failure) {
    if (!warned) {
      warned = true;
      LOG.log(
          Level.WARNING,
          "cannot read the rollout {0}; retrying: {1}",
          assignment.name(),
          failure.getMessage());
    }
  }

  private void awaitApplication(BooleanSupplier condition) throws InterruptedException {
    await(condition);
    context.probe().adoptLoader();
    await(candidate::isQuiet);
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      stopIfEnded();
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /**
   * Runs the health checks and reports their results, repeatedly, until the rollout no longer
   * selects this instance.
   */
  private void observe(Verdict verdict, boolean unaffected) throws InterruptedException {
    while (true) {
      stopIfEnded();
      asked.drainPermits();
      // Read the leader's latest request before the health checks run, so that their result does
      // not answer a request that arrives meanwhile.
      Check wanted = check;
      Map<ReadinessCheck, Optional<String>> problems = context.probe().run();
      if (stopping || JvmExit.hasBegun() || RequestedExit.hasBegun()) {
        // A graceful shutdown takes checks down, which says nothing about the change.
        return;
      }
      verdict.applied(candidate.outcome());
      if (!candidate.isOverlaid()) {
        verdict.fail("the change is not applied: the application has too many keys");
      }
      Optional<String> problem = problems.values().stream().flatMap(Optional::stream).findFirst();
      // Ignore failing health checks during startup, when they may go up and down.
      if (problem.isEmpty() || !starting) {
        verdict.checked(problems);
      }
      if (starting && problem.isPresent() && !problem.equals(doubt)) {
        LOG.log(Level.INFO, "not ready yet with the change: {0}", problem.get());
      }
      List<Evidence> evidence = candidate.evidence(assignment.run());
      verdict.examined(evidence);
      doubt = verdict.failure().or(() -> problem);
      long earlyNanos =
          verdict.failure().isPresent() || starting ? 0 : wanted.reportNanos - System.nanoTime();
      if (earlyNanos <= 0) {
        publish(
            new RunResult(
                assignment.run(),
                wanted.number,
                problem.isEmpty(),
                verdict.failure(),
                unaffected || isAllOverridden(evidence),
                evidence,
                problem.filter(down -> verdict.failure().isEmpty())));
      }
      long pauseNanos = earlyNanos > 0 ? Math.min(earlyNanos, ROUND_NANOS) : ROUND_NANOS;
      if (asked.tryAcquire(pauseNanos, TimeUnit.NANOSECONDS)) {
        LOG.log(Level.DEBUG, "the rollout {0} asks for a readiness check", assignment.name());
      }
    }
  }

  private static boolean isAllOverridden(List<Evidence> evidence) {
    return !evidence.isEmpty()
        && evidence.stream().allMatch(one -> one.state() == Evidence.State.OVERRIDDEN);
  }

  private void refuse(String reason) {
    publish(
        new RunResult(
            assignment.run(), check.number, false, Optional.of(reason), false, List.of()));
  }

  private void publish(RunResult next) {
    if (next.failure().isPresent() && !hasFailed()) {
      LOG.log(
          Level.WARNING,
          "the rollout {0} has failed on this instance: {1}",
          assignment.name(),
          next.failure().get());
    }
    synchronized (this) {
      if (stopping || !result.map(last -> isNews(next, last)).orElse(true)) {
        return;
      }
      // Set the result before clearing the flag, so that no report says that the instance has
      // started but is not ready.
      result = Optional.of(next);
      starting = starting && !next.ready();
    }
    publishedNanos = System.nanoTime();
    context.onResult().run();
  }

  /**
   * Returns whether {@code next} must be reported to the store, given that {@code last} was
   * reported before. If only the states of properties differ, such as "unread" becoming "applied",
   * reports are rate-limited, because any lookup by the application can change a state.
   */
  private boolean isNews(RunResult next, RunResult last) {
    long pauseNanos =
        Math.max(EVIDENCE_NANOS, TimeUnit.MILLISECONDS.toNanos(assignment.spreadMillis()));
    return !next.equals(last)
        && (!next.with(last.evidence()).equals(last)
            || System.nanoTime() - publishedNanos >= pauseNanos);
  }

  private boolean hasFailed() {
    return result.flatMap(RunResult::failure).isPresent();
  }

  /**
   * Removes the rollout's changes from this instance. If the rollout has completed, they stay until
   * the stored keys have the same values, so that the application sees no change.
   */
  private void withdraw() {
    if (applied.isPresent()) {
      OptionalLong completed = completedRevision();
      candidate.removeOverlay(assignment.run(), completed.orElse(0));
      LOG.log(
          Level.INFO,
          completed.isPresent()
              ? "the rollout {0} has completed"
              : "the rollout {0} has ended on this instance; using the stored values again",
          assignment.name());
    } else if (loadsLayers) {
      candidate.removeOverlay(assignment.run(), 0);
    }
  }

  private OptionalLong completedRevision() {
    while (true) {
      try {
        return context.drafts().apply(assignment.draft()).completedRevision();
      } catch (HoldfastException failure) {
        // If the rollout has failed on this instance, remove its values at once, even if the store
        // is unreachable.
        if (hasFailed() || FINAL.contains(failure.errorState())) {
          return OptionalLong.empty();
        }
        warnOnce(failure);
      }
      try {
        pauseBeforeRetry();
      } catch (InterruptedException byContainer) {
        Thread.currentThread().interrupt();
        return OptionalLong.empty();
      }
    }
  }
}
