package io.holdfast.server.rollout.machine;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides the next step of a run. */
public final class Progression {
  /** How often a long bake is recorded. A new leader repeats what was not. */
  public static final long BAKE_RECORDED_EVERY_MILLIS = 30_000;

  private static final int NAMES_MAX = 3;

  private final Run run;
  private final List<Instance> eligible;
  private final Map<String, String> assigned;
  private final List<Instance> chosen;
  private final long elapsedMillis;

  private Progression(
      Run run, List<Instance> eligible, Map<String, String> assigned, long elapsedMillis) {
    this.run = run;
    this.eligible = eligible;
    this.assigned = assigned;
    this.chosen = eligible.stream().filter(one -> assigned.containsKey(one.id())).toList();
    this.elapsedMillis = elapsedMillis;
  }

  /**
   * Returns the next step.
   *
   * @param eligible the instances that can take part and read a changed layer, each once
   * @param assigned the names of the instances that have an assignment, by their IDs
   * @param elapsedMillis for how long this leader has seen the run unchanged, on its monotonic
   *     clock
   */
  public static Step next(
      Run run, List<Instance> eligible, Map<String, String> assigned, long elapsedMillis) {
    return new Progression(run, eligible, assigned, elapsedMillis).next();
  }

  private Step next() {
    Optional<String> failure = failure();
    if (failure.isPresent()) {
      return rollBack(failure.get());
    }
    return switch (run.phase()) {
      case CHOOSING -> run.paused() ? new Step.Wait() : choose();
      case DELIVERING -> await(trial -> true).orElseGet(this::endDelivery);
      case BAKING -> run.paused() ? new Step.Wait() : bake();
      case CONFIRMING -> await(trial -> trial.check() == run.check()).orElseGet(this::endStage);
    };
  }

  private Optional<String> failure() {
    for (Instance instance : chosen) {
      String failure = instance.trialOf(run).map(Instance.Trial::failure).orElse("");
      if (!failure.isEmpty()) {
        return Optional.of("instance " + instance.name() + ": " + failure);
      }
    }
    if (assigned.size() < run.chosen()) {
      return Optional.of("the assignments of its instances were deleted");
    }
    return assigned.size() == chosen.size() ? Optional.empty() : Optional.of(describeGone());
  }

  private String describeGone() {
    Map<String, String> gone = new HashMap<>(assigned);
    chosen.forEach(one -> gone.remove(one.id()));
    String text =
        gone.size() + " of " + run.chosen() + " chosen instances stopped or lost their lease";
    List<String> names = gone.values().stream().filter(name -> !name.isEmpty()).sorted().toList();
    return names.isEmpty() ? text : text + ": " + listed(names);
  }

  private static String listed(List<String> names) {
    return names.size() <= NAMES_MAX
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, NAMES_MAX))
            + " and "
            + (names.size() - NAMES_MAX)
            + " more";
  }

  private Step choose() {
    List<Instance> matching = run.current().matching(eligible);
    if (matching.isEmpty()) {
      return isOverdue() ? rollBack("no instance matches") : new Step.Wait();
    }
    int room = Math.max(0, run.current().limit(eligible.size()) - chosen.size());
    return deliverTo(unchosen(matching, room));
  }

  private Step deliverTo(List<Instance> added) {
    return new Step.Proceed(run.delivering(added.size()), added);
  }

  private List<Instance> unchosen(List<Instance> matching, int countMax) {
    Map<String, Long> ranks = new HashMap<>();
    matching.forEach(one -> ranks.put(one.id(), rank(one)));
    return matching.stream()
        .filter(one -> !assigned.containsKey(one.id()))
        .sorted(Comparator.comparing(one -> ranks.get(one.id())))
        .limit(countMax)
        .toList();
  }

  /** An instance that overrides every changed property tries nothing, so another one must. */
  private Step endDelivery() {
    if (!affected().isEmpty()) {
      return proceed(run.baking(0));
    }
    List<Instance> another = unchosen(run.current().matching(eligible), 1);
    if (another.isEmpty()) {
      boolean noneAtAll =
          chosen.size() == eligible.size() && trialsOf(chosen).allMatch(Instance.Trial::unaffected);
      return rollBack(
          noneAtAll
              ? "it changes no property of any instance; publish it without stages"
              : "it changes no property of this stage's instances; select other labels");
    }
    return run.paused() ? new Step.Wait() : deliverTo(another);
  }

  /** The trials of this stage's instances whose properties have changed. */
  private List<Instance.Trial> affected() {
    return trialsOf(run.current().matching(chosen)).filter(trial -> !trial.unaffected()).toList();
  }

  private Stream<Instance.Trial> trialsOf(List<Instance> instances) {
    return instances.stream().flatMap(one -> one.trialOf(run).stream());
  }

  /** Salted, so that the same instance does not try every change first. */
  private long rank(Instance instance) {
    return Hashing.sha256().hashString(run.id() + instance.id(), StandardCharsets.UTF_8).asLong();
  }

  /** Empty once every chosen instance has reported as wanted. */
  private Optional<Step> await(Predicate<Instance.Trial> wanted) {
    List<Instance> silent =
        chosen.stream().filter(one -> one.trialOf(run).filter(wanted).isEmpty()).toList();
    if (silent.isEmpty()) {
      return Optional.empty();
    }
    if (!isOverdue()) {
      return Optional.of(new Step.Wait());
    }
    String names = listed(silent.stream().map(Instance::name).toList());
    return Optional.of(
        rollBack("no report within " + run.reportTimeoutMillis() / 1000 + " s from " + names));
  }

  private Step bake() {
    long baked = run.bakedMillis() + elapsedMillis;
    if (baked >= run.current().bakeMillis()) {
      return new Step.Proceed(run.confirming(), chosen);
    }
    return elapsedMillis >= BAKE_RECORDED_EVERY_MILLIS
        ? proceed(run.baking(baked))
        : new Step.Wait();
  }

  /** An instance that was not ready before the change says nothing about it. */
  private Step endStage() {
    if (affected().stream().noneMatch(Instance.Trial::ready)) {
      return rollBack("no chosen instance is ready, so the change was not tried");
    }
    return run.stage() == run.stages().size() - 1 ? new Step.Promote() : proceed(run.inNextStage());
  }

  private boolean isOverdue() {
    return elapsedMillis >= run.reportTimeoutMillis();
  }

  private static Step proceed(Run next) {
    return new Step.Proceed(next, List.of());
  }

  private Step rollBack(String reason) {
    return new Step.RollBack(
        "stage " + (run.stage() + 1) + " (" + run.current().selector() + "): " + reason);
  }
}
