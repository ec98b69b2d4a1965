package io.holdfast.server.configuration.change.machine;

import static io.holdfast.server.configuration.change.machine.Progression.those;

import io.holdfast.formats.rollout.RestartConsent.Answer;
import io.holdfast.formats.rollout.RestartOrder;
import io.holdfast.formats.rollout.RestartOrder.Condition;
import io.holdfast.formats.rollout.RestartRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what a rollout does next if the leader restarts its instances, one at a time. An
 * instance's stored report outlives its process, so an instance counts as ready only if it has
 * answered the latest readiness check.
 */
public final class Restarts {
  /**
   * How long the response to a readiness check is valid. It exceeds the timeout of a health check.
   */
  static final long CHECK_VALID_MILLIS = 15_000;

  private static final long CHECK_PAUSE_MILLIS = 3_000;

  /** The reason why instances are restarted. */
  public enum Purpose {
    STAGES,
    /** Some instances run with other values than the stored ones, as after a rollback or revert. */
    STORED_VALUES,
    /**
     * The rollout has completed or was told to stop. No further instance is restarted, but a
     * restart that has already begun is awaited.
     */
    NONE
  }

  /**
   * The data from the store that is needed to decide on restarts, in addition to the rollout's
   * progress and its instances' reports.
   *
   * @param name the rollout's name
   * @param requests the readiness checks and exits that instances were asked for
   * @param outdated the IDs of the instances that need a restart to get the stored values
   * @param contested the IDs of the instances that another rollout with restarts also affects. This
   *     rollout does not restart them
   * @param ahead the name of the rollout that this one waits for, if it is queued
   */
  public record Inputs(
      String name,
      Purpose purpose,
      List<RestartRequest> requests,
      Set<String> outdated,
      Set<String> contested,
      Optional<String> ahead) {}

  private final Run run;
  private final Turn turn;
  private final List<Instance> eligible;
  private final Map<String, String> assigned;
  private final Inputs inputs;
  private final Progression.Elapsed elapsed;
  private final List<Instance> group;
  private final RestartOrder<Instance> order;
  private final Set<String> outdated;
  private final Map<String, RestartRequest> requests = new HashMap<>();

  /** Takes the same arguments as {@link Progression#next}, plus the inputs for restarts. */
  public Restarts(
      Run run,
      List<Instance> eligible,
      Map<String, String> assigned,
      Inputs inputs,
      Progression.Elapsed elapsed) {
    this.run = run;
    this.turn = run.turn();
    this.eligible = eligible;
    this.assigned = assigned;
    this.inputs = inputs;
    this.elapsed = elapsed;
    this.group = those(eligible, one -> one.group().equals(run.turn().group()));
    this.order = new RestartOrder<>(group, Instance::id, this::conditionOf);
    this.outdated = inputs.purpose() == Purpose.STORED_VALUES ? inputs.outdated() : Set.of();
    inputs.requests().forEach(one -> requests.put(one.instance(), one));
  }

  /**
   * Returns the instances that the leader can restart, but that are the only such instance of their
   * application and profiles. Restarting one could cause downtime.
   */
  public static List<Instance> alone(List<Instance> eligible) {
    List<Instance> able = those(eligible, Restarts::canExit);
    Map<String, Long> sizes =
        able.stream().collect(Collectors.groupingBy(Instance::group, Collectors.counting()));
    return those(able, one -> sizes.get(one.group()) == 1);
  }

  public static boolean canExit(Instance instance) {
    return instance.restart().isPresent() && !instance.stopping();
  }

  /**
   * Returns what the rollout must do next. A stage does not advance while an instance is being
   * restarted, but it can fail.
   *
   * @param turnMillis for how long this leader has seen the current restart in the same phase and
   *     for the same purpose
   */
  public Step next(long turnMillis) {
    if (isInStages() && !run.isQueued()) {
      Step step = Progression.next(run, eligible, assigned, elapsed);
      boolean urgent =
          step instanceof Step.RollBack
              || step instanceof Step.CountErrors
              || (step instanceof Step.Proceed proceed && !proceed.released().isEmpty());
      if (urgent || (turn.phase() == Turn.Phase.IDLE && !(step instanceof Step.Wait))) {
        return step;
      }
    } else if (turn.restored() && !isInStages()) {
      return fail("the store was restored");
    }
    boolean overdue = turnMillis - elapsed.graceMillis() >= timeoutMillis();
    return switch (turn.phase()) {
      case QUEUED -> awaitTurn();
      case IDLE -> begin();
      case CHECKING -> check(overdue);
      case REPLACING -> awaitReplacement(overdue);
      case ENDED -> new Step.Wait();
    };
  }

  private boolean isInStages() {
    return inputs.purpose() == Purpose.STAGES;
  }

  private long timeoutMillis() {
    return run.options().startTimeoutMillis();
  }

  /**
   * Returns the instances to restart. Once the rollout has ended, this includes outdated instances
   * that are still starting, although they have not yet reported whether the leader may restart
   * them.
   */
  private List<Instance> wanted() {
    List<Instance> all =
        isInStages()
            ? those(Progression.restartCandidates(run, eligible, assigned), Restarts::canExit)
            : those(
                eligible, one -> outdated.contains(one.id()) && (canExit(one) || one.starting()));
    return all.stream()
        .filter(one -> !inputs.contested().contains(one.id()))
        .sorted(Comparator.comparing(Instance::name))
        .toList();
  }

  private Step awaitTurn() {
    if (!isInStages() && wanted().isEmpty()) {
      return new Step.EndRestarts("");
    }
    return inputs.ahead().isPresent() || (isInStages() && run.paused())
        ? new Step.Wait()
        : new Step.Dequeue(run.dequeued(Instance.countStaying(eligible)));
  }

  private Step begin() {
    Set<Instance> alone = Set.copyOf(alone(eligible));
    Optional<Instance> first = wanted().stream().min(Comparator.comparing(alone::contains));
    if (first.isEmpty()) {
      return isInStages() ? new Step.Wait() : new Step.EndRestarts("");
    }
    if (isInStages() && turn.futile() >= RestartOrder.FUTILE_MAX) {
      return fail(
          turn.futile()
              + " restarts in a row brought up no instance with the change; check the instances' logs");
    }
    // turn.futile() counts consecutive restarts that brought no progress. During the stages,
    // FUTILE_MAX of them roll the rollout back. The rollback may have to restart instances too, and
    // the count continues, so those restarts are given up only at twice that number.
    if (turn.futile() >= 2 * RestartOrder.FUTILE_MAX) {
      return fail("the instances keep declining to exit; check their connection to the store");
    }
    Turn next = turn.entering(Turn.Phase.CHECKING, first.get().group(), turn.exit());
    return new Step.Restart(next.withNextCheck(), List.of(), List.of());
  }

  private Step check(boolean overdue) {
    Optional<Instance> next = candidate();
    if (next.isEmpty()) {
      return endTurn(turn.replacement(), turn.futile());
    }
    Instance instance = next.get();
    Optional<String> obstacle = obstacle(instance, Instance::name);
    if (obstacle.isEmpty() && elapsed.unchangedMillis() < CHECK_VALID_MILLIS) {
      return exit(instance);
    }
    if (isOnlyInstance(instance)) {
      return fail(instance.name() + " is the only instance, so its restart needs --allow-downtime");
    }
    // Time out if something still prevents the next restart. If an instance has disappeared, the
    // restart first waits for it to return, for up to the start timeout. Allow extra time in that
    // case, so that the remaining instances can still answer a readiness check afterwards.
    if (overdue
        && obstacle.isPresent()
        && !isCanaryStarting()
        && !isMissingOne(2 * CHECK_VALID_MILLIS)) {
      return timedOut(obstacle.get());
    }
    return changing().isPresent() ? new Step.Wait() : askIfDue(those(group, Restarts::canExit));
  }

  /** Whether waiting is futile, because no second instance exists or is expected to return. */
  private boolean isOnlyInstance(Instance next) {
    return !isInStages()
        && group.size() == 1
        && order.serves(next)
        && !isMissingOne(0)
        && run.options().exits() != Run.Exits.ANY;
  }

  private Optional<Instance> candidate() {
    return order.next(
        those(wanted(), one -> one.group().equals(turn.group())),
        one -> one.id().equals(turn.replacement()));
  }

  private Optional<Instance> changing() {
    return order
        .awaitedStart(outdated)
        .or(() -> group.stream().filter(Instance::stopping).findFirst());
  }

  /**
   * Returns what must happen before the instance {@code next} may be asked to exit, as text that
   * can follow "waiting for", such as "shop-2 to start". Returns empty if it may be asked now.
   *
   * @param naming returns the text by which to refer to an instance
   */
  private Optional<String> obstacle(Instance next, Function<Instance, String> naming) {
    Optional<String> pending =
        changing()
            .map(one -> naming.apply(one) + (one.stopping() ? " to stop" : " to start"))
            .or(
                () ->
                    group.stream()
                        .filter(
                            one -> (canExit(one) || one.equals(next)) && answerOf(one).isEmpty())
                        .findFirst()
                        .map(one -> "a readiness check by " + naming.apply(one)));
    boolean serves = order.serves(next);
    if (pending.isPresent() || (!serves && !isInStages())) {
      return pending;
    }
    if (isMissingOne(0)) {
      return Optional.of("a missing instance to return, or the start timeout");
    }
    boolean another =
        group.stream().anyMatch(one -> !one.equals(next) && (!serves || order.serves(one)));
    return another || run.options().exits() == Run.Exits.ANY
        ? Optional.empty()
        : Optional.of(
            "a second ready instance, because "
                + naming.apply(next)
                + " is the last one and the rollout lacks --allow-downtime");
  }

  /**
   * Whether fewer instances are running than when the rollout began, and restarts should still wait
   * for the missing one. It may have crashed and be coming back, or have been scaled down for good,
   * and the two look the same. So the wait ends after the start timeout plus {@code extraMillis}.
   */
  private boolean isMissingOne(long extraMillis) {
    return run.absent(eligible) > 0 && elapsed.absentMillis() < timeoutMillis() + extraMillis;
  }

  /**
   * Whether an instance that is selected for the rollout is still starting. While it is, the
   * current restart is not failed as timed out. The stage has its own timeout for a starting
   * instance, which gives a better error message.
   */
  private boolean isCanaryStarting() {
    return isInStages()
        && group.stream().anyMatch(one -> one.starting() && assigned.containsKey(one.id()));
  }

  private Step awaitReplacement(boolean overdue) {
    Turn.Exit exit = turn.exit();
    if (group.stream()
        .anyMatch(
            one ->
                one.id().equals(exit.instance())
                    && canExit(one)
                    && !consentOf(one).equals(exit.consent()))) {
      return declined();
    }
    Set<String> known =
        inputs.requests().stream()
            .filter(one -> one.check() <= exit.check())
            .map(RestartRequest::instance)
            .collect(Collectors.toSet());
    List<Instance> added = those(group, one -> canExit(one) && !known.contains(one.id()));

    Optional<Instance> replacement = order.replacement(exit.instance(), known);
    // Consider the restart complete only when as many instances with this application and these
    // profiles are running as before one was asked to exit. Until then, a new instance may be the
    // replacement of some other instance that stopped.
    boolean complete = Instance.countStaying(group) >= exit.groupSize();
    if (replacement.isPresent() && (complete || overdue)) {
      boolean futile =
          isInStages()
              && !run.paused()
              && added.stream().noneMatch(one -> assigned.containsKey(one.id()));
      return endTurn(replacement.get().id(), futile ? turn.futile() + 1 : 0);
    }
    if (overdue && !isCanaryStarting()) {
      return timedOut(describeReplacement(exit.name()));
    }
    if (order.runs(exit.instance()) || group.stream().anyMatch(Instance::stopping)) {
      return new Step.Wait();
    }
    // If a new instance has started with outdated values and is not ready, ask it to exit too, so
    // that it starts again with the stored values.
    Optional<Instance> failed =
        added.stream()
            .filter(one -> complete && outdated.contains(one.id()))
            .filter(one -> answerOf(one).filter(answer -> !answer.ready()).isPresent())
            .findFirst();
    if (failed.isPresent() && added.stream().allMatch(one -> answerOf(one).isPresent())) {
      return exit(failed.get());
    }
    return replacement.isPresent()
        ? new Step.Wait()
        : askIfDue(those(added, one -> !one.starting() || outdated.contains(one.id())));
  }

  /**
   * Handles an instance that was asked to exit and declined. Usually this ends the restart as
   * unsuccessful. The exception is a replacement instance that was asked to exit because it did not
   * become ready. The restart then keeps waiting for it, or another instance, to become ready.
   */
  private Step declined() {
    Turn.Exit exit = turn.exit();
    return exit.repeated()
        ? new Step.Restart(
            turn.entering(Turn.Phase.REPLACING, turn.group(), exit.declined()),
            List.of(),
            Stream.ofNullable(requests.get(exit.instance())).toList())
        : endTurn(turn.replacement(), turn.futile() + 1);
  }

  private Step askIfDue(List<Instance> instances) {
    boolean answered = instances.stream().allMatch(one -> answerOf(one).isPresent());
    boolean due =
        instances.stream().anyMatch(one -> !requests.containsKey(one.id()))
            || elapsed.unchangedMillis() >= (answered ? CHECK_PAUSE_MILLIS : CHECK_VALID_MILLIS);
    if (instances.isEmpty() || !due) {
      return new Step.Wait();
    }
    Turn next = turn.withNextCheck();
    return new Step.Restart(
        next, instances.stream().map(one -> request(one, next.check(), "")).toList(), List.of());
  }

  private Step exit(Instance instance) {
    Turn.Exit awaited =
        new Turn.Exit(
            instance.id(),
            instance.name(),
            consentOf(instance),
            turn.check(),
            group.size(),
            turn.phase() == Turn.Phase.REPLACING);
    return new Step.Restart(
        turn.entering(Turn.Phase.REPLACING, turn.group(), awaited),
        List.of(request(instance, turn.check(), consentOf(instance))),
        List.of());
  }

  private RestartRequest request(Instance instance, int check, String consent) {
    return new RestartRequest(
        instance.application(), instance.id(), run.id(), check, inputs.name(), consent);
  }

  private Step endTurn(String replacement, int futile) {
    return new Step.Restart(turn.idle(replacement, futile), List.of(), inputs.requests());
  }

  private Step timedOut(String awaited) {
    return fail("timed out after " + timeoutMillis() / 1000 + " s of waiting for " + awaited);
  }

  private Step fail(String reason) {
    return isInStages()
        ? Progression.failed(run, eligible, assigned, reason)
        : new Step.EndRestarts(reason);
  }

  private static String consentOf(Instance instance) {
    return instance.restart().orElse(Answer.NONE).consent();
  }

  private Optional<Answer> answerOf(Instance instance) {
    return instance
        .restart()
        .filter(one -> one.run().equals(run.id()) && one.check() == turn.check());
  }

  private Condition conditionOf(Instance instance) {
    if (instance.stopping()) {
      return Condition.STOPPING;
    }
    if (answerOf(instance).filter(Answer::ready).isPresent()) {
      return Condition.READY;
    }
    return instance.starting() ? Condition.STARTING : Condition.NOT_READY;
  }

  private String describeReplacement(String name) {
    return group.stream().anyMatch(one -> one.id().equals(turn.exit().instance()))
        ? name + " to drain and exit"
        : "a ready replacement of " + name;
  }

  /**
   * Returns what the rollout waits for, in words that can follow "waiting for", such as "the next
   * restart". Unlike {@link Progression#waitingFor}, it also describes the restarts after a rollout
   * has ended.
   */
  public String waitingFor(boolean named) {
    String anonymous = "an instance";
    if (run.isQueued() && !(isInStages() && run.paused())) {
      return inputs.ahead().map(other -> other + " to finish its restarts").orElse("its turn");
    }
    if (turn.phase() == Turn.Phase.REPLACING && !(isInStages() && run.paused())) {
      return describeReplacement(named ? turn.exit().name() : anonymous);
    }
    if (isInStages() && wanted().isEmpty()) {
      return Progression.waitingFor(run, eligible, assigned, named);
    }
    return candidate()
        .flatMap(next -> obstacle(next, one -> named ? one.name() : anonymous))
        .orElse("the next restart");
  }
}
