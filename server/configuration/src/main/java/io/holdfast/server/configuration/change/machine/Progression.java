package io.holdfast.server.configuration.change.machine;

import com.google.common.hash.Hashing;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.Evidence.State;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Decides what a staged rollout does next: wait, select more instances, publish its changes, or
 * roll back.
 */
public final class Progression {
  /**
   * How often the leader stores the elapsed bake time, which is how long a stage's instances have
   * run with the change. A new leader continues from the stored time.
   */
  public static final long BAKE_RECORDED_EVERY_MILLIS = 30_000;

  /** The headline of a rollback whose reason goes on to name properties. */
  public static final String UNTRIED = "not every change was tried";

  /**
   * The durations on which a rollout's timeouts depend, as this leader has measured them on its
   * monotonic clock.
   *
   * @param unchangedMillis for how long the rollout's progress has been unchanged
   * @param assignedMillis for how long an instance has been selected, by its ID
   * @param absentMillis for how long fewer instances have run than when the rollout began
   * @param graceMillis the time added to the timeouts while instances reconnect to another member
   */
  public record Elapsed(
      long unchangedMillis,
      ToLongFunction<String> assignedMillis,
      long absentMillis,
      long graceMillis) {
    public static final Elapsed NONE = new Elapsed(0, id -> 0, 0);

    /** Creates the durations with a {@code graceMillis} of 0, so that no timeout is extended. */
    public Elapsed(long unchangedMillis, ToLongFunction<String> assignedMillis, long absentMillis) {
      this(unchangedMillis, assignedMillis, absentMillis, 0);
    }
  }

  private final Run run;
  private final Map<String, String> assigned;
  private final List<Instance> chosen;

  /** The instances that can take part in the rollout and are not shutting down. */
  private final List<Instance> staying;

  private final Elapsed elapsed;
  private final ErrorWatch errors;

  private Progression(
      Run run, List<Instance> eligible, Map<String, String> assigned, Elapsed elapsed) {
    this.run = run;
    this.assigned = assigned;
    this.chosen = those(eligible, one -> assigned.containsKey(one.id()));
    this.staying = those(eligible, one -> !one.stopping());
    this.elapsed = elapsed;
    this.errors = new ErrorWatch(run, eligible, assigned, elapsed.unchangedMillis());
  }

  /**
   * Returns what the rollout must do next.
   *
   * @param eligible the instances that can take part and read a changed layer, each once
   * @param assigned the names of the selected instances, by their IDs
   */
  public static Step next(
      Run run, List<Instance> eligible, Map<String, String> assigned, Elapsed elapsed) {
    return new Progression(run, eligible, assigned, elapsed).next();
  }

  /**
   * Returns what a rollout waits for, in words that can follow "waiting for", such as "a report
   * from shop-1". It is empty if the rollout can proceed.
   *
   * @param named whether to name instances, or only to count them
   */
  public static String waitingFor(
      Run run, List<Instance> eligible, Map<String, String> assigned, boolean named) {
    return new Progression(run, eligible, assigned, Elapsed.NONE)
        .waitingFor(some -> named ? Names.ofInstances(some).listed() : instances(some.size()));
  }

  /**
   * Returns the instances whose restart would advance a rollout with {@code --restart}. There are
   * none unless its current stage waits for more instances to start with the change.
   */
  public static List<Instance> restartCandidates(
      Run run, List<Instance> eligible, Map<String, String> assigned) {
    Progression now = new Progression(run, eligible, assigned, Elapsed.NONE);
    boolean awaitsStart =
        now.restarts()
            && !run.paused()
            && !run.isQueued()
            && run.phase() == Run.Phase.CHOOSING
            && now.startsMissing() > 0;
    return awaitsStart ? now.unchosen() : List.of();
  }

  /**
   * Returns the rollback of a rollout in which restarting an instance has failed. Its reason names
   * the current stage.
   */
  static Step failed(
      Run run, List<Instance> eligible, Map<String, String> assigned, String reason) {
    return new Progression(run, eligible, assigned, Elapsed.NONE)
        .rollBack(reason, "a restart has failed", List.of());
  }

  static List<Instance> those(List<Instance> all, Predicate<Instance> wanted) {
    return all.stream().filter(wanted).toList();
  }

  private static String instances(int count) {
    return count + (count == 1 ? " instance" : " instances");
  }

  private Step next() {
    Optional<Step> failure = failure().or(() -> errors.rise().map(this::rollBack));
    if (failure.isPresent()) {
      return failure.get();
    }
    List<Instance> stopping = those(chosen, Instance::stopping);
    if (!stopping.isEmpty()) {
      String text = "its instances keep stopping";
      return free(
          stopping,
          () ->
              rollBack(
                  text + ", the last time " + Names.ofInstances(stopping).listed(),
                  text,
                  stopping));
    }
    boolean bakes = run.phase() == Run.Phase.BAKING && !run.paused();
    return errors.request(bakes ? run.baking(bakedMillis()) : run).orElseGet(this::nextInPhase);
  }

  private Step nextInPhase() {
    return switch (run.phase()) {
      case CHOOSING -> run.paused() ? new Step.Wait() : restarts() ? awaitStarts() : choose();
      case DELIVERING -> awaitReports().orElseGet(this::endDelivery);
      case BAKING -> run.paused() ? new Step.Wait() : bake();
      case CONFIRMING -> awaitReports().orElseGet(this::endStage);
    };
  }

  private boolean restarts() {
    return run.options().restart();
  }

  private Optional<Step> failure() {
    for (Instance instance : chosen) {
      Optional<String> failure = failureOf(instance);
      if (failure.isPresent()) {
        return Optional.of(
            rollBack(
                    "instance " + instance.name() + ": " + failure.get(),
                    "an instance has failed",
                    List.of(instance))
                .quoting(
                    Findings.Quote.MESSAGE, inStage("instance " + instance.name() + " failed")));
      }
    }
    if (assigned.size() < run.chosen()) {
      return Optional.of(rollBack("the assignments of its instances were deleted"));
    }
    return assigned.size() == chosen.size() ? Optional.empty() : Optional.of(rollBackForGone());
  }

  private Optional<String> failureOf(Instance instance) {
    Optional<Instance.Trial> trial = instance.trialOf(run);
    if (trial.isPresent() && !trial.get().failure().isEmpty()) {
      return Optional.of(trial.get().failure());
    }
    boolean starting = isStarting(instance);
    if (instance.stopping() && (starting || trial.filter(one -> !one.ready()).isPresent())) {
      return Optional.of(
          starting ? "it stopped before it became ready" : "it stopped while it was not ready");
    }
    long timeoutMillis = run.options().startTimeoutMillis();
    return starting
            && elapsed.assignedMillis().applyAsLong(instance.id()) - elapsed.graceMillis()
                >= timeoutMillis
        ? Optional.of(
            "it did not become ready within "
                + timeoutMillis / 1000
                + " s of its start"
                + whyNotReady(instance))
        : Optional.empty();
  }

  /**
   * Returns a suffix for the message that an instance is not ready: a colon and the name of its
   * failed health check. Returns an empty string if the instance has not reported one.
   */
  private String whyNotReady(Instance instance) {
    return instance
        .trialOf(run)
        .map(Instance.Trial::notReady)
        .filter(text -> !text.isEmpty())
        .map(text -> ": " + text)
        .orElse("");
  }

  private boolean isStarting(Instance instance) {
    return restarts() && (instance.starting() || instance.trialOf(run).isEmpty());
  }

  private Step rollBackForGone() {
    Map<String, String> gone = new HashMap<>(assigned);
    chosen.forEach(one -> gone.remove(one.id()));
    String text =
        gone.size() + " of " + run.chosen() + " selected instances stopped or lost their lease";
    List<String> names = gone.values().stream().filter(name -> !name.isEmpty()).toList();
    return names.isEmpty()
        ? rollBack(text)
        : rollBack(text + ": " + Names.of(names).listed(), text, List.of());
  }

  /**
   * Returns the step that removes the {@code leaving} instances from those selected to run the
   * change, and begins the current stage again. Their replacements then run the change for the
   * stage's full duration. If the stage has already lost too many instances, returns the step from
   * {@code ifTooOften} instead.
   */
  private Step free(List<Instance> leaving, Supplier<Step> ifTooOften) {
    Run next = run.freeing(leaving.size());
    return next.places().areFreedTooOften()
        ? ifTooOften.get()
        : new Step.Proceed(next, List.of(), leaving);
  }

  private Step choose() {
    if (run.current().matching(staying).isEmpty()) {
      return isOverdue() ? rollBack("no instance matches") : new Step.Wait();
    }
    int room = Math.max(0, run.current().limit(staying.size()) - chosen.size());
    List<Instance> added = ranked(unchosen()).stream().limit(room).toList();
    return new Step.Proceed(run.delivering(added.size()), added, List.of());
  }

  private List<Instance> unchosen() {
    return those(run.current().matching(staying), one -> !assigned.containsKey(one.id()));
  }

  private List<Instance> ranked(List<Instance> instances) {
    Map<String, Long> ranks = new HashMap<>();
    instances.forEach(one -> ranks.put(one.id(), rank(one)));
    return instances.stream().sorted(Comparator.comparing(one -> ranks.get(one.id()))).toList();
  }

  /**
   * Returns an instance's position in the order of selection. The order differs for each rollout,
   * so that the same instance does not get every change first.
   */
  private long rank(Instance instance) {
    return Hashing.sha256().hashString(run.id() + instance.id(), StandardCharsets.UTF_8).asLong();
  }

  private Step awaitStarts() {
    return startsMissing() > 0 || awaitsReplacement() || chosen.stream().anyMatch(this::isStarting)
        ? new Step.Wait()
        : endDelivery();
  }

  /**
   * Whether the stage waits for a stopped instance to be replaced. The wait is limited by the start
   * timeout, because after a scale-down no replacement comes.
   */
  private boolean awaitsReplacement() {
    Run.Places places = run.places();
    return run.absent(staying) > 0
        && chosen.size() < Math.min(places.limit(), run.current().limit(places.instancesAtStart()))
        && elapsed.absentMillis() < run.options().startTimeoutMillis();
  }

  /**
   * Returns how many more instances must start with the change in this stage. The number follows
   * the instances that run now, so that the stage can still end after a scale-down.
   */
  private int startsMissing() {
    int wanted = Math.min(run.places().limit(), run.current().limit(staying.size()));
    int missing = Math.min(wanted - chosen.size(), unchosen().size());
    return Math.max(missing, run.current().matching(chosen).isEmpty() ? 1 : 0);
  }

  /**
   * Checks that every instance selected to run the change has reported on it. Returns empty if all
   * have. Otherwise returns the rollout's next step: to wait, or to roll back once the report
   * timeout has passed.
   */
  private Optional<Step> awaitReports() {
    List<Instance> silent = silent();
    if (silent.isEmpty()) {
      return Optional.empty();
    }
    if (!isOverdue()) {
      return Optional.of(new Step.Wait());
    }
    String text = "no report within " + run.reportTimeoutMillis() / 1000 + " s from ";
    return Optional.of(
        rollBack(
            text + Names.ofInstances(silent).listed(), text + instances(silent.size()), silent));
  }

  private List<Instance> silent() {
    boolean confirms = run.phase() == Run.Phase.CONFIRMING;
    return those(chosen, one -> !has(one, trial -> !confirms || trial.check() == run.check()));
  }

  private boolean has(Instance instance, Predicate<Instance.Trial> wanted) {
    return instance.trialOf(run).filter(wanted).isPresent();
  }

  private Step endDelivery() {
    return unlessTried(run.current().matching(chosen)).orElseGet(() -> proceed(run.baking(0)));
  }

  /**
   * Checks that these instances really test the change. If a changed property takes effect on none
   * of them, for example because it is overridden, returns a rollback or the selection of another
   * instance. A property that is merely unread passes, because it may still be read.
   */
  private Optional<Step> unlessTried(List<Instance> trying) {
    List<Instance> affected = those(trying, one -> has(one, trial -> !trial.unaffected()));
    boolean someWithoutEvidence =
        affected.stream().anyMatch(one -> has(one, trial -> trial.evidence().isEmpty()));
    if (someWithoutEvidence && !run.options().requireTried()) {
      return Optional.empty();
    }
    Tally tally = new Tally(run, trying);
    for (State state : List.of(State.REJECTED, State.BUILD_TIME, State.STARTUP)) {
      Optional<String> untried = tally.describe(state);
      if (untried.isPresent() && !(state == State.BUILD_TIME && run.options().lenient())) {
        boolean restartHelps = state == State.STARTUP && !restarts();
        String remedy = "; start it with --restart. " + Evidence.RESTART_SETTINGS;
        return Optional.of(untried(untried.get() + (restartHelps ? remedy : "")));
      }
    }
    Optional<String> overridden = tally.describe(State.OVERRIDDEN);
    if (overridden.isPresent()) {
      String remedy = "; remove the override, select other instances, or publish without stages";
      return replaceOne(trying, tally, untried(overridden.get() + remedy));
    }
    if (affected.stream().anyMatch(one -> has(one, trial -> trial.evidence().isPresent()))) {
      return Optional.empty();
    }
    return replaceOne(
        trying,
        tally,
        rollBack(
            someWithoutEvidence
                ? "its instances report no evidence; upgrade their ConfigSource, or omit --require-tried"
                : describeUnaffected()));
  }

  private Step untried(String properties) {
    return rollBack(UNTRIED + ": " + properties)
        .quoting(Findings.Quote.PROPERTIES, inStage(UNTRIED));
  }

  private String describeUnaffected() {
    return run.current().matching(staying).size() == staying.size()
        ? "it changes no property of any instance; publish it without stages"
        : "it changes no property of this stage's instances; select other labels";
  }

  /**
   * Swaps a selected instance that does not test the whole change, for example because it overrides
   * a property, for an unselected one. Each instance is tried at most once. If none is left, a
   * lenient rollout passes, and any other is rolled back.
   */
  private Optional<Step> replaceOne(List<Instance> trying, Tally tally, Step ifNoOther) {
    Optional<Instance> another =
        ranked(unchosen()).stream()
            .filter(one -> rank(one) > run.places().replacedUpTo())
            .findFirst();
    List<Instance> unaffected = those(trying, one -> has(one, Instance.Trial::unaffected));
    // Roll back if no instance can be swapped. In a rollout with --restart, an instance keeps the
    // changed values that it started with, even if it is deselected. So only an instance that the
    // change does not affect can be swapped for another.
    if (another.isEmpty() || (restarts() && unaffected.isEmpty())) {
      return Optional.of(ifNoOther).filter(any -> !run.options().lenient());
    }
    if (run.paused()) {
      return Optional.of(new Step.Wait());
    }
    if (restarts()) {
      Step freed = free(unaffected, () -> ifNoOther);
      return Optional.of(freed)
          .filter(any -> !(run.options().lenient() && freed.equals(ifNoOther)));
    }
    Instance leaving =
        (unaffected.isEmpty() ? trying : unaffected)
            .stream().min(Comparator.comparingLong(tally::appliedOnlyBy)).orElseThrow();
    return Optional.of(
        new Step.Proceed(
            run.replacing(rank(another.get())), List.of(another.get()), List.of(leaving)));
  }

  private long bakedMillis() {
    return run.bakedMillis() + elapsed.unchangedMillis();
  }

  private Step bake() {
    long baked = bakedMillis();
    long overMillis = baked - run.current().bakeMillis();
    if (overMillis >= ErrorWatch.EXTENSION_MILLIS_MAX
        || (overMillis >= 0 && errors.inDoubt().isEmpty())) {
      return new Step.Proceed(run.confirming(), chosen, List.of());
    }
    return elapsed.unchangedMillis() >= BAKE_RECORDED_EVERY_MILLIS
        ? proceed(run.baking(baked))
        : new Step.Wait();
  }

  /**
   * Ends a stage by starting the next one, publishing the changes or rolling back. Only the reports
   * of ready instances can show that the change is safe.
   */
  private Step endStage() {
    List<Instance> ready =
        those(run.current().matching(chosen), one -> has(one, Instance.Trial::ready));
    if (ready.stream()
        .allMatch(one -> has(one, Instance.Trial::unaffected) && !run.options().lenient())) {
      String text = "no selected instance is ready, so the change was not verified";
      return run.current().matching(chosen).stream()
          .filter(one -> !whyNotReady(one).isEmpty())
          .findFirst()
          .map(
              one ->
                  rollBack(text + "; instance " + one.name() + whyNotReady(one), text, List.of(one))
                      .quoting(Findings.Quote.MESSAGE, inStage(text)))
          .orElseGet(() -> rollBack(text));
    }
    return unlessTried(ready)
        .or(() -> unlessRead(ready))
        .orElseGet(
            () ->
                run.stage() == run.stages().size() - 1
                    ? new Step.Promote(findings())
                    : proceed(run.inNextStage(staying.size())));
  }

  private Optional<Step> unlessRead(List<Instance> trying) {
    String remedy = "; check the name, bake for longer, or omit --require-tried";
    return run.options().requireTried()
        ? new Tally(run, trying).describe(State.UNREAD).map(unread -> untried(unread + remedy))
        : Optional.empty();
  }

  private String waitingFor(Function<List<Instance>, String> naming) {
    if (run.paused()) {
      return "someone to resume it";
    }
    return switch (run.phase()) {
      case CHOOSING -> restarts() ? startsAwaited(naming) : "an instance that matches the stage";
      case DELIVERING -> silent().isEmpty() ? "" : "a report from " + naming.apply(silent());
      case BAKING ->
          run.bakedMillis() < run.current().bakeMillis() || errors.inDoubt().isEmpty()
              ? "the bake time to pass"
              : "the errors of " + naming.apply(errors.inDoubt()) + " to subside";
      case CONFIRMING -> silent().isEmpty() ? "" : "a readiness check by " + naming.apply(silent());
    };
  }

  private String startsAwaited(Function<List<Instance>, String> naming) {
    List<String> parts = new ArrayList<>();
    List<Instance> starting = those(chosen, this::isStarting);
    if (!starting.isEmpty()) {
      parts.add(naming.apply(starting) + " to become ready");
    }
    int missing = startsMissing();
    if (missing > 0) {
      List<Instance> old = unchosen();
      parts.add(
          instances(missing)
              + (run.current().hasLabels() ? " with " + run.current().selector() : "")
              + " to start"
              + (old.isEmpty() ? "" : "; running without the change: " + naming.apply(old))
              + (run.places().freed() == 0
                  ? ""
                  : "; " + instances(run.places().freed()) + " stopped or overrode the change"));
    } else if (starting.isEmpty() && awaitsReplacement()) {
      parts.add("the replacement of " + instances(run.absent(staying)) + ", or the start timeout");
    }
    return String.join(", and for ", parts);
  }

  private boolean isOverdue() {
    return elapsed.unchangedMillis() - elapsed.graceMillis() >= run.reportTimeoutMillis();
  }

  private static Step proceed(Run next) {
    return new Step.Proceed(next, List.of(), List.of());
  }

  private Findings findings() {
    return Findings.of(run, chosen, Findings.STORED_MAX);
  }

  private Step.RollBack rollBack(String reason) {
    return new Step.RollBack(inStage(reason), findings());
  }

  private Step rollBack(ErrorWatch.Rise rise) {
    return rollBack(
        rise.description(), "the errors of an instance have risen", List.of(rise.instance()));
  }

  /**
   * Returns a step that rolls the rollout back because of the {@code involved} instances.
   *
   * @param reason the full message, which may name those instances or quote their reports
   * @param summary the message without such details, for users who may not see them
   */
  private Step.RollBack rollBack(String reason, String summary, List<Instance> involved) {
    List<String> applications = involved.stream().map(Instance::application).distinct().toList();
    Findings.Failure failure =
        new Findings.Failure(
            inStage(summary),
            applications.size() <= Findings.STORED_MAX ? applications : List.of(),
            "",
            Findings.Quote.NOTHING);
    return new Step.RollBack(inStage(reason), findings().with(failure));
  }

  private String inStage(String text) {
    return "stage " + (run.stage() + 1) + " (" + run.current().selector() + "): " + text;
  }
}
